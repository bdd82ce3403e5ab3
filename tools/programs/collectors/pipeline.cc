#include "tools/programs/collectors/pipeline.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "invariants/pipeline_view.h"
#include "invariants/span_ledger.h"
#include "tools/binding/bound.h"
#include "tools/programs/collectors/otlp_http.h"
#include "tools/programs/program.h"
#include "tools/programs/workload.h"

namespace tools::programs {
namespace {

// A Collector's longest default wait before a retry: `max_interval` of 30 s, with jitter of half.
constexpr core::Duration kLongestCollectorBackOff = std::chrono::seconds(45);

// Counts spans as in any run with collectors, and also those that the programs took and did not deliver.
struct PipelineTally {
  SpanTally spans;
  invariants::PipelineView view;
  invariants::SpanSet arrived;
  const invariants::LogViews* logs = nullptr;  // of the panel; null: no span was emitted

  [[nodiscard]] sim::SpanCounts Counts() const {
    sim::SpanCounts counts = logs != nullptr ? spans.Counts(*logs) : spans.Counts();
    counts.stored = arrived.Count();
    const invariants::PipelineView::Losses losses = view.LossesBeside(arrived);
    if (losses.refused > 0) counts.dropped["refused"] += losses.refused;
    if (losses.rejected > 0) counts.dropped["rejected"] += losses.rejected;
    if (losses.missing > 0) counts.dropped["missing_in_programs"] = losses.missing;
    return counts;
  }
};

struct PipelineCounter {
  PipelineTally* tally;

  template <class F>
  invariants::Ruling On(core::NodeId node, const F& f, const invariants::LogViews& logs) {
    tally->logs = &logs;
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

std::vector<Pipeline::Receiver> ReceiversOf(std::vector<sim::programs::GroupPlan> groups) {
  if (std::ranges::none_of(groups, &sim::programs::GroupPlan::otlp_port)) groups.front().otlp_port = otlp::kHttpPort;
  std::vector<Pipeline::Receiver> receivers;
  for (const sim::programs::GroupPlan& group : groups) {
    for (std::uint32_t i = 0; i < group.nodes && group.otlp_port != 0; ++i)
      receivers.push_back({group.first + i, static_cast<std::uint16_t>(group.otlp_port)});
  }
  return receivers;
}

// To the engine, the backend is a tier of one node.
void AddBackend(sim::Plan& plan) {
  plan.tiers = {{"backend", plan.nodes, 1}};
  for (sim::FaultPlan& fault : plan.faults) {
    if (fault.kind == "export_refusal") fault.targets = {"backend"};
    for (std::string& target : fault.targets) {
      if (target == "backend") target = "tier:backend";
    }
  }
}

void AddApplications(std::uint32_t applications, sim::Plan& plan) {
  auto programs = std::make_shared<sim::programs::ProgramsPlan>(*plan.programs);
  for (sim::programs::MachinePlan& machine : programs->machines) {
    for (std::uint32_t i = 0; i < applications; ++i) machine.hosts.push_back({"application" + std::to_string(i)});
  }
  plan.programs = std::move(programs);
}

void SetTimes(const collector::Traffic& traffic, sim::Plan& plan) {
  plan.storm = std::max(plan.storm, collector::ReplayLength(traffic));
  plan.ask_again = collector::AskAgain(traffic.exporter);
  plan.exports = internal::ExportTimesOf(traffic);
  // A span may pass through every program, and wait for a retry in each.
  plan.exports.pipeline +=
      std::ssize(plan.programs->groups) * std::max(plan.programs->recovery_timeout, kLongestCollectorBackOff);
}

class PipelineWorkload final : public Workload {
 public:
  explicit PipelineWorkload(Setup& setup) : plan_(setup.plan), promises_(setup.promises()) {
    const collector::Traffic& traffic = *setup.job.traffic;
    Configure(traffic);
    pipeline_.evidence = &setup.evidence;
    pipeline_.calls_roll = AllMembersHeal(plan_);
    setup.nodes = pipeline_.nodes;
    setup.Announces<facts::SpanEmitted, facts::SpanDropped, facts::SpanConfirmed, facts::ExporterLevel,
                    facts::SpanStored, facts::SpanAcknowledged, facts::StoreShared, facts::StoreEmptied,
                    facts::BehindPrograms, facts::ExportAcknowledged, facts::SpanRefused, facts::SpanAltered>();
    if (traffic.generated.services > 1) setup.Announces<facts::ChildStarted>();
    setup.observers.push_back(&observer_);
    if (setup.job.span_observer != nullptr) setup.observers.push_back(setup.job.span_observer);
  }

  std::unique_ptr<Behaviour> MakeBehaviour(Host& host) override {
    if (host.node() < plan_.nodes) return std::make_unique<Program>(host, plan_.programs->machines[host.node()]);
    return host.node() == plan_.nodes ? MakeBackend(host, pipeline_) : MakeApplication(host, pipeline_);
  }

  void Finish(sim::Report& report) override {
    sim::SpanCounts& spans = report.spans.emplace(tally_.Counts());
    for (const tracing::RecordedExport& recorded : pipeline_.traffic->recorded)
      spans.read += recorded.batch.spans().size();
    for (const auto& [kind, text] : pipeline_.troubles) report.notes.push_back({"cluster.programs", text});
    if (report.simulated >= plan_.storm && spans.emitted > 0) AddHint(report);
    promises_.AddTo(report);
  }

 private:
  void Configure(const collector::Traffic& traffic) {
    pipeline_.receivers = ReceiversOf(plan_.programs->groups);
    pipeline_.traffic = std::make_unique<collector::Traffic>(traffic);
    pipeline_.traffic->tiers = {nullptr, plan_.nodes + 1, static_cast<std::uint32_t>(pipeline_.receivers.size())};
    pipeline_.assignment = std::make_unique<collector::Assignment>(collector::Assign(traffic));
    pipeline_.nodes = plan_.nodes + 1 + pipeline_.assignment->applications();
    pipeline_.programs.nodes = plan_.nodes;
    if (plan_.max_dropped) pipeline_.programs.losses_allowed = plan_.max_dropped->parts_per_billion;
    plan_.workload.clients = 0;
    // A pipeline that edits spans on purpose must still be judged for losses, at the end of the run.
    plan_.keep_going |= std::ranges::count(plan_.known_gaps, "span-integrity", &sim::KnownGap::monitor) > 0;
    AddBackend(plan_);
    AddApplications(pipeline_.assignment->applications(), plan_);
    SetTimes(traffic, plan_);
    pipeline_.load_ends = plan_.storm;
  }

  void AddHint(sim::Report& report) const {
    if (!pipeline_.reached_program) {
      report.notes.push_back({"cluster.programs",
                              "no application could connect; an OTLP/HTTP receiver must listen on 0.0.0.0:" +
                                  std::to_string(pipeline_.receivers.front().port) + " (otlp_port), not on localhost"});
    } else if (!pipeline_.reached_backend) {
      report.notes.push_back({"cluster.programs", "no program connected to the backend, http://backend:4318"});
    } else if (!plan_.max_dropped && report.spans->dropped.contains("missing_in_programs")) {
      report.notes.push_back({"expect.max_dropped", "set it if the programs sample or filter spans on purpose"});
    }
  }

  sim::Plan& plan_;
  const Promises& promises_;
  Pipeline pipeline_;
  PipelineTally tally_;
  PipelineObserver observer_{PipelineCounter{&tally_}};
};

}  // namespace

std::unique_ptr<Workload> MakePipelineWorkload(Setup& setup) { return std::make_unique<PipelineWorkload>(setup); }

void PipelineEnd::SetClocks(sim::programs::Clocks clocks) {
  clocks_ = clocks;
  if (!endpoint_) endpoint_ = sim::programs::MakeEndpoint(host_.node(), pipeline_.nodes, host_);
  endpoint_->SetClock(clocks.monotonic);
}

// The stack's timers may fail a connection, and the process may then give it new work.
std::optional<core::Duration> PipelineEnd::Run() {
  endpoint_->Run();
  if (host_.runs()) Poll();
  return endpoint_->Run();
}

// The new stack has no listener, so it refuses connections and resets the old ones.
void PipelineEnd::Kill() {
  EndProcess();
  if (endpoint_) std::exchange(endpoint_, nullptr)->Run();
  SetClocks(clocks_);
}

}  // namespace tools::programs
