#include "tools/programs/services/span_audit.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <set>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "protocols/core/check.h"
#include "tools/support/number_text.h"

namespace tools::programs::services {
namespace {

using sim::programs::CallCounts;

// A machine's clock runs ahead of the engine's within a step.
constexpr core::Duration kStampTolerance = std::chrono::milliseconds(5);
// A server's library may reject a few calls by itself. So many with one status and no fault come from a handler.
constexpr std::size_t kManyRejections = 10;

class Auditor {
 public:
  Auditor(const TraceIndex& index, const Circumstances& circumstances)
      : index_(index), log_(index.log()), circumstances_(circumstances), finder_(index, circumstances) {}

  Audit Take() && {
    for (const auto& [id, trace] : index_.traces()) {
      if (trace.first <= circumstances_.until) missing_[id] = finder_.InTrace(id, trace);
    }
    for (const WireCall& call : log_.calls) {
      if (index_.IsMember(call.from) && IsService(call.to) && !circumstances_.IsExempt(call))
        callers_of_services_.insert(call.from);
      if (call.parent == 0) continue;
      if (index_.ChildOf(call)) traced_routes_.insert(RouteAt(call));
      if (index_.OwnerOf(call) != call.from) proxies_.insert(circumstances_.ProgramOf(call.from));
      if (!call.is_sampled) NoteSampler(call);
    }
    for (std::uint32_t place = 0; place < log_.calls.size(); ++place) {
      if (IsJudged(log_.calls[place])) Count(place);
    }
    for (const auto& [route, calls] : untraced_) ExplainUntraced(route, calls);
    for (const auto& [ends, unread] : log_.unread) CountUnread(ends.first, ends.second, unread);
    for (const WireCall& call : log_.last_read) DoubtRestOfConnection(call);
    for (auto& [id, spans] : missing_) audit_.missing.insert(audit_.missing.end(), spans.begin(), spans.end());
    std::ranges::stable_sort(audit_.missing, {}, &MissingSpan::since);
    for (auto& [programs, row] : rows_) {
      CHECK(row.calls == row.judged + row.passed_on + row.unsampled + row.without_context + row.unanswered +
                             row.untraced + row.exempt);
      audit_.judged_calls += row.judged;
      audit_.calls.push_back(std::move(row));
    }
    std::stable_partition(audit_.calls.begin(), audit_.calls.end(),
                          [](const CallCounts& row) { return row.from == "client"; });
    if (std::string doubt = WhyNoEvidence(); !doubt.empty()) audit_.doubt = std::move(doubt);
    if (audit_.doubt.empty()) audit_.doubt = WhyPairIsUnjudged();
    if (audit_.doubt.empty()) audit_.doubt = WhyRejectionsAreUnjudged();
    return std::move(audit_);
  }

 private:
  using Route = std::pair<std::string, std::string>;  // with its program

  [[nodiscard]] Route RouteAt(const WireCall& call) const { return {circumstances_.ProgramOf(call.to), RouteOf(call)}; }
  [[nodiscard]] bool IsJudged(const WireCall& call) const {
    const core::Duration began = call.parent == 0 ? call.read.time : index_.traces().at(call.trace).first;
    return began <= circumstances_.until && index_.IsMember(call.to);
  }
  CallCounts& RowOf(std::uint32_t from, std::uint32_t to) {
    const std::string sender = circumstances_.ProgramOf(from), receiver = circumstances_.ProgramOf(to);
    return rows_.try_emplace({sender, receiver}, CallCounts{sender, receiver}).first->second;
  }

  void Count(std::uint32_t place) {
    const WireCall& call = log_.calls[place];
    CallCounts& row = RowOf(call.from, call.to);
    ++row.calls;
    if (IsService(call.from) && (IsService(call.to) || callers_of_services_.contains(call.to)))
      pairs_of_services_.emplace(row.from, row.to);
    if (!call.foreign_header.empty()) DoubtForeignContext(call);
    if (call.answered && !call.was_handled && call.is_sampled && !circumstances_.IsExempt(call)) CountRejection(place);
    ++(circumstances_.IsExempt(call) ? row.exempt
       : call.parent == 0            ? row.without_context
       : !call.is_sampled            ? row.unsampled
       : index_.ChildOf(call)        ? row.judged
                                     : row.*CountOfChildless(place));
  }

  [[nodiscard]] bool IsService(std::uint32_t node) const {
    return index_.IsMember(node) && index_.IsTraced(node) && !index_.IsCollector(node);
  }

  void CountRejection(std::uint32_t place) {
    const WireCall& call = log_.calls[place];
    if (call.parent == 0 || !traced_routes_.contains(RouteAt(call))) return;
    Rejections& rejections = rejections_[{RouteAt(call), call.status}];
    const auto is_open = [&call](const sim::FaultWindow& window) {
      return window.begin <= call.answered->time && call.read.time <= window.end;
    };
    if (index_.ChildOf(call)) {
      rejections.has_span = true;
    } else if (std::ranges::none_of(circumstances_.windows, is_open) && IsViolation(finder_.OfReceiver(place).fate)) {
      ++rejections.unexplained;
    }
  }

  // W3C Trace Context Level 2, §3.4: a receiver continues the trace, or passes the header on unchanged.
  std::uint64_t CallCounts::*CountOfChildless(std::uint32_t place) {
    const WireCall& call = log_.calls[place];
    bool passes_it_on = !index_.IsTraced(call.to) && proxies_.contains(circumstances_.ProgramOf(call.to));
    bool has_sampled_it = false;
    for (const std::uint32_t other : index_.traces().at(call.trace).calls) {
      const WireCall& next = log_.calls[other];
      if (next.from != call.to || other <= place) continue;
      passes_it_on = passes_it_on || next.parent == call.parent;
      has_sampled_it = has_sampled_it || next.is_sampled;
    }
    if (passes_it_on) return &CallCounts::passed_on;
    // §3.2.2.5.1: a service need not trust the flag of a caller from outside.
    if (IsOfLoad(call) && !has_sampled_it && sampling_routes_.contains(RouteAt(call))) return &CallCounts::unsampled;
    if (!call.answered || !call.was_handled) return &CallCounts::unanswered;
    const MissingSpan span = finder_.OfReceiver(place);
    if (!traced_routes_.contains(RouteAt(call))) {
      if (IsViolation(span.fate)) untraced_[RouteAt(call)].push_back(place);
      return &CallCounts::untraced;
    }
    // The span of the call may be the parent that another span of its receiver lacks.
    std::vector<MissingSpan>& missing = missing_[call.trace];
    const auto parent = std::ranges::find_if(missing, [&](const MissingSpan& other) {
      return other.proof == MissingSpan::Proof::kOrphan && other.holder == call.to;
    });
    if (parent != missing.end()) missing.erase(parent);
    missing.push_back(span);
    return &CallCounts::judged;
  }

  void NoteSampler(const WireCall& unsampled) {
    for (const std::uint32_t place : index_.traces().at(unsampled.trace).calls) {
      const WireCall& cause = log_.calls[place];
      if (cause.is_sampled && cause.to == unsampled.from && IsOfLoad(cause)) sampling_routes_.insert(RouteAt(cause));
    }
  }

  [[nodiscard]] bool IsOfLoad(const WireCall& call) const { return circumstances_.IsClient(index_.OwnerOf(call)); }

  // No call of the route has a child. If most of them coincide with a root span, the receiver ignores their context.
  void ExplainUntraced(const Route& route, const std::vector<std::uint32_t>& calls) {
    std::vector<std::pair<std::uint32_t, std::uint32_t>> restarts;
    for (const std::uint32_t place : calls) {
      if (const std::optional<std::uint32_t> root = RootDuring(log_.calls[place])) restarts.emplace_back(place, *root);
    }
    const bool is_front = std::ranges::all_of(calls, [this](std::uint32_t call) { return IsOfLoad(log_.calls[call]); });
    // The front may also sample the traces that it begins.
    if (2 * restarts.size() > calls.size() || (is_front && restarts.size() > calls.size() / 20)) {
      // §3.4: the front of a system may restart the traces that come from outside.
      std::erase_if(restarts, [this](const auto& restart) { return IsOfLoad(log_.calls[restart.first]); });
      audit_.restarts.insert(audit_.restarts.end(), restarts.begin(), restarts.end());
      return;
    }
    if (!audit_.doubt.empty()) return;
    const auto& [program, text] = route;
    const bool is_traced = index_.IsTraced(log_.calls[calls.front()].to);
    const std::uint32_t node = log_.calls[calls.front()].to, backend = circumstances_.plan.nodes;
    const auto unread = log_.unread.find({node, backend});
    const auto goes_astray = [&](const WireCall& call) { return call.from == node && call.to == backend; };
    if ((unread != log_.unread.end() && unread->second.exports > 0) || std::ranges::any_of(log_.calls, goes_astray)) {
      audit_.doubt = "the backend could not read the exports of " + program + "; a note says why";
      return;
    }
    audit_.doubt = absl::StrCat(program, " answered ", tools::Count(calls.size(), "sampled call"), " of ", text,
                                ", and exported no span", is_traced ? " for that route" : " at all",
                                "; if that is intended, add traces { exempt: \"", program,
                                is_traced ? text.substr(text.find(' ') + 1) : "", "\" }");
  }

  std::optional<std::uint32_t> RootDuring(const WireCall& call) {
    for (; indexed_roots_ < log_.spans.size(); ++indexed_roots_) {
      const WireSpan& span = log_.spans[indexed_roots_];
      if (span.parent == 0) roots_.emplace(std::pair(span.origin, span.start), indexed_roots_);
    }
    const auto stamp = [](core::Duration time) { return static_cast<std::uint64_t>(time.count()); };
    const core::Duration answered = call.stamp + (call.answered->time - call.read.time);
    const auto root = roots_.lower_bound({call.to, stamp(call.stamp - kStampTolerance)});
    if (root == roots_.end() || root->first > std::pair(call.to, stamp(answered + kStampTolerance)))
      return std::nullopt;
    return root->second;
  }

  void CountUnread(std::uint32_t from, std::uint32_t to, const sim::programs::Unread& unread) {
    sim::programs::Unread& sum = RowOf(from, to).unread;
    sum = {sum.tls + unread.tls, sum.other + unread.other, sum.exports + unread.exports};
    tls_connections_ += unread.tls;
    const bool hides_calls = unread.tls > 0 && index_.IsTraced(to) && !index_.IsCollector(to);
    if (hides_calls && !circumstances_.IsExempt(to)) {
      audit_.doubt = absl::StrCat(circumstances_.ProgramOf(from), " calls ", circumstances_.ProgramOf(to),
                                  " under TLS, which hides the calls; turn TLS off in this scenario");
    }
  }

  void DoubtRestOfConnection(const WireCall& last) {
    if (!IsService(last.to) || circumstances_.IsExempt(last)) return;
    const std::string receiver = circumstances_.ProgramOf(last.to);
    audit_.doubt = absl::StrCat(
        "a connection from ", circumstances_.ProgramOf(last.from), " to ", receiver,
        " began as HTTP, and could not be read", last.path.empty() ? "" : " after the call of " + last.path,
        "; if it hides no traced calls, as a WebSocket does not, add traces { exempt: \"", receiver, last.path, "\" }");
  }

  void DoubtForeignContext(const WireCall& call) {
    if (!index_.IsMember(call.from) || !IsService(call.to) || circumstances_.IsExempt(call)) return;
    audit_.doubt =
        absl::StrCat(circumstances_.ProgramOf(call.from), " passes its context in the header ", call.foreign_header,
                     ", which faultline does not read; add tracecontext to OTEL_PROPAGATORS in this scenario");
  }

  [[nodiscard]] std::string WhyNoEvidence() const {
    const bool has_calls = std::ranges::any_of(audit_.calls, &CallCounts::calls);
    if (audit_.judged_calls == 0 && tls_connections_ > 0)
      return "no call could be checked, because TLS hides them; turn TLS off in this scenario";
    if (!has_calls) return "no service received a request of HTTP or gRPC; give the scenario `workload.urls`";
    if (log_.spans.empty())
      return "no service exported a span; each needs an SDK that exports by OTLP to $OTEL_EXPORTER_OTLP_ENDPOINT";
    if (std::ranges::none_of(log_.spans, [](const WireSpan& span) { return span.stored.has_value(); }))
      return "no span reached the backend";
    if (audit_.judged_calls > 0 || !audit_.doubt.empty()) return "";
    return "no call could be checked: none had a sampled context and a span in its receiver";
  }

  // Two traced services must pass a context in some call, also through a proxy. Otherwise every trace breaks between
  // them, and no span shows it.
  [[nodiscard]] std::string WhyPairIsUnjudged() const {
    for (const CallCounts& row : audit_.calls) {
      const bool lacks_context = row.without_context > 0 && row.without_context + row.exempt == row.calls;
      if (!lacks_context || !pairs_of_services_.contains({row.from, row.to})) continue;
      return absl::StrCat(row.from, " made ", tools::Count(row.without_context, "call"), " to ", row.to,
                          ", and none had a trace context, so their traces end there; if that is intended, add ",
                          "traces { exempt: \"", row.to, "\" }, or exempt the paths of those calls");
    }
    return "";
  }

  [[nodiscard]] std::string WhyRejectionsAreUnjudged() const {
    for (const auto& [answer, rejections] : rejections_) {
      if (rejections.has_span || rejections.unexplained < kManyRejections) continue;
      const auto& [program, route] = answer.first;
      return absl::StrCat(program, " answered ", tools::Count(rejections.unexplained, "sampled call"), " of ", route,
                          " with ", answer.second, ", and exported no span for any of them; if that is intended, add ",
                          "traces { exempt: \"", program, route.substr(route.find(' ') + 1), "\" }");
    }
    return "";
  }

  struct Rejections {
    std::size_t unexplained = 0;  // without a span, and without a fault that excuses it
    bool has_span = false;
  };

  const TraceIndex& index_;
  const WireLog& log_;
  const Circumstances& circumstances_;
  MissingSpanFinder finder_;
  Audit audit_;
  std::map<facts::TraceId, std::vector<MissingSpan>> missing_;
  std::map<std::pair<std::string, std::string>, CallCounts> rows_;
  std::set<Route> traced_routes_;
  std::set<Route> sampling_routes_;  // that have made a decision of their own for a call from outside
  std::set<std::string> proxies_;
  std::set<std::uint32_t> callers_of_services_;
  std::set<std::pair<std::string, std::string>> pairs_of_services_;         // the caller and the receiver
  std::map<std::pair<Route, std::string>, Rejections> rejections_;          // by status
  std::map<Route, std::vector<std::uint32_t>> untraced_;                    // their calls that nothing excuses
  std::map<std::pair<std::uint32_t, std::uint64_t>, std::uint32_t> roots_;  // by origin and start
  std::uint32_t indexed_roots_ = 0;
  std::uint64_t tls_connections_ = 0;
};

void CountStamps(const Trace& trace, const WireLog& log, sim::SpanCounts& counts) {
  for (const std::uint32_t place : trace.spans) {
    const WireSpan& span = log.spans[place];
    const auto parent = trace.by_id.find(span.parent);
    if (parent == trace.by_id.end()) continue;
    ++counts.children;
    const std::uint64_t start = log.spans[parent->second].start;
    if (span.start >= start) continue;
    ++counts.early_children;
    counts.most_early =
        std::max(counts.most_early, core::Duration(std::min<std::uint64_t>(start - span.start, INT64_MAX)));
  }
}

}  // namespace

Audit AuditSpans(const TraceIndex& index, const Circumstances& circumstances) {
  return Auditor(index, circumstances).Take();
}

bool IsPending(const Audit& audit, const TraceIndex& index) {
  return !audit.doubt.empty() || std::ranges::any_of(audit.missing, [&](const MissingSpan& span) {
    if (span.fate == MissingSpan::Fate::kRefused) return false;
    if (span.fate == MissingSpan::Fate::kOpen) return index.IsCollector(span.holder);
    const sim::programs::WireLife* const life = LifeAt(index.log(), span.holder, span.since);
    return index.IsCollector(span.holder) || life == nullptr || !life->ended;
  });
}

sim::SpanCounts CountSpans(const std::vector<MissingSpan>& missing, const TraceIndex& index,
                           const Circumstances& circumstances) {
  constexpr std::array kReasons{
      "missing",    "shutdown", "killed", "outage", "refused", "rejected", "sampled_out_or_lost",
      "sampled_out"};  // by Fate
  sim::SpanCounts counts;
  std::map<facts::TraceId, MissingSpan::Fate> worst;
  for (const MissingSpan& span : missing) {
    ++(span.fate == MissingSpan::Fate::kOpen ? counts.in_flight
                                             : counts.dropped[kReasons.at(static_cast<std::size_t>(span.fate))]);
    counts.emitted += span.proof == MissingSpan::Proof::kExported ? 0 : 1;
    counts.lost += IsLoss(span.fate) ? 1 : 0;
    MissingSpan::Fate& fate = worst.try_emplace(span.trace, span.fate).first->second;
    fate = std::min(fate, span.fate);
  }
  for (const auto& [id, trace] : index.traces()) {
    const auto fate = worst.find(id);
    if (trace.first > circumstances.until || (trace.spans.empty() && fate == worst.end())) continue;
    const auto stored = static_cast<std::uint64_t>(std::ranges::count_if(
        trace.spans, [&](std::uint32_t span) { return index.log().spans[span].stored.has_value(); }));
    ++counts.traces;
    counts.emitted += trace.spans.size();
    counts.acknowledged = counts.stored += stored;
    CountStamps(trace, index.log(), counts);
    sim::TraceCounts& fates = counts.fates;
    ++(fate == worst.end()                        ? fates.whole
       : IsLoss(fate->second)                     ? (stored > 0 ? fates.partial : fates.lost)
       : fate->second == MissingSpan::Fate::kOpen ? fates.in_flight
       : stored > 0                               ? fates.whole
                                                  : fates.sampled_out);
  }
  counts.incomplete_traces = counts.fates.partial + counts.fates.lost;
  return counts;
}

}  // namespace tools::programs::services
