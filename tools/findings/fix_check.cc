#include "tools/findings/fix_check.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "invariants/traits.h"
#include "scenarios/format/printable.h"
#include "sim/engine/node_crash.h"
#include "sim/faults/fault.h"
#include "sim/programs/plan.h"
#include "sim/programs/report.h"
#include "sim/results/promise_counts.h"
#include "tools/findings/awaited_tests.h"
#include "tools/findings/nearby_seeds.h"
#include "tools/findings/seed_batches.h"
#include "tools/findings/stored_signature.h"
#include "tools/findings/trial_end.h"
#include "tools/running/verdicts/evidence.h"
#include "tools/running/verdicts/verdict.h"

namespace tools {
namespace fix_check {
namespace {

// The check ends as untested once it has tried this many seeds for each one that has counted.
constexpr std::uint64_t kSeedsOfACountedRun = 20;
// Runs beyond the needed ones leave most of the budget to the repeated search.
constexpr std::uint64_t kDivisorBeforeSearch = 10;
constexpr std::chrono::seconds kUsualSettle{10};
constexpr std::array kMoreStorm{std::chrono::seconds(3), std::chrono::seconds(30)};

// The violation is no longer expected, and no run is excused as one of many. A report lists an idle backstop only if
// the plan names it.
Experiment Judging(Experiment experiment, const std::string& monitor) {
  sim::Plan& plan = experiment.scenario.plan;
  if (invariants::HasTraits(monitor, invariants::kBackstop)) plan.until = monitor;
  plan.violates.clear();
  plan.pooled = false;
  if (plan.workload.sent) plan.quirks.overwrites_promises = false;  // an old file needs the counts too
  return experiment;
}

Experiment Extended(Experiment experiment, core::Duration more) {
  sim::Plan& plan = experiment.scenario.plan;
  for (sim::FaultWindow& window : *plan.windows) {
    if (!window.when) window.end = std::max(window.begin, std::min(window.end, plan.storm));
  }
  plan.storm += more;
  plan.workload.sent.reset();
  plan.settle = std::max<core::Duration>(plan.settle, kUsualSettle);
  plan.settles_until_done = true;
  plan.quirks.ignores_progress = plan.quirks.loses_given_up_spans = false;
  return experiment;
}

// A slower timer, such as that of the first election, moves a bug away from faults and requests at fixed times.
Experiment Delayed(Experiment experiment, core::Duration by) {
  sim::Plan& plan = experiment.scenario.plan;
  for (sim::FaultWindow& window : *plan.windows) sim::programs::Shift(window, by);
  for (std::size_t i = 0; plan.workload.sent && i < plan.workload.sent->size(); ++i) (*plan.workload.sent)[i].at += by;
  plan.storm += by;
  return experiment;
}

// Short delays are as common as long ones: 1 to 15 times 5, 10, 20, 40 or 80 ms.
core::Duration DelayOf(std::uint64_t seed) {
  constexpr std::uint64_t kSteps = 15, kScales = 5;
  return std::chrono::milliseconds(5 << seed % kScales) * static_cast<int>(1 + seed / kScales % kSteps);
}

// A run that has ended early has served a client after healing, and all of its healed nodes have caught up.
bool IsCutShort(const sim::Report& report) {
  return !report.cut_short.empty() && !sim::programs::ReportOf(report).ended_early;
}

// Empty: the run has tested the invariant. A fix may remove its occasion, such as a wrong drop, but not the invariant.
std::string WhyUntested(const sim::Plan& plan, const sim::Report& report, const std::string& monitor) {
  if (std::ranges::count(plan.without, monitor) > 0) return "expect.without turns off " + monitor;
  if (report.violation) return "a violation ended the run";
  if (IsCutShort(report)) return report.cut_short;
  if (report.beyond_promise) return verdicts::WhyBeyondPromise(report);
  for (const sim::Shortfall& shortfall : report.shortfalls) {
    if (shortfall.monitor.empty() && !shortfall.untested && report.cut_short.empty()) return shortfall.text;
  }
  for (const sim::Demand& demand : report.demands) {
    const bool is_of_kind = demand.kind == sim::Demand::Kind::kAnswer && demand.scope == sim::Demand::Scope::kSomeRun;
    if ((is_of_kind || demand.kind == sim::Demand::Kind::kFact) && demand.met == 0) return demand.obstacle;
  }
  for (const sim::FaultReport& fault : report.faults) {
    for (const auto& [point, taken] : fault.reasons) {
      if (fault.kind == sim::kFaultPointKind && taken == 0) return "no node took the fault point \"" + point + "\"";
    }
  }
  const auto own = std::ranges::find(report.monitors, monitor, &sim::MonitorReport::name);
  if (own == report.monitors.end())
    return report.as_expected && monitor == sim::kNoCrash ? "" : monitor + " no longer applies to this scenario";
  if (own->outcome == sim::Outcome::kHolds || own->no_occasion || (report.as_expected && !report.excused.empty()))
    return "";
  return monitor + ": " + own->explanation;
}

// A finding may need no promise. But if a shrunk file makes a change before its fault, a slower start must not pass for
// the fix of a wrong read.
bool MissesPromise(const sim::Plan& plan, const sim::Report& report, const std::string& monitor) {
  return plan.workload.sent && invariants::HasTraits(monitor, invariants::kOfReadValues) && report.promises &&
         report.promises->tried > 0 && report.promises->acknowledged == 0;
}

// The shrinker ends the storm soon after the violation. So a slower program may lose the turn in which it failed.
bool SkipsOperation(const sim::Report& report) {
  return std::ranges::any_of(sim::programs::ReportOf(report).evidence, [](const sim::programs::Evidence& one) {
    return one.kind == sim::programs::Evidence::Kind::kOperated && one.shown + one.times_of_error < one.tried;
  });
}

// A path for errors often needs files that a pack lacks, and a test that does not end may be stuck.
bool MayHideViolation(const sim::Plan& plan, const sim::Report& report) {
  return sim::programs::ReportOf(report).unsupported.ends_with(sim::programs::kLackedByPack) ||
         (sim::programs::IsLoneTest(plan) && report.outcome == sim::Outcome::kInconclusive);
}

// The recorded failure is that of an assertion which this run never states, or of a test that it skips.
bool OmitsFailedCheck(const sim::Report& report, const Failure& recorded) {
  const sim::programs::ProgramsReport& programs = sim::programs::ReportOf(report);
  if (!recorded.assertion.empty()) {
    return !recorded.is_unreachable && std::ranges::none_of(programs.assertions, [&](const auto& one) {
      return scenarios::Printable(one.first.second) == recorded.assertion &&
             (one.second.held > 0 || one.first.first != "always");
    });
  }
  if (recorded.tests.empty()) return false;
  const std::string& test = recorded.tests.front();
  const std::array skips{"--- SKIP: " + test + " ", "[  SKIPPED ] " + test + " ", test + " SKIPPED",
                         test + " ... skipped"};
  return std::ranges::any_of(programs.nodes, [&](const sim::programs::NodeReport& node) {
    return std::ranges::any_of(skips, [&](const std::string& skip) { return absl::StrContains(node.log, skip); });
  });
}

struct Trial {
  std::uint64_t cost = 0;
  bool recurs = false;
  std::optional<FixCheck::Sighting> violation{};
  std::string doubt{};
  bool misses_trigger = false, misses_promise = false;
  bool may_hide_violation = false;
  bool makes_failed_check = false;
  bool is_new_failure = false;  // the file did not have it when it was saved
  sim::programs::TestNames tests{};
};

class Checker {
 public:
  Checker(const Experiment& experiment, const scenarios::LoadedSeed& seed, const RunBudget& budget)
      : recorded_(RecordedFailureOf(seed.expected)),
        rate_(seed.rate),
        budget_(budget),
        early_end_(EarlyEndFor(monitor_, seed.expected.event)),
        forms_{Judging(experiment, monitor_)} {
    for (const std::chrono::seconds more : kMoreStorm) forms_.push_back(Extended(forms_.front(), more));
  }

  [[nodiscard]] Trial Try(std::uint64_t seed) const {
    Trial trial;
    for (const Experiment& form : forms_) {
      const absl::StatusOr<sim::Report> report =
          Run(form, PlainRequest(seed, budget_, IsWhole(seed) ? std::nullopt : early_end_));
      const std::uint64_t before = trial.cost;
      trial = TrialOf(report);
      trial.cost += before;
      const bool is_extended = &form != &forms_.front();
      if (trial.violation && is_extended) trial.violation->extended_storm = form.scenario.plan.storm;
      // The shrinker may have left too little time to settle for the other invariants.
      if (!is_extended && trial.violation && !trial.recurs &&
          invariants::HasTraits(trial.violation->failure.invariant, invariants::kOfHealedCore))
        continue;
      if (!report.ok() || report->violation || IsCutShort(*report) || trial.may_hide_violation) break;
      if (MissesPromise(form.scenario.plan, *report, monitor_) && !RefusesUnderFault(form, *report, trial)) {
        trial.doubt = "no change was acknowledged before " + report->promises->fault;
        trial.misses_promise = true;
        break;
      }
      trial.misses_trigger = MissesTrigger(*report);
      if (SkipsOperation(*report)) continue;
      // A trigger is worth the longest storm too. A fix may remove its event, so that run counts even without it.
      if (is_extended ? !trial.doubt.empty() || !trial.misses_trigger : trial.doubt.empty() && !trial.misses_trigger)
        break;
    }
    return trial;
  }

  // These runs can only refute a fix. They get a quarter of the allowance for cheap runs.
  void TryDelays(std::uint64_t seed, FixCheck& check) const {
    constexpr std::uint64_t kDivisor = 4;
    std::uint64_t runs = 0, cost = 0;
    const auto run = [&](std::uint64_t other) {
      return TrialOf(Run(Delayed(forms_.front(), DelayOf(other)), PlainRequest(other, budget_, early_end_)));
    };
    RunFollowingSeeds(seed, budget_, run, [&](Trial trial) {
      cost += trial.cost;
      if (!trial.recurs || !trial.violation)
        return check.spent + cost < budget_.events &&
               AreFewNearbySeeds(forms_.front(), kDivisor * ++runs, kDivisor * cost);
      trial.violation->delay = DelayOf(trial.violation->seed);
      check.violation = std::move(trial.violation);
      check.result = FixCheck::Result::kRecurs;
      return false;
    });
  }

  // A violation by programs must repeat before it is reported.
  [[nodiscard]] absl::Status Confirm(const FixCheck::Sighting& found) const {
    sim::RunOptions request = PlainRequest(found.seed, budget_);
    request.confirms = true;
    const auto has_its_storm = [&](const Experiment& form) {
      return !found.extended_storm || form.scenario.plan.storm == found.extended_storm;
    };
    return Run(Delayed(*std::ranges::find_if(forms_, has_its_storm), found.delay), request).status();
  }

 private:
  // A fix may be to refuse a change, as on a full disk. This run has served before its end. So a slow start is not the
  // reason if the change also fails when it comes, with its fault, after that end. The trial pays for this run.
  bool RefusesUnderFault(const Experiment& form, const sim::Report& report, Trial& trial) const {
    if (!report.promises->ends_window || !trial.doubt.empty()) return false;
    const absl::StatusOr<sim::Report> late = Run(Delayed(form, report.simulated), PlainRequest(report.seed, budget_));
    const Trial control = TrialOf(late);
    trial.cost += control.cost;
    return late.ok() && control.doubt.empty() && MissesPromise(form.scenario.plan, *late, monitor_);
  }

  [[nodiscard]] Trial TrialOf(const absl::StatusOr<sim::Report>& report) const {
    if (!report.ok()) {
      const std::string error(report.status().message());
      return {.cost = kEventsToBegin, .doubt = error.substr(0, error.find('\n'))};
    }
    const std::optional<Failure> failure = FailureOf(*report);
    const sim::Plan& plan = forms_.front().scenario.plan;
    Trial trial{.cost = CostOf(*report),
                .recurs = RefutesFix(recorded_, failure),
                .doubt = WhyUntested(plan, *report, monitor_)};
    trial.may_hide_violation = MayHideViolation(plan, *report);
    trial.makes_failed_check = !OmitsFailedCheck(*report, recorded_);
    if (!report->violation) trial.tests = sim::programs::ReportOf(*report).tests;
    if (failure && (trial.recurs || !failure->is_known_gap)) trial.violation = {report->seed, *failure};
    // A file without a rate does not say which other bugs it met. Released ones have always passed beside those.
    trial.is_new_failure = trial.violation && rate_.runs() > 0 && !IsAmongOthers(rate_, *failure);
    return trial;
  }

  // The windows of a recurring trigger replace one another, so a run need not have them all.
  [[nodiscard]] bool MissesTrigger(const sim::Report& report) const {
    return std::ranges::any_of(*forms_.front().scenario.plan.windows, [&](const sim::FaultWindow& window) {
      return window.when && std::ranges::none_of(report.windows, [&](const sim::FaultWindow& begun) {
               return begun.when && begun.fault == window.fault;
             });
    });
  }

  const Failure recorded_;
  const std::string& monitor_ = recorded_.invariant;
  const Rate& rate_;
  const RunBudget& budget_;
  const std::optional<std::uint64_t> early_end_;
  std::vector<Experiment> forms_;  // as saved, and then ever more extended
};

}  // namespace
}  // namespace fix_check

absl::StatusOr<FixCheck> CheckFix(const Experiment& experiment, const scenarios::LoadedSeed& seed,
                                  const RunBudget& budget, const std::function<void(const FixCheck&)>& progress) {
  using Result = FixCheck::Result;
  const fix_check::Checker checker(experiment, seed, budget);
  bool has_made_failed_check = false;
  bool has_new_failure = false;
  std::uint64_t missed_promises = 0;
  programs::AwaitedTests awaited(seed.expected.tests);
  // A released file has no `inputs`, and its program may state an assertion only when it fails.
  const auto lacks_failed_check = [&] {
    return (!has_made_failed_check || !awaited.First().empty()) && !seed.platform.inputs().empty();
  };
  FixCheck check{.needed = RunsToRuleOut(ShareOf(seed.rate) / 2)};
  RunFollowingSeeds(
      seed.seed, budget, [&](std::uint64_t other) { return checker.Try(other); },
      [&](fix_check::Trial trial) {
        ++check.seeds;
        has_made_failed_check = has_made_failed_check || trial.makes_failed_check;
        awaited.Add(trial.tests);
        check.spent += trial.cost;
        check.violated += trial.violation ? 1 : 0;
        missed_promises += trial.misses_promise ? 1 : 0;
        check.untriggered += trial.misses_trigger && trial.doubt.empty() ? 1 : 0;
        if (trial.recurs || !check.violation || (trial.is_new_failure && !has_new_failure))
          check.violation = std::move(trial.violation);
        has_new_failure = has_new_failure || trial.is_new_failure;
        if (trial.recurs) {
          check.result = Result::kRecurs;
          return false;
        }
        if (trial.may_hide_violation) {
          check.result = Result::kUnfinished;
          check.doubt = std::move(trial.doubt);
          return false;
        }
        check.held += trial.doubt.empty() ? 1 : 0;
        if (check.doubt.empty()) check.doubt = std::move(trial.doubt);
        const bool is_hopeless = check.seeds >= fix_check::kSeedsOfACountedRun * (check.held + 1);
        check.result = is_hopeless ? Result::kUntested : Result::kOutOfBudget;
        if (check.held >= check.needed) check.result = Result::kFixed;
        FixCheck shown = check;
        if (has_new_failure || lacks_failed_check()) shown.held = 0;
        progress(shown);
        // Cheap runs go on, since a change of the code may have lowered the rate by more than half.
        if (check.result == Result::kOutOfBudget) return check.spent < budget.events;
        return check.spent < budget.events / (seed.search ? fix_check::kDivisorBeforeSearch : 1) &&
               AreFewNearbySeeds(experiment, check.seeds, check.spent);
      });
  check.misses_promises = check.result == Result::kUntested && 2 * missed_promises > check.seeds;
  const bool has_held = check.result == Result::kFixed || (check.result == Result::kOutOfBudget && check.held > 0);
  const std::string absent = awaited.First();
  if (has_held && lacks_failed_check()) {
    check.result = Result::kUntested;
    check.held = 0;
    check.doubt = absent.empty()
                      ? "the test or assertion that failed no longer runs"
                      : "the test " + scenarios::Printable(absent) + ", which failed or had not ended, no longer runs";
  }
  // The new failure may be the same bug, which another invariant now reports.
  if (has_new_failure && (check.result == Result::kFixed || check.misses_promises)) {
    check.result = Result::kOtherViolations;
    check.misses_promises = false;
  }
  if (check.result == Result::kFixed && seed.rate.runs() > 0) checker.TryDelays(seed.seed, check);
  if (check.result != Result::kRecurs) return check;
  if (absl::Status confirmed = checker.Confirm(*check.violation); !confirmed.ok()) return confirmed;
  return check;
}

}  // namespace tools
