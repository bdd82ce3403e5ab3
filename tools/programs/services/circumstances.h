// Circumstances: the facts of a run that its wire log lacks.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/faults/fault.h"
#include "sim/plan.h"
#include "sim/programs/wire_log.h"
#include "tools/programs/collectors/connections.h"

namespace tools::programs::services {

struct Circumstances {
  const sim::Plan& plan;
  const Connections& connections;
  std::vector<sim::FaultWindow> windows{};       // that have begun
  core::Duration until = core::Duration::max();  // a trace that begins later is not judged
  core::Duration now{};

  // Takes the windows from the engine's. Null: there are none.
  void Note(const std::vector<sim::ActiveFault>* faults, core::TrueTime time);

  [[nodiscard]] std::vector<bool> Collectors() const;
  // "shop" for all of its nodes, "backend" or "client".
  [[nodiscard]] std::string ProgramOf(std::uint32_t node) const;
  [[nodiscard]] bool IsClient(std::uint32_t node) const { return node > plan.nodes; }
  // Whether the scenario exempts the call, or it is a health check.
  [[nodiscard]] bool IsExempt(const sim::programs::WireCall& call) const;
  // Whether the scenario exempts all paths of the node.
  [[nodiscard]] bool IsExempt(std::uint32_t node) const;
};

}  // namespace tools::programs::services
