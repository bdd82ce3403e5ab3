#include "tools/experiments/fix_check.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "invariants/traits.h"
#include "tools/experiments/nearby_seeds.h"
#include "tools/experiments/seed_batches.h"
#include "tools/experiments/verdict.h"

namespace tools {
namespace fix_check {
namespace {

// The check ends as untested once it has tried this many seeds for each one that has counted.
constexpr std::uint64_t kSeedsOfACountedRun = 20;

// Only the recorded invariant must be decided. No run is excused as one of many.
Experiment Judging(Experiment experiment, const std::string& monitor) {
  sim::Plan& plan = experiment.scenario.plan;
  if (plan.violates == monitor && invariants::HasTraits(monitor, invariants::kBackstop)) plan.until = monitor;
  plan.violates.clear();
  plan.pooled = false;
  return experiment;
}

Experiment Extended(Experiment experiment) {
  constexpr std::chrono::seconds kMoreStorm{3};
  sim::Plan& plan = experiment.scenario.plan;
  for (sim::FaultWindow& window : *plan.windows) {
    if (!window.when) window.end = std::max(window.begin, std::min(window.end, plan.storm));
  }
  plan.storm += kMoreStorm;
  plan.workload.sent.reset();
  plan.settles_until_done = true;
  return experiment;
}

// Empty: the run has tested the invariant. A fix may remove its occasion, such as a wrong drop.
std::string WhyUntested(const sim::Report& report, const std::string& monitor) {
  if (report.violation) return "another invariant is violated";
  if (const sim::Shortfall* whole = ShortfallOf(report, "")) return whole->text;
  const auto own = std::ranges::find(report.monitors, monitor, &sim::MonitorReport::name);
  if (own == report.monitors.end()) return report.as_expected ? "" : monitor + ": not applicable";
  if (own->outcome == sim::Outcome::kHolds || own->no_occasion || (report.as_expected && !report.excused.empty()))
    return "";
  return monitor + ": " + own->explanation;
}

struct Trial {
  std::uint64_t cost = 0;
  bool recurs = false;
  std::optional<FixCheck::Sighting> violation{};
  std::string doubt{};
};

class Checker {
 public:
  Checker(const Experiment& experiment, std::string monitor, const RunBudget& budget)
      : monitor_(std::move(monitor)),
        budget_(budget),
        saved_(Judging(experiment, monitor_)),
        extended_(Extended(saved_)) {}

  [[nodiscard]] Trial Try(std::uint64_t seed) const {
    const absl::StatusOr<sim::Report> report = Run(saved_, PlainRequest(seed, budget_));
    Trial trial = TrialOf(report);
    if (!report.ok() || trial.violation || !report->cut_short.empty()) return trial;
    if (trial.doubt.empty() && !MissesTrigger(*report)) return trial;
    Trial longer = TrialOf(Run(extended_, PlainRequest(seed, budget_)));
    longer.cost += trial.cost;
    if (longer.violation) longer.violation->extended_storm = extended_.scenario.plan.storm;
    // Any pipeline loses spans under enough load.
    longer.recurs = longer.recurs && !invariants::HasTraits(monitor_, invariants::kOfLosses);
    return longer;
  }

  // A violation by programs must repeat before it is reported.
  [[nodiscard]] absl::Status Confirm(const FixCheck::Sighting& found) const {
    RunRequest request = PlainRequest(found.seed, budget_);
    request.extras.confirms = true;
    return Run(found.extended_storm ? extended_ : saved_, request).status();
  }

 private:
  [[nodiscard]] Trial TrialOf(const absl::StatusOr<sim::Report>& report) const {
    if (!report.ok()) {
      const std::string error(report.status().message());
      return {.cost = kEventsToBegin, .doubt = error.substr(0, error.find('\n'))};
    }
    Trial trial{.cost = CostOf(*report), .recurs = Recurs(*report, monitor_), .doubt = WhyUntested(*report, monitor_)};
    if (report->violation) trial.violation = {report->seed, report->violation->monitor};
    return trial;
  }

  // The windows of a recurring trigger replace one another, so a run need not have them all.
  [[nodiscard]] bool MissesTrigger(const sim::Report& report) const {
    return std::ranges::any_of(*saved_.scenario.plan.windows, [&](const sim::FaultWindow& window) {
      return window.when && std::ranges::none_of(report.windows, [&](const sim::FaultWindow& begun) {
               return begun.when && begun.fault == window.fault;
             });
    });
  }

  const std::string monitor_;
  const RunBudget& budget_;
  const Experiment saved_, extended_;
};

}  // namespace
}  // namespace fix_check

absl::StatusOr<FixCheck> CheckFix(const Experiment& experiment, const scenarios::LoadedSeed& seed,
                                  const RunBudget& budget, const std::function<void(const FixCheck&)>& progress) {
  using Result = FixCheck::Result;
  const fix_check::Checker checker(experiment, seed.expected.monitor, budget);
  FixCheck check{.needed = RunsToRuleOut(ShareOf(seed.rate) / 2)};
  RunFollowingSeeds(
      seed.seed, budget, [&](std::uint64_t other) { return checker.Try(other); },
      [&](fix_check::Trial trial) {
        ++check.seeds;
        check.spent += trial.cost;
        if (trial.recurs || !check.violation) check.violation = std::move(trial.violation);
        if (trial.recurs) {
          check.result = Result::kRecurs;
          return false;
        }
        check.held += trial.doubt.empty() ? 1 : 0;
        if (check.doubt.empty()) check.doubt = std::move(trial.doubt);
        const bool is_hopeless = check.seeds >= fix_check::kSeedsOfACountedRun * (check.held + 1);
        check.result = is_hopeless ? Result::kUntested : Result::kOutOfBudget;
        if (check.held >= check.needed) check.result = Result::kFixed;
        progress(check);
        // Cheap runs go on, since a change of the code may have lowered the rate by more than half.
        return check.spent < budget.events &&
               (check.result == Result::kOutOfBudget || AreFewNearbySeeds(experiment, check.seeds, check.spent));
      });
  if (check.result != Result::kRecurs) return check;
  if (absl::Status confirmed = checker.Confirm(*check.violation); !confirmed.ok()) return confirmed;
  return check;
}

}  // namespace tools
