#include "tools/sizing/trial_run.h"
#include "sim/results/service_levels.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <type_traits>
#include <utility>

#include "invariants/invariant.h"
#include "invariants/span_ledger.h"
#include "tools/running/experiment.h"
#include "tools/support/interrupt.h"
#include "tools/support/number_text.h"

namespace tools::sizing {
namespace {

struct LoadControl {
  const Script& script;
  Stress stress;
  Depth depth;
  Gauges gauges;
  core::Duration end = script.load;
  core::Duration next_look = script.warm_up;
  bool has_loss = false;  // an export that is still under way may yet undo it
  bool is_cut = false, is_long = false;

  // Once a second. The load ends at a whole second that has not begun.
  void Look(core::Duration now) {
    next_look = std::chrono::floor<std::chrono::seconds>(now) + std::chrono::seconds(1);
    if (next_look >= end) return;
    is_cut = has_loss && depth == Depth::kFirstLoss;
    if (is_cut || HasAnswer(now)) end = next_look;
  }

  bool HasAnswer(core::Duration now) {
    if (script.must_be_steady) return KnowsTrend(now);
    if (stress.crashes())
      return gauges.crash() &&
             gauges.HasRecovered(std::max(gauges.crash()->at + script.calm_from, script.stall_end), now);
    return (stress.question == Question::kOutage || stress.question == Question::kRestart) &&
           gauges.HasRecovered(script.calm_from, now);
  }

  bool KnowsTrend(core::Duration now) {
    if (has_loss && stress.question != Question::kSteady) return true;
    if (now < script.warm_up + script.usual || is_long) return false;
    const Readings readings = gauges.Read(now);
    is_long = readings.is_tight && !readings.growth && !has_loss;
    return !is_long;
  }

  void NoteDrop(const invariants::SpanLedger& ledger) {
    const invariants::SpanLedger::Span* const span = ledger.spans.Peek(ledger.span());
    invariants::ForEachDestination(ledger.all, [&](facts::Destinations destination) {
      has_loss |= span != nullptr && span->FateAt(destination) == invariants::SpanLedger::Fate::kLost;
    });
  }
};

struct ToLoadControl {
  LoadControl* control;

  template <class F>
  invariants::Ruling On(core::NodeId node, const F& f, const invariants::LogViews& logs, core::TrueTime time) const {
    const core::Duration now = time.time_since_epoch();
    if constexpr (std::is_same_v<F, facts::SpanDiscarded> || std::is_same_v<F, facts::SpanDropped>) {
      if (!control->has_loss) control->NoteDrop(logs.ledger());
    } else {
      control->gauges.On(node, f, now);
    }
    if (now >= control->next_look) control->Look(now);
    return invariants::Ruling::Noted();
  }
  [[nodiscard]] static core::Fingerprint fingerprint() { return {}; }
};
using LoadObserver =
    invariants::internal::MonitorOf<ToLoadControl, facts::ExporterLevel, facts::CollectorLevel, facts::QueueChanged,
                                    facts::AttemptEnded, facts::ProcessorChanged, facts::TraceDecided, facts::Crashed,
                                    facts::SpanDiscarded, facts::SpanDropped>;

void CountSpans(const sim::Report& report, Trial& trial) {
  trial.emitted = report.spans->emitted;
  trial.stored = report.tiers->destinations.front().stored;
  if (const std::optional<sim::SpanDelays>& delays = report.levels->delays)
    trial.delays = delays->stages[static_cast<std::size_t>(sim::SpanStage::kStored)];
  trial.split = report.tiers->traces.split;
  trial.partial = report.tiers->traces.partial;
  trial.too_early = report.tiers->traces.decided_too_early;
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
  if (trial.lost == 0 && trial.readings.may_fill_storage)
    return "a queue may fill its volume or max_size, since its file can take more than twice the size of its spans";
  return trial.struck ? "" : "the fault had no effect";
}

}  // namespace

absl::StatusOr<Trial> RunScript(scenarios::LoadedScenario scenario, const Script& script, const Stress& stress,
                                Depth depth) {
  Trial trial{.seed = scenario.seed};
  absl::StatusOr<Experiment> experiment = Prepare(std::move(scenario), "");
  if (!experiment.ok()) return experiment.status();
  const auto traffic = std::make_shared<collector::Traffic>(*experiment->traffic);
  LoadControl control{script, stress, depth, Gauges(*traffic, script.warm_up, script.usual)};
  traffic->load_limit = &control.end;
  experiment->traffic = traffic;
  LoadObserver observer({&control});
  // Only the witness knows which traces the policies want. It slows a run by more than half.
  const bool has_witness = stress.question == Question::kSteady && depth == Depth::kWhole &&
                           std::ranges::any_of(traffic->tiers.topology->tiers, &collector::tiers::Tier::decides);
  const auto report = tools::Run(*experiment, {.seed = trial.seed,
                                               .stop = &StopRequested(),
                                               .has_invariants = false,
                                               .has_witness = has_witness,
                                               .seeks_causes = false,
                                               .span_observer = &observer});
  if (!report.ok()) return report.status();
  CountSpans(*report, trial);
  trial.load = control.end;
  trial.is_cut = control.is_cut;
  trial.readings = control.gauges.Read(control.end);
  // Only an outage tests a standby's timeout.
  const std::optional<Growth>& growth = trial.readings.growth;
  const bool times_out = growth && growth->kind == Growth::Kind::kTimeouts && stress.question == Question::kOutage;
  if (script.must_be_steady || times_out) trial.growth = growth;
  trial.struck = Struck(experiment->scenario.plan, *report);
  trial.doubt = DoubtAbout(trial, *report);
  return trial;
}

}  // namespace tools::sizing
