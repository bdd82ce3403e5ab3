// Handovers: a chain of faults that repeatedly makes one node the only witness of a vote or an acknowledgement.
//
// Replicas hide one node's mistake. So the chain keeps a largest minority absent: paused, cut off or down. In most
// steps that minority returns, and another one leaves. The old and the new quorum then share one node, the pivot, which
// usually restarts (for quorum intersection, see Lamport, "Paxos Made Simple", §2.2). With three nodes:
//
//   step   absent   quorum   pivot
//   1      n2       n0 n1
//   2      n0       n1 n2    n1
//   3      n1       n0 n2    n2
//
// Suppose that n1 acknowledges a write before step 2, and forgets it in the restart. Then the new quorum lacks it.
//
// A step waits for a moment: a fact, the arrival of a message, or a program's action. Rare kinds of moment trigger as
// many steps as common ones. The pace is the intended mean time between two steps.
//
// The steps become ordinary windows with fixed times. A seed file holds only those, so it shrinks like any other.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/core/chooser.h"
#include "protocols/core/pool.h"
#include "sim/faults/fault.h"

namespace sim {

class Handovers {
 public:
  // A step takes effect this long after it is due, and so after all events of its moment.
  static constexpr core::Duration kLead = std::chrono::nanoseconds(1);
  static constexpr std::size_t kGroups = 16;

  // Each group gets an equal share of the steps, and divides it equally among its kinds. All log lines are one group,
  // so a program with many shapes of lines still gets steps at its syncs.
  struct Moment {
    std::uint32_t group;  // the number is below kGroups
    std::uint64_t kind;
    std::uint32_t node;
  };
  // The window `absence` lasts to the end of the period, unless a later step has `ends_absence`.
  struct Step {
    bool ends_absence = false;
    std::optional<FaultWindow> absence{}, restart{};
    std::uint32_t place = 0;  // the chain's index in Plan::faults
  };

  // Moves the periods out of `windows`. A period is a window of the fault `handover`.
  // If two periods overlap, the later one begins when the earlier one ends.
  void TakePeriods(std::vector<ActiveFault>& windows);

  // The engine must call `Advance` at this time. The time is unset after the last period.
  [[nodiscard]] std::optional<core::TrueTime> due() const { return due_; }
  [[nodiscard]] bool awaits_moment() const { return awaits_moment_; }

  // Returns whether the moment triggers the next step. If so, `due` is now or shortly afterwards.
  bool Observe(const Moment& moment, const Physics& physics, core::Chooser& chooser);
  // `served` counts the run's served requests. It is unset if there are no clients.
  Step Advance(const Plan& plan, std::optional<std::uint64_t> served, Physics& physics, core::Chooser& chooser);

 private:
  using Nodes = core::List<core::NodeId>;
  class Draws;

  [[nodiscard]] const FaultWindow& period() const { return periods_.back().window; }
  [[nodiscard]] core::TrueTime last_due() const { return core::TrueTime{period().end - kLead}; }
  void BeginPeriod(const Plan& plan, Physics& physics, core::Chooser& chooser);
  void EndPeriod(core::TrueTime now);
  void AdaptPace(std::uint64_t served, core::TrueTime now);
  Step DrawStep(const Physics& physics, Draws& draw);
  Nodes DrawMinority(std::optional<std::uint32_t> leader, Draws& draw) const;
  FaultWindow WindowOf(const char* kind, Nodes nodes, core::TrueTime now, core::Duration end);

  std::vector<ActiveFault> periods_;  // the last element is the current or next period
  std::optional<core::TrueTime> due_;
  bool awaits_moment_ = false;
  Nodes absent_;
  std::optional<core::NodeId> actor_;  // this node's moment has triggered the next step
  core::Duration pace_{}, first_pace_{};
  core::Duration answer_{};  // the usual time for an answer between members
  core::TrueTime began_{}, stepped_at_{}, served_at_{};
  std::uint64_t served_ = 0;
  std::vector<std::uint32_t> occurrences_;      // the number of moments in this period, by their kind's hash
  std::array<std::uint32_t, kGroups> kinds_{};  // the number of kinds that have occurred, by group
  std::uint32_t groups_ = 0;                    // the number of groups that have occurred
  std::uint32_t windows_ = 0;
  std::uint64_t draws_ = 0;
};

}  // namespace sim
