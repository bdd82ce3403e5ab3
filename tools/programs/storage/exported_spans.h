// ExportedSpans: recognises the applications' spans in the answers of a real backend, which may rewrite them.
//
// A span is identified by its ids, and by whether it is a client's. Its parent, name, kind, times and status code must
// be those that were exported, with these exceptions:
//
// * If a client span and a server span share an id, the server span may get a new one. It then becomes the client
//   span's child, and takes over its children (grafana/tempo, modules/frontend/combiner/trace_by_id_deduper.go; Jaeger
//   has the same adjuster). So a(client) a(server) b→a may return as a(client) 1→a b→1.
// * Of several reports of one span, one may stand for all (grafana/tempo, pkg/model/trace/combine.go).
// * Jaeger's own model has microseconds, no internal kind and no status but an error. Jaeger may also name a nameless
//   span, mend a negative duration, and move a child into its parent (Jaeger's manual, "Clock Skew Adjustment").
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/core/facts/query_facts.h"
#include "protocols/tracing/otlp.pb.h"
#include "protocols/tracing/span.h"

namespace tools::programs::storage {

class ExportedSpans {
 public:
  struct Match {
    facts::SpanReturned span;    // with the ids that it had before a renumbering; an invented span has a new content
    std::string_view changed{};  // "name"; empty: no field but perhaps its parent
  };

  void Add(const tracing::Batch& batch);
  // At least one match for each span of one answer.
  [[nodiscard]] std::vector<Match> Recognise(const std::vector<faultline::otlp::Span>& answer, bool is_jaeger) const;

 private:
  using Ids = std::pair<tracing::TraceId, std::uint64_t>;
  struct Outline {
    tracing::TraceId trace;
    std::uint64_t id{}, parent{}, start{}, end{};
    std::string name{};
    int kind{}, status{};
    core::Fingerprint content{};  // of an exported span
  };

  static Outline OutlineOf(const faultline::otlp::Span& span);
  static std::string_view ChangedField(const Outline& exported, const Outline& returned, bool is_jaeger);
  [[nodiscard]] bool IsShared(const Ids& ids) const;
  void UndoRenumbering(std::vector<Outline>& answer) const;
  void AddMatches(const Outline& returned, bool is_jaeger, std::vector<Match>& matches) const;

  std::map<Ids, std::vector<Outline>> by_ids_;
};

}  // namespace tools::programs::storage
