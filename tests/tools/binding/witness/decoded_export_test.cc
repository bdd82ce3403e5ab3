// The witness's reader of exports agrees with Protobuf's parser of whole requests.
#include "tools/binding/witness/decoded_export.h"

#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"

namespace tools::witness::decoded_export_test {
namespace {

// Two resources, of which the second has two scopes.
otlp::ExportTraceServiceRequest Request() {
  otlp::ExportTraceServiceRequest request;
  for (const int scopes : {1, 2}) {
    otlp::ResourceSpans& resource = *request.add_resource_spans();
    resource.mutable_resource()->add_attributes()->set_key(std::to_string(scopes));
    resource.set_schema_url("after the scopes");
    for (int number = 0; number < scopes; ++number) {
      otlp::ScopeSpans& scope = *resource.add_scope_spans();
      scope.mutable_scope()->set_name(std::to_string(number));
      scope.add_spans()->set_name("first");
      scope.add_spans()->set_kind(otlp::Span::SPAN_KIND_CLIENT);
    }
  }
  return request;
}

// Empty if any part is malformed.
std::vector<core::Fingerprint> ContentsByWitness(DecodedExport& decoded, std::string bytes) {
  const tracing::Batch batch = tracing::Batch::FromOwn(std::move(bytes), {}, "");
  std::vector<core::Fingerprint> contents(decoded.Cut(batch));
  for (std::size_t i = 0; i < contents.size(); ++i) {
    const std::optional<PlacedSpan> placed = decoded.SpanAt(i);
    if (!placed) return {};
    contents[i] = tracing::ContentOf(*placed->span, decoded.EnvelopeAt(i).surroundings);
  }
  return contents;
}

std::vector<core::Fingerprint> ContentsByProtobuf(const std::string& bytes) {
  otlp::ExportTraceServiceRequest request;
  std::vector<core::Fingerprint> contents;
  if (!tracing::DecodeRequest(bytes, request)) return contents;
  for (const tracing::SpanSummary& span : tracing::Summarise(request)) contents.push_back(span.content);
  return contents;
}

TEST(DecodedExport, ReadsEachSpanUnderItsOwnEnvelope) {
  DecodedExport decoded;
  const std::string bytes = Request().SerializeAsString();
  ASSERT_EQ(ContentsByProtobuf(bytes).size(), 6U);
  for (std::size_t size = 0; size <= bytes.size(); ++size) {
    const std::string cut = bytes + bytes.substr(0, size);
    EXPECT_EQ(ContentsByWitness(decoded, cut), ContentsByProtobuf(cut)) << size;
  }
}

TEST(DecodedExport, SeesEveryFlippedBitThatChangesASpan) {
  DecodedExport decoded;
  const std::string bytes = Request().SerializeAsString();
  const std::vector<core::Fingerprint> whole = ContentsByWitness(decoded, bytes);
  for (std::size_t bit = 0; bit < 8 * bytes.size(); ++bit) {
    std::string damaged = bytes;
    damaged[bit / 8] = static_cast<char>(damaged[bit / 8] ^ 1 << bit % 8);
    EXPECT_EQ(ContentsByWitness(decoded, damaged) == whole, ContentsByProtobuf(damaged) == whole) << bit;
  }
}

TEST(DecodedExport, ReadsValuesAsDeepAsABatchAllows) {
  otlp::ExportTraceServiceRequest request = Request();
  otlp::Span& span = *request.mutable_resource_spans(0)->mutable_scope_spans(0)->mutable_spans(0);
  otlp::AnyValue* value = span.add_attributes()->mutable_value();
  for (int depth = 1; depth < tracing::Batch::kMaxValueDepth; ++depth)
    value = value->mutable_kvlist_value()->add_values()->mutable_value();
  DecodedExport decoded;
  const std::string bytes = request.SerializeAsString();
  ASSERT_EQ(ContentsByProtobuf(bytes).size(), 6U);
  EXPECT_EQ(ContentsByWitness(decoded, bytes), ContentsByProtobuf(bytes));
}

}  // namespace
}  // namespace tools::witness::decoded_export_test
