#include "tools/experiments/verdict.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "tools/exit_code.h"

namespace tools {
namespace {

const sim::MonitorReport* Find(const sim::Report& report, const std::string& name) {
  const auto found = std::find_if(report.monitors.begin(), report.monitors.end(),
                                  [&](const sim::MonitorReport& monitor) { return monitor.name == name; });
  return found == report.monitors.end() ? nullptr : &*found;
}

// The progress invariants, which only a healed core must satisfy.
constexpr std::array<std::string_view, 17> kOfProgress{"acknowledged-is-delivered",
                                                       "end-to-end-delivery",
                                                       "tiers-drain",
                                                       "clock-resynchronised",
                                                       "core-convergence",
                                                       "membership-settles",
                                                       "one-leader-followed",
                                                       "one-view",
                                                       "progress",
                                                       "quiescence",
                                                       "sagas-end",
                                                       "sessions-end",
                                                       "transactions-end",
                                                       "swim-completeness",
                                                       "swim-probes-answered",
                                                       "trace-completeness",
                                                       "updates-spread"};

bool IsOfProgress(std::string_view name) {
  return std::find(kOfProgress.begin(), kOfProgress.end(), name) != kOfProgress.end();
}

// The invariants about updates, which have nothing to check if clients only read.
constexpr std::array<std::string_view, 8> kOfUpdates{
    "acknowledged-is-known", "causal-delivery",    "known-is-held",     "no-resurrection",
    "sending-view-delivery", "strong-convergence", "update-named-once", "updates-spread"};

bool LacksUpdates(const sim::Plan& plan, const sim::MonitorReport& monitor) {
  const bool only_reads =
      plan.workload.clients > 0 && plan.workload.mix.reads.parts_per_billion == sim::Ratio::kBillion;
  return only_reads && monitor.explanation == sim::kJudgedNothing &&
         std::find(kOfUpdates.begin(), kOfUpdates.end(), monitor.name) != kOfUpdates.end();
}

bool Holds(const sim::MonitorReport* monitor) { return monitor != nullptr && monitor->outcome == sim::Outcome::kHolds; }

// One run of a swarm may give a monitor nothing to check. Other seeds will exercise it.
bool SomeHold(const sim::Report& report) {
  return std::any_of(report.monitors.begin(), report.monitors.end(),
                     [](const sim::MonitorReport& monitor) { return Holds(&monitor); });
}

// Faults were planned, and none had any effect.
bool NothingStruck(const sim::Plan& plan, const sim::Report& report) {
  return !plan.faults.empty() && std::all_of(report.faults.begin(), report.faults.end(),
                                             [](const sim::FaultReport& fault) { return fault.effects == 0; });
}

// A monitor may have had no occasion to check, unless the scenario names it or no planned fault had an effect.
void CheckOccasions(const sim::Plan& plan, sim::Report& report) {
  const bool nothing_struck = NothingStruck(plan, report);
  for (sim::MonitorReport& monitor : report.monitors) {
    if (LacksUpdates(plan, monitor)) {
      monitor.no_occasion = true;
      monitor.explanation = "clients write nothing";
    }
    if (!monitor.no_occasion) continue;
    const bool named = std::find(plan.holds.begin(), plan.holds.end(), monitor.name) != plan.holds.end();
    if (nothing_struck) monitor.explanation += ", and no fault had an effect";
    monitor.no_occasion = !named && !nothing_struck;
  }
}

bool RequiredHold(const sim::Plan& plan, const sim::Report& report, bool owes_progress) {
  if (plan.pooled) return SomeHold(report);
  const auto required = [&](const std::string& name, const sim::MonitorReport* monitor) {
    return Holds(monitor) || (!owes_progress && IsOfProgress(name));
  };
  if (plan.holds.empty()) {
    return SomeHold(report) &&
           std::all_of(report.monitors.begin(), report.monitors.end(), [&](const sim::MonitorReport& monitor) {
             return monitor.no_occasion || required(monitor.name, &monitor);
           });
  }
  return std::all_of(plan.holds.begin(), plan.holds.end(),
                     [&](const std::string& name) { return required(name, Find(report, name)); });
}

// Whether the run has no violation and lacks only progress that was not required.
bool IsExcused(const sim::Plan& plan, const sim::Report& report) {
  const bool safe = !report.violation && report.cut_short.empty() && RequiredHold(plan, report, false);
  return safe && !report.excused.empty();
}

sim::Outcome OutcomeOf(const sim::Plan& plan, const sim::Report& report) {
  if (report.violation) return sim::Outcome::kViolated;
  if (!report.cut_short.empty()) return sim::Outcome::kInconclusive;
  return RequiredHold(plan, report, true) ? sim::Outcome::kHolds : sim::Outcome::kInconclusive;
}

std::string KnownGapOf(const sim::Plan& plan, const sim::Report& report) {
  for (const sim::KnownGap& gap : plan.known_gaps) {
    if (report.violation && report.violation->monitor == gap.monitor) return gap.reason;
  }
  return "";
}

}  // namespace

void Excuse(const std::string& why, sim::Report& report) {
  constexpr std::string_view kAnswers = "progress";
  if (why.empty() || !Violates(report, std::string(kAnswers))) return;
  for (sim::MonitorReport& monitor : report.monitors) {
    if (monitor.name != kAnswers) continue;
    monitor.outcome = sim::Outcome::kInconclusive;
    monitor.explanation += ": " + why;
  }
  report.excused = why;
  report.violation.reset();
}

void ExcuseService(const std::string& why, sim::Report& report) {
  Excuse(why, report);
  if (why.empty() || !(Violates(report, "majority-serves") || Violates(report, "livelock-freedom"))) return;
  for (sim::MonitorReport& monitor : report.monitors) {
    if (monitor.name == report.violation->monitor) monitor.outcome = sim::Outcome::kInconclusive;
  }
  report.cut_short = why;
  report.violation.reset();
}

void Judge(const sim::Plan& plan, sim::Report& report) {
  CheckOccasions(plan, report);
  report.outcome = OutcomeOf(plan, report);
  report.known_gap = KnownGapOf(plan, report);
  const bool fine = report.outcome == sim::Outcome::kHolds || IsExcused(plan, report);
  report.as_expected = report.violation ? report.violation->monitor == plan.violates || !report.known_gap.empty()
                                        : plan.violates.empty() && fine;
}

int ExitCodeOf(const sim::Plan& plan, const sim::Report& report) {
  if (report.as_expected) return kAsExpected;
  if (report.violation) return kUnexpected;
  const bool looked = report.cut_short.empty() && Holds(Find(report, plan.violates));
  return looked ? kUnexpected : kInconclusive;
}

}  // namespace tools
