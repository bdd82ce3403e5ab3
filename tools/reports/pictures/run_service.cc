#include "tools/reports/pictures/run_service.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "sim/programs/report.h"
#include "tools/running/names.h"
#include "tools/support/number_text.h"

namespace tools {
namespace {

// "region ap", "n1, n2" or "7 nodes".
std::string VictimsOfWindow(const sim::Plan& plan, const sim::Report& report, const sim::FaultWindow& window) {
  constexpr std::size_t kMostNamed = 2;
  std::set<std::uint32_t> victims;
  for (const core::NodeId node : window.nodes) victims.insert(core::Number(node));
  std::uint32_t first = 0;
  for (const sim::RegionPlan& region : plan.regions) {
    const auto members_end = victims.lower_bound(plan.nodes);
    const auto members = static_cast<std::uint32_t>(std::distance(victims.begin(), members_end));
    if (members > 0 && members == region.nodes && *victims.begin() == first &&
        *std::prev(members_end) < first + members)
      return "region " + region.name;
    first += region.nodes;
  }
  if (victims.size() > kMostNamed) return Count(victims.size(), "node");
  return absl::StrJoin(victims, ", ",
                       [&](std::string* text, std::uint32_t node) { *text += NameOfNode(report.node_names, node); });
}

// In the order of their first windows. Other victims make another fault, unless that gives too many.
std::vector<RunService::Fault> FaultsOfRun(const sim::Plan& plan, const sim::Report& report) {
  std::vector<RunService::Fault> by_kind, by_victims;
  for (const sim::FaultWindow& window : report.windows) {
    if (window.begin > report.simulated) continue;
    const std::string victims = VictimsOfWindow(plan, report, window);
    const auto add = [&](std::vector<RunService::Fault>& faults, const auto& is_alike) {
      auto fault = std::ranges::find_if(faults, is_alike);
      if (fault == faults.end()) fault = faults.insert(fault, {window.kind, victims});
      if (fault->victims != victims) fault->victims.clear();
      fault->windows.push_back({window.begin, std::clamp(window.end, window.begin, report.simulated)});
    };
    add(by_kind, [&](const RunService::Fault& fault) { return fault.kind == window.kind; });
    if (by_victims.size() > RunService::kMostLanes) continue;
    add(by_victims,
        [&](const RunService::Fault& fault) { return fault.kind == window.kind && fault.victims == victims; });
  }
  return by_victims.size() <= RunService::kMostLanes ? by_victims : by_kind;
}

}  // namespace

void RunService::Step::Add(const Step& other) {
  for (std::size_t i = 0; i < spans.size(); ++i) spans[i].Add(other.spans[i]);
  for (std::size_t i = 0; i < requests.size(); ++i) requests[i].Add(other.requests[i]);
  lost += other.lost;
  for (const auto& [hop, count] : other.failures) failures[hop] += count;
  waits += other.waits;
  wait_times += other.wait_times;
}

bool RunService::has_load() const {
  const auto is_busy = [](const Step& one) {
    const auto has_any = [](const sim::Delays& delays) { return delays.count() > 0; };
    return std::ranges::any_of(one.spans, has_any) || std::ranges::any_of(one.requests, has_any);
  };
  return std::ranges::any_of(regions, [&](const Region& region) { return std::ranges::any_of(region.steps, is_busy); });
}

void RunService::ExtendTo(core::Duration time, std::size_t most_steps) {
  end = std::max(end, time);
  for (; static_cast<std::size_t>(end / step) >= most_steps; step *= 2) {
    for (Region& region : regions) {
      std::vector<Step> merged((region.steps.size() + 1) / 2);
      for (std::size_t i = 0; i < region.steps.size(); ++i) merged[i / 2].Add(region.steps[i]);
      region.steps = std::move(merged);
    }
  }
  for (Region& region : regions) region.steps.resize(static_cast<std::size_t>(end / step) + 1);
}

std::vector<std::int64_t> RunService::BacklogOf(const Region& region) const {
  std::vector<std::int64_t> means;
  std::int64_t waiting = 0;
  core::Duration from{};
  for (const Step& one : region.steps) {
    const core::Duration until = std::min(from + step, end), length = until - from;
    const __int128 waited = __int128{waiting} * length.count() + __int128{one.waits} * until.count() - one.wait_times;
    waiting += one.waits;
    means.push_back(length.count() > 0 ? static_cast<std::int64_t>(waited * 1000 / length.count()) : waiting * 1000);
    from += step;
  }
  return means;
}

ServiceRecorder::ServiceRecorder(const Experiment& experiment) : plan_(experiment.scenario.plan) {
  service_.has_spans = experiment.traffic != nullptr;
  service_.regions.resize(std::clamp<std::size_t>(plan_.regions.size(), 1, RunService::kMostRegions));
  for (std::size_t i = 0; i < std::min(plan_.regions.size(), service_.regions.size()); ++i)
    service_.regions[i].name = plan_.regions[i].name;
  if (plan_.regions.size() > service_.regions.size())
    service_.regions.back().name = absl::StrCat(plan_.regions.size() - service_.regions.size() + 1, " others");
  service_.ExtendTo({});
}

void ServiceRecorder::OnSpan(const Span& span) {
  const auto stage = static_cast<std::size_t>(span.stage);
  const bool has_arrived = span.delay != sim::Delays::kNever, is_lost = !has_arrived && span.is_lost;
  StepAt(span.region, span.ended).spans[stage].Add(span.delay);
  if (!has_arrived && !is_lost) ++RegionAt(span.region).pending[stage];
  if (span.stage != sim::SpanStage::kStored) return;
  if (is_lost) {
    ++StepAt(span.region, span.ended).lost;
    return;
  }
  ChangeBacklog(span.region, span.ended, 1);
  if (has_arrived) ChangeBacklog(span.region, span.ended + span.delay, -1);
}

void ServiceRecorder::OnAttempt(const Attempt& attempt) {
  const bool has_failed = attempt.outcome == Attempt::Outcome::kFailed;
  service_.has_later_hops |= !attempt.is_first;
  if (has_failed) ++StepAt(attempt.region, attempt.began).failures[{!attempt.is_first, std::string(attempt.hop)}];
  if (service_.has_spans) return;
  StepAt(attempt.region, attempt.began)
      .requests[static_cast<std::size_t>(attempt.kind)]
      .Add(has_failed ? sim::Delays::kNever : attempt.ended - attempt.began);
  ChangeBacklog(attempt.region, attempt.began, 1);
  ChangeBacklog(attempt.region, attempt.ended, -1);
}

RunService ServiceRecorder::Finish(const sim::Report& report) {
  service_.faults = FaultsOfRun(plan_, report);
  if (report.levels) service_.levels = *report.levels;
  service_.violation = report.violation;
  service_.events = report.events;
  if (report.spans && report.spans->account) {
    const sim::SpanLosses& losses = report.spans->account->lost;
    if (const auto found = losses.find({"cluster", "disk_lost"}); found != losses.end())
      service_.vanished = found->second;
  }
  const core::Duration began = report.programs ? report.programs->storm_began : core::Duration{};
  service_.storm = report.service ? began + report.service->storm : std::min(plan_.storm, report.simulated);
  service_.ExtendTo(service_.storm);
  for (const sim::ServiceLevel& level : service_.levels.services) {
    if (!level.outages.empty()) service_.ExtendTo(level.outages.back().until);
  }
  return std::move(service_);
}

RunService::Region& ServiceRecorder::RegionAt(std::uint32_t region) {
  return service_.regions[std::min<std::size_t>(region, service_.regions.size() - 1)];
}

RunService::Step& ServiceRecorder::StepAt(std::uint32_t region, core::Duration time) {
  if (time > service_.end) service_.ExtendTo(time);
  return RegionAt(region).steps[static_cast<std::size_t>(std::max(time, core::Duration{}) / service_.step)];
}

void ServiceRecorder::ChangeBacklog(std::uint32_t region, core::Duration time, std::int64_t by) {
  RunService::Step& step = StepAt(region, time);
  step.waits += by;
  step.wait_times += __int128{by} * std::max(time, core::Duration{}).count();
}

}  // namespace tools
