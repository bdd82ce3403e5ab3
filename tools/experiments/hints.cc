#include "tools/experiments/hints.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "tools/experiments/risky_settings.h"

namespace tools {
namespace {

bool IsAbout(const RiskySetting& risk, const std::string& monitor) {
  return std::ranges::count(risk.monitors, monitor) > 0;
}

class ControlRuns {
 public:
  ControlRuns(const Experiment& experiment, const RunRequest& request, const sim::Report& report)
      : experiment_(experiment), request_(request), report_(report) {}

  [[nodiscard]] bool HasFailed(const sim::MonitorReport& monitor) const {
    return report_.violation ? monitor.outcome == sim::Outcome::kViolated : monitor.undecided;
  }
  [[nodiscard]] bool Concerns(const RiskySetting& risk, const sim::Report& run) const {
    return std::ranges::any_of(run.monitors, [&](const sim::MonitorReport& monitor) {
      return HasFailed(monitor) && IsAbout(risk, monitor.name);
    });
  }

  bool FailsWithoutFaults(const RiskySetting& risk) {
    if (!without_faults_) {
      Experiment calm = experiment_;
      calm.scenario.plan.faults.clear();
      calm.scenario.plan.windows.reset();
      without_faults_ = report_.windows.empty() ? report_ : RunControl(std::move(calm), request_.seed);
    }
    return Concerns(risk, *without_faults_);
  }

  // Any change to a run can make a rare failure disappear by chance, but hardly those of several seeds.
  [[nodiscard]] bool CuresOtherSeeds(const RiskySetting& risk) const {
    constexpr std::uint64_t kTried = 8;
    constexpr int kEnough = 2;
    int cured = 0;
    for (std::uint64_t step = 1; step <= kTried && cured < kEnough; ++step) {
      if (!Concerns(risk, RunControl(experiment_, request_.seed + step))) continue;
      if (!IsCuredBy({&risk, 1}, request_.seed + step)) return false;
      ++cured;
    }
    return cured == kEnough;
  }

  // Longer timeouts need more time to settle, which must not hide the cure of a violation.
  [[nodiscard]] bool IsCuredBy(std::span<const RiskySetting> risks, std::uint64_t seed) const {
    Experiment cured = experiment_;
    for (const RiskySetting& risk : risks) risk.cure(cured);
    cured.scenario.plan.settles_until_done |= report_.violation.has_value();
    const sim::Report control = RunControl(std::move(cured), seed);
    const auto still_fails = [&](const sim::MonitorReport& monitor) {
      const auto about = [&](const RiskySetting& risk) { return IsAbout(risk, monitor.name); };
      const bool has_failed = monitor.outcome == sim::Outcome::kViolated || monitor.undecided;
      return has_failed && !IsBesideViolation(monitor.name) && std::ranges::any_of(risks, about);
    };
    return !control.monitors.empty() && control.cut_short.empty() && !control.violation &&
           std::ranges::none_of(control.monitors, still_fails);
  }

 private:
  // A cure need not decide such an invariant. It may have an obstacle of its own, like clients that time out too soon.
  [[nodiscard]] bool IsBesideViolation(const std::string& name) const {
    const auto monitor = std::ranges::find(report_.monitors, name, &sim::MonitorReport::name);
    return report_.violation && monitor != report_.monitors.end() && !HasFailed(*monitor);
  }

  // A run that cannot be made has no invariants. `explain` limits the events to those before the violation.
  [[nodiscard]] sim::Report RunControl(Experiment experiment, std::uint64_t seed) const {
    constexpr std::uint64_t kFewestEvents = 2'000'000;
    sim::Plan& plan = experiment.scenario.plan;
    plan.max_events = std::max(plan.max_events, kFewestEvents);
    const RunRequest control{.seed = seed, .stop = request_.stop, .extras = {.seeks_causes = false}};
    return Run(experiment, control).value_or(sim::Report{});
  }

  const Experiment& experiment_;
  const RunRequest& request_;
  const sim::Report& report_;
  std::optional<sim::Report> without_faults_;
};

}  // namespace

void AddHints(const Experiment& experiment, const RunRequest& request, sim::Report& report) {
  ControlRuns controls(experiment, request, report);
  const auto has_failed = [&](const sim::MonitorReport& monitor) { return controls.HasFailed(monitor); };
  if (!experiment.protocol->efforts.spare_runs || !report.cut_short.empty() ||
      std::ranges::none_of(report.monitors, has_failed))
    return;
  std::vector<RiskySetting> risks = RiskySettingsOf(experiment);
  std::erase_if(risks, [&](const RiskySetting& risk) { return !controls.Concerns(risk, report); });
  const auto is_harmful = [&](const RiskySetting& risk) {
    return risk.needs_faults || controls.FailsWithoutFaults(risk);
  };
  std::vector<RiskySetting> causes;
  std::ranges::copy_if(risks, std::back_inserter(causes), [&](const RiskySetting& risk) {
    return controls.IsCuredBy({&risk, 1}, request.seed) &&
           (is_harmful(risk) || (report.violation && controls.CuresOtherSeeds(risk)));
  });
  // Each of several settings may be enough to cause the failure.
  if (causes.empty() && risks.size() > 1) {
    std::erase_if(risks, std::not_fn(is_harmful));
    if (risks.size() > 1 && controls.IsCuredBy(risks, request.seed)) causes = risks;
  }
  for (const RiskySetting& cause : causes) {
    for (sim::MonitorReport& monitor : report.monitors) {
      if (has_failed(monitor) && IsAbout(cause, monitor.name)) monitor.explanation += "; " + cause.text;
    }
    if (report.violation && IsAbout(cause, report.violation->monitor))
      report.violation->explanation += "; " + cause.text;
  }
}

}  // namespace tools
