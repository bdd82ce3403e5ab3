#include "tools/running/level_totals.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string_view>

#include "absl/numeric/int128.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/text.h"
#include "sim/results/measures.h"
#include "tools/binding/availability.h"
#include "tools/binding/tallies/tier_tally.h"
#include "tools/running/experiment.h"

namespace tools {
namespace level_totals {
namespace {

// The nanoseconds of a large campaign would overflow.
std::uint64_t Microseconds(core::Duration time) {
  return static_cast<std::uint64_t>(time / std::chrono::microseconds(1));
}

std::uint64_t ShareWithout(std::uint64_t part, std::uint64_t whole) {
  constexpr std::uint64_t kMillion = 1'000'000;
  if (whole == 0) return kMillion;
  return static_cast<std::uint64_t>(absl::uint128(whole - std::min(part, whole)) * kMillion / whole);
}

void Add(const std::optional<std::uint64_t>& from, std::optional<std::uint64_t>& to) {
  if (from) to = to.value_or(0) + *from;
}

// `Service` is a sim::ServiceReport or a sim::ServiceLevel.
template <class Service>
void AddTimes(const Service& service, sim::Outage longest, ServiceTotal& total) {
  total.storm_microseconds += Microseconds(service.storm);
  total.outage_microseconds += Microseconds(service.unserved);
  if (longest.length() > total.longest.length()) total.longest = longest;
}

ServiceTotal& TotalOf(const sim::ServiceLevel& level, std::vector<ServiceTotal>& totals) {
  auto total = std::ranges::find_if(
      totals, [&](const ServiceTotal& other) { return other.Contains(level) && level.Contains(other); });
  if (total != totals.end()) return *total;
  return totals.emplace_back(ServiceTotal{level});
}

void AddServices(const sim::Report& report, LevelTotals& totals) {
  const sim::ServiceReport& service = *report.service;
  ServiceTotal& first_hop = totals.first_hop ? *totals.first_hop : totals.first_hop.emplace();
  totals.waited_microseconds += Microseconds(service.waited);
  if (report.levels && !report.levels->services.empty() && !report.levels->services.front().is_measured()) return;
  AddTimes(service, {service.longest_from, service.longest_from + service.longest}, first_hop);
  if (!report.levels) return;
  for (const sim::ServiceLevel& level : report.levels->services) {
    if (level.is_first && level.Longest().length() >= first_hop.longest.length()) first_hop.longest = level.Longest();
    ServiceTotal& total = TotalOf(level, totals.services);
    AddTimes(level, level.Longest(), total);
    total.answered += level.answered;
    total.given_up += level.given_up;
    if (report.requests && level.is_first) total.latency.Add(level.latency);
  }
  totals.waits.Add(report.levels->waits);
  if (const std::optional<sim::WithoutLeader>& run = report.levels->without_leader) {
    const sim::WithoutLeader before = totals.without_leader.value_or(sim::WithoutLeader{});
    totals.without_leader = {before.total + run->total, std::max(before.longest, run->longest)};
  }
}

void Add(const sim::SpanDelays::ByStage& from, sim::SpanDelays::ByStage& to) {
  for (std::size_t stage = 0; stage < from.size(); ++stage) to[stage].Add(from[stage]);
}

void Add(const sim::SpanDelays& from, sim::SpanDelays& to) {
  Add(from.stages, to.stages);
  to.has_replicas |= from.has_replicas;
  for (const sim::SpanDelays::Region& region : from.regions) {
    auto total = std::ranges::find(to.regions, region.name, &sim::SpanDelays::Region::name);
    if (total == to.regions.end()) total = to.regions.insert(total, {region.name});
    Add(region.stages, total->stages);
  }
}

void Add(const sim::Measures& from, LevelTotals::Detection& to) {
  to.false_deaths += from.false_deaths;
  to.undetected += from.undetected;
  Add(from.missed_leaves, to.missed_leaves);
  for (const core::Duration time : from.times_to_detect) {
    ++to.detected;
    to.microseconds += Microseconds(time);
    to.longest = std::max(to.longest, time);
  }
}

void AddRequests(const sim::Report& report, LevelTotals& totals) {
  sim::RequestCounts& requests = totals.requests ? *totals.requests : totals.requests.emplace();
  requests.sent += report.requests->sent;
  requests.answered += report.requests->answered;
  requests.refused += report.requests->refused;
  requests.timed_out += report.requests->timed_out;
}

void AddSpans(const sim::Report& report, LevelTotals& totals) {
  const sim::SpanCounts& spans = *report.spans;
  const std::uint64_t in_flight = spans.account ? spans.account->in_flight : spans.in_flight;
  totals.acknowledged_spans += spans.acknowledged;
  totals.stored_spans += spans.stored;
  totals.spans_in_flight += in_flight;
  const bool has_ended_early =
      !report.cut_short.empty() || (report.violation && report.violation->event >= report.events);
  totals.has_pending_spans |= has_ended_early || in_flight > 0 || spans.in_flight > 0;
  totals.has_decisions |= report.tiers && report.tiers->decides;
  const sim::TraceCounts& traces = report.tiers ? report.tiers->traces : spans.fates;
  for (const auto& [name, field] : kTraceCountFields) totals.traces.*field += traces.*field;
}

}  // namespace
}  // namespace level_totals

std::uint64_t ServiceTotal::Available() const {
  return level_totals::ShareWithout(outage_microseconds, storm_microseconds);
}

void LevelTotals::Add(const sim::Report& report) {
  if (report.requests) level_totals::AddRequests(report, *this);
  if (report.spans) level_totals::AddSpans(report, *this);
  if (report.measures) level_totals::Add(*report.measures, detection ? *detection : detection.emplace(Detection{}));
  if (report.behind) longest_lag = std::max(longest_lag, report.behind->length);
  if (report.effort) level_totals::Add(report.effort->bytes, bytes_between_nodes);
  if (report.service && (TakesRequests(report) || report.spans)) level_totals::AddServices(report, *this);
  if (const std::optional<core::Duration> at = report.beyond_promise) {
    ++runs_beyond_promise;
    first_beyond_promise = std::min(first_beyond_promise.value_or(*at), *at);
  }
  if (!report.levels) return;
  if (report.levels->delays) level_totals::Add(*report.levels->delays, delays ? *delays : delays.emplace());
  if (report.levels->queries) (queries ? *queries : queries.emplace(sim::QueryCounts{})).Add(*report.levels->queries);
  level_totals::Add(report.levels->stale_reads, stale_reads);
  level_totals::Add(report.levels->stored_bytes, stored_bytes);
  level_totals::Add(report.levels->bytes_between_regions, bytes_between_regions);
}

bool DetectsFailures(const Experiment& experiment) {
  return std::ranges::any_of(experiment.protocol->of_clients.facts, [](std::string_view fact) {
    return fact == core::TypeName<facts::MemberDeclaredDead>() || fact == core::TypeName<facts::ViewInstalled>();
  });
}

bool NeedsMeasures(const Experiment& experiment) {
  return !experiment.scenario.plan.regions.empty() || DetectsFailures(experiment);
}

}  // namespace tools
