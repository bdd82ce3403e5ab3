#include "protocols/tracing/trace_audit.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "protocols/core/fingerprint_map.h"
#include "protocols/tracing/otlp.h"
#include "protocols/tracing/recording_date.h"
#include "protocols/tracing/span_content.h"

namespace tracing::inline shipped {
namespace {

class Auditor {
 public:
  explicit Auditor(RecordingDate date) : date_(date) {}

  void Read(const Batch& batch) {
    const core::List<SpanRef> spans = Split(batch);
    const SpanRef* next = spans.data();
    const faultline::otlp::ExportTraceServiceRequest request = Decode(batch);
    for (const auto& resource : request.resource_spans()) {
      const std::string name = ServiceName(resource.resource());
      int count = 0;
      for (const auto& scope : resource.scope_spans()) count += scope.spans_size();
      if (count == 0) continue;
      Seen& service = services_[name.empty() ? "unknown_service" : name];
      for (; count > 0; --count) Add(next++->outline(), service);
    }
  }

  TraceAudit Finish(core::Duration max_skew) {
    for (auto& [name, seen] : services_) {
      seen.place = audit_.services.size();
      audit_.services.push_back({.name = name, .spans = seen.spans, .errors = seen.errors});
    }
    audit_.traces = traces_.size();
    for (auto& [id, spans] : traces_) Examine(SpanGraph(std::move(spans)), max_skew);
    const std::vector<ClockOffset> clocks = estimator_.Estimate(services_.size());
    for (std::size_t i = 0; i < clocks.size(); ++i) audit_.services[i].clock = clocks[i];
    return std::move(audit_);
  }

 private:
  struct Seen {
    std::uint64_t spans = 0;
    std::uint64_t errors = 0;
    std::size_t place = 0;
  };

  void Add(const SpanOutline& span, Seen& service) {
    ++audit_.spans;
    ++service.spans;
    service.errors += span.failed;
    audit_.invalid += !span.summary.valid;
    if (!span.summary.valid) return;
    traces_[span.summary.trace].push_back(span);
    exporters_[span.summary.content] = &service;
  }

  std::size_t ServiceOf(const SpanSummary& span) { return exporters_[span.content]->place; }

  // A span without any timestamp has no defect of time.
  std::optional<Defect> DefectOfTime(const SpanSummary& span) const {
    if (span.start_nanos == 0 && span.end_nanos == 0) return std::nullopt;
    if (date_.IsFar(span.start_nanos)) return Defect::kImplausibleTime;
    if (span.end_nanos < span.start_nanos) return Defect::kEndBeforeStart;
    if (date_.wrong_unit() || date_.IsFar(span.end_nanos)) return Defect::kImplausibleTime;
    return std::nullopt;
  }

  // Whether the finding merely follows from an implausible start.
  bool IsConsequence(const SpanFinding& found, const SpanGraph& graph) const {
    return found.defect == Defect::kChildBeforeParent &&
           (date_.IsFar(found.span.start_nanos) ||
            date_.IsFar(graph.WithId(found.span.parent).front().summary.start_nanos));
  }

  void Examine(const SpanGraph& graph, core::Duration max_skew) {
    for (const SpanFinding& found : graph.Findings(max_skew)) {
      if (!IsConsequence(found, graph)) audit_.findings.push_back({found.defect, found.span, ServiceOf(found.span)});
    }
    std::set<std::size_t> services;
    for (const SpanOutline& span : graph.spans()) {
      services.insert(ServiceOf(span.summary));
      if (const std::optional<Defect> defect = DefectOfTime(span.summary)) {
        audit_.findings.push_back({*defect, span.summary, ServiceOf(span.summary)});
      } else if (const SpanOutline* caller = CallerOf(span, graph);
                 caller != nullptr && !DefectOfTime(caller->summary)) {
        estimator_.AddCall(ServiceOf(caller->summary), *caller, ServiceOf(span.summary), span);
      }
    }
    for (const std::size_t service : services) ++audit_.services[service].traces;
  }

  // If two halves share an id, the client half calls the server half, and the server half is the parent of the
  // children. Returns null if there is no caller, or if it is ambiguous.
  static const SpanOutline* CallerOf(const SpanOutline& span, const SpanGraph& graph) {
    const auto halves = graph.WithId(span.summary.id);
    if (halves.size() > 1 && span.kind == SpanKind::kServer) return HalfOf(halves, SpanKind::kClient);
    const auto parents = graph.WithId(span.summary.parent);
    return parents.size() == 1 ? &parents.front() : HalfOf(parents, SpanKind::kServer);
  }
  static const SpanOutline* HalfOf(std::span<const SpanOutline> halves, SpanKind kind) {
    if (halves.size() != 2 || (halves[0].kind == kind) == (halves[1].kind == kind)) return nullptr;
    return &halves[halves[0].kind == kind ? 0 : 1];
  }

  const RecordingDate date_;
  TraceAudit audit_;
  std::map<std::string, Seen> services_;
  core::FingerprintMap<const Seen*> exporters_;  // by the content of a span
  std::map<TraceId, core::List<SpanOutline>> traces_;
  ClockEstimator estimator_;
};

}  // namespace

TraceAudit Audit(std::span<const RecordedExport> recording, core::Duration max_skew) {
  Auditor auditor{RecordingDate(recording)};
  for (const RecordedExport& recorded : recording) auditor.Read(recorded.batch);
  return auditor.Finish(max_skew);
}

}  // namespace tracing::inline shipped
