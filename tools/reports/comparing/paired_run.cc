#include "tools/reports/comparing/paired_run.h"

#include <algorithm>

#include "invariants/invariant.h"
#include "invariants/span_ledger.h"
#include "tools/reports/comparing/pipeline_model.h"
#include "tools/running/verdicts/verdict.h"
#include "tools/support/interrupt.h"

namespace tools {
namespace {

// By the spans' numbers in the ledger.
struct SpansAtEnds {
  invariants::Column emissions, acknowledged, refused, deliveries;
  core::Fingerprint load;

  void On(const facts::SpanEmitted& f, std::uint32_t span) {
    emissions.Increment(span);
    load = {load.high + f.content.high, load.low + f.content.low};
  }
  void On(const facts::SpanConfirmed& /*f*/, std::uint32_t span) { acknowledged.Mark(span); }
  void On(const facts::SpanDropped& f, std::uint32_t span) {
    if (f.reason != facts::DropReason::kQueueFull && f.reason != facts::DropReason::kShutdown) refused.Mark(span);
  }
  void On(const facts::SpanStored& /*f*/, std::uint32_t span) { deliveries.Increment(span); }

  [[nodiscard]] SpanFates Fates() const {
    SpanFates fates{emissions.Count(), acknowledged.Count(), refused.Count(), deliveries.Count()};
    emissions.ForEach([&](std::uint32_t span, std::uint64_t times) {
      fates.lost += acknowledged.Has(span) && !deliveries.Has(span) ? 1 : 0;
      fates.duplicated += deliveries[span] > times ? 1 : 0;
    });
    return fates;
  }
};

struct CounterAtEnds {
  SpansAtEnds* spans;

  template <class F>
  invariants::Ruling On(core::NodeId /*node*/, const F& f, const invariants::LogViews& logs) {
    spans->On(f, logs.ledger().span());
    return invariants::Ruling::Noted();
  }
  [[nodiscard]] static core::Fingerprint fingerprint() { return {}; }
};
using ObserverAtEnds = invariants::internal::MonitorOf<CounterAtEnds, facts::SpanEmitted, facts::SpanConfirmed,
                                                       facts::SpanDropped, facts::SpanStored>;

absl::Status RunSide(const Experiment& experiment, PairedRun& run, PairedRun::Side& side) {
  SpansAtEnds spans;
  ObserverAtEnds observer({&spans});
  const absl::StatusOr<sim::Report> report =
      Run(experiment, {.seed = run.seed, .stop = &StopRequested(), .keep_going = true, .span_observer = &observer});
  if (!report.ok()) return report.status();
  if (StopRequested()) return absl::CancelledError();
  if (!report->cut_short.empty()) run.mismatches.insert("a run ended early: " + report->cut_short);
  side = {.verdict = report->outcome,
          .exit_code = ExitCodeOf(experiment.scenario.plan, *report),
          .invariant = report->violation ? report->violation->monitor : "",
          .explanation = report->violation ? report->violation->explanation : DoubtAbout(*report),
          .spans = spans.Fates(),
          .load = spans.load,
          .windows = report->windows,
          .notes = report->notes};
  return absl::OkStatus();
}

bool StrikeAlike(const sim::FaultWindow& a, const sim::FaultWindow& b) {
  return a.kind == b.kind && a.begin == b.begin && a.end == b.end && a.nodes == b.nodes;
}

void CompareSides(const sim::Plan& programs, const sim::Plan& model, PairedRun& run) {
  if (run.programs.load != run.model.load) run.mismatches.insert("the applications emitted different spans");
  if (!std::ranges::equal(*model.windows, run.model.windows, StrikeAlike))
    run.mismatches.insert("the model's run had other fault windows");
  if (!run.mismatches.empty()) return;
  run.same_counts = run.programs.spans == run.model.spans;
  run.same_verdict = run.programs.verdict == run.model.verdict && run.model.verdict != sim::Outcome::kInconclusive &&
                     InvariantInModel(run.programs.invariant, programs) == run.model.invariant;
}

}  // namespace

absl::StatusOr<PairedRun> RunPaired(const Experiment& experiment, std::uint64_t seed) {
  // A swarm may draw variables of the configuration, so each seed has its own import.
  const absl::StatusOr<Experiment> programs = ForSeed(experiment, seed);
  if (!programs.ok()) return programs.status();
  absl::StatusOr<PipelineModel> model = ModelOfPrograms(*programs);
  if (!model.ok()) return model.status();

  PairedRun run{.seed = seed, .imported = std::move(model->imported)};
  for (const PipelineModel::Node& node : model->nodes) run.node_names.push_back(node.name);
  if (absl::Status status = RunSide(*programs, run, run.programs); !status.ok()) return status;
  sim::Plan& plan = model->experiment.scenario.plan;
  plan.windows.emplace();
  for (const sim::FaultWindow& window : run.programs.windows)
    plan.windows->push_back(WindowInModel(window, *model, run.mismatches));
  if (absl::Status status = RunSide(model->experiment, run, run.model); !status.ok()) return status;
  CompareSides(programs->scenario.plan, plan, run);
  return run;
}

}  // namespace tools
