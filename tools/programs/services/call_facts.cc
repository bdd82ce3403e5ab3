#include "tools/programs/services/call_facts.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

namespace tools::programs::services {
namespace {

// Stands for the span of a call that names none.
constexpr std::uint64_t kUnnamedSpan = UINT64_MAX;

facts::WireContext ContextOf(const WireCall& call) {
  return {call.trace, call.parent, static_cast<std::uint8_t>(call.is_sampled ? 1 : 0)};
}

bool HasOneMarker(const WireCall& call) { return call.marker != 0 && call.marker != WireCall::kSeveralMarkers; }

class CallSupplier {
 public:
  CallSupplier(const TraceIndex& index, const Circumstances& circumstances, Supply supply)
      : index_(index), log_(index.log()), circumstances_(circumstances), supply_(supply) {
    for (const WireSpan& span : log_.spans) {
      if (span.has_links) linking_nodes_.insert(span.origin);
      if (span.has_links) linked_traces_.insert(span.trace);
    }
    for (const WireCall& call : log_.calls) {
      if (call.parent != 0 && index.OwnerOf(call) == call.from) carrying_routes_.insert(RouteFrom(call));
      if (circumstances.IsClient(call.from)) load_began_ = std::min(load_began_, call.read.time);
    }
    std::for_each(log_.calls.rbegin(), log_.calls.rend(), [&](const auto& call) {
      if (HasOneMarker(call) && !circumstances.IsExempt(call) && ReachesService(call))
        relays_.emplace(call.from, call.marker);
    });
  }

  CallFindings Take(const Audit& audit) && {
    for (const auto& [call, root] : audit.restarts) ReportRestartedTrace(call, log_.spans[root]);
    for (std::uint32_t place = 0; place < log_.calls.size(); ++place) {
      const WireCall& call = log_.calls[place];
      findings_.subject = findings_.violated != nullptr ? findings_.subject : Subject(place, call.from);
      if (call.read.time <= circumstances_.until && !circumstances_.IsExempt(call) &&
          !circumstances_.IsExempt(call.from))
        SupplyCall(call);
      if (HasOneMarker(call)) served_[{call.to, call.marker}].push_back(&call);
    }
    SupplySpans();
    return findings_;
  }

 private:
  [[nodiscard]] sim::programs::TraceSubject Subject(std::uint32_t call, std::uint32_t node) const {
    return {log_.calls[call].trace, log_.calls[call].parent, call, node};
  }
  [[nodiscard]] std::tuple<std::string, std::string, std::string> RouteFrom(const WireCall& call) const {
    return {circumstances_.ProgramOf(call.from), circumstances_.ProgramOf(call.to), RouteOf(call)};
  }
  void Tell(std::uint32_t node, const SuppliedFact& fact) {
    if (findings_.violated == nullptr) findings_.violated = supply_(core::NodeId{node}, fact);
  }
  // One span may make several calls for its request.
  void TellCall(const WireCall& call, std::uint64_t span, const facts::WireContext& received) {
    const auto [operation, is_new] = operations_.try_emplace(span, call.marker);
    if (is_new || operation->second != call.marker) Tell(call.from, facts::CallServed{span, received});
    if (is_new && received.parent == 0) roots_.insert(span);
    // call-tree knows only roots that are sampled. A real one may decide either way.
    facts::WireContext sent = ContextOf(call);
    if (roots_.contains(span)) sent.flags = 1;
    Tell(call.from, facts::CallMade{span, sent});
  }

  void ReportRestartedTrace(std::uint32_t place, const WireSpan& root) {
    if (findings_.violated != nullptr) return;
    const WireCall& call = log_.calls[place];
    findings_.subject = {root.trace, root.id, place, call.to};
    operations_[root.id] = call.marker;
    Tell(call.to, facts::CallServed{root.id, ContextOf(call)});
    Tell(call.to, facts::SpanDecoded{{}, root.id, {root.trace, root.parent}});
  }

  void SupplyCall(const WireCall& call) {
    if (!index_.IsMember(call.from)) {
      // A test may put several requests into one trace.
      if (HasOneMarker(call) && call.parent != 0 && traces_of_load_.insert(call.trace).second &&
          !operations_.contains(call.parent))
        TellCall(call, call.parent, {});
      return;
    }
    const auto served = served_.find({call.from, call.marker});
    const std::vector<const WireCall*> causes =
        served == served_.end() ? std::vector<const WireCall*>() : served->second;
    findings_.marked_calls += causes.empty() ? 0 : 1;
    if (!call.foreign_header.empty()) return;  // the audit doubts it
    if (call.parent == 0) return SupplyBareCall(call, causes);
    if (index_.OwnerOf(call) != call.from) return SupplyPassedOn(call);
    // Trace SDK, "Sampling": a span is exported only if its flag is set.
    if (!call.is_sampled && index_.traces().at(call.trace).by_id.contains(call.parent) &&
        !operations_.contains(call.parent))
      return TellCall(call, call.parent, {call.trace, kUnnamedSpan, 1});
    if (!causes.empty() && !MayBeLinked(call)) SupplyCaused(call, causes);
  }

  // A call that serves a traced request must carry a context. It is exempt if it reaches no traced service.
  void SupplyBareCall(const WireCall& call, const std::vector<const WireCall*>& causes) {
    const bool is_traced = index_.IsTraced(call.from);
    const auto has_inner_context = [this](const WireCall* cause) {
      return cause->parent != 0 && index_.IsMember(index_.OwnerOf(*cause));
    };
    // Within a node, the sender may be a proxy in front of the traced process.
    const bool is_owed =
        (is_traced && call.from != call.to &&
         (!causes.empty() || (carrying_routes_.contains(RouteFrom(call)) && !MayBeOfOperator(call)))) ||
        (!causes.empty() && std::ranges::all_of(causes, has_inner_context));
    if (is_owed && ReachesService(call)) TellCall(call, kUnnamedSpan, {});
  }

  // Its receiver makes spans, or passes the request on to one that does, as a proxy does.
  [[nodiscard]] bool ReachesService(const WireCall& call) const {
    return !index_.IsCollector(call.to) && (index_.IsTraced(call.to) || relays_.contains({call.to, call.marker}));
  }

  // The scenario's commands run on the service's node: those of the set-up before the load, and those of an operation.
  [[nodiscard]] bool MayBeOfOperator(const WireCall& call) const {
    const auto is_operation = [&](const sim::FaultWindow& window) {
      return window.kind == "operation" && window.begin <= call.read.time &&
             std::ranges::count(window.nodes, core::NodeId{call.from}) > 0;
    };
    return (circumstances_.plan.programs->awaits_ready && call.read.time < load_began_) ||
           std::ranges::any_of(circumstances_.windows, is_operation);
  }

  // W3C Trace Context Level 2, §3.4: only a service without a span of its own may leave the parent unchanged.
  void SupplyPassedOn(const WireCall& call) {
    const Trace& trace = index_.traces().at(call.trace);
    const auto [begin, end] = trace.by_parent.equal_range(call.parent);
    for (auto child = begin; child != end && call.from != call.to; ++child) {
      const WireSpan& span = log_.spans[child->second];
      if (span.origin == call.from && !operations_.contains(span.id)) TellCall(call, span.id, ContextOf(call));
    }
  }

  // A batch or a queued job may begin a trace of its own, with links to its requests.
  [[nodiscard]] bool MayBeLinked(const WireCall& call) const {
    const bool is_seen = !index_.traces().at(call.trace).spans.empty();
    return linked_traces_.contains(call.trace) || (linking_nodes_.contains(call.from) && !is_seen);
  }

  void SupplyCaused(const WireCall& call, const std::vector<const WireCall*>& causes) {
    const auto same = std::ranges::find(causes, call.trace, &WireCall::trace);
    const WireCall& cause = **(same != causes.end() ? same : causes.end() - 1);
    const bool is_from_outside = cause.parent == 0 || !index_.IsMember(index_.OwnerOf(cause));
    if (!is_from_outside) return TellCall(call, call.parent, ContextOf(cause));
    // §3.4 and §3.2.2.5.1: the front of a system may restart a trace from outside, or decide anew whether to sample it.
    if (cause.parent != 0 && (cause.trace == call.trace || index_.ChildOf(cause)))
      return TellCall(call, call.parent, {cause.trace, cause.parent, ContextOf(call).flags});
    if (causes.size() > 1) return;  // each retry of the request begins a trace
    const auto [first, is_first] = first_calls_.try_emplace(&cause, &call);
    TellCall(call, call.parent, is_first ? facts::WireContext{} : ContextOf(*first->second));
  }

  // Each exported span is an operation with its own id. The first span with an id that a call has named is the
  // operation of that call.
  void SupplySpans() {
    for (const WireSpan& span : log_.spans) {
      if (findings_.violated != nullptr) return;
      findings_.subject = {span.trace, span.id, std::nullopt, span.origin};
      const WireCall* const cause = span.parent == 0 ? CauseOfRoot(span) : nullptr;
      if (operations_.erase(span.id) == 0 && index_.IsMember(span.origin))
        Tell(span.origin, facts::CallServed{span.id, {span.trace, cause != nullptr ? cause->parent : span.parent}});
      if (cause != nullptr) Tell(span.origin, facts::SpanDecoded{{}, span.id, {span.trace, 0}});
    }
  }

  // A trace that the load has begun can have no other root. Null: the span may be the root.
  [[nodiscard]] const WireCall* CauseOfRoot(const WireSpan& span) const {
    const std::vector<std::uint32_t>& calls = index_.traces().at(span.trace).calls;
    if (calls.empty() || index_.IsMember(log_.calls[calls.front()].from)) return nullptr;
    const auto cause =
        std::ranges::find(calls, span.origin, [this](std::uint32_t call) { return log_.calls[call].to; });
    return cause == calls.end() || circumstances_.IsExempt(log_.calls[*cause]) ? nullptr : &log_.calls[*cause];
  }

  const TraceIndex& index_;
  const WireLog& log_;
  const Circumstances& circumstances_;
  Supply supply_;
  CallFindings findings_;
  core::Duration load_began_ = core::Duration::max();
  std::map<std::pair<std::uint32_t, std::uint64_t>, std::vector<const WireCall*>> served_;  // by node and marker
  std::map<std::uint64_t, std::uint64_t> operations_;       // the spans that were told, with their markers
  std::map<const WireCall*, const WireCall*> first_calls_;  // of the requests that begin a trace
  std::set<std::tuple<std::string, std::string, std::string>> carrying_routes_;  // some of whose calls have a context
  std::set<std::uint64_t> roots_;                                                // among the operations
  std::set<std::pair<std::uint32_t, std::uint64_t>> relays_;  // a node, and a marker with which it reaches a service
  std::set<std::uint32_t> linking_nodes_;
  std::set<facts::TraceId> linked_traces_, traces_of_load_;
};

}  // namespace

CallFindings SupplyCalls(const TraceIndex& index, const Circumstances& circumstances, const Audit& audit,
                         Supply supply) {
  return CallSupplier(index, circumstances, supply).Take(audit);
}

}  // namespace tools::programs::services
