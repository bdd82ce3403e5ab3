// Handovers: a chain of faults that keeps leaving one node as the only witness of the cluster's promises.
//
// Replicas hide one node's mistake. So a largest minority is always absent. At most steps of the chain it returns, and
// another one leaves. The two quorums then share one node, the pivot, which restarts. If it forgets a vote or an
// acknowledgement, no other node can make up for that. Quorum intersection is the argument of Lamport, "Paxos Made
// Simple", §2.2.
//
// A step waits for a moment: a fact, a message or a program's action. Each kind of moment gets the same share of the
// steps, however seldom it occurs.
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
#include "sim/fault.h"

namespace sim {

class Handovers {
 public:
  // A step takes effect this long after it is due, and so after all events of its moment.
  static constexpr core::Duration kLead = std::chrono::nanoseconds(1);
  static constexpr std::size_t kGroups = 16;

  // The groups have equal weight, and so have the kinds within one. Many shapes of log lines thus crowd nothing out.
  struct Moment {
    std::uint32_t group;  // below kGroups
    std::uint64_t kind;
    std::uint32_t node;
  };
  // `absence` ends with a later step. Until then, its end is that of the period.
  struct Step {
    bool ends_absence = false;
    std::optional<FaultWindow> absence{}, restart{};
    std::uint32_t place = 0;  // of the fault, in Plan::faults
  };

  // Takes the periods, which are the windows of chains, out of `windows`. One that overlaps an earlier one waits for
  // it.
  void TakePeriods(std::vector<ActiveFault>& windows);

  // When `Advance` must be called. Unset: never again.
  [[nodiscard]] std::optional<core::TrueTime> due() const { return due_; }
  [[nodiscard]] bool awaits_moment() const { return awaits_moment_; }

  // True: the next step is due at this moment, or shortly after it.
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

  std::vector<ActiveFault> periods_;  // the current or next one last
  std::optional<core::TrueTime> due_;
  bool awaits_moment_ = false;
  Nodes absent_;
  std::optional<core::NodeId> actor_;  // of the moment that has made the step due
  core::Duration pace_{}, first_pace_{};
  core::Duration answer_{};  // the usual time for an answer between members
  core::TrueTime began_{}, stepped_at_{}, served_at_{};
  std::uint64_t served_ = 0;
  std::vector<std::uint32_t> occurrences_;      // by the hash of a kind
  std::array<std::uint32_t, kGroups> kinds_{};  // that each group has shown
  std::uint32_t groups_ = 0;                    // that have shown any
  std::uint32_t windows_ = 0;
  std::uint64_t draws_ = 0;
};

}  // namespace sim
