// Encodes generated spans as batches, so that a virtual application's exports look like a real one's.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "protocols/core/fingerprint.h"
#include "protocols/tracing/span.h"

namespace tracing::inline shipped {

struct GeneratedSpan {
  TraceId trace{};
  SpanId id{};
  SpanId parent{};  // zero for a root
  std::uint64_t start_nanos{};
  std::uint64_t end_nanos{};
  std::uint32_t name{};  // written as "op-7"
  std::uint32_t kind{};  // OTLP's number: 1 internal, 2 server, 3 client, 4 producer, 5 consumer
  std::string trace_state{};
  bool failed{};            // its status is ERROR
  std::uint64_t details{};  // see span_details.h
  bool operator==(const GeneratedSpan&) const = default;
};

// An exporting service. `name` must be UTF-8. `surroundings` is the fingerprint of its resource and scope.
struct Service {
  std::string name;
  core::Fingerprint surroundings;
  std::uint32_t span_size{};  // a span is padded to this many bytes, if at least 5 are missing; below 2 MiB
  bool rich{};                // see span_details.h

  static Service Named(std::string name);
  static Service Rich(std::string name);
  // Keeps an export below Batch::kMaxBytes.
  [[nodiscard]] std::size_t MostSpansInExport() const {
    return Batch::kMaxBytes / (std::size_t{span_size} + (rich ? 512 : 128));
  }
};

// One export of this service. Equal arguments give equal bytes. Without spans, it is the empty batch.
Batch EncodeSpans(const Service& service, std::span<const GeneratedSpan> spans);
// The same, for a caller that already has the SummaryOf each span.
Batch EncodeSummarised(const Service& service, std::span<const GeneratedSpan> spans,
                       std::span<const SpanSummary> summaries);

// The summary that the span has in any export of this service.
SpanSummary SummaryOf(const Service& service, const GeneratedSpan& span);

}  // namespace tracing::inline shipped
