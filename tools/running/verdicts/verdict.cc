#include "tools/running/verdicts/verdict.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "invariants/traits.h"
#include "sim/programs/report.h"
#include "tools/binding/backstops.h"
#include "tools/running/verdicts/evidence.h"
#include "tools/support/exit_code.h"

namespace tools {
namespace {

const sim::MonitorReport* FindMonitor(const sim::Report& report, const std::string& name) {
  const auto found = std::ranges::find(report.monitors, name, &sim::MonitorReport::name);
  return found == report.monitors.end() ? nullptr : &*found;
}

std::string KnownGapOf(const sim::Plan& plan, const std::string& monitor) {
  const auto gap = std::ranges::find(plan.known_gaps, monitor, &sim::KnownGap::monitor);
  return gap == plan.known_gaps.end() ? "" : gap->reason;
}

// Later violations are consequences of an expected one. A known gap covers only the invariant that it names.
RunVerdict VerdictOfViolation(const sim::Plan& plan, const sim::Report& report) {
  const std::string& first = report.violation->monitor;
  const bool others = std::ranges::any_of(report.monitors, [&](const sim::MonitorReport& monitor) {
    return monitor.outcome == sim::Outcome::kViolated && monitor.name != plan.violates &&
           KnownGapOf(plan, monitor.name).empty();
  });
  std::string gap = others ? "" : KnownGapOf(plan, first);
  const int code = first == plan.violates || !gap.empty() ? kAsExpected : kUnexpected;
  return {sim::Outcome::kViolated, code, std::move(gap)};
}

// The unmet demands of one run, without those whose lack another one explains.
std::vector<sim::Demand> UnmetOf(const sim::Report& report, const std::vector<sim::Demand>& demands) {
  using Kind = sim::Demand::Kind;
  std::vector<sim::Demand> unmet;
  std::ranges::copy_if(demands, std::back_inserter(unmet), [](const sim::Demand& demand) {
    return demand.met == 0 && demand.scope != sim::Demand::Scope::kSomeRun;
  });
  const bool lacks_progress = std::ranges::any_of(unmet, [](const sim::Demand& demand) {
    return demand.kind == Kind::kCheck && invariants::HasTraits(demand.subject, invariants::kOfHealedCore);
  });
  if (lacks_progress) {
    std::erase_if(unmet, [&report](const sim::Demand& demand) {
      return demand.is_after_healing || (demand.kind != Kind::kCheck && !report.excused.empty());
    });
  }
  // Faults test nothing in a run that lacks something else. Those demands come last.
  const auto is_of_faults = [](const sim::Demand& one) {
    return one.kind == Kind::kFaultEffect || one.kind == Kind::kPromise;
  };
  while (unmet.size() > 1 && is_of_faults(unmet.back())) unmet.pop_back();
  return unmet;
}

std::vector<sim::Shortfall> ShortfallsOf(const sim::Report& report, const std::vector<sim::Demand>& demands) {
  if (!report.cut_short.empty()) {
    const sim::programs::ProgramsReport& programs = sim::programs::ReportOf(report);
    const bool untested = programs.ended_untested;
    return {{"", report.cut_short, !untested, {}, untested, !programs.unsupported.empty()}};
  }
  std::vector<sim::Shortfall> shortfalls;
  for (const sim::Demand& demand : UnmetOf(report, demands)) {
    const std::string invariant = demand.kind == sim::Demand::Kind::kCheck ? demand.subject : "";
    const sim::MonitorReport* const monitor = FindMonitor(report, invariant);
    shortfalls.push_back({invariant, demand.obstacle, demand.is_unfinished,
                          monitor != nullptr ? monitor->settle_needed : core::Duration{},
                          demand.scope == sim::Demand::Scope::kTestedRun, demand.is_hopeless});
  }
  return shortfalls;
}

RunVerdict VerdictWithoutViolation(const sim::Plan& plan, const sim::Report& report,
                                   const std::vector<sim::Demand>& demands) {
  RunVerdict verdict{.shortfalls = ShortfallsOf(report, demands)};
  if (verdict.shortfalls.empty()) verdict.outcome = sim::Outcome::kHolds;
  if (!plan.violates.empty() && !plan.violates_in_some_run) {
    const sim::MonitorReport* wanted = FindMonitor(report, plan.violates);
    const bool has_held = report.cut_short.empty() && wanted != nullptr && wanted->outcome == sim::Outcome::kHolds;
    verdict.exit_code = has_held ? kUnexpected : kInconclusive;
    return verdict;
  }
  const auto is_excused = [&](const sim::Shortfall& shortfall) {
    return verdicts::LostItsCore(report, shortfall.monitor) ||
           (shortfall.unfinished && !KnownGapOf(plan, shortfall.monitor).empty());
  };
  verdict.exit_code = std::ranges::all_of(verdict.shortfalls, is_excused) ? kAsExpected : kInconclusive;
  return verdict;
}

std::string ShortfallText(const sim::Shortfall& shortfall) {
  return shortfall.monitor.empty() ? shortfall.text : shortfall.monitor + ": " + shortfall.text;
}

}  // namespace

RunVerdict VerdictOf(const sim::Plan& plan, const sim::Report& report) {
  std::vector<sim::Demand> demands = verdicts::CountEvidence(plan, report);
  RunVerdict verdict =
      report.violation ? VerdictOfViolation(plan, report) : VerdictWithoutViolation(plan, report, demands);
  verdict.demands = std::move(demands);
  return verdict;
}

bool IsPending(const sim::Plan& plan, sim::Report report) {
  if (std::ranges::count(report.monitors, sim::Outcome::kViolated, &sim::MonitorReport::outcome) > 0) return false;
  DropIdleBackstops(plan, report);
  const RunVerdict verdict = VerdictOf(plan, report);
  return verdict.exit_code == kInconclusive &&
         std::ranges::any_of(verdict.shortfalls, [](const sim::Shortfall& shortfall) {
           return shortfall.unfinished || invariants::HasTraits(shortfall.monitor, invariants::kOfHealedCore);
         });
}

void Judge(const sim::Plan& plan, sim::Report& report) {
  RunVerdict verdict = VerdictOf(plan, report);
  report.outcome = verdict.outcome;
  report.as_expected = verdict.exit_code == kAsExpected;
  report.missed = verdict.exit_code == kUnexpected && !report.violation;
  report.known_gap = std::move(verdict.known_gap);
  report.shortfalls = std::move(verdict.shortfalls);
  report.demands = std::move(verdict.demands);
  report.is_typed_seed = plan.is_typed_seed;
}

// The caller may have the plan of a swarm, and not the one that was drawn for this run. So the recorded verdict counts.
int ExitCodeOf(const sim::Plan& /*plan*/, const sim::Report& report) {
  if (report.as_expected) return kAsExpected;
  return report.violation || report.missed ? kUnexpected : kInconclusive;
}

const sim::Shortfall* ShortfallOf(const sim::Report& report, const std::string& monitor) {
  const auto found = std::ranges::find(report.shortfalls, monitor, &sim::Shortfall::monitor);
  return found == report.shortfalls.end() ? nullptr : &*found;
}

bool IsWaived(const sim::Report& report, const sim::MonitorReport& monitor) {
  return monitor.no_occasion && ShortfallOf(report, monitor.name) == nullptr;
}

bool IsUntested(const sim::Report& report) {
  return !report.as_expected && !report.missed && !report.shortfalls.empty() &&
         std::ranges::all_of(report.shortfalls, &sim::Shortfall::untested);
}

bool IsTested(const sim::Report& report) {
  const auto has_struck = [](const sim::FaultReport& fault) { return fault.effects > 0; };
  if (report.outcome != sim::Outcome::kHolds) return report.violation.has_value();
  return report.promises || std::ranges::any_of(report.faults, has_struck);
}

bool LacksEffect(const sim::Report& report) {
  return std::ranges::any_of(report.demands, [](const sim::Demand& demand) {
    return demand.kind == sim::Demand::Kind::kFaultEffect && demand.subject.empty() && demand.met == 0;
  });
}

// An invariant that is hopeless is often the reason why another one is undecided.
std::string Unfinished(const sim::Report& report) {
  const auto first = std::ranges::find_if(report.shortfalls, &sim::Shortfall::unfinished);
  if (report.as_expected || first == report.shortfalls.end()) return "";
  const auto hopeless = std::ranges::find_if(report.shortfalls, &sim::Shortfall::is_hopeless);
  return ShortfallText(first->monitor.empty() || hopeless == report.shortfalls.end() ? *first : *hopeless);
}

std::string DoubtAbout(const sim::Report& report) {
  if (report.as_expected || report.shortfalls.empty()) return "";
  const std::string unfinished = Unfinished(report);
  return unfinished.empty() ? ShortfallText(report.shortfalls.front()) : unfinished;
}

}  // namespace tools
