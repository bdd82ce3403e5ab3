#include "tools/programs/storage/exported_spans.h"

#include <algorithm>
#include <array>

#include "protocols/collector/messages.h"
#include "protocols/core/check.h"
#include "protocols/tracing/otlp.h"

namespace tools::programs::storage {
namespace {

using OtlpSpan = faultline::otlp::Span;

// Big-endian. An id of the wrong length gives 0, which no valid span has.
std::uint64_t NumberIn(std::string_view id, std::size_t size, std::size_t from = 0) {
  std::uint64_t number = 0;
  if (id.size() != size) return number;
  for (const char byte : id.substr(from, sizeof(number))) number = number << 8U | static_cast<unsigned char>(byte);
  return number;
}

bool DiffersInMicroseconds(std::uint64_t a, std::uint64_t b) {
  constexpr std::uint64_t kMicrosecond = 1000;
  return std::max(a, b) - std::min(a, b) >= kMicrosecond;
}

}  // namespace

ExportedSpans::Outline ExportedSpans::OutlineOf(const OtlpSpan& span) {
  constexpr std::size_t kHalf = sizeof(std::uint64_t);
  return {{NumberIn(span.trace_id(), 2 * kHalf), NumberIn(span.trace_id(), 2 * kHalf, kHalf)},
          NumberIn(span.span_id(), kHalf),
          NumberIn(span.parent_span_id(), kHalf),
          span.start_time_unix_nano(),
          span.end_time_unix_nano(),
          span.name(),
          span.kind(),
          span.status().code()};
}

void ExportedSpans::Add(const tracing::Batch& batch) {
  auto summary = batch.spans().begin();
  const faultline::otlp::ExportTraceServiceRequest request = tracing::Decode(batch);
  for (const auto& resource : request.resource_spans()) {
    for (const auto& scope : resource.scope_spans()) {
      for (const OtlpSpan& span : scope.spans()) {
        const tracing::SpanSummary& own = *summary++;
        if (!own.valid) continue;
        std::vector<Outline>& known = by_ids_[{own.trace, own.id.value}];
        if (std::ranges::count(known, own.content, &Outline::content) == 0)
          known.emplace_back(OutlineOf(span)).content = own.content;
      }
    }
  }
  CHECK(summary == batch.spans().end());
}

std::vector<ExportedSpans::Match> ExportedSpans::Recognise(const std::vector<OtlpSpan>& answer, bool is_jaeger) const {
  std::vector<Outline> outlines;
  outlines.reserve(answer.size());
  for (const OtlpSpan& span : answer) outlines.push_back(OutlineOf(span));
  UndoRenumbering(outlines);
  std::vector<Match> matches;
  for (const Outline& outline : outlines) AddMatches(outline, is_jaeger, matches);
  CHECK(matches.size() >= answer.size());
  return matches;
}

bool ExportedSpans::IsShared(const Ids& ids) const {
  const auto known = by_ids_.find(ids);
  return known != by_ids_.end() && std::ranges::count(known->second, OtlpSpan::SPAN_KIND_CLIENT, &Outline::kind) > 0 &&
         std::ranges::count(known->second, OtlpSpan::SPAN_KIND_SERVER, &Outline::kind) > 0;
}

// Each duplicate of a server span gets an id of its own, and all but the last become children of the last. So a second
// pass finds those.
void ExportedSpans::UndoRenumbering(std::vector<Outline>& answer) const {
  std::map<std::uint64_t, std::uint64_t> old_ids;
  for (int pass = 0; pass < 2; ++pass) {
    for (Outline& span : answer) {
      if (const auto old = old_ids.find(span.parent); old != old_ids.end()) span.parent = old->second;
      const Ids of_parent{span.trace, span.parent};
      if (span.kind != OtlpSpan::SPAN_KIND_SERVER || by_ids_.contains({span.trace, span.id}) || !IsShared(of_parent))
        continue;
      old_ids.emplace(span.id, span.parent);
      span.id = span.parent;
      span.parent = std::ranges::find(by_ids_.at(of_parent), OtlpSpan::SPAN_KIND_SERVER, &Outline::kind)->parent;
    }
  }
}

std::string_view ExportedSpans::ChangedField(const Outline& exported, const Outline& returned, bool is_jaeger) {
  if (exported.name != returned.name && !(is_jaeger && exported.name.empty())) return "name";
  if (!is_jaeger) {
    if (exported.kind != returned.kind) return "kind";
    if (exported.start != returned.start) return "start";
    if (exported.end != returned.end) return "end";
    return exported.status != returned.status ? "status" : "";
  }
  const auto kind_of = [](const Outline& span) { return std::max<int>(span.kind, OtlpSpan::SPAN_KIND_INTERNAL); };
  const auto has_failed = [](const Outline& span) { return span.status == faultline::otlp::Status::STATUS_CODE_ERROR; };
  if (kind_of(exported) != kind_of(returned)) return "kind";
  if (exported.parent == 0 && DiffersInMicroseconds(exported.start, returned.start)) return "start";
  if (exported.end > exported.start &&
      DiffersInMicroseconds(exported.end - exported.start, returned.end - returned.start))
    return "duration";
  return has_failed(exported) != has_failed(returned) ? "status" : "";
}

void ExportedSpans::AddMatches(const Outline& returned, bool is_jaeger, std::vector<Match>& matches) const {
  const auto as = [&returned](core::Fingerprint content, std::uint64_t parent) {
    return facts::SpanReturned{content, collector::ToFact(returned.trace), returned.id, parent};
  };
  const Ids ids{returned.trace, returned.id};
  const auto known = by_ids_.find(ids);
  if (known == by_ids_.end()) {
    const std::array numbers{returned.trace.high, returned.trace.low, returned.id};
    return matches.push_back({as(core::FingerprintOf(numbers), returned.parent)});
  }
  const auto is_client = [](const Outline& span) { return span.kind == OtlpSpan::SPAN_KIND_CLIENT; };
  std::vector<Outline> reports = known->second;
  if (IsShared(ids)) std::erase_if(reports, [&](const Outline& one) { return is_client(one) != is_client(returned); });
  const auto is_same = [&](const Outline& one) {
    return one.parent == returned.parent && ChangedField(one, returned, is_jaeger).empty();
  };
  if (std::ranges::none_of(reports, is_same)) {
    const Outline& last = reports.back();
    return matches.push_back({as(last.content, returned.parent), ChangedField(last, returned, is_jaeger)});
  }
  for (const Outline& report : reports) matches.push_back({as(report.content, report.parent)});
}

}  // namespace tools::programs::storage
