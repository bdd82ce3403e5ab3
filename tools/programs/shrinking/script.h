// Script: a violated run of programs, in a form that the shrinker can edit.
//
// It has the faults and requests of a seed file up to the violation. It also keeps the run's observations on each of
// them, so that the shrinker can guess which ones matter.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "invariants/consistency/history.h"
#include "sim/faults/fault.h"
#include "sim/report.h"
#include "tools/findings/shrinking/reduce.h"

namespace tools::scripts {

struct Fault : sim::FaultWindow {
  // The program's action that the fault followed. Its occurrence counts from StimulusOf, and it has no `since`.
  std::optional<sim::Trigger> action{};
  // A rare file operation shortly before a crash, such as a step of a snapshot.
  std::optional<sim::Trigger> landmark{};
  std::optional<core::NodeId> leader{};  // the last one elected before the fault

  [[nodiscard]] bool restarts() const { return sim::TraitsOf(kind).stop != sim::FaultTraits::Stop::kNone; }
  // It takes its victims down for the whole window, and its parameter `keeps` says what their disks lose.
  [[nodiscard]] bool is_crash() const;
  [[nodiscard]] bool Hits(core::NodeId node) const;
};

struct Request : sim::SentRequest {
  bool answered = true;
  bool violates = false;  // its result is the violation, or a part of its proof

  [[nodiscard]] bool may_write() const { return call ? !call->only_reads() : operation != Operation::kRead; }
};

struct Script {
  scenarios::SeedFile frame{};  // everything but the next four fields
  std::uint64_t seed = 0;
  core::Duration storm{};
  std::vector<Fault> faults{};      // by their beginnings
  std::vector<Request> requests{};  // by time

  std::optional<std::uint32_t> key{};             // of a wrong read
  std::optional<core::NodeId> failed{};           // the node that crashed
  std::optional<core::NodeId> first_leader{};     // at the run's first fault
  core::Duration ready = core::Duration::max();   // the time of the first answer
  core::Duration doomed = core::Duration::max();  // the failed node's restarts have failed since then

  [[nodiscard]] std::uint32_t nodes() const { return frame.scenario().cluster().nodes(); }
  [[nodiscard]] bool has_equal_nodes() const { return frame.scenario().cluster().programs_size() == 1; }
};

// `report` has a violation and a trail. `history` is empty without client programs.
Script ScriptOf(const scenarios::SeedFile& file, const sim::Plan& plan, sim::Report report,
                consistency::History history);
scenarios::SeedFile FileOf(const Script& script);

// The last such time up to `time`, or zero.
core::Duration LastWriteBy(const Script& script, core::Duration time);
core::Duration LastRestartBy(const Script& script, core::Duration time);
// The time of the write or restart that probably led to the fault's action, or zero.
core::Duration StimulusOf(const Script& script, const Fault& fault);

// The most important field comes first.
struct Size {
  std::size_t faults = 0, requests = 0, nodes = 0, clients = 0;
  std::size_t details = 0;  // victims, parameters, settings and the parts of calls
  core::Duration storm{};
  auto operator<=>(const Size&) const = default;
};
Size SizeOf(const Script& script);

}  // namespace tools::scripts
