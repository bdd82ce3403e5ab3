#include "tools/running/hints.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "tools/running/risky_settings.h"

namespace tools {
namespace {

bool IsAbout(const RiskySetting& risk, const std::string& monitor) {
  return std::ranges::count(risk.monitors, monitor) > 0;
}

class ControlRuns {
 public:
  ControlRuns(const Experiment& experiment, const sim::RunOptions& request, const sim::Report& report)
      : experiment_(experiment), request_(request), report_(report) {}

  [[nodiscard]] bool HasFailed(const sim::MonitorReport& monitor) const {
    return report_.violation ? monitor.outcome == sim::Outcome::kViolated : monitor.undecided;
  }
  [[nodiscard]] bool Concerns(const RiskySetting& risk, const sim::Report& run) const {
    return std::ranges::any_of(run.monitors, [&](const sim::MonitorReport& monitor) {
      return HasFailed(monitor) && IsAbout(risk, monitor.name);
    });
  }

  // The settings that cure the run on their own.
  [[nodiscard]] std::vector<RiskySetting> SoleCauses(std::vector<RiskySetting> risks) const {
    std::erase_if(risks, [&](const RiskySetting& risk) {
      return !IsCuredBy({&risk, 1}, request_.seed) || !CuresOtherSeeds(risk, {});
    });
    return risks;
  }

  // Each of several settings may be enough to cause the failure. It must do so while all the others are harmless.
  [[nodiscard]] std::vector<RiskySetting> JointCauses(std::vector<RiskySetting> risks) const {
    if (risks.size() < 2 || !IsCuredBy(risks, request_.seed)) return {};
    std::vector<RiskySetting> causes;
    for (std::size_t place = risks.size(); place-- > 0;) {
      std::vector<RiskySetting> others = risks;
      others.erase(others.begin() + static_cast<std::ptrdiff_t>(place));
      if (CuresOtherSeeds(risks[place], others)) {
        causes.insert(causes.begin(), risks[place]);
      } else if (IsCuredBy(others, request_.seed)) {
        risks = std::move(others);  // its needless cure could hide the harm of another setting
      }
    }
    return causes;
  }

 private:
  // A sign test. If the setting is innocent, its cure is as likely to break a seed as to mend one. So it mends the
  // first 4 seeds at most once in 4^4 tries. It mends 7 before it breaks one at most once in 2^7 tries.
  [[nodiscard]] bool CuresOtherSeeds(const RiskySetting& risk, std::vector<RiskySetting> harmless) const {
    constexpr std::uint64_t kEnoughInARow = 4, kEnough = 7;
    // The search gives up on a failure that is too rare, or whose runs are too long.
    constexpr std::uint64_t kSeedsPerFailure = 24, kFewestSeeds = 12, kMostEvents = 5'000'000;
    const Experiment with_risk = Cured(harmless);
    harmless.push_back(risk);
    std::vector<std::uint64_t> passed;
    std::uint64_t mended = 0, unmended = 0, events = 0;
    for (std::uint64_t tried = 0; mended < (mended == tried ? kEnoughInARow : kEnough); ++tried) {
      if (tried >= kSeedsPerFailure * (mended + 1) || (tried >= kFewestSeeds && events > kMostEvents)) return false;
      const std::uint64_t seed = request_.seed + 1 + tried;
      const sim::Report run = RunControl(with_risk, seed);
      events += run.events;
      if (!StillFails({&risk, 1}, run)) {
        passed.push_back(seed);
      } else if (IsCuredBy(harmless, seed)) {
        ++mended;
      } else if (++unmended > mended + 1) {
        return false;  // most failures have another cause
      }
    }
    const bool breaks_none = std::ranges::none_of(passed, [&](std::uint64_t seed) {
      return StillFails({&risk, 1}, RunControl(Cured(harmless), seed));
    });
    return breaks_none && events_left_ > 0;
  }

  // Longer timeouts need more time to settle, which must not hide the cure of a violation.
  [[nodiscard]] Experiment Cured(std::span<const RiskySetting> risks) const {
    Experiment cured = experiment_;
    for (const RiskySetting& risk : risks) risk.cure(cured);
    sim::Plan& plan = cured.scenario.plan;
    if (!report_.violation || plan.settles_until_done) return cured;
    plan.settles_until_done = true;
    plan.quirks.ignores_progress =
        true;  // its phase without loss would cure every seed, also those that keep the setting
    return cured;
  }

  [[nodiscard]] bool IsCuredBy(std::span<const RiskySetting> risks, std::uint64_t seed) const {
    const sim::Report control = RunControl(Cured(risks), seed);
    return !control.monitors.empty() && control.cut_short.empty() && !control.violation && !StillFails(risks, control);
  }

  // A partial cure may leave a violated invariant undecided.
  [[nodiscard]] bool StillFails(std::span<const RiskySetting> risks, const sim::Report& run) const {
    return std::ranges::any_of(run.monitors, [&](const sim::MonitorReport& monitor) {
      const auto about = [&](const RiskySetting& risk) { return IsAbout(risk, monitor.name); };
      const bool is_open = monitor.undecided && !IsBesideViolation(monitor.name);
      return (monitor.outcome == sim::Outcome::kViolated || is_open) && std::ranges::any_of(risks, about);
    });
  }

  // A cure need not decide such an invariant. It may have an obstacle of its own, like clients that time out too soon.
  [[nodiscard]] bool IsBesideViolation(const std::string& name) const {
    const auto monitor = std::ranges::find(report_.monitors, name, &sim::MonitorReport::name);
    return report_.violation && monitor != report_.monitors.end() && !HasFailed(*monitor);
  }

  // A run that cannot be made has no invariants. `explain` limits the events to those before the violation.
  [[nodiscard]] sim::Report RunControl(Experiment experiment, std::uint64_t seed) const {
    constexpr std::uint64_t kFewestEvents = 2'000'000;
    sim::Plan& plan = experiment.scenario.plan;
    if (events_left_ == 0) return {};
    plan.max_events = std::min(std::max(plan.max_events, kFewestEvents), events_left_);
    const sim::RunOptions control{.seed = seed, .stop = request_.stop, .seeks_causes = false};
    sim::Report report = Run(experiment, control).value_or(sim::Report{});
    events_left_ -= std::min(events_left_, report.events);
    return report;
  }

  const Experiment& experiment_;
  const sim::RunOptions& request_;
  const sim::Report& report_;
  mutable std::uint64_t events_left_ = 10'000'000;  // the verdict waits for these runs, so they get only a few seconds
};

}  // namespace

void AddHints(const Experiment& experiment, const sim::RunOptions& request, sim::Report& report) {
  const ControlRuns controls(experiment, request, report);
  const auto has_failed = [&](const sim::MonitorReport& monitor) { return controls.HasFailed(monitor); };
  if (!experiment.protocol->efforts.spare_runs || !report.cut_short.empty() ||
      std::ranges::none_of(report.monitors, has_failed))
    return;
  std::vector<RiskySetting> risks = RiskySettingsOf(experiment);
  std::erase_if(risks, [&](const RiskySetting& risk) { return !controls.Concerns(risk, report); });
  std::vector<RiskySetting> causes = controls.SoleCauses(risks);
  if (causes.empty()) causes = controls.JointCauses(risks);
  for (const RiskySetting& cause : causes) {
    for (sim::MonitorReport& monitor : report.monitors) {
      if (has_failed(monitor) && IsAbout(cause, monitor.name)) monitor.explanation += "; " + cause.text;
    }
    if (report.violation && IsAbout(cause, report.violation->monitor))
      report.violation->explanation += "; " + cause.text;
  }
}

}  // namespace tools
