// Services: programs that make their own spans, under any load. This adds the backend, and judges their traces.
//
// An SDK exports in batches, so the run goes on after the load. Every few seconds it is audited, until no span can
// still arrive. Traces that begin in that time, as those of a poll do, are not judged.
#include <algorithm>
#include <array>
#include <chrono>
#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "protocols/core/params.h"
#include "sim/engine/machines.h"
#include "sim/faults/fault.h"
#include "sim/model/physics.h"
#include "tools/programs/services/call_facts.h"
#include "tools/programs/services/url_workload.h"
#include "tools/programs/services/words.h"
#include "tools/support/number_text.h"

namespace tools::programs {
namespace services {
namespace {

// A batch processor waits 5 s, and gives an export 30 s (OpenTelemetry specification, "Batching processor").
constexpr core::Duration kBetweenAudits = std::chrono::seconds(6), kLongestExport = std::chrono::seconds(30);

// An SDK that waits by the wall clock sleeps through a step back.
core::Duration LongestClockStep(const sim::Plan& plan) {
  core::Duration longest{};
  const auto look_at = [&](const auto& fault) {
    const sim::FaultKind& kind = *sim::FaultKinds()[static_cast<std::size_t>(sim::FindFaultKind(fault.kind))];
    const auto usual = std::ranges::find(kind.parameters, "by", &sim::FaultParameter::name);
    if (!kind.traits.moves_clocks || usual == kind.parameters.end()) return;
    const auto given = std::ranges::find(fault.params, "by", &core::Parameter::key);
    const auto by = core::ParseBetween(given == fault.params.end() ? usual->fallback : given->value);
    if (by.ok()) longest = std::max(longest, by->max);
  };
  plan.windows ? void(std::ranges::for_each(*plan.windows, look_at))
               : void(std::ranges::for_each(plan.faults, look_at));
  return longest;
}

// How long spans may take to arrive after the load has ended.
core::Duration TimeToDrain(const sim::Plan& plan, const Connections& connections) {
  const auto collectors = std::ranges::count_if(plan.programs->groups, [&](const sim::programs::GroupPlan& group) {
    return group.otlp_port != 0 || connections.collectors[group.first];
  });
  const core::Duration after_faults =
      HasFaults(plan) ? LongestTcpBackOff(plan) + 2 * LongestClockStep(plan) : core::Duration{};
  return kBetweenAudits + std::max(kLongestExport, plan.programs->recovery_timeout) + after_faults +
         collectors * kLongestCollectorBackOff + connections.wait;
}

class ServicesWorkload final : public Workload {
 public:
  ServicesWorkload(Setup& setup, absl::FunctionRef<std::unique_ptr<Workload>(Setup&)> make_load)
      : setup_(setup), connections_(Connect(setup.plan)), circumstances_{setup.plan, connections_} {
    setup.wire = std::make_unique<wire::Recorder>(setup.nodes, connections_.TakersOfOtlp());
    pipeline_.has_short_details = sim::programs::QuirksOf(setup.plan).has_short_grpc_errors;
    pipeline_.nodes = setup.nodes;
    pipeline_.backend_ports = connections_.backend_ports;
    pipeline_.wire = setup.wire.get();
    load_ = setup.plan.programs->services->urls.empty() ? make_load(setup) : MakeUrlWorkload(setup, pipeline_);
    setup.time_to_drain = TimeToDrain(setup.plan, connections_);
    setup.Announces<facts::CallServed, facts::CallMade, facts::SpanDecoded, facts::SpansAudited>();
    if (setup.plan.max_clock_skew) setup.Announces<facts::SpanEmitted>();
  }

  std::unique_ptr<Behaviour> MakeBehaviour(Host& host) override {
    return host.node() == setup_.plan.nodes ? MakeBackend(host, pipeline_) : load_->MakeBehaviour(host);
  }
  void Complete(Request& request, const sim::RequestDraw& draw) override { load_->Complete(request, draw); }

  core::TrueTime WatchUntil(const sim::MachineStep& step) override {
    now_ = step.physics.now.time_since_epoch();
    windows_ = step.windows;
    FollowLoad();
    if (!is_drained_ && now_ >= std::max(audited_at_, load_ended_) + kBetweenAudits) {
      audited_at_ = now_;
      const TraceIndex index = Index();
      is_drained_ = now_ >= load_ended_ + setup_.time_to_drain || !IsPending(AuditSpans(index, circumstances_), index);
    }
    return is_drained_ ? core::TrueTime{} : core::TrueTime::max();
  }

  void AtEnd(TellFact tell) override {
    load_->AtEnd(tell);
    if (setup_.plan.max_clock_skew) TellStamps(tell);
  }

  void Witness(Supply supply) override {
    const TraceIndex index = Index();
    Audit audit = AuditSpans(index, circumstances_);
    load_->Witness(supply);
    if (!pipeline_.doubt.empty()) audit.doubt = pipeline_.doubt;
    counts_ = CountSpans(audit.missing, index, circumstances_);
    const CallFindings findings = SupplyCalls(index, circumstances_, audit, supply);
    if (findings.violated != nullptr) DescribeCall(findings.subject, *findings.violated);
    SupplySpans(audit, index, supply);
    traces_->marked_calls = findings.marked_calls;
    traces_->calls = std::move(audit.calls);
    traces_->missing = std::move(audit.missing);
  }

  void Finish(sim::Report& report) override {
    load_->Finish(report);
    report.spans = counts_;
    traces_->log = setup_.wire->Take();
    traces_->urls = TextsOfUrls(*setup_.plan.programs->services);
    report.programs->traces = traces_;
    report.notes.insert(report.notes.end(), connections_.notes.begin(), connections_.notes.end());
    for (const auto& [kind, text] : pipeline_.troubles) report.notes.push_back({"cluster.programs", text});
    const bool has_inner_calls = std::ranges::any_of(traces_->calls, [](const sim::programs::CallCounts& row) {
      return row.from != "client" && row.calls > row.exempt;
    });
    if (has_inner_calls && traces_->marked_calls == 0)
      report.notes.push_back(
          {"workload", "no service passed a request's marker on, so a lost or leaked context may go unseen"});
    if (!needs_explaining_) return;
    if (const std::optional<sim::Note> error = CommonestError(report)) report.notes.push_back(*error);
  }

 private:
  // The load lasts until the storm's end, and until its last call.
  void FollowLoad() {
    const std::vector<WireCall>& calls = setup_.wire->log().calls;
    core::Duration end = std::max(load_ended_, setup_.plan.storm);
    for (; followed_calls_ < calls.size(); ++followed_calls_) {
      const WireCall& call = calls[followed_calls_];
      if (circumstances_.IsClient(call.from)) end = std::max(end, call.read.time);
    }
    if (std::exchange(load_ended_, end) != end) is_drained_ = false;
  }

  TraceIndex Index() {
    // A request's own calls come a little after it.
    circumstances_.until = load_ended_ + std::chrono::milliseconds(500);
    circumstances_.Note(windows_, core::TrueTime{now_});
    return {setup_.wire->log(), circumstances_.Collectors()};
  }

  void DescribeCall(const sim::programs::TraceSubject& subject, invariants::Monitor& monitor) {
    traces_->miscarried = subject;
    monitor.details.nodes = {core::NodeId{subject.node}};
    monitor.details.signature = "a wrong context in " + circumstances_.ProgramOf(subject.node);
    traces_->signatures.push_back(monitor.details.signature);
    if (!subject.call) return;
    const WireCall& call = setup_.wire->log().calls[*subject.call];
    const std::string marker = MarkerText(call.marker);
    absl::StrAppend(&monitor.violation, "; the call is ", WordsOf(call), " from n", call.from, " to n", call.to,
                    marker.empty() ? "" : ", for the request ", marker);
  }

  void SupplySpans(const Audit& audit, const TraceIndex& index, Supply supply) {
    const auto violates = [](const MissingSpan& span) { return IsViolation(span.fate); };
    auto first = std::ranges::find_if(audit.missing, violates);
    if (first == audit.missing.end()) first = std::ranges::find_if(audit.missing, IsLoss, &MissingSpan::fate);
    const bool has_loss = first != audit.missing.end();
    const std::string sentence = has_loss ? SentenceOf(*first, index.log()) : "";
    facts::SpansAudited audited{
        .known = counts_.emitted, .judged_calls = audit.judged_calls, .first = sentence, .doubt = audit.doubt};
    audited.lost = static_cast<std::uint64_t>(std::ranges::count_if(audit.missing, violates));
    audited.excused = counts_.lost - audited.lost;
    if (const auto allowed = setup_.plan.max_dropped) audited.losses_allowed = allowed->parts_per_billion;
    if (const core::Duration end = load_ended_ + setup_.time_to_drain; now_ < end && IsPending(audit, index))
      audited.settle_needed = std::chrono::ceil<std::chrono::seconds>(end - setup_.plan.storm + setup_.plan.patience);
    invariants::Monitor* const violated = supply(core::NodeId{has_loss ? first->holder : 0}, audited);
    needs_explaining_ = violated != nullptr || !audit.doubt.empty();
    if (has_loss) traces_->lost = SubjectOf(*first);
    if (violated == nullptr) return;
    violated->details.nodes = {core::NodeId{first->holder}};
    violated->details.signature = circumstances_.ProgramOf(first->holder) + " loses spans";
    traces_->signatures.push_back(violated->details.signature);
  }

  void TellStamps(TellFact tell) const {
    for (const WireSpan& span : setup_.wire->log().spans) {
      const core::Fingerprint content = core::FingerprintOf(std::array{span.trace.low, span.id, span.start});
      tell(core::NodeId{span.origin}, facts::SpanEmitted{content, span.trace, span.id, span.parent, span.start});
    }
  }

  Setup& setup_;
  Connections connections_;
  Circumstances circumstances_;
  Pipeline pipeline_;
  std::unique_ptr<Workload> load_;
  const std::vector<sim::ActiveFault>* windows_ = nullptr;
  core::Duration now_{}, load_ended_{}, audited_at_{};
  std::size_t followed_calls_ = 0;
  bool is_drained_ = false, needs_explaining_ = false;
  sim::SpanCounts counts_;
  std::shared_ptr<sim::programs::TracesReport> traces_ = std::make_shared<sim::programs::TracesReport>();
};

}  // namespace
}  // namespace services

std::unique_ptr<Workload> MakeServicesWorkload(Setup& setup,
                                               absl::FunctionRef<std::unique_ptr<Workload>(Setup&)> make_load) {
  return std::make_unique<services::ServicesWorkload>(setup, make_load);
}

}  // namespace tools::programs
