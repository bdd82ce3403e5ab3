// Outages: the periods in which one group of callers could not be served. service_meter.h keeps one for each group.
//
// A caller that waits proves little: its packet may be lost, or it may back off. So an outage needs one of three
// proofs, while no caller of the group is served:
//
// * Several attempts in a row fail. The outage lasts from the start of the first to the start of the last, or to the
//   next answer if that attempt follows closely. If no fault acts after them, it also lasts until the next election.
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
#include <utility>
#include <vector>

#include "protocols/core/likely.h"
#include "protocols/core/types.h"
#include "sim/observers/caller_update.h"
#include "sim/observers/outage_rule.h"
#include "sim/report.h"
#include "sim/service_levels.h"

namespace sim {

class Outages {
 public:
  // Each endpoint is a caller, with one attempt at a time.
  Outages(OutageRule rule, std::uint32_t endpoints)
      : rule_(rule), callers_(endpoints), lost_at_(endpoints, core::TrueTime::min()) {}
  // One more caller at this endpoint, for a collector with several attempts at a time.
  std::uint32_t AddCaller(std::uint32_t endpoint);

  // The callers try another node after a failure, and Disabled is told when none is left. An attempt that met a stopped
  // or unreachable node then says nothing of the others.
  void LetCallersMoveOn(bool may = true) { callers_move_on_ = may; }

  // For an application, which tells of its attempts through facts.
  void Update(std::uint32_t caller, const CallerUpdate& update, core::TrueTime now);

  // The caller's previous attempt has failed, if it is still open.
  void Asked(std::uint32_t caller, core::TrueTime now);
  void Served(std::uint32_t caller, core::TrueTime now);
  // A client's attempt ends without service.
  void Refused(std::uint32_t caller, core::TrueTime now);
  void TimedOut(std::uint32_t caller, core::TrueTime now);
  void Failed(std::uint32_t caller, core::TrueTime now);
  // The attempt has failed before it left its caller, so it says nothing of the receivers.
  void FailedAtHome(std::uint32_t caller, core::TrueTime now);
  // Its attempt proves nothing: it has crashed, for example.
  void Left(std::uint32_t caller) { callers_[caller] = {}; }
  // A link has lost a packet by chance, and no fault had a part in that.
  void LostPacket(std::uint32_t from, std::uint32_t to, core::TrueTime now) { lost_at_[from] = lost_at_[to] = now; }
  void MetStoppedNode(std::uint32_t caller) { callers_[caller].met_stopped_node = true; }
  // Faults doom the caller's open attempt, as they do all of its region. That says nothing of the other callers,
  // unless faults have disabled them too.
  void Discount(std::uint32_t caller) { callers_[caller].is_discounted |= callers_[caller].is_open && !is_disabled(); }
  [[nodiscard]] bool is_disabled() const { return disabled_since_.has_value(); }
  [[nodiscard]] bool HasMetStoppedNode(std::uint32_t caller) const { return callers_[caller].met_stopped_node; }
  // Until the first fault or answer, the cluster is still starting.
  void FaultBegan(core::TrueTime now);
  // From now on, the start explains no failure.
  void EndStart(core::TrueTime now);
  // Whether too few nodes run and reach each other, or none of them reaches a caller. Call it whenever a fault acts.
  void Disabled(bool is_disabled, core::TrueTime now);
  // The receivers have a new leader.
  void Elected(core::TrueTime now);
  void EndStorm(core::TrueTime now) { storm_ends_ = now; }

  // These two are for a group that has only one kind of its callers' requests. Such attempts may be rare.
  void OtherKindServed(core::TrueTime now) { other_served_at_ = now; }
  // No request of any kind was served in this period. That counts here too, from the first attempt of this kind that
  // failed or waited long, and was not `IsDetour`.
  void ShareOutage(Outage outage);

  // The run ends. Call nothing but the const functions afterwards.
  void End(core::TrueTime now);
  [[nodiscard]] const ServiceLevel& level() const { return level_; }  // without its names
  [[nodiscard]] bool has_callers() const { return has_callers_; }
  [[nodiscard]] core::Duration slow_start() const { return slow_start_; }
  [[nodiscard]] core::Duration threshold() const { return rule_.threshold; }

  // After this call, TakeEnded returns each attempt once it has ended.
  void KeepAttempts() { ended_.emplace(); }
  struct Attempt {
    std::uint32_t endpoint = 0;
    core::TrueTime began{}, ended{};
    bool is_served = false;
  };
  std::vector<Attempt> TakeEnded() { return std::exchange(*ended_, {}); }

 private:
  struct Caller {
    core::TrueTime asked_at{};
    bool is_open = false;           // an attempt has begun, and not ended
    bool pauses = false;            // it backs off
    bool has_failed = false;        // in its previous attempt
    bool met_stopped_node = false;  // or one that it cannot reach
    bool is_discounted = false;
  };
  // The attempts that began since the last answer, and failed.
  struct Series {
    std::uint32_t failures = 0;
    core::TrueTime first{}, last{};  // their beginnings
    core::TrueTime ended{};
  };

  struct Period {
    core::TrueTime from{}, until{};
  };

  [[nodiscard]] std::uint32_t EndpointOf(std::uint32_t caller) const {
    return caller < lost_at_.size() ? caller : endpoints_of_added_[caller - lost_at_.size()];
  }
  // A lost packet or the start explains no failure at such a time.
  [[nodiscard]] bool MetDisabled(std::uint32_t caller) const {
    return disabled_since_ || enabled_at_ > callers_[caller].asked_at;
  }
  [[nodiscard]] bool IsProof(std::uint32_t caller) const {
    return callers_[caller].is_open && lost_at_[EndpointOf(caller)] < callers_[caller].asked_at;
  }
  [[nodiscard]] bool IsStarting(core::TrueTime now) const {
    return !started_at_ && now.time_since_epoch() <= rule_.start;
  }
  // The attempt says nothing of the other nodes, which its caller tries next or which other callers use.
  [[nodiscard]] bool IsDetour(const Caller& caller) const {
    return caller.is_discounted || (callers_move_on_ && caller.met_stopped_node);
  }
  [[nodiscard]] std::optional<core::TrueTime> SuffersSince(core::TrueTime now, bool with_detours) const;
  [[nodiscard]] bool IsSeriesProof() const;
  void Excuse(core::TrueTime now);
  void NoteEnd(std::uint32_t caller, bool is_served, core::TrueTime now);
  void AddToSeries(std::uint32_t caller, core::TrueTime now);
  // `served` is the caller that gets its answer; a number beyond the last one: the run ends.
  void EndGap(std::uint32_t served, core::TrueTime now);
  // Counts the parts since the last answer. Periods that overlap are one outage.
  void CountUnion(std::vector<Period> periods);
  void Count(core::TrueTime from, core::TrueTime until);

  OutageRule rule_;
  std::vector<Caller> callers_;          // the endpoints, and then those of AddCaller
  std::vector<core::TrueTime> lost_at_;  // by endpoint
  std::vector<std::uint32_t> endpoints_of_added_;
  core::TrueTime served_at_{}, other_served_at_{};
  core::TrueTime changed_at_{};  // when a fault last acted
  Series series_;
  std::optional<core::TrueTime> first_failure_;         // its start; since the last answer, also by chance
  std::optional<core::TrueTime> first_direct_failure_;  // likewise, without detours
  bool has_fault_ = false, callers_move_on_ = false;
  std::optional<core::TrueTime> disabled_since_;
  core::TrueTime enabled_at_{};
  bool has_callers_ = false;
  std::vector<Period> proven_;  // the earlier periods that have a proof, since the last long gap
  std::optional<core::TrueTime> started_at_;
  core::Duration slow_start_{};
  core::TrueTime storm_ends_ = core::TrueTime::max();
  ServiceLevel level_;
  std::optional<std::vector<Attempt>> ended_;
};

}  // namespace sim
