#include "tools/inputs/traces/trace_audit.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "protocols/core/fingerprint_map.h"
#include "protocols/tracing/otlp.h"
#include "protocols/tracing/span_content.h"
#include "tools/inputs/traces/recording_date.h"

namespace tracing::inline shipped {
namespace {

// Empty if the resource names none. A container's host.name is its pod's (OpenTelemetry semantic conventions).
std::string HostName(const faultline::otlp::Resource& resource) {
  for (const char* key : {"host.name", "k8s.node.name", "k8s.pod.name", "service.instance.id"}) {
    for (const auto& attribute : resource.attributes()) {
      const std::string& name = attribute.value().string_value();
      if (attribute.key() == key && !name.empty() && name != "localhost") return name;
    }
  }
  return "";
}

// Returns the median clock of the hosts: of two, the one that is nearer to the other services. A host is odd if its
// interval is disjoint from that one. For example, 0 ± 2, 1 ± 2 and 900 ± 3 ms give 1 ms and one odd host.
ClockOffset FindOddHosts(std::vector<TraceAudit::Host> hosts, TraceAudit::Service& service) {
  constexpr core::Duration kGrain = std::chrono::milliseconds(2);  // some SDKs truncate timestamps to milliseconds
  const auto is_unbounded = [](const TraceAudit::Host& host) { return !host.clock.uncertainty; };
  if (!std::ranges::all_of(hosts, is_unbounded)) std::erase_if(hosts, is_unbounded);
  std::vector<ClockOffset> clocks(hosts.size());
  std::ranges::transform(hosts, clocks.begin(), &TraceAudit::Host::clock);
  std::ranges::stable_sort(clocks, {}, &ClockOffset::ahead);
  const ClockOffset &lower = clocks[(clocks.size() - 1) / 2], &upper = clocks[clocks.size() / 2];
  const ClockOffset& median = std::chrono::abs(lower.ahead) <= std::chrono::abs(upper.ahead) ? lower : upper;
  std::erase_if(hosts, [&](const TraceAudit::Host& host) {
    return !median.uncertainty ||
           std::chrono::abs(host.clock.ahead - median.ahead) - kGrain <= *host.clock.uncertainty + *median.uncertainty;
  });
  service.odd_hosts = std::move(hosts);
  return {median.ahead, median.uncertainty, service.clock.calls};
}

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
      const std::size_t host = service.hosts.try_emplace(HostName(resource.resource()), hosts_).first->second;
      if (host == hosts_) ++hosts_;
      for (; count > 0; --count) Add(next++->outline(), service, host);
    }
  }

  TraceAudit Finish(core::Duration max_skew) {
    host_places_.resize(hosts_);
    std::size_t next_host = 0;
    for (auto& [name, seen] : services_) {
      seen.place = audit_.services.size();
      for (const auto& host : seen.hosts) host_places_[host.second] = next_host++;
      audit_.services.push_back({.name = name, .spans = seen.spans, .errors = seen.errors});
    }
    audit_.traces = traces_.size();
    for (auto& [id, spans] : traces_) Examine(SpanGraph(std::move(spans)), max_skew);
    const std::vector<ClockOffset> clocks = estimator_.Estimate(services_.size());
    for (std::size_t i = 0; i < clocks.size(); ++i) audit_.services[i].clock = clocks[i];
    std::vector<ClockOffset> medians(clocks.size());
    const std::vector<ClockOffset> of_hosts = host_estimator_.Estimate(hosts_);
    for (const auto& [name, seen] : services_) {
      std::vector<TraceAudit::Host> hosts;
      hosts.reserve(seen.hosts.size());
      for (const auto& [host, number] : seen.hosts) hosts.push_back({host, of_hosts[host_places_[number]]});
      medians[seen.place] = FindOddHosts(std::move(hosts), audit_.services[seen.place]);
    }
    // The calls of an odd host also distort the clocks of the services before and behind it.
    if (std::ranges::any_of(audit_.services, [](const auto& service) { return !service.odd_hosts.empty(); })) {
      for (std::size_t i = 0; i < medians.size(); ++i) audit_.services[i].clock = medians[i];
    }
    return std::move(audit_);
  }

 private:
  struct Seen {
    std::uint64_t spans = 0;
    std::uint64_t errors = 0;
    std::size_t place = 0;
    std::map<std::string, std::size_t> hosts;  // numbered across all services, as they are read
  };
  struct Exporter {
    const Seen* service = nullptr;
    std::size_t host = 0;
  };

  void Add(const SpanOutline& span, Seen& service, std::size_t host) {
    ++audit_.spans;
    ++service.spans;
    service.errors += span.failed;
    audit_.invalid += !span.summary.valid;
    if (!span.summary.valid) return;
    traces_[span.summary.trace].push_back(span);
    exporters_[span.summary.content] = {&service, host};
  }

  std::size_t ServiceOf(const SpanSummary& span) { return exporters_[span.content].service->place; }
  std::size_t HostOf(const SpanSummary& span) { return host_places_[exporters_[span.content].host]; }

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
        host_estimator_.AddCall(HostOf(caller->summary), *caller, HostOf(span.summary), span);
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
  core::FingerprintMap<Exporter> exporters_;  // by the content of a span
  std::map<TraceId, core::List<SpanOutline>> traces_;
  ClockEstimator estimator_, host_estimator_;
  std::size_t hosts_ = 0;
  std::vector<std::size_t> host_places_;  // by number: its place in the order of names, which the input's cannot change
};

}  // namespace

TraceAudit Audit(std::span<const RecordedExport> recording, core::Duration max_skew) {
  Auditor auditor{RecordingDate(recording)};
  for (const RecordedExport& recorded : recording) auditor.Read(recorded.batch);
  return auditor.Finish(max_skew);
}

}  // namespace tracing::inline shipped
