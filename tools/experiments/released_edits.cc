// Functions that edit a finished report. Released programs may call them; faultline itself does not.
#include <algorithm>
#include <string>

#include "invariants/traits.h"
#include "tools/experiments/timeouts.h"
#include "tools/verdicts/verdict.h"

namespace tools {
namespace {

bool ViolatesService(const sim::Report& report) {
  return report.violation && invariants::HasTraits(report.violation->monitor, invariants::kOfService);
}

// The next violated invariant takes the place of the excused one.
void Withdraw(const std::string& why, sim::Report& report) {
  for (sim::MonitorReport& monitor : report.monitors) {
    if (monitor.name != report.violation->monitor) continue;
    monitor.outcome = sim::Outcome::kInconclusive;
    monitor.undecided = true;
    monitor.explanation += ": " + why;
  }
  const auto next = std::ranges::find(report.monitors, sim::Outcome::kViolated, &sim::MonitorReport::outcome);
  if (next == report.monitors.end()) return report.violation.reset();
  report.violation = sim::Violation{next->name, report.events, report.simulated, {}, next->explanation};
}

}  // namespace

void Excuse(const std::string& why, sim::Report& report) {
  if (why.empty() || !Violates(report, "progress")) return;
  Withdraw(why, report);
  report.excused = why;
}

void ExcuseService(const std::string& why, sim::Report& report) {
  Excuse(why, report);
  while (!why.empty() && ViolatesService(report)) {
    Withdraw(why, report);
    report.cut_short = why;
  }
}

void NameShortTimeout(const Protocol& protocol, const sim::Plan& plan, sim::Report& report) {
  if (!ViolatesService(report) || !report.service) return;
  const std::string why = ShortTimeout(protocol, plan, report.service->answer);
  if (why.empty()) return;
  report.violation->explanation += "; " + why;
  for (sim::MonitorReport& monitor : report.monitors) {
    if (monitor.name == report.violation->monitor) monitor.explanation += "; " + why;
  }
}

}  // namespace tools
