#include "tools/running/run_totals.h"

#include <algorithm>

#include "scenarios/format/printable.h"
#include "sim/programs/report.h"
#include "tools/running/verdicts/verdict.h"
#include "tools/support/map_cursor.h"

namespace tools {
namespace {

void AddMonitor(const sim::MonitorReport& report, const sim::Report& run, MonitorTotal& total) {
  if (report.outcome == sim::Outcome::kHolds) ++total.holds;
  if (report.outcome == sim::Outcome::kInconclusive) ++total.inconclusive;
  if (report.outcome == sim::Outcome::kViolated) {
    ++total.violated;
    if (!total.first_violated) total.explanation = report.explanation;
    if (!total.first_violated) total.first_violated = run.seed;
    if (!run.as_expected && !total.first_failed) {
      total.first_failed = run.seed;
      total.why_failed = report.explanation;
    }
  }
  if (IsWaived(run, report) && total.no_occasion++ == 0) total.why_no_occasion = report.explanation;
  total.judged += report.judged;
  total.least_judged = std::min(total.least_judged, report.judged);
}

}  // namespace

void RunTotals::AddAmounts(const sim::Report& report) {
  ++runs;
  events += report.events;
  if (report.spans) spans.Add(SpanTotals::Of(*report.spans));
}

void RunTotals::AddVerdict(const sim::Report& report) {
  if (report.as_expected) ++as_expected;
  if (report.outcome == sim::Outcome::kViolated) ++violated;
  if (report.violation && !report.as_expected) ++unexpected;
  if (report.outcome == sim::Outcome::kInconclusive) ++inconclusive;
  if (report.missed) ++missed;
  MapCursor of_monitor(monitors);
  for (const sim::MonitorReport& monitor : report.monitors) AddMonitor(monitor, report, of_monitor[monitor.name]);
  MapCursor of_fault(faults);
  for (const sim::FaultReport& fault : report.faults) {
    FaultTotal& total = of_fault[fault.kind];
    total.windows += fault.windows;
    total.effects += fault.effects;
    total.spared += fault.spared;
    total.least_effects = std::min(total.least_effects, fault.effects);
  }
  if (!report.known_gap.empty()) ++known_gaps[report.known_gap];
  const sim::programs::ProgramsReport& programs = sim::programs::ReportOf(report);
  if (!programs.unsupported.empty()) ++unsupported[scenarios::Printable(programs.unsupported)];
  sim::AddAssertionCounts(programs.assertions, assertions);
  sim::AddAssertionCounts(report.assertions, assertions);
  rules.Add(report);
}

void RunTotals::Join(const RunTotals& other) {
  runs += other.runs;
  events += other.events;
  as_expected += other.as_expected;
  unexpected += other.unexpected;
  inconclusive += other.inconclusive;
  missed += other.missed;
  for (const auto& [name, total] : other.monitors) {
    MonitorTotal& sum = monitors[name];
    sum.judged += total.judged;
    sum.violated += total.violated;
    sum.inconclusive += total.inconclusive;
  }
  for (const auto& [kind, total] : other.faults) {
    faults[kind].windows += total.windows;
    faults[kind].effects += total.effects;
  }
  for (const auto& [reason, count] : other.known_gaps) known_gaps[reason] += count;
  for (const auto& [reason, count] : other.unsupported) unsupported[reason] += count;
  sim::AddAssertionCounts(other.assertions, assertions);
  spans.Add(other.spans);
  rules.Join(other.rules);
  for (const auto& [target, total] : other.demands) demands[target].Join(total);
}

}  // namespace tools
