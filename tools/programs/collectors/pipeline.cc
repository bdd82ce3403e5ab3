#include "tools/programs/collectors/pipeline.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

#include "invariants/pipeline_view.h"
#include "invariants/span_ledger.h"
#include "sim/model/physics.h"
#include "tools/binding/tallies/span_tally.h"
#include "tools/binding/tallies/span_timer.h"
#include "tools/programs/collectors/connections.h"
#include "tools/programs/collectors/pipeline_application.h"
#include "tools/programs/own_faults.h"
#include "tools/programs/program.h"
#include "tools/programs/services/sampling.h"
#include "tools/programs/services/span_audit.h"
#include "tools/programs/wire/otlp_http.h"
#include "tools/programs/workload.h"

namespace tools::programs {
namespace {

// Counts spans as in any run with collectors, and also those that the programs took and did not deliver.
struct PipelineTally {
  SpanTally spans;
  std::optional<SpanTimer> timer;
  invariants::PipelineView view;
  invariants::SpanSet arrived;
  const invariants::LogViews* logs = nullptr;  // of the panel; null: no span was emitted
  // Traces that lack only spans which were sampled out: all of theirs, or some.
  std::uint64_t sampled_traces = 0, filtered_traces = 0;

  [[nodiscard]] sim::SpanCounts Counts() const {
    sim::SpanCounts counts = logs != nullptr ? spans.Counts(*logs) : spans.Counts();
    counts.stored = arrived.Count();
    counts.account.reset();  // the inside of a program is unknown
    const invariants::PipelineView::Losses losses = view.LossesBeside(arrived);
    if (losses.refused > 0) counts.dropped["refused"] += losses.refused;
    if (losses.rejected > 0) counts.dropped["rejected"] += losses.rejected;
    if (losses.missing > 0) counts.dropped["missing_in_programs"] = losses.missing;
    if (losses.sampled_out > 0) counts.dropped["sampled_out"] = losses.sampled_out;
    counts.lost -= std::min(counts.lost, losses.sampled_out);
    const std::uint64_t traces = std::min(sampled_traces, counts.fates.lost);
    counts.fates.sampled_out = traces;
    counts.fates.lost -= traces;
    counts.fates.partial -= std::min(filtered_traces, counts.fates.partial);
    counts.fates.whole += filtered_traces;
    counts.incomplete_traces -= std::min(counts.incomplete_traces, traces + filtered_traces);
    return counts;
  }
};

struct PipelineCounter {
  PipelineTally* tally;

  template <class F>
  invariants::Ruling On(core::NodeId node, const F& f, const invariants::LogViews& logs, core::TrueTime now) {
    tally->logs = &logs;
    const std::uint32_t span = logs.ledger().span();
    if constexpr (std::is_same_v<F, facts::SpanEmitted> || std::is_same_v<F, facts::SpanConfirmed>)
      tally->timer->On(node, f, span, now);
    if constexpr (std::is_same_v<F, facts::SpanAcknowledged>) tally->timer->On(node, facts::SpanStored{}, span, now);
    tally->spans.On(node, f, logs);
    if constexpr (std::is_same_v<F, facts::ExportAcknowledged>) tally->view.exports.push_back({f});
    if constexpr (std::is_same_v<F, facts::SpanConfirmed>) tally->view.Confirm(logs.ledger().span());
    if constexpr (std::is_same_v<F, facts::SpanRefused>) tally->view.Refuse(f.content, logs.ledger().index());
    if constexpr (std::is_same_v<F, facts::SpanAcknowledged>) tally->arrived.Mark(logs.ledger().span());
    return invariants::Ruling::Noted();
  }
  [[nodiscard]] static core::Fingerprint fingerprint() { return {}; }
};
using PipelineObserver =
    invariants::internal::MonitorOf<PipelineCounter, facts::SpanEmitted, facts::SpanConfirmed, facts::SpanDropped,
                                    facts::SpanAcknowledged, facts::ChildStarted, facts::Crashed,
                                    facts::ExportAcknowledged, facts::SpanRefused>;

class PipelineWorkload final : public Workload {
 public:
  explicit PipelineWorkload(Setup& setup)
      : setup_(setup), plan_(setup.plan), connections_(Connect(plan_)), circumstances_{plan_, connections_} {
    AddApplications(connections_, plan_.programs->groups.front(), setup, pipeline_);
    pipeline_.backend_ports = connections_.backend_ports;
    pipeline_.programs.nodes = plan_.nodes;
    if (plan_.max_dropped) pipeline_.programs.losses_allowed = plan_.max_dropped->parts_per_billion;
    // A pipeline that edits spans on purpose must still be judged for losses, at the end of the run.
    plan_.keep_going |= std::ranges::count(plan_.known_gaps, "span-integrity", &sim::KnownGap::monitor) > 0;
    tally_.timer.emplace(plan_, SpanTimer::Backend{.first = plan_.nodes, .nodes = 1},
                         setup.job.options.service_observer);
    setup.wire = std::make_unique<wire::Recorder>(setup.nodes, connections_.TakersOfOtlp());
    pipeline_.has_short_details = sim::programs::QuirksOf(plan_).has_short_grpc_errors;
    pipeline_.wire = setup.wire.get();
    setup.observers.push_back(&observer_);
    if (setup.job.options.span_observer != nullptr) setup.observers.push_back(setup.job.options.span_observer);
  }

  std::unique_ptr<Behaviour> MakeBehaviour(Host& host) override {
    if (host.node() < plan_.nodes) return std::make_unique<Program>(host, plan_.programs->machines[host.node()]);
    if (host.node() == plan_.nodes) return MakeBackend(host, pipeline_);
    return std::make_unique<HttpApplication>(host, pipeline_);
  }

  core::TrueTime WatchUntil(const sim::MachineStep& step) override {
    windows_ = step.windows;
    now_ = step.physics.now;
    return {};
  }

  void Witness(Supply supply) override {
    circumstances_.Note(windows_, now_);
    const services::TraceIndex index(setup_.wire->log(), circumstances_.Collectors());
    std::vector<sim::programs::MissingSpan>& missing = traces_->missing =
        services::AuditSpans(index, circumstances_).missing;
    // The applications account for their own spans.
    std::erase_if(missing, [](const auto& span) { return span.proof != sim::programs::MissingSpan::Proof::kExported; });
    AskControlRun(missing);
    std::map<facts::TraceId, std::size_t> sampled;
    for (const sim::programs::MissingSpan& span : missing) {
      if (span.fate == Fate::kSampledOut) SampleOut(span, supply);
      if (span.fate == Fate::kSampledOut) ++sampled[span.trace];
      if (services::IsLoss(span.fate) && !traces_->lost) traces_->lost = services::SubjectOf(span);
    }
    if (const auto lost = std::ranges::find(missing, Fate::kLost, &sim::programs::MissingSpan::fate);
        lost != missing.end())
      traces_->lost = services::SubjectOf(*lost);
    for (const auto& [id, spans] : sampled) {
      const std::vector<std::uint32_t>& all = index.traces().at(id).spans;
      const auto stored =
          std::ranges::count_if(all, [&](std::uint32_t span) { return index.log().spans[span].stored.has_value(); });
      if (spans + static_cast<std::size_t>(stored) == all.size())
        ++(stored == 0 ? tally_.sampled_traces : tally_.filtered_traces);
    }
  }

  void Finish(sim::Report& report) override {
    traces_->log = setup_.wire->Take();
    report.programs->traces = traces_;
    report.notes.insert(report.notes.end(), connections_.notes.begin(), connections_.notes.end());
    sim::SpanCounts& spans = report.spans.emplace(tally_.Counts());
    for (const tracing::RecordedExport& recorded : pipeline_.traffic->recorded)
      spans.read += recorded.batch.spans().size();
    if (tally_.logs != nullptr && report.levels) {
      const invariants::SpanLedger& ledger = tally_.logs->ledger();
      tally_.timer->Finish(tally_.spans.LostSpans(ledger), ledger.index(), core::TrueTime{report.simulated},
                           *report.levels);
    }
    for (const auto& [kind, text] : pipeline_.troubles) report.notes.push_back({"cluster.programs", text});
    if (report.simulated >= plan_.storm && spans.emitted > 0) AddHint(report);
    setup_.promises().AddTo(report);
  }

 private:
  using Fate = sim::programs::MissingSpan::Fate;

  void SampleOut(const sim::programs::MissingSpan& span, Supply supply) {
    for (const core::Fingerprint& content : pipeline_.sent.ContentsOf(span.trace, span.id)) {
      supply(core::NodeId{span.holder}, facts::SpanSampledOut{content});
      tally_.view.SampleOut(content, tally_.logs->ledger().index());
      const facts::SpanDiscarded sampled_out{content, facts::kBackend, facts::DiscardReason::kSampledOut};
      tally_.timer->On(core::NodeId{span.holder}, sampled_out, tally_.logs->ledger().index().Find(content), now_);
    }
  }

  void AskControlRun(std::vector<sim::programs::MissingSpan>& missing) const {
    const auto is_absent = [](const auto& span) {
      return span.fate == Fate::kSampledOut || span.fate == Fate::kSampledOutOrLost;
    };
    const auto limits_rate = [](const auto& outline) { return outline && outline->limits_rate; };
    if (!HasFaults(plan_) || std::ranges::none_of(missing, is_absent) ||
        std::ranges::any_of(connections_.collectors, limits_rate))
      return;
    if (const absl::StatusOr<sim::Report> control = RunWithoutFaults(setup_.job); control.ok())
      services::DecideByControl(setup_.wire->log(), control->programs->traces->log, missing);
  }

  void AddHint(sim::Report& report) const {
    if (!pipeline_.reached_program) {
      report.notes.push_back({"cluster.programs",
                              "no application could connect; an OTLP receiver must listen on 0.0.0.0:" +
                                  std::to_string(pipeline_.receivers.front().port) + " (otlp_port), not on localhost"});
    } else if (!pipeline_.reached_backend) {
      RefuseUnconnected(report);
      report.notes.push_back({"cluster.programs", "no program connected to the backend, http://backend:4318"});
    } else if (!plan_.max_dropped && report.spans->dropped.contains("missing_in_programs") &&
               std::ranges::none_of(connections_.collectors, [](const auto& outline) { return outline.has_value(); })) {
      report.notes.push_back({"expect.max_dropped", "set it if the programs sample or filter spans on purpose"});
    }
    if (pipeline_.reached_program && !report.spans->dropped.contains("missing_in_programs")) return;
    if (const std::optional<sim::Note> error = CommonestError(report)) report.notes.push_back(*error);
  }

  // Spans that no fault kept from the backend show a mistake of the set-up, unless a sampler has dropped them all.
  void RefuseUnconnected(const sim::Report& report) const {
    if (!traces_->lost || sim::programs::QuirksOf(plan_).blames_unconnected_backends || !report.violation) return;
    if (HasFaults(plan_) && !absl::IsInvalidArgument(RunWithoutFaults(setup_.job).status())) return;
    const std::optional<sim::Note> error = CommonestError(report);
    throw Misconfigured(
        "no program connected to the backend; export to http://backend:4318 or backend:4317, or give "
        "traces.backend.aliases the host name that the programs use" +
        (error ? "\n  " + error->text : ""));
  }

  Setup& setup_;
  sim::Plan& plan_;
  Connections connections_;
  services::Circumstances circumstances_;
  const std::vector<sim::ActiveFault>* windows_ = nullptr;
  core::TrueTime now_{};
  std::shared_ptr<sim::programs::TracesReport> traces_ = std::make_shared<sim::programs::TracesReport>();
  Pipeline pipeline_;
  PipelineTally tally_;
  PipelineObserver observer_{PipelineCounter{&tally_}};
};

}  // namespace

std::unique_ptr<Workload> MakePipelineWorkload(Setup& setup) { return std::make_unique<PipelineWorkload>(setup); }

}  // namespace tools::programs
