#include "tools/sizing/trials.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "protocols/collector/tiers/topology.h"
#include "scenarios/format/set.h"
#include "tools/experiments/experiment.h"
#include "tools/support/interrupt.h"
#include "tools/support/number_text.h"
#include "tools/support/workers.h"

namespace tools::sizing {
namespace {

using namespace std::chrono_literals;
using core::FormatDuration;

// gRPC's back-off grows by 1.6 up to 120 s, with a jitter of 20 % (grpc-go, backoff/backoff.go).
constexpr core::Duration kLongestReconnect = collector::tiers::kLongestReconnect * 6 / 5;

// The longest wait of a request that has been retried for this long.
core::Duration BackOffAfter(core::Duration failing, const collector::tiers::RetryConfig& retry) {
  const core::Duration grown = retry.initial_interval + failing / 1000 * (std::max(retry.multiplier, 1000U) - 1000);
  return std::min(grown + retry.JitterOf(std::min(grown, retry.max_interval)), retry.LongestWait());
}

// Changes to a trial whose first run did not answer the question.
struct Adjustments {
  bool whole_grace = false;  // a restart waits for the whole grace period
  bool timed_crash = false;  // a crash does not wait for an export
  std::uint32_t victim = 0;  // of a crash; its place in the tier
  bool long_settle = false;
};

// Writes the faults and times of a trial.
class Script {
 public:
  Script(const scenarios::LoadedScenario& scenario, const TrialOptions& options, Adjustments adjustments,
         std::vector<std::string>& sets)
      : scenario_(scenario),
        topology_(*scenario.traces->topology),
        options_(options),
        downtime_(options.downtime),
        adjustments_(adjustments),
        sets_(sets) {}

  void Write(const Stress& stress) {
    const core::Duration load = AddStress(stress);
    const core::Duration settle = (LongestTransit(topology_) + kLongestReconnect) * (adjustments_.long_settle ? 8 : 1);
    sets_.push_back("run.duration=" + FormatDuration(std::chrono::ceil<std::chrono::seconds>(load)));
    sets_.push_back("run.settle=" + FormatDuration(std::min<core::Duration>(settle, 1h)));
  }

 private:
  // These return the duration of the load.
  core::Duration AddStress(const Stress& stress) {
    switch (stress.question) {
      case Question::kSteady:
        return WarmUp() + 60s;
      case Question::kOutage:
        return AddOutage(std::chrono::seconds(stress.amount));
      case Question::kPeak:
        sets_.emplace_back("traces.generated.every=");
        sets_.push_back(absl::StrCat("traces.generated.services=", scenario_.traces->generated.services));
        sets_.push_back(absl::StrCat("traces.generated.spans_per_second=", stress.amount));
        return WarmUp() + 20s;
      case Question::kRestart:
        return AddRestart(stress.tier);
      case Question::kKill:
        return AddCrash(topology_.tiers[stress.tier], "all");
      case Question::kPower:
        return AddCrash(topology_.tiers[stress.tier], "synced");
      case Question::kScaleOut:
        return AddScaleOut(stress.tier);
    }
    return {};
  }

  core::Duration AddOutage(core::Duration length) {
    for (const std::string& target : options_.outage_targets)
      AddFault("crash", target, length, {"at=" + FormatDuration(WarmUp()), "params.keeps=all"});
    return WarmUp() + length + Recovery(length);
  }

  core::Duration AddRestart(int position) {
    const collector::tiers::Tier& tier = topology_.tiers[position];
    const core::Duration grace = GracePeriod(scenario_.proto.traces().tiers(position));
    const core::Duration away = adjustments_.whole_grace ? grace + downtime_ : downtime_;
    if (position == 0 && options_.has_entry_service) RetryAtOtherNodes();
    const Rollout rollout =
        options_.rollouts.contains(tier.name) ? options_.rollouts.at(tier.name) : Rollout::kOldFirst;
    const bool together = rollout == Rollout::kAllAtOnce;
    const std::uint32_t members = together ? tier.nodes.count : std::min(tier.nodes.count, kMostRestarted);
    core::Duration at = rollout == Rollout::kNewFirst && tier.nodes.count == 1 ? AddSuccessor(position) : WarmUp();
    for (std::uint32_t member = 0; member < members; ++member) {
      AddFault("shutdown", absl::StrCat("tier:", tier.name, "/", member), away,
               {"at=" + FormatDuration(at), "params.deadline=" + FormatDuration(grace)});
      if (!together || member + 1 == members) at += away + 5s;
    }
    return at + Recovery(away);
  }

  // A second node is ready before the only one stops; among several replicas, the others play that part. Returns the
  // time of that stop. An export that found the second node still down must have ended, or it could fail twice.
  core::Duration AddSuccessor(int position) {
    sets_.push_back(absl::StrCat("traces.tiers[", position, "].nodes=2"));
    AddFault("crash", absl::StrCat("tier:", topology_.tiers[position].name, "/1"), WarmUp() - 1s, {"at=0s"});
    return WarmUp() + (position == 0 ? scenario_.traces->exporter.deadline : core::Duration{});
  }

  // Only `like: "sdk"` stays with one node, so its other settings are spelled out.
  void RetryAtOtherNodes() {
    const scenarios::ExporterPlan& sdk = scenario_.traces->exporter;
    if (!sdk.one_endpoint) return;
    sets_.emplace_back("traces.exporter.like=");
    for (const auto& [field, time] :
         {std::pair("timeout", sdk.timeout), std::pair("give_up", sdk.give_up), std::pair("deadline", sdk.deadline)})
      sets_.push_back(absl::StrCat("traces.exporter.", field, "=", time.count() == 0 ? "never" : FormatDuration(time)));
  }

  // At an arbitrary moment a node often holds nothing, and a few seeds would report that its crash is harmless.
  core::Duration AddCrash(const collector::tiers::Tier& tier, const std::string& keeps) {
    const std::string victim = absl::StrCat("tier:", tier.name, "/", adjustments_.victim);
    const auto stall = [&](const std::string& place) {
      AddFault("partition", victim, kStall + downtime_,
               {"at=" + FormatDuration(WarmUp()), "params.direction=out", "params.with=" + place});
    };
    for (const collector::tiers::ExporterConfig& exporter : tier.exporters) {
      const auto next = std::ranges::find(scenario_.plan.tiers, exporter.receivers.first, &sim::TierPlan::first);
      if (next != scenario_.plan.tiers.end()) {
        stall("tier:" + next->name);
        continue;
      }
      for (std::uint32_t node = 0; node < topology_.backend.count; ++node) stall(absl::StrCat("n", node));
    }
    const std::string at = FormatDuration(WarmUp() + kStall);
    const std::string after_export =
        absl::StrCat("when=SpanAccepted n", tier.nodes.first + adjustments_.victim, " @", at, " +1ms");
    AddFault("crash", victim, downtime_,
             {adjustments_.timed_crash ? "at=" + at : after_export, "params.keeps=" + keeps});
    return WarmUp() + kStall + downtime_ + Recovery(downtime_);
  }

  core::Duration AddScaleOut(int position) {
    const std::string tier = absl::StrCat("traces.tiers[", position, "].");
    sets_.push_back(absl::StrCat(tier, "nodes=", topology_.tiers[position].nodes.count + 1));
    sets_.push_back(tier + "scale_out.nodes=1");
    sets_.push_back(tier + "scale_out.at=" + FormatDuration(WarmUp()));
    return WarmUp() + Recovery({});
  }

  void AddFault(const std::string& kind, const std::string& target, core::Duration lasts,
                std::vector<std::string> fields) {
    fields.insert(fields.begin(), {"kind=" + kind, "targets=" + target, "lasts=" + FormatDuration(lasts)});
    for (const std::string& field : fields) sets_.push_back(absl::StrCat("faults[", faults_, "].", field));
    ++faults_;
  }

  // The time until spans leave the last tier at their full rate.
  [[nodiscard]] core::Duration WarmUp() const {
    core::Duration time = scenario_.traces->exporter.schedule_delay + 2s;
    for (const collector::tiers::Tier& tier : topology_.tiers) {
      if (tier.groupbytrace) time += tier.groupbytrace->wait_duration;
      if (tier.tail_sampling) time += tier.tail_sampling->decision_wait;
      if (tier.assemble) time += tier.assemble->quiet;
      if (tier.batch) time += tier.batch->timeout;
    }
    return std::chrono::ceil<std::chrono::seconds>(time);
  }

  // Queues keep filling after a fault, until the senders have resolved, reconnected and retried. The load must last as
  // long. gRPC's next wait is at most about as long as its earlier waits together.
  [[nodiscard]] core::Duration Recovery(core::Duration fault) const {
    const core::Duration reconnect = std::min(fault, kLongestReconnect);
    core::Duration wait{};
    for (const collector::tiers::Tier& tier : topology_.tiers) {
      for (const collector::tiers::ExporterConfig& exporter : tier.exporters) {
        wait = std::max(wait, BackOffAfter(fault + reconnect, exporter.queue.retry));
        if (exporter.outer) wait = std::max(wait, BackOffAfter(fault + reconnect, exporter.outer->retry));
        if (exporter.resolver) wait = std::max(wait, 2 * exporter.resolver->interval);
      }
    }
    return reconnect + wait + 2s;
  }

  const scenarios::LoadedScenario& scenario_;
  const collector::tiers::Topology& topology_;
  const TrialOptions& options_;
  core::Duration downtime_;
  Adjustments adjustments_;
  std::vector<std::string>& sets_;
  int faults_ = 0;
};

void CountSpans(const sim::Report& report, Trial& trial) {
  trial.emitted = report.spans->emitted;
  trial.stored = report.tiers->destinations.front().stored;
  trial.split = report.tiers->traces.split;
  trial.partial = report.tiers->traces.partial;
  for (const sim::DestinationCounts& destination : report.tiers->destinations) {
    trial.in_flight += destination.in_flight;
    for (const auto& [cause, spans] : destination.lost) {
      trial.causes[cause] += spans;
      trial.lost += spans;
    }
  }
}

bool Struck(const sim::Plan& plan, const sim::Report& report) {
  const auto stopped = [](const sim::FaultReport& fault) { return fault.kind != "partition" && fault.effects > 0; };
  return plan.faults.empty() || std::ranges::any_of(report.faults, stopped);
}

std::string DoubtAbout(const Trial& trial, const sim::Report& report) {
  if (!report.cut_short.empty()) return "the run was cut short: " + report.cut_short;
  if (trial.in_flight > 0) return Count(trial.in_flight, "span") + " still in flight at the end";
  if (trial.emitted == 0) return "the applications sent no span";
  if (trial.stored + trial.lost == 0) return "every span was sampled out";
  return trial.struck ? "" : "the fault had no effect";
}

}  // namespace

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

Trial Trials::Run(const Stress& stress, const Settings& settings, std::size_t seed_index) {
  const std::tuple key(stress, settings, seed_index);
  {
    const std::lock_guard lock(mutex_);
    if (const auto found = done_.find(key); found != done_.end()) return found->second;
  }
  idle_jobs_.acquire();
  Trial trial = RunAnew(stress, settings, options_.seeds.first + seed_index);
  idle_jobs_.release();
  const std::lock_guard lock(mutex_);
  return done_[key] = std::move(trial);
}

Sample Trials::RunAll(const Stress& stress, const Settings& settings) {
  Sample sample(seeds());
  ForEachSeed([&](std::size_t index) { sample[index] = Run(stress, settings, index); });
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

Trial Trials::RunAnew(const Stress& stress, const Settings& settings, std::uint64_t seed) {
  const auto scenario = With(settings);
  if (!scenario.ok()) return Fail(scenario.status());
  Adjustments adjustments;
  const auto simulate = [&] {
    std::vector<std::string> sets = Assignments(settings);
    Script(*scenario, options_, adjustments, sets).Write(stress);
    sets.push_back(absl::StrCat("run.seed=", seed));
    return Simulate(std::move(sets));
  };
  Trial trial = simulate();
  // Senders may use only some nodes. The crash of an idle one shows nothing, unless it still loses spans.
  while (stress.crashes() && !trial.struck && ++adjustments.victim < scenario->plan.tiers[stress.tier].nodes)
    trial = simulate();
  if (stress.crashes() && !trial.struck) {
    adjustments = {.timed_crash = true};
    trial = simulate();
    if (trial.doubt.empty()) trial.doubt = "no node of the tier received spans before its crash";
    return trial;
  }
  // The end of a fault window also ends a shutdown. That must not cost spans that the grace period would have saved.
  if (stress.question == Question::kRestart) {
    const auto& tier = scenario->proto.traces().tiers(stress.tier);
    const LossCause cause{tier.name(), "shutdown"};
    if (trial.LostTo(cause) > 0 && GracePeriod(tier) > options_.downtime) {
      adjustments.whole_grace = true;
      Trial patient = simulate();
      adjustments.whole_grace = 2 * patient.LostTo(cause) < trial.LostTo(cause);
      if (adjustments.whole_grace) trial = std::move(patient);
    }
  }
  adjustments.long_settle = trial.lost == 0 && trial.in_flight > 0;
  return adjustments.long_settle ? simulate() : trial;
}

Trial Trials::Simulate(std::vector<std::string> sets) {
  if (const absl::Status earlier = status(); !earlier.ok()) return Fail(earlier);
  auto scenario = Apply(sets);
  if (!scenario.ok()) return Fail(scenario.status());
  Trial trial{.seed = scenario->seed, .sets = std::move(sets), .load = scenario->plan.storm};
  const auto experiment = Prepare(*std::move(scenario), "");
  if (!experiment.ok()) return Fail(experiment.status());
  const auto report = tools::Run(
      *experiment,
      {.seed = trial.seed, .stop = &StopRequested(), .extras = {.seeks_causes = false, .has_witness = false}});
  if (!report.ok()) return Fail(report.status());
  CountSpans(*report, trial);
  trial.struck = Struck(experiment->scenario.plan, *report);
  trial.doubt = DoubtAbout(trial, *report);
  ++runs_;
  spans_ += trial.emitted;
  return trial;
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
