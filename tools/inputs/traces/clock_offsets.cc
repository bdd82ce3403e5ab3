#include "tools/inputs/traces/clock_offsets.h"

#include <algorithm>
#include <cstdlib>
#include <set>
#include <tuple>

namespace tracing::inline shipped {
namespace offsets {
namespace {

// 73 years. Differences and their sums are clamped to this, to prevent overflow.
constexpr std::int64_t kUnbounded = std::int64_t{1} << 61;

std::int64_t Bounded(__int128 nanos) {
  return static_cast<std::int64_t>(std::clamp<__int128>(nanos, -kUnbounded, kUnbounded));
}

struct Link {
  std::int64_t uncertainty{};
  std::size_t from{};
  std::size_t to{};
  std::int64_t ahead{};  // how far the clock of `to` is ahead
  auto operator<=>(const Link&) const = default;
};
using Links = std::vector<std::vector<Link>>;  // by `from`

constexpr std::int64_t kGrain = 1'000'000;  // some SDKs truncate timestamps to milliseconds

// If more than a tenth of the calls rule the offset out, the service has several clocks. It then gets the median of
// the calls, with an uncertainty that covers nine tenths of them.
Link CoveringMostCalls(Link link, const std::vector<ClockEstimator::Sample>& samples) {
  constexpr std::size_t kFewestCalls = 10;
  const auto distance = [&](std::int64_t ahead) {
    std::vector<std::int64_t> all;
    for (const auto& [at_most, at_least] : samples) {
      if (at_least) all.push_back(std::max({*at_least - ahead, ahead - at_most, std::int64_t{0}}));
    }
    std::sort(all.begin(), all.end());
    return all.size() < kFewestCalls ? 0 : all[all.size() - 1 - all.size() / 10];
  };
  if (distance(link.ahead) <= link.uncertainty + 2 * kGrain) return link;
  std::vector<std::int64_t> middles;
  for (const auto& [at_most, at_least] : samples) {
    if (at_least) middles.push_back(*at_least + (at_most - *at_least) / 2);
  }
  std::sort(middles.begin(), middles.end());
  link.ahead = middles[middles.size() / 2];
  link.uncertainty = Bounded(__int128{link.uncertainty} + distance(link.ahead));
  return link;
}

// Quantiles instead of extremes: a few spans with wrong times must not move a clock.
Link LinkOf(std::size_t caller, std::size_t callee, const std::vector<ClockEstimator::Sample>& samples) {
  std::vector<std::int64_t> bounds;
  bounds.reserve(samples.size());
  for (const auto& sample : samples) bounds.push_back(sample.at_most);
  std::sort(bounds.begin(), bounds.end());
  const std::int64_t at_most = bounds[(bounds.size() + 7) / 10];
  std::vector<std::pair<std::int64_t, std::int64_t>> calls;  // uncertainty and offset
  for (const auto& sample : samples) {
    if (!sample.at_least || *sample.at_least > at_most) continue;
    const std::int64_t half = (std::min(sample.at_most, at_most) - *sample.at_least) / 2;
    calls.emplace_back(half, *sample.at_least + half);
  }
  // Only one-way messages: assume that the fastest had no delay.
  if (calls.empty()) return {kUnbounded, caller, callee, at_most};
  std::sort(calls.begin(), calls.end());
  calls.resize(std::min(calls.size(), calls.size() / 4 + 3));
  for (auto& call : calls) std::swap(call.first, call.second);
  std::sort(calls.begin(), calls.end());
  const auto [ahead, uncertainty] = calls[calls.size() / 2];
  return CoveringMostCalls({uncertainty, caller, callee, ahead}, samples);
}

// The least uncertain path from the reference to every service connected with it (Dijkstra 1959).
std::map<std::size_t, Link> PathsFrom(std::size_t reference, const Links& links) {
  std::map<std::size_t, Link> reached;
  std::set<Link> next{{0, reference, reference, 0}};
  while (!next.empty()) {
    const Link path = *next.begin();
    next.erase(next.begin());
    if (!reached.emplace(path.to, path).second) continue;
    for (const Link& link : links[path.to]) {
      next.insert({Bounded(path.uncertainty + link.uncertainty), reference, link.to, Bounded(path.ahead + link.ahead)});
    }
  }
  return reached;
}

// The service with the median clock. Of two medians, it picks the one whose clock is nearer to the paths' origin.
std::size_t MedianService(const std::map<std::size_t, Link>& paths) {
  std::vector<std::pair<std::int64_t, std::int64_t>> clocks;
  for (const auto& [service, path] : paths) {
    if (path.uncertainty < kUnbounded) clocks.emplace_back(path.ahead, service);
  }
  std::sort(clocks.begin(), clocks.end());
  const auto lower = clocks[(clocks.size() - 1) / 2], upper = clocks[clocks.size() / 2];
  return static_cast<std::size_t>(std::abs(lower.first) <= std::abs(upper.first) ? lower.second : upper.second);
}

}  // namespace
}  // namespace offsets

void ClockEstimator::AddCall(std::size_t caller, const SpanOutline& outer, std::size_t callee,
                             const SpanOutline& inner) {
  const SpanSummary &parent = outer.summary, &child = inner.summary;
  if (caller == callee || parent.start_nanos == 0 || child.start_nanos == 0) return;
  const std::int64_t starts = offsets::Bounded(__int128{child.start_nanos} - parent.start_nanos);
  const std::int64_t ends = offsets::Bounded(__int128{child.end_nanos} - parent.end_nanos);
  const bool fits = parent.end_nanos > parent.start_nanos && ends - starts <= offsets::kGrain;
  const bool waited = fits && outer.kind != SpanKind::kProducer && inner.kind != SpanKind::kConsumer;
  samples_[{caller, callee}].push_back({starts, waited ? std::optional(std::min(starts, ends)) : std::nullopt});
}

std::vector<ClockOffset> ClockEstimator::Estimate(std::size_t services) const {
  std::vector<ClockOffset> clocks(services);
  offsets::Links links(services);
  std::vector<std::pair<std::int64_t, std::int64_t>> callers;  // the busiest first
  for (const auto& [ends, samples] : samples_) {
    const offsets::Link link = offsets::LinkOf(ends.first, ends.second, samples);
    links[link.from].push_back(link);
    links[link.to].push_back({link.uncertainty, link.to, link.from, -link.ahead});
    clocks[link.from].calls += samples.size();
    clocks[link.to].calls += samples.size();
    callers.emplace_back(-std::ssize(samples), link.from);
  }
  std::sort(callers.begin(), callers.end());
  std::vector<bool> estimated(services);
  for (const auto& caller : callers) {
    const auto first = static_cast<std::size_t>(caller.second);
    if (estimated[first]) continue;
    const std::size_t reference = offsets::MedianService(offsets::PathsFrom(first, links));
    for (const auto& [service, path] : offsets::PathsFrom(reference, links)) {
      estimated[service] = true;
      clocks[service].ahead = core::Duration{path.ahead};
      if (path.uncertainty < offsets::kUnbounded) clocks[service].uncertainty = core::Duration{path.uncertainty};
    }
  }
  return clocks;
}

}  // namespace tracing::inline shipped
