#include "sim/observers/outages.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>

#include "sim/liveness/time_bounds.h"

namespace sim {

OutageRule OutageRule::Of(const Plan& plan) {
  constexpr core::Duration kLeastThreshold = std::chrono::milliseconds(500);
  constexpr int kRoundTrips = 4;  // to a member, to its leader, to a quorum, and one to spare
  const core::Duration to_caller = (plan.workload.clients > 0 ? plan.client : plan.exporter).latency.Longest();
  const core::Duration request = kRoundTrips * AnswerOf(plan).longest + 2 * to_caller;
  return {plan.normal_gap.value_or(std::max(kLeastThreshold, request)), IsLossy(plan.peer) && !plan.programs,
          plan.patience};
}

std::uint32_t Outages::AddCaller(std::uint32_t endpoint) {
  endpoints_of_added_.push_back(endpoint);
  callers_.emplace_back();
  return static_cast<std::uint32_t>(callers_.size() - 1);
}

void Outages::Update(std::uint32_t caller, const CallerUpdate& update, core::TrueTime now) {
  using Step = CallerUpdate::Step;
  if (update.step == Step::kServed) Served(caller, now);
  Caller& state = callers_[caller];
  if (update.step == Step::kAbandoned || update.step == Step::kRefused) {
    Failed(caller, now);
    state.pauses = false;
  }
  if (!update.holds) return;
  const bool is_new = update.retried || (update.waits && !state.is_open && !state.pauses);
  if (core::Rarely(is_new)) Asked(caller, now);
  if (core::Rarely(update.pauses)) {
    const bool is_refused_connection = is_new;  // it fails in the step in which it begins
    if (is_refused_connection && callers_move_on_) {
      FailedAtHome(caller, now);
    } else {
      Failed(caller, now);
    }
  }
  state.pauses = update.pauses;
  if (!update.waits) state.is_open = false;
}

void Outages::Asked(std::uint32_t caller, core::TrueTime now) {
  Failed(caller, now);
  callers_[caller].asked_at = now;
  callers_[caller].is_open = true;
  has_callers_ = true;
}

void Outages::Served(std::uint32_t caller, core::TrueTime now) {
  if (core::Rarely(now - served_at_ > rule_.threshold)) EndGap(caller, now);
  if (callers_[caller].is_open) NoteEnd(caller, true, now);
  served_at_ = now;
  series_ = {};
  first_failure_.reset();
  first_direct_failure_.reset();
  if (core::Rarely(!started_at_)) started_at_ = now;
  callers_[caller] = {};
}

void Outages::Refused(std::uint32_t caller, core::TrueTime now) {
  if (IsStarting(now)) Excuse(now);
  Failed(caller, now);
}

void Outages::TimedOut(std::uint32_t caller, core::TrueTime now) {
  const bool may_be_unlucky = !IsProof(caller) || (rule_.loses_inside && !callers_[caller].has_failed);
  if (IsStarting(now) || (may_be_unlucky && !MetDisabled(caller))) Excuse(now);
  Failed(caller, now);
}

void Outages::Excuse(core::TrueTime now) {
  constexpr std::size_t kMostKept = 4096;
  if (level_.excused++ < kMostKept) level_.excused_at.push_back(now.time_since_epoch());
}

void Outages::Failed(std::uint32_t caller, core::TrueTime now) {
  Caller& state = callers_[caller];
  if (!state.is_open) return;
  NoteEnd(caller, false, now);
  AddToSeries(caller, now);
  first_failure_ = std::min(first_failure_.value_or(state.asked_at), state.asked_at);
  if (!IsDetour(state))
    first_direct_failure_ = std::min(first_direct_failure_.value_or(state.asked_at), state.asked_at);
  state = {.pauses = state.pauses, .has_failed = IsProof(caller)};
}

void Outages::FailedAtHome(std::uint32_t caller, core::TrueTime now) {
  NoteEnd(caller, false, now);
  Left(caller);
}

void Outages::NoteEnd(std::uint32_t caller, bool is_served, core::TrueTime now) {
  const core::TrueTime began = callers_[caller].asked_at;
  ++(is_served ? level_.answered : level_.failed);
  if (is_served) level_.latency.Add(now - began);
  if (ended_) ended_->push_back({EndpointOf(caller), began, now, is_served});
}

void Outages::FaultBegan(core::TrueTime now) {
  has_fault_ = true;
  EndStart(now);
}

void Outages::EndStart(core::TrueTime now) {
  if (started_at_) return;
  started_at_ = now;
  served_at_ = now;
  series_ = {};
}

void Outages::Disabled(bool is_disabled, core::TrueTime now) {
  changed_at_ = now;
  if (is_disabled == disabled_since_.has_value()) return;
  if (is_disabled) {
    disabled_since_ = now;
    return;
  }
  std::erase_if(proven_, [this](const Period& period) { return period.until <= served_at_; });
  proven_.push_back({*disabled_since_, now});
  disabled_since_.reset();
  enabled_at_ = now;
}

// Callers that back off may ask long after the cluster has recovered, so their last failure comes too early.
void Outages::Elected(core::TrueTime now) {
  if (IsSeriesProof() && changed_at_ <= series_.last) proven_.push_back({series_.first, now});
}

void Outages::ShareOutage(Outage outage) {
  const core::TrueTime until{outage.until};
  const std::optional<core::TrueTime> since = SuffersSince(until, false);
  if (since && *since < until) proven_.push_back({std::max(*since, core::TrueTime{outage.from}), until});
}

std::optional<core::TrueTime> Outages::SuffersSince(core::TrueTime now, bool with_detours) const {
  std::optional<core::TrueTime> since = with_detours ? first_failure_ : first_direct_failure_;
  for (const Caller& caller : callers_) {
    if (caller.is_open && now - caller.asked_at > rule_.threshold && (with_detours || !IsDetour(caller)))
      since = std::min(since.value_or(caller.asked_at), caller.asked_at);
  }
  return since;
}

bool Outages::IsSeriesProof() const {
  constexpr std::uint32_t kFailures = 3, kFailuresUnderLoss = 5;
  return series_.failures >= (rule_.loses_inside ? kFailuresUnderLoss : kFailures);
}

// Three rare reads that fail in three elections are no outage of the minutes between them. So a series ends where
// nobody asked for long, a fault acted, and the other kind of request was served.
void Outages::AddToSeries(std::uint32_t caller, core::TrueTime now) {
  const core::TrueTime asked_at = callers_[caller].asked_at;
  if (!IsProof(caller) || asked_at < served_at_ || IsDetour(callers_[caller])) return;
  if (asked_at - series_.ended > rule_.threshold && changed_at_ > series_.last && other_served_at_ > series_.ended) {
    if (IsSeriesProof()) proven_.push_back({series_.first, series_.last});
    series_ = {};
  }
  series_.first = series_.failures++ == 0 ? asked_at : std::min(series_.first, asked_at);
  series_.last = std::max(series_.last, asked_at);
  series_.ended = now;
}

void Outages::EndGap(std::uint32_t served, core::TrueTime now) {
  const bool is_served = served < callers_.size();
  if (is_served && !started_at_) {
    slow_start_ = series_.failures > 0 || now - callers_[served].asked_at > rule_.threshold ? now.time_since_epoch()
                                                                                            : core::Duration{};
    return;
  }
  for (std::uint32_t other = 0; other < callers_.size(); ++other) {
    if (other != served && now - callers_[other].asked_at > rule_.threshold) AddToSeries(other, now);
  }
  const bool is_held = is_served && IsProof(served) && !HasMetStoppedNode(served);
  const core::TrueTime asked_at = is_held ? std::max(callers_[served].asked_at, served_at_) : now;
  std::vector<Period> proven = std::exchange(proven_, {});
  if (disabled_since_) proven.push_back({*disabled_since_, now});
  if (!has_callers_) proven.clear();
  proven.push_back({asked_at, now});
  if (IsSeriesProof())
    proven.push_back({series_.first, asked_at - series_.last <= rule_.threshold ? now : series_.last});
  const core::Duration before = level_.unserved;
  CountUnion(std::move(proven));
  constexpr int kLongRest = 6;  // thresholds: more than three attempts with the default timeout take
  const core::Duration rest =
      std::min(now, storm_ends_) - std::min(served_at_, storm_ends_) - (level_.unserved - before);
  if (has_fault_ && rest > kLongRest * rule_.threshold && SuffersSince(now, true)) level_.unknown += rest;
}

void Outages::CountUnion(std::vector<Period> periods) {
  std::ranges::sort(periods, {}, &Period::from);
  Period joined{served_at_, served_at_};
  for (const Period& period : periods) {
    if (period.from > joined.until) {
      Count(joined.from, joined.until);
      joined.from = period.from;
    }
    joined.until = std::max(joined.until, period.until);
  }
  Count(joined.from, joined.until);
}

void Outages::Count(core::TrueTime from, core::TrueTime until) {
  if (until - from <= rule_.threshold) return;
  level_.unserved += std::min(until, storm_ends_) - std::min(from, storm_ends_);
  level_.outages.push_back({from.time_since_epoch(), until.time_since_epoch()});
}

void Outages::End(core::TrueTime now) {
  EndGap(static_cast<std::uint32_t>(callers_.size()), now);
  level_.storm = std::min(now, storm_ends_).time_since_epoch();
}

}  // namespace sim
