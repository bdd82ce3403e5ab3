// Lag: finds the longest period in which a running node stayed behind the others.
//
// A node that installs one outdated snapshot after another violates nothing, but the cluster has one replica fewer. So
// each node has a goal: an entry that another node has applied. It is behind while each goal takes it longer than the
// protocol's recovery timeout. This class only observes: it affects neither the run's decisions nor the digest.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <vector>

#include "absl/functional/function_ref.h"
#include "protocols/core/facts/log_facts.h"
#include "protocols/core/likely.h"
#include "protocols/core/types.h"
#include "sim/report.h"

namespace sim {

class Lag {
 public:
  Lag(core::Duration recovery_timeout, std::uint32_t nodes);

  template <class F>
  void Learn(std::uint32_t /*node*/, const F& /*fact*/, core::TrueTime /*now*/) {}
  void Learn(std::uint32_t node, const facts::EntryApplied& f, core::TrueTime now) { Apply(node, f.index.value, now); }
  void Learn(std::uint32_t node, const facts::SnapshotRestored& f, core::TrueTime now) {
    Apply(node, f.index.value, now);
  }
  // The node restarts or resumes. The time before does not count.
  void Runs(std::uint32_t node, core::TrueTime now);

  // A node that has not reached its goal counts as behind until `now` if it `is_due` to reach it.
  [[nodiscard]] std::optional<LagReport> Longest(core::TrueTime now,
                                                 absl::FunctionRef<bool(std::uint32_t)> is_due) const;

 private:
  static constexpr std::uint64_t kNoGoal = std::numeric_limits<std::uint64_t>::max();
  struct Replica {
    std::uint64_t applied = 0;
    std::uint64_t goal = kNoGoal;
    core::TrueTime goal_since{};
    core::TrueTime behind_since{};  // when it got the first of the goals that it reached late
  };

  void Apply(std::uint32_t node, std::uint64_t index, core::TrueTime now) {
    Replica& replica = replicas_[node];
    replica.applied = index;
    if (core::Rarely(index >= replica.goal || now >= next_goals_)) Update(node, now);
  }
  void Update(std::uint32_t node, core::TrueTime now);
  [[nodiscard]] std::uint64_t Furthest() const;
  // If the node is late for its goal, keeps its period in `longest` unless that is longer. False: it is not late.
  bool CountIfLate(std::uint32_t node, core::TrueTime now, LagReport& longest) const;

  core::Duration allowed_;
  std::vector<Replica> replicas_;
  core::TrueTime next_goals_{};
  LagReport longest_;
};

}  // namespace sim
