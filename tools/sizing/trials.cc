#include "tools/sizing/trials.h"

#include <algorithm>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "scenarios/format/set.h"
#include "tools/sizing/trial_run.h"
#include "tools/support/interrupt.h"
#include "tools/support/workers.h"

namespace tools::sizing {

using namespace std::chrono_literals;

// The simulations that make up one trial.
class Trials::Attempts {
 public:
  Attempts(Trials& trials, const scenarios::LoadedScenario& scenario, const Request& request)
      : trials_(trials), scenario_(scenario), request_(request), stress_(request.stress) {}

  Trial Run() {
    Trial trial = stress_.crashes() ? CrashEachNode() : Simulate();
    if (stress_.question == Question::kRestart) AwaitGracePeriod(trial);
    if (stress_.question == Question::kOutage) AwaitExport(trial);
    trial.cost = cost_;
    return trial;
  }

 private:
  // Replicas differ in their senders. The crash of one without spans shows nothing, unless it still loses some.
  Trial CrashEachNode() {
    const sim::TierPlan& tier = scenario_.plan.tiers[stress_.tier];
    std::optional<Trial> lossless;
    std::vector<bool> got_spans;
    for (std::uint32_t victim = 0; victim < tier.nodes; ++victim) {
      if (!got_spans.empty() && !got_spans[tier.first + victim]) continue;
      Trial trial = Crash(victim);
      if (trial.lost > 0 || (trial.struck && !trial.lossless())) return trial;
      if (got_spans.empty()) got_spans = trial.readings.got_spans;
      if (trial.struck && !lossless) lossless = std::move(trial);
    }
    if (lossless) return *std::move(lossless);
    adjustments_ = {.timed_crash = true};
    Trial trial = Simulate();
    if (trial.doubt.empty()) trial.doubt = "no node of the tier held spans that its crash could lose";
    return trial;
  }

  // The victim's next export may come after its stall has ended, or be sampled out. The crash then moves on.
  Trial Crash(std::uint32_t victim) {
    constexpr int kMostMoves = 16;
    constexpr core::Duration kBeforeExport = 100ms;
    adjustments_ = {.victim = victim};
    for (int moves = 0;; ++moves) {
      Trial trial = Simulate();
      const std::optional<Readings::Crash> crash = trial.readings.crash;
      if (!crash || !trial.lossless()) return trial;
      const bool was_stalled = crash->at < ScriptOf(scenario_, trials_.options_, stress_, adjustments_).stall_end;
      trial.struck = was_stalled && crash->had_spans;
      if (trial.struck || moves == kMostMoves) return trial;
      adjustments_.fault_from =
          std::chrono::ceil<std::chrono::milliseconds>(was_stalled ? crash->at : crash->at - kBeforeExport);
    }
  }

  // An outage between two rare batches would test nothing, so it is repeated just before one.
  void AwaitExport(Trial& trial) {
    constexpr core::Duration kLongestWait = 1s, kBeforeExport = 1ms;
    const core::Duration first = trial.readings.first_export;
    if (!trial.lossless() || first < ScriptOf(scenario_, trials_.options_, stress_, {}).warm_up + kLongestWait) return;
    adjustments_.fault_from = std::chrono::floor<std::chrono::milliseconds>(first - kBeforeExport);
    trial = Simulate();
  }

  // The end of a fault window also ends a shutdown. That must not cost spans that the grace period would have saved.
  void AwaitGracePeriod(Trial& trial) {
    const auto& tier = scenario_.proto.traces().tiers(stress_.tier);
    const LossCause cause{tier.name(), "shutdown"};
    if (trial.LostTo(cause) == 0 || GracePeriod(tier) <= trials_.options_.downtime) return;
    adjustments_.whole_grace = true;
    Trial patient = Simulate();
    if (2 * patient.LostTo(cause) < trial.LostTo(cause)) trial = std::move(patient);
  }

  Trial Simulate() {
    Trial trial = SimulateOnce(request_.depth);
    if (trial.is_cut && trial.lost == 0) trial = SimulateOnce(Depth::kWhole);
    cost_ += trial.emitted;
    if (trial.fails() || trial.in_flight == 0 || std::exchange(adjustments_.long_settle, true)) return trial;
    return Simulate();
  }

  Trial SimulateOnce(Depth depth) {
    if (const absl::Status earlier = trials_.status(); !earlier.ok()) return trials_.Fail(earlier);
    const Script script = ScriptOf(scenario_, trials_.options_, stress_, adjustments_);
    std::vector<std::string> sets = trials_.Assignments(request_.settings);
    sets.insert(sets.end(), script.sets.begin(), script.sets.end());
    sets.push_back(absl::StrCat("run.seed=", trials_.options_.seeds.first + request_.seed_index));
    sets.push_back("run.duration=" + core::FormatDuration(script.load));
    auto scenario = trials_.Apply(sets);
    if (!scenario.ok()) return trials_.Fail(scenario.status());
    absl::StatusOr<Trial> trial = RunScript(*std::move(scenario), script, stress_, depth);
    if (!trial.ok()) return trials_.Fail(trial.status());
    // A shorter duration would also end a fault that is still active.
    if (!trial->is_cut) sets.back() = "run.duration=" + core::FormatDuration(trial->load);
    trial->sets = std::move(sets);
    ++trials_.runs_;
    trials_.spans_ += trial->emitted;
    return *std::move(trial);
  }

  Trials& trials_;
  const scenarios::LoadedScenario& scenario_;
  const Request& request_;
  Stress stress_;
  Adjustments adjustments_;
  std::uint64_t cost_ = 0;
};

Settings Merged(Settings settings, const Settings& later) {
  for (const Setting& setting : later) {
    const std::string path = setting.path();
    std::erase_if(settings,
                  [&](const Setting& old) { return old.path() == path || old.path().starts_with(path + "."); });
    settings.push_back(setting);
  }
  return settings;
}

std::uint64_t Trial::LostTo(const LossCause& cause) const {
  const auto found = causes.find(cause);
  return found == causes.end() ? 0 : found->second;
}

std::vector<LossCause> CausesOf(const Sample& sample) {
  std::map<LossCause, std::uint64_t> sums;
  for (const Trial& trial : sample) {
    for (const auto& [cause, spans] : trial.causes) sums[cause] += spans;
  }
  std::vector<LossCause> causes;
  for (const auto& entry : sums) {
    const auto is_smaller = [&](const LossCause& other) { return sums.at(other) < entry.second; };
    causes.insert(std::ranges::find_if(causes, is_smaller), entry.first);
  }
  return causes;
}

sim::Delays DelaysOf(const Sample& sample) {
  sim::Delays all;
  for (const Trial& trial : sample) all.Add(trial.delays);
  return all;
}

std::size_t Worst(const Sample& sample) {
  const auto damage = [](const Trial& t) {
    return std::tuple(t.lost, t.fails(), !t.doubt.empty(), t.too_early, t.split, t.partial);
  };
  return static_cast<std::size_t>(std::ranges::max_element(sample, {}, damage) - sample.begin());
}

core::Duration GracePeriod(const faultline::scenarios::Tier& tier) {
  return std::min<core::Duration>(core::ParseDuration(tier.grace_period()).value_or(30s), 1h);
}

Trials::Trials(scenarios::LoadedScenario scenario, const TrialOptions& options)
    : base_(std::move(scenario)), options_(options), idle_jobs_(options.jobs) {
  scenarios::Scenario& proto = base_.proto;
  const std::uint64_t max_events = proto.run().max_events();
  proto.clear_summary();
  proto.clear_faults();
  proto.clear_swarm();
  proto.clear_expect();
  proto.clear_run();
  proto.mutable_run()->set_max_events(max_events);
  proto.mutable_run()->set_keep_going(true);
  for (auto& tier : *proto.mutable_traces()->mutable_tiers()) tier.clear_scale_out();
}

Trial Trials::Run(Request request) {
  const auto scenario = With(request.settings);
  if (!scenario.ok()) return Fail(scenario.status());
  if (request.stress.question == Question::kPower && !NeedsPowerTrial(*scenario, request.stress.tier))
    request.stress.question = Question::kKill;
  std::promise<Trial> promise;
  std::unique_lock lock(mutex_);
  const auto [entry, is_new] = done_.try_emplace(request, promise.get_future());
  const std::shared_future<Trial> result = entry->second;
  lock.unlock();
  if (!is_new) return result.get();
  idle_jobs_.acquire();
  promise.set_value(Attempts(*this, *scenario, request).Run());
  idle_jobs_.release();
  // Without a loss, the depth makes no difference to an outage or a peak.
  if (result.get().lost == 0 && request.stress.amount != 0) {
    request.depth = request.depth == Depth::kWhole ? Depth::kFirstLoss : Depth::kWhole;
    lock.lock();
    done_.try_emplace(request, result);
  }
  return result.get();
}

Sample Trials::RunAll(const Stress& stress, const Settings& settings, Depth depth) {
  Sample sample(seeds());
  ForEachSeed([&](std::size_t index) { sample[index] = Run({stress, settings, index, depth}); });
  return sample;
}

void Trials::ForEachSeed(const std::function<void(std::size_t)>& work) const {
  Workers(std::min(options_.jobs, static_cast<std::uint32_t>(seeds()))).Do(seeds(), work);
}

absl::StatusOr<scenarios::LoadedScenario> Trials::With(const Settings& settings) const {
  return Apply(Assignments(settings));
}

absl::Status Trials::status() const {
  const std::lock_guard lock(mutex_);
  return StopRequested() ? absl::CancelledError("interrupted") : status_;
}

Trial Trials::Fail(const absl::Status& status) {
  const std::lock_guard lock(mutex_);
  status_.Update(status);
  return {.doubt = "it could not run"};
}

// A tier is addressed by its position, because its name may equal a field of scenarios.
std::vector<std::string> Trials::Assignments(const Settings& settings) const {
  const std::vector<sim::TierPlan>& tiers = base_.plan.tiers;
  std::vector<std::string> sets;
  for (const Setting& setting : settings) {
    const auto position = std::ranges::find(tiers, setting.tier, &sim::TierPlan::name) - tiers.begin();
    const std::string block = setting.tier.empty() ? "" : absl::StrCat("traces.tiers[", position, "].");
    sets.push_back(absl::StrCat(block, setting.key, "=", setting.value));
  }
  return sets;
}

absl::StatusOr<scenarios::LoadedScenario> Trials::Apply(const std::vector<std::string>& sets) const {
  scenarios::Scenario proto = base_.proto;
  scenarios::Locations where{base_.where.file, {}};
  for (const std::string& assignment : sets) {
    if (absl::Status set = scenarios::Set(assignment, proto, where); !set.ok()) return set;
  }
  return scenarios::Resolve(std::move(proto), std::move(where), base_.origin);
}

}  // namespace tools::sizing
