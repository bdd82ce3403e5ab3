#include "sim/observers/outages.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "sim/time_bounds.h"

namespace sim {

OutageRule OutageRule::Of(const Plan& plan) {
  constexpr core::Duration kLeastThreshold = std::chrono::milliseconds(500);
  constexpr int kRoundTrips = 4;  // to a member, to its leader, to a quorum, and one to spare
  const core::Duration to_caller = (plan.workload.clients > 0 ? plan.client : plan.exporter).latency.Longest();
  const core::Duration request = kRoundTrips * AnswerOf(plan).longest + 2 * to_caller;
  return {plan.normal_gap.value_or(std::max(kLeastThreshold, request)), IsLossy(plan.peer) && !plan.programs,
          plan.patience};
}

void Outages::Asked(std::uint32_t caller, core::TrueTime now) {
  Failed(caller);
  callers_[caller].asked_at = now;
  callers_[caller].is_open = true;
  has_callers_ = true;
}

void Outages::Refused(std::uint32_t caller, core::TrueTime now) {
  if (IsStarting(now)) ++excused_;
  Failed(caller);
}

void Outages::TimedOut(std::uint32_t caller, core::TrueTime now) {
  const bool may_be_unlucky = !IsProof(caller) || (rule_.loses_inside && !callers_[caller].has_failed);
  if (IsStarting(now) || (may_be_unlucky && !MetDisabled(caller))) ++excused_;
  Failed(caller);
}

void Outages::Failed(std::uint32_t caller) {
  Caller& state = callers_[caller];
  if (!state.is_open) return;
  AddToSeries(caller);
  has_failure_ = true;
  state = {.pauses = state.pauses, .has_failed = IsProof(caller)};
}

void Outages::FaultBegan(core::TrueTime now) {
  has_fault_ = true;
  if (started_at_) return;
  started_at_ = now;
  served_at_ = now;
  series_ = {};
}

void Outages::Disabled(bool is_disabled, core::TrueTime now) {
  if (is_disabled == disabled_since_.has_value()) return;
  if (is_disabled) {
    disabled_since_ = now;
    return;
  }
  std::erase_if(disabled_, [this](const Period& period) { return period.until <= served_at_; });
  disabled_.push_back({*disabled_since_, now});
  disabled_since_.reset();
  enabled_at_ = now;
}

void Outages::AddToSeries(std::uint32_t caller) {
  const core::TrueTime asked_at = callers_[caller].asked_at;
  if (!IsProof(caller) || asked_at < served_at_) return;
  series_.first = series_.failures++ == 0 ? asked_at : std::min(series_.first, asked_at);
  series_.last = std::max(series_.last, asked_at);
}

void Outages::EndGap(std::uint32_t served, core::TrueTime now) {
  constexpr std::uint32_t kFailures = 3, kFailuresUnderLoss = 5;
  const bool is_served = served < callers_.size();
  if (is_served && !started_at_) {
    slow_start_ = series_.failures > 0 || now - callers_[served].asked_at > rule_.threshold ? now.time_since_epoch()
                                                                                            : core::Duration{};
    return;
  }
  for (std::uint32_t other = 0; other < callers_.size(); ++other) {
    if (other != served && now - callers_[other].asked_at > rule_.threshold) AddToSeries(other);
  }
  const bool is_held = is_served && IsProof(served) && !callers_[served].met_pause;
  const core::TrueTime asked_at = is_held ? std::max(callers_[served].asked_at, served_at_) : now;
  std::vector<Period> proven = std::exchange(disabled_, {});
  if (disabled_since_) proven.push_back({*disabled_since_, now});
  if (!has_callers_) proven.clear();
  proven.push_back({asked_at, now});
  if (series_.failures >= (rule_.loses_inside ? kFailuresUnderLoss : kFailures))
    proven.push_back({series_.first, asked_at - series_.last <= rule_.threshold ? now : series_.last});
  const core::Duration before = in_storm_;
  CountUnion(std::move(proven));
  constexpr int kLongRest = 6;  // thresholds: more than three attempts with the default timeout take
  const core::Duration rest = std::min(now, storm_ends_) - std::min(served_at_, storm_ends_) - (in_storm_ - before);
  const bool has_wait = has_failure_ || std::ranges::any_of(callers_, [&](const Caller& caller) {
                          return caller.is_open && now - caller.asked_at > rule_.threshold;
                        });
  if (has_fault_ && has_wait && rest > kLongRest * rule_.threshold) unknown_ += rest;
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
  in_storm_ += std::min(until, storm_ends_) - std::min(from, storm_ends_);
  if (until - from <= longest_) return;
  longest_ = until - from;
  longest_from_ = from.time_since_epoch();
}

void Outages::Measure(core::TrueTime now, ServiceReport& report) const {
  Outages ended = *this;
  ended.EndGap(static_cast<std::uint32_t>(callers_.size()), now);
  report.storm = std::min(now, storm_ends_).time_since_epoch();
  report.unserved = ended.in_storm_;
  report.unknown = ended.unknown_;
  report.longest = ended.longest_;
  report.longest_from = ended.longest_from_;
  report.slow_start = slow_start_;
  report.threshold = rule_.threshold;
  report.excused_failures = excused_;
}

}  // namespace sim
