// Service: measures how long callers wait while the cluster owes them an answer.
//
// A caller is a client with a pending request or an application that exports spans. A gap is a period in which some
// caller waits and none is served. A gap counts against the protocol only while a majority is healthy (`whole`): up,
// linked, and not the victim of an open fault. That count restarts whenever a fault begins or ends, because the nodes
// need time to notice the change. A client that is cut off from that majority does not count, whether it waits or is
// served.
//
// This class only observes: it affects neither the run's decisions nor the digest.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "protocols/core/facts.h"
#include "protocols/core/types.h"
#include "sim/observers/caller_update.h"
#include "sim/report.h"

namespace sim {

class Service {
 public:
  explicit Service(std::uint32_t endpoints = 1) : callers_(endpoints) {}

  template <class F>
  void Learn(std::uint32_t, const F&, core::TrueTime) {}
  template <FactOfCaller F>
  void Learn(std::uint32_t caller, const F& f, core::TrueTime now) {
    using Step = CallerUpdate::Step;
    const CallerUpdate update = CallerUpdateOf(f);
    if (update.relay) return;
    if (update.holds) Wait(update.waits, now, caller);
    if (update.step == Step::kServed || update.step == Step::kRefused) Served(now, caller);
  }
  void Crashed(std::uint32_t application, core::TrueTime now) { Wait(false, now, application); }

  // Whether this client or application waits, from now on.
  void Wait(bool waits, core::TrueTime now, std::uint32_t endpoint = 0) {
    Caller& caller = callers_[endpoint];
    if (caller.waits == waits) return;
    caller.waits = waits;
    const std::int32_t more = waits ? 1 : -1;
    if (waiting_ == 0 || waiting_ + more == 0) EndGap(now);
    waiting_ += more;
    if (!caller.entitled) return;
    if (entitled_waiting_ == 0 || entitled_waiting_ + more == 0) EndOwedGap(now);
    entitled_waiting_ += more;
  }
  void Served(core::TrueTime now, std::uint32_t endpoint = 0) {
    EndGap(now);
    if (callers_[endpoint].entitled) EndOwedGap(now);
  }
  // A fault has begun or ended. `whole`: a majority is now healthy. `cut_off`: the endpoints that cannot reach it.
  void Disturbed(bool whole, core::TrueTime now, const std::vector<std::uint32_t>& cut_off = {}) {
    EndOwedGap(now);
    for (Caller& caller : callers_) caller.entitled = whole;
    for (const std::uint32_t endpoint : cut_off) callers_[endpoint].entitled = false;
    entitled_waiting_ = 0;
    for (const Caller& caller : callers_) entitled_waiting_ += caller.entitled && caller.waits ? 1 : 0;
  }

  // The effects of a fault that has ended may last until `until`. No service is owed before.
  void Postpone(core::TrueTime now, core::TrueTime until) {
    EndOwedGap(now);
    owed_from_ = until;
  }

  // The longest time in which a healthy majority served none of the callers that reach it, including the current gap.
  core::Duration OwedBy(core::TrueTime now) const {
    return entitled_waiting_ == 0 ? owed_ : std::max(owed_, now - std::max(owed_since_, owed_from_));
  }
  // Fills only `waited`; wait_ledger.h has the rest.
  ServiceReport Measured(core::TrueTime now) const {
    return {.waited = waited_ + (waiting_ > 0 ? now - gap_since_ : core::Duration{})};
  }

 private:
  struct Caller {
    bool waits = false;
    bool entitled = true;  // it reaches a healthy majority
  };

  void EndGap(core::TrueTime now) {
    const core::TrueTime since = std::exchange(gap_since_, now);
    if (waiting_ > 0) waited_ += now - since;
  }
  void EndOwedGap(core::TrueTime now) {
    owed_ = OwedBy(now);
    owed_since_ = now;
  }

  std::vector<Caller> callers_;  // by endpoint
  std::int32_t waiting_ = 0;
  std::int32_t entitled_waiting_ = 0;
  core::TrueTime gap_since_{};   // the start of the current gap
  core::TrueTime owed_since_{};  // the same, counting only entitled callers
  core::TrueTime owed_from_{};
  core::Duration owed_{};
  core::Duration waited_{};
};

}  // namespace sim
