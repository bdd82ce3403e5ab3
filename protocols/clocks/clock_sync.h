// Clock synchronisation over a network with delays. Sources: Cristian, "Probabilistic clock synchronization", 1989;
// Mills et al., "Network Time Protocol Version 4", RFC 5905; Marzullo & Owicki, "Maintaining the time in a distributed
// system", 1983.
//
// One exchange yields an interval for the offset of the server's clock from ours. The true offset lies in the interval
// of every honest server. So a point is wrong if it is excluded by more servers than can be liars. The estimate is the
// smallest interval that contains all remaining points.
//
// RFC 5905 (§11.2.1) first looks for a point in all intervals, then in all but one, and so on. That result is narrower
// but may miss the true offset, for example with two honest servers and a liar whose narrow interval touches both. We
// always assume the maximum number of liars. No such scheme survives a majority of liars that agree with each other.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "protocols/core/pool.h"
#include "protocols/core/quorum.h"
#include "protocols/core/types.h"

namespace clocks::inline shipped {

// Bounds on the reference clock minus our clock; both ends included.
struct OffsetBounds {
  core::Duration low{};
  core::Duration high{};
  bool operator==(const OffsetBounds&) const = default;

  core::Duration Width() const { return high - low; }
  core::Duration Middle() const { return low + (high - low) / 2; }
  bool Contains(core::Duration offset) const { return low <= offset && offset <= high; }
  OffsetBounds Widened(core::Duration by) const { return {low - by, high + by}; }
};

// `span` * `parts` / `whole`, rounded up.
constexpr core::Duration Share(core::Duration span, std::int64_t parts, std::int64_t whole) {
  const std::int64_t units = span.count() / whole, rest = span.count() % whole;
  return core::Duration{units * parts + (rest * parts + whole - 1) / whole};
}
constexpr std::int64_t kMillion = 1'000'000;

// The largest error that a clock accumulates while it advances by `shown`. `drift` is in parts per million of true
// time, which may be longer than `shown`. Readings are truncated, so one nanosecond is added.
constexpr core::Duration MostDrift(core::Duration shown, std::uint32_t drift) {
  return Share(shown + core::Duration{1}, drift, kMillion - drift);
}

// The timestamps of one request and its reply (RFC 5905, §8: T1 to T4).
struct Exchange {
  core::LocalTime asked{};
  core::WallTime received{};
  core::WallTime answered{};
  core::LocalTime returned{};
  core::Duration error{};  // the error bound that the server claims for its clock
};

struct Sample {
  OffsetBounds bounds;      // of the offset, at time `taken`
  core::LocalTime taken{};  // by our clock

  // The bounds at `now`: our clock has drifted since the sample, in an unknown direction.
  OffsetBounds At(core::LocalTime now, std::uint32_t drift) const {
    return bounds.Widened(MostDrift(now - taken, drift));
  }
};

// The offset bounds from one exchange, assuming only that delays are not negative. None: no honest server could have
// given this reply, on any network.
inline std::optional<Sample> SampleOf(const Exchange& exchange, std::uint32_t drift) {
  const core::Duration high = exchange.received.time_since_epoch() - exchange.asked.time_since_epoch();
  const core::Duration low = exchange.answered.time_since_epoch() - exchange.returned.time_since_epoch();
  if (exchange.returned < exchange.asked || exchange.error < core::Duration{}) return std::nullopt;
  // The upper bound dates from the request, so it has aged by the round trip.
  const core::Duration aged = MostDrift(exchange.returned - exchange.asked, drift);
  const OffsetBounds bounds{low - exchange.error, high + aged + exchange.error};
  if (bounds.low > bounds.high) return std::nullopt;
  return Sample{bounds, exchange.returned};
}

// The smallest interval around all points that lie in at least `needed` intervals. None: there is no such point.
inline std::optional<OffsetBounds> AllowedBy(std::uint32_t needed, const core::List<OffsetBounds>& intervals) {
  // At equal offsets, starts sort before ends, so intervals that touch intersect.
  core::List<std::pair<core::Duration, bool>> ends;
  ends.reserve(2 * intervals.size());
  for (const OffsetBounds& interval : intervals) {
    ends.push_back({interval.low, false});
    ends.push_back({interval.high, true});
  }
  std::sort(ends.begin(), ends.end());
  std::optional<OffsetBounds> allowed;
  std::uint32_t inside = 0;
  for (const auto& [offset, closes] : ends) {
    if (!closes && ++inside == needed && !allowed) allowed = {offset, offset};
    if (closes && inside-- == needed) allowed->high = offset;
  }
  return allowed;
}

// One node's samples of its servers' clocks.
struct ClockSync {
  static constexpr std::size_t kSamples = 8;  // of each server (RFC 5905, §10: NSTAGE)

  core::List<core::List<Sample>> servers;  // the last samples of each, oldest first
  std::uint32_t drift{};                   // our clock's maximum drift, in parts per million

  void Take(std::size_t server, const Exchange& exchange) {
    const std::optional<Sample> sample = SampleOf(exchange, drift);
    if (!sample) return;
    core::List<Sample>& samples = servers[server];
    if (samples.size() == kSamples) samples.erase(samples.begin());
    samples.push_back(*sample);
  }

  // The offset, which is correct if fewer than half of all servers lie. None: unsynchronised, because no point lies in
  // the intervals of a majority of all servers. The liars may have answered while honest servers are unreachable. So a
  // point is ruled out only if it is excluded by more servers than can be liars.
  std::optional<OffsetBounds> Estimate(core::LocalTime now) const {
    core::List<OffsetBounds> intervals;
    for (const core::List<Sample>& samples : servers) {
      if (!samples.empty()) intervals.push_back(Narrowest(samples, now));
    }
    const auto answered = static_cast<std::uint32_t>(intervals.size());
    const std::uint32_t majority = core::Majority(static_cast<std::uint32_t>(servers.size()));
    if (answered < majority || !AllowedBy(majority, intervals)) return std::nullopt;
    const auto liars = static_cast<std::uint32_t>(servers.size()) - majority;
    return AllowedBy(answered - liars, intervals);
  }

 private:
  // Prefers a recent sample with a short round trip (RFC 5905, §10, the clock filter). The samples are not intersected,
  // because the server's clock may have been set between them.
  OffsetBounds Narrowest(const core::List<Sample>& samples, core::LocalTime now) const {
    OffsetBounds best = samples.back().At(now, drift);
    for (const Sample& sample : samples) {
      const OffsetBounds bounds = sample.At(now, drift);
      if (bounds.Width() < best.Width()) best = bounds;
    }
    return best;
  }
};

// A node's estimate of the time, which slews towards the right time and never goes back (RFC 5905, §11.3).
struct SlewedClock {
  static constexpr std::uint32_t kSlew = 500;  // parts per million at most

  core::LocalTime since{};
  core::Duration offset{};  // at `since`
  core::Duration target{};  // the offset that it slews towards

  core::WallTime Read(core::LocalTime now) const { return core::WallTime{now.time_since_epoch() + OffsetAt(now)}; }

  // Starts to slew towards `to`.
  void Steer(core::LocalTime now, core::Duration to) { *this = {now, OffsetAt(now), to}; }
  // Jumps to `to`. Only for the first adjustment, before the clock has been read.
  void Step(core::LocalTime now, core::Duration to) { *this = {now, to, to}; }

  core::Duration OffsetAt(core::LocalTime now) const {
    const core::Duration most = Share(now - since, kSlew, kMillion);
    return offset + std::clamp(target - offset, -most, most);
  }
};

}  // namespace clocks::inline shipped
