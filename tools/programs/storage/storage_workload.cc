// The workload of programs that store traces: applications export to them, and query them (reading_application.h).
#include <algorithm>
#include <map>
#include <memory>
#include <optional>

#include "invariants/answer_view.h"
#include "invariants/span_ledger.h"
#include "sim/liveness/time_bounds.h"
#include "sim/results/promise_counts.h"
#include "tools/binding/readers.h"
#include "tools/binding/span_account.h"
#include "tools/binding/tallies/span_tally.h"
#include "tools/binding/tallies/span_timer.h"
#include "tools/programs/collectors/pipeline_application.h"
#include "tools/programs/program.h"
#include "tools/programs/storage/reading_application.h"
#include "tools/programs/workload.h"

namespace tools::programs {
namespace storage {
namespace {

struct StorageTally {
  SpanTally spans;
  std::optional<SpanTimer> timer;
  const invariants::LogViews* logs = nullptr;  // of the panel; null: it has told no fact
};

struct StorageCounter {
  StorageTally* tally;

  template <class F>
  invariants::Ruling On(core::NodeId node, const F& f, const invariants::LogViews& logs, core::TrueTime now) {
    tally->logs = &logs;
    tally->spans.On(node, f, logs);
    if constexpr (core::AlternativeOf<F, SpanTimer::Fact>) tally->timer->On(node, f, logs.ledger().span(), now);
    return invariants::Ruling::Noted();
  }
  [[nodiscard]] static core::Fingerprint fingerprint() { return {}; }
};
using StorageObserver =
    invariants::internal::MonitorOf<StorageCounter, facts::SpanEmitted, facts::SpanConfirmed, facts::SpanDropped,
                                    facts::SpanStored, facts::SpanAcknowledged, facts::StoreShared, facts::ChildStarted,
                                    facts::Crashed, facts::InCore>;

class StorageWorkload final : public Workload {
 public:
  explicit StorageWorkload(Setup& setup) : setup_(setup), plan_(setup.plan) {
    const Connections connections = Connect(plan_);
    const std::vector<sim::programs::GroupPlan> groups = plan_.programs->groups;
    const auto is_queried = [](const sim::programs::GroupPlan& group) { return group.query.has_value(); };
    AddApplications(connections, *std::ranges::find_if(groups, is_queried), setup, pipeline_);
    for (const sim::programs::GroupPlan& group : groups) {
      for (std::uint32_t i = 0; group.query && i < group.nodes; ++i)
        readers_.servers.push_back({group.first + i, *group.query});
    }
    AddReaders();
    tally_.timer.emplace(plan_, SpanTimer::Backend{.nodes = plan_.nodes}, setup.job.options.service_observer);
    setup.observers.push_back(&observer_);
    if (setup.job.options.span_observer != nullptr) setup.observers.push_back(setup.job.options.span_observer);
  }

  std::unique_ptr<Behaviour> MakeBehaviour(Host& host) override {
    if (host.node() < plan_.nodes) return std::make_unique<Program>(host, plan_.programs->machines[host.node()]);
    return MakeReadingApplication(host, pipeline_, readers_);
  }

  // A query begins with GET, and an export with POST or with the preface of HTTP/2.
  void OnRead(Host& host, const sim::programs::StreamEnd& end, std::string_view bytes) override {
    const std::optional<std::uint32_t> peer = sim::programs::NodeAt(end.peer, setup_.nodes);
    if (!peer || *peer < sim::programs::FirstApplicationOf(plan_)) return;
    if (is_of_query_.try_emplace(end.connection, bytes.starts_with('G')).first->second) return;
    for (const tracing::Batch& batch : std::exchange(readers_.unread[{*peer, host.node()}], {})) {
      for (const tracing::SpanSummary& span : batch.spans()) {
        if (span.valid) host.Tell(facts::SpanCarried{span.content});
      }
    }
  }

  core::NodeId ActorOf(core::NodeId announcer, const Fact& fact) override {
    if (const auto* acknowledged = std::get_if<facts::ExportAcknowledged>(&fact)) acknowledger_ = acknowledged->by;
    const bool is_of_member =
        std::holds_alternative<facts::SpanStored>(fact) || std::holds_alternative<facts::SpanAcknowledged>(fact);
    return is_of_member ? acknowledger_ : announcer;
  }

  void Finish(sim::Report& report) override {
    CountSpans(report);
    for (const auto& [kind, text] : pipeline_.troubles) report.notes.push_back({"cluster.programs", text});
    AddHint(report);
    // The audit reports on the acknowledged spans, so only the lack of any is reported here.
    setup_.promises().AddTo(report);
    if (report.promises && report.promises->kept > 0) report.promises.reset();
  }

 private:
  // The programs state no promise, so the scenario's readers do. The run would grow to the time that it needs anyway,
  // and readers that know this time make fewer queries.
  void AddReaders() {
    sim::ReadersPlan& readers = plan_.readers.value();
    plan_.needs.answers.emplace();
    // Tempo takes half a processor second for a query that reaches its bucket.
    constexpr std::uint32_t kAuditedInBucket = 20;
    if (sim::programs::HasObjectStore(plan_) && readers.audited_traces == 0) readers.audited_traces = kAuditedInBucket;
    readers.most_lost_nodes = readers.most_lost_nodes.value_or(plan_.needs.answers->lost_nodes);
    const core::Duration needed =
        sim::SettleNeeded(plan_) + (HasFaults(plan_) ? LongestTcpBackOff(plan_) : core::Duration{});
    if (plan_.settles_until_done) plan_.settle = std::max(plan_.settle, needed + needed / 4);
    CompleteReaders(plan_);
    readers_.reading = ReadingOf(plan_, *pipeline_.traffic, *pipeline_.assignment);
    audit_ = AuditOf(plan_, setup_.job.options.seed, readers_.reading.get());
    setup_.audit = audit_.get();
    readers_.collectors = static_cast<std::uint32_t>(readers_.servers.size());
    readers_.load_ends = pipeline_.load_ends;
    setup_.Announces<facts::ReaderStarted, facts::TraceQueried, facts::SpanReturned, facts::QueryAnswered,
                     facts::AnswerFlawed>();
    if (readers.whole_within != core::AnswerPromise::kInTheEnd) setup_.Announces<facts::WholeAnswersPromised>();
  }

  void CountSpans(sim::Report& report) {
    const invariants::AnswerView* const answers = tally_.logs != nullptr ? tally_.logs->answers() : nullptr;
    if (answers == nullptr || !report.levels) {
      report.spans = tally_.spans.Counts();
      return;
    }
    const invariants::SpanLedger& ledger = tally_.logs->ledger();
    const core::TrueTime end{report.simulated};
    report.spans = tally_.spans.CountsByAnswers(*tally_.logs);
    for (const tracing::RecordedExport& recorded : pipeline_.traffic->recorded)
      report.spans->read += recorded.batch.spans().size();
    tally_.timer->Finish(tally_.spans.LostSpans(ledger), ledger.index(), end, *report.levels);
    report.levels->queries = QueryCountsOf(*answers, ledger.index(), end);
    sim::Plan limits = plan_;
    limits.availability.reset();  // it is judged by the operations
    JudgeLimitsOnSpans(limits, report);
  }

  void AddHint(sim::Report& report) const {
    const bool was_answered = report.levels && report.levels->queries && report.levels->queries->a_missing_span;
    if (!pipeline_.reached_program && report.spans->emitted > 0 && report.simulated >= plan_.storm) {
      report.notes.push_back({"cluster.programs",
                              "no application could connect; an OTLP receiver must listen on 0.0.0.0:" +
                                  std::to_string(pipeline_.receivers.front().port) + " (otlp_port), not on localhost"});
    } else if (was_answered && !readers_.has_seen_span) {
      const sim::programs::QueryPlan& query = readers_.servers.front().query;
      report.notes.push_back({"cluster.programs",
                              "no answer had any span; unless the backend is that slow, see whether "
                              "port " +
                                  std::to_string(query.port) + " serves " + query.path + "ID (query)"});
    }
  }

  Setup& setup_;
  sim::Plan& plan_;
  Pipeline pipeline_;
  Readers readers_;
  std::unique_ptr<TraceAudit> audit_;
  std::map<std::uint64_t, bool> is_of_query_;  // by connection
  core::NodeId acknowledger_{};                // of the last export
  StorageTally tally_;
  StorageObserver observer_{StorageCounter{&tally_}};
};

}  // namespace
}  // namespace storage

std::unique_ptr<Workload> MakeStorageWorkload(Setup& setup) {
  return std::make_unique<storage::StorageWorkload>(setup);
}

}  // namespace tools::programs
