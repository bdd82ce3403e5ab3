#include "tools/reports/text/waterfall_text.h"

#include <algorithm>
#include <vector>

#include "protocols/tracing/span.h"
#include "tools/reports/text/columns.h"
#include "tools/running/names.h"
#include "tools/support/number_text.h"

namespace tools {

std::string WaterfallText(const Waterfall& waterfall, bool whole) {
  constexpr std::size_t kMostRows = 40;
  constexpr std::size_t kDeepest = 12;
  std::vector<std::vector<std::string>> table{{"span", "starts", "lasts", "fate"}};
  for (const Waterfall::Span& span : waterfall.spans) {
    if (!whole && table.size() > kMostRows && !span.is_subject) continue;
    std::string fate = (span.is_missing ? "MISSING: " : "") + span.fate;
    if (span.early.count() > 0) fate += "; stamped " + Rounded(span.early) + " before its parent";
    if (span.is_orphan && !span.is_call) fate += "; its parent was never emitted";
    const std::string label = span.is_call       ? "call " + span.service + ": " + span.name
                              : !span.has_own_id ? "a span of " + span.service
                                                 : SpanLabel{span.id, span.service, span.name}.Text();
    table.push_back({std::string(2 * std::min<std::size_t>(span.depth, kDeepest), ' ') + label, Rounded(span.start),
                     span.length ? Rounded(*span.length) : "", std::move(fate)});
  }
  const std::size_t left_out = waterfall.spans.size() + 1 - table.size();
  return AlignedColumns(table, "lrrl") +
         (left_out == 0 ? "" : "left out      " + Count(left_out, "span") + "; --verbose shows all\n");
}

void WriteWaterfall(const Waterfall& waterfall, FieldWriter& out) {
  out.Key("trace");
  out.BeginObject();
  out.Text("id", waterfall.trace);
  out.Key("spans");
  out.BeginArray();
  for (const Waterfall::Span& span : waterfall.spans) {
    out.BeginObject();
    out.Text("id", span.has_own_id ? tracing::ToHex(tracing::SpanId{span.id}) : "");
    if (span.parent != 0) out.Text("parent", tracing::ToHex(tracing::SpanId{span.parent}));
    out.Text("service", span.service);
    out.Text("name", span.name);
    out.Whole("depth", span.depth);
    out.Time("start_ns", span.start);
    if (span.length) out.Time("length_ns", *span.length);
    out.Time("early_ns", span.early);
    out.Text("fate", span.fate);
    out.Flag("missing", span.is_missing);
    out.Flag("orphan", span.is_orphan);
    out.Flag("subject", span.is_subject);
    if (span.is_call) out.Flag("call", true);
    out.EndObject();
  }
  out.EndArray();
  out.EndObject();
}

}  // namespace tools
