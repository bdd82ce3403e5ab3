// Outages: the periods in which the cluster could not serve its callers. Every command takes its figures from here.
//
// A caller that waits proves little: its packet may be lost, or it may back off. So an outage needs one of three
// proofs, while no caller is served:
//
// * Several attempts in a row fail. The outage lasts from the start of the first to the start of the last, or to the
//   next answer if that attempt follows closely.
// * One attempt is served, but late. One that waited at a paused node says nothing of the other nodes.
// * Faults have stopped or cut off too many nodes, or make all refuse. The outage is that whole period, whether or
//   not a caller has noticed it.
//
// An attempt proves nothing if a link lost its request or its answer by chance. For example, a caller asks at 1 s, 3 s
// and 5 s in vain, and is served at 30 s. That is an outage from 1 s to 5 s, since nobody asked afterwards.
//
// If a caller is still unserved then, nobody knows whether the cluster could serve from 5 s to 30 s. After a fault has
// begun, such a long rest of a gap is counted as unknown. So is a wait for a lost packet, if no other caller asks.
//
// This class only observes: it affects neither the run's decisions nor the digest.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/core/likely.h"
#include "protocols/core/types.h"
#include "sim/observers/caller_update.h"
#include "sim/plan.h"
#include "sim/report.h"

namespace sim {

// The threshold depends on the scenario's links and disks, and on no timer of the protocol.
struct OutageRule {
  core::Duration threshold{};  // a period up to this long is no outage
  bool loses_inside = false;   // links between members lose packets, so a member may lose a request that it passes on
  core::Duration start{};      // the protocol may need this long before its first answer; no outage depends on it

  static OutageRule Of(const Plan& plan);
};

class Outages {
 public:
  Outages(OutageRule rule, std::uint32_t endpoints)
      : rule_(rule), callers_(endpoints), lost_at_(endpoints, core::TrueTime::min()) {}

  template <class F>
  void Learn(std::uint32_t /*caller*/, const F& /*f*/, core::TrueTime /*now*/) {}
  template <FactOfCaller F>
  void Learn(std::uint32_t caller, const F& f, core::TrueTime now) {
    using Step = CallerUpdate::Step;
    const CallerUpdate update = CallerUpdateOf(f);
    if (update.relay) return;
    if (update.step == Step::kServed) Served(caller, now);
    Caller& state = callers_[caller];
    if (update.step == Step::kAbandoned || update.step == Step::kRefused) {
      Failed(caller);
      state.pauses = false;
    }
    if (!update.holds) return;
    const bool is_new = update.retried || (update.waits && !state.is_open && !state.pauses);
    if (core::Rarely(is_new)) Asked(caller, now);
    if (core::Rarely(update.pauses)) Failed(caller);  // a refused connection fails in the step in which it begins
    state.pauses = update.pauses;
    if (!update.waits) state.is_open = false;
  }

  // The caller's previous attempt has failed, if it is still open.
  void Asked(std::uint32_t caller, core::TrueTime now);
  void Served(std::uint32_t caller, core::TrueTime now) {
    if (core::Rarely(now - served_at_ > rule_.threshold)) EndGap(caller, now);
    served_at_ = now;
    series_ = {};
    has_failure_ = false;
    if (core::Rarely(!started_at_)) started_at_ = now;
    callers_[caller] = {};
  }
  // A client's attempt ends without service.
  void Refused(std::uint32_t caller, core::TrueTime now);
  void TimedOut(std::uint32_t caller, core::TrueTime now);
  void Failed(std::uint32_t caller);
  // Its attempt proves nothing: it has crashed, for example.
  void Left(std::uint32_t caller) { callers_[caller] = {}; }
  // A link has lost a packet by chance, and no fault had a part in that.
  void LostPacket(std::uint32_t from, std::uint32_t to, core::TrueTime now) { lost_at_[from] = lost_at_[to] = now; }
  void WaitsAtPausedNode(std::uint32_t caller) { callers_[caller].met_pause = true; }
  // Until the first fault or answer, the cluster is still starting.
  void FaultBegan(core::TrueTime now);
  // Whether too few nodes run and reach each other, or none of them reaches a caller.
  void Disabled(bool is_disabled, core::TrueTime now);
  void EndStorm(core::TrueTime now) { storm_ends_ = now; }

  // Fills the fields about outages.
  void Measure(core::TrueTime now, ServiceReport& report) const;

 private:
  struct Caller {
    core::TrueTime asked_at{};
    bool is_open = false;     // an attempt has begun, and not ended
    bool pauses = false;      // it backs off
    bool has_failed = false;  // in its previous attempt
    bool met_pause = false;
  };
  // The attempts that began since the last answer, and failed.
  struct Series {
    std::uint32_t failures = 0;
    core::TrueTime first{}, last{};  // their beginnings
  };

  struct Period {
    core::TrueTime from{}, until{};
  };

  // A lost packet or the start explains no failure at such a time.
  [[nodiscard]] bool MetDisabled(std::uint32_t caller) const {
    return disabled_since_ || enabled_at_ > callers_[caller].asked_at;
  }
  [[nodiscard]] bool IsProof(std::uint32_t caller) const {
    return callers_[caller].is_open && lost_at_[caller] < callers_[caller].asked_at;
  }
  [[nodiscard]] bool IsStarting(core::TrueTime now) const {
    return !started_at_ && now.time_since_epoch() <= rule_.start;
  }
  void AddToSeries(std::uint32_t caller);
  // `served` is the caller that gets its answer; a number beyond the last one: the run ends.
  void EndGap(std::uint32_t served, core::TrueTime now);
  // Counts the parts since the last answer. Periods that overlap are one outage.
  void CountUnion(std::vector<Period> periods);
  void Count(core::TrueTime from, core::TrueTime until);

  OutageRule rule_;
  std::vector<Caller> callers_;          // by endpoint
  std::vector<core::TrueTime> lost_at_;  // likewise
  core::TrueTime served_at_{};
  Series series_;
  bool has_failure_ = false;  // since the last answer, also by chance
  bool has_fault_ = false;
  std::optional<core::TrueTime> disabled_since_;
  core::TrueTime enabled_at_{};
  bool has_callers_ = false;
  std::vector<Period> disabled_;  // the earlier periods in which it was disabled, since the last long gap
  std::optional<core::TrueTime> started_at_;
  core::Duration slow_start_{};
  core::TrueTime storm_ends_ = core::TrueTime::max();
  core::Duration in_storm_{}, unknown_{}, longest_{}, longest_from_{};
  std::uint64_t excused_ = 0;
};

}  // namespace sim
