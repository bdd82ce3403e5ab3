// Troubles knows why a node cannot serve, and whether the cluster has a working leader.
//
// The ledger of waits (wait_ledger.h) asks this for the reason of a wait at a receiver. This class only observes.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/functional/function_ref.h"
#include "protocols/core/types.h"
#include "sim/faults/fault.h"
#include "sim/model/physics.h"
#include "sim/results/service_levels.h"
#include "sim/results/waits.h"

namespace sim {

class Troubles {
 public:
  explicit Troubles(std::uint32_t endpoints) : nodes_(endpoints) {}

  void FaultActs(const ActiveFault& active);
  void Exits(std::uint32_t node) { nodes_[node].stopped_by = Culprit::kExit; }
  // The culprit holds up a packet, a sync or a queue of this endpoint.
  void Note(std::uint32_t node, Culprit culprit, core::TrueTime until, const Physics& physics);
  // Returns whether the cluster has lost or gained a working leader: one that runs, and reaches a majority.
  bool LookAtLeader(const Physics& physics);

  // Why the node handles no packet now, or handles it slowly.
  [[nodiscard]] Culprit HindranceOf(std::uint32_t node, const Physics& physics) const;
  // The state of work that is at this receiver now.
  [[nodiscard]] WaitStep StepAt(std::uint32_t receiver, const Physics& physics) const;
  // Gives the step a culprit that has struck since then: one of its node, or else of the leader or of any member.
  void Blame(WaitStep& step, core::TrueTime since, const Physics& physics) const;
  // The periods since the first election. None: there was no election.
  [[nodiscard]] std::optional<WithoutLeader> TimeWithoutLeader(core::TrueTime now) const;

  static bool HasMajority(const Physics& physics, absl::FunctionRef<bool(std::uint32_t member)> counts);

 private:
  struct Mark {
    Culprit culprit{};
    core::TrueTime at{}, until{};
  };
  struct Node {
    Culprit stopped_by = Culprit::kExit, paused_by = Culprit::kExit;
    Mark fault{}, other{};  // the latest
  };

  // Why `from` gets no answer from `to`.
  [[nodiscard]] Culprit Obstacle(std::uint32_t from, std::uint32_t to, const Physics& physics) const;

  std::vector<Node> nodes_;              // by endpoint
  Node cluster_;                         // the marks of all members
  std::optional<std::uint32_t> leader_;  // the working one
  Mark deposed_{Culprit::kElection};
  std::optional<WithoutLeader> without_leader_;
};

}  // namespace sim
