#include "tools/binding/after_run.h"

#include <algorithm>
#include <memory>
#include <string>

#include "invariants/traits.h"
#include "sim/run.h"

namespace tools {
namespace {

invariants::RankOfViolation RankOf(const sim::Plan& plan, const std::string& monitor) {
  const bool is_backstop = monitor != plan.violates && invariants::HasTraits(monitor, invariants::kBackstop);
  const bool is_gap = std::ranges::count(plan.known_gaps, monitor, &sim::KnownGap::monitor) > 0;
  return {monitor == plan.until, !is_backstop, !is_gap};
}

}  // namespace

void JudgeAfterRun(std::string_view invariant, const sim::Plan& plan, absl::FunctionRef<void(invariants::Story&)> tell,
                   sim::Report& report) {
  const std::string name(invariant);
  if (std::ranges::count(plan.without, name) > 0) return;
  const std::unique_ptr<invariants::Monitor> monitor = invariants::Find(name)->make();
  for (const sim::Caveat& caveat : plan.caveats) {
    if (caveat.kind == sim::Caveat::Kind::kExcuse && std::ranges::count(caveat.monitors, invariant) > 0)
      monitor->excuse = caveat.text;
  }
  invariants::Story story(*monitor);
  tell(story);
  // If the scenario names the invariant, the run has listed it as not applicable.
  std::erase_if(report.monitors, [&](const sim::MonitorReport& listed) { return listed.name == name; });
  std::erase_if(report.not_judged, [&](const sim::NotJudged& listed) { return listed.invariant == name; });
  sim::internal::ReportMonitor(name, monitor->judged, monitor->violation, monitor->undecided, "", {}, report);
  std::ranges::sort(report.monitors, {}, &sim::MonitorReport::name);
  const bool is_reported = !report.violation || RankOf(plan, name) > RankOf(plan, report.violation->monitor);
  if (!monitor->violation.empty() && is_reported)
    report.violation = sim::Violation{name, report.events, report.simulated, {}, monitor->violation, {}, monitor->kind};
}

}  // namespace tools
