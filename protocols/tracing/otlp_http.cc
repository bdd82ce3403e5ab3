#include "protocols/tracing/otlp_http.h"

#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "protocols/core/support/saved_text.h"
#include "protocols/tracing/otlp.h"
#include "protocols/tracing/span_content.h"
#include "protocols/tracing/trace_reader.h"
#include "protocols/tracing/unpacking.h"

namespace tracing::inline shipped::otlp_http {
namespace {

using faultline::otlp::ExportTraceServiceRequest;

absl::Status TooManyMessages(int most) {
  return absl::OutOfRangeError(absl::StrCat("the export exceeds ", most, " Protobuf messages; split it"));
}

absl::Status FromProtobuf(std::string_view body, int most, ExportTraceServiceRequest& parsed) {
  const bool has_few = HasFewMessages(body, most);
  if (has_few && DecodeRequest(body, parsed)) return absl::OkStatus();
  if (!has_few && HasFewMessages(body)) return TooManyMessages(most);
  return absl::InvalidArgumentError("the body is not an ExportTraceServiceRequest, or is nested too deep");
}

absl::Status FromJson(const std::string& body, int most, ExportTraceServiceRequest& parsed) {
  const std::string text = core::ReadSavedText(body);
  TraceReader in(text, "request");
  in.BeginExport(most);
  ReadRequest(in, parsed);
  in.Finish();
  return in.ok() || in.CountMessage() ? in.status() : TooManyMessages(most);
}

// Summarise and Join repeat a resource for each of its scopes, so a small export could cost hours and gigabytes.
std::size_t RepeatedBytes(const ExportTraceServiceRequest& parsed) {
  std::size_t repeated = 0;
  for (const auto& resource : parsed.resource_spans()) {
    if (resource.scope_spans_size() < 2) continue;
    std::size_t own = resource.ByteSizeLong();
    for (const auto& scope : resource.scope_spans()) {
      const std::size_t size = scope.ByteSizeLong();
      own -= 1 + google::protobuf::io::CodedOutputStream::VarintSize64(size) + size;  // with its tag and length
    }
    repeated += own * static_cast<std::size_t>(resource.scope_spans_size() - 1);
  }
  return repeated;
}

}  // namespace

std::string TokenOf(std::string_view value) {
  const std::string token(value.substr(0, value.find(';')));
  return absl::AsciiStrToLower(absl::StripAsciiWhitespace(token));
}

int HttpStatusOf(const absl::Status& error) {
  constexpr int kBadRequest = 400, kContentTooLarge = 413, kUnsupportedMediaType = 415;
  if (absl::IsUnimplemented(error)) return kUnsupportedMediaType;
  return absl::IsOutOfRange(error) ? kContentTooLarge : kBadRequest;
}

bool CanUnpack(std::string_view coding) {
  return coding.empty() || coding == "identity" || coding == "gzip" || coding == "zstd";
}

absl::StatusOr<std::string> Unpack(std::string_view coding, std::string body, std::size_t most) {
  if (!CanUnpack(coding)) return absl::UnimplementedError("Content-Encoding: want gzip or none");
  if (coding == "zstd") {
    std::optional<std::string> unpacked = UnpackZstd(body, most);
    if (unpacked) return *std::move(unpacked);
    return absl::InvalidArgumentError(absl::StrCat("the body is not valid zstd, or exceeds ", most, " bytes"));
  }
  if (coding != "gzip") return body;
  absl::StatusOr<std::string> unpacked = UnpackGzip(body, most);
  if (unpacked.ok()) return unpacked;
  if (absl::IsOutOfRange(unpacked.status()))
    return absl::OutOfRangeError(absl::StrCat("the body exceeds ", most, " bytes"));
  return absl::InvalidArgumentError("the body is not valid gzip");
}

absl::Status CheckType(std::string_view type) {
  if (type == kProtobuf || type == kJson) return absl::OkStatus();
  return absl::UnimplementedError("Content-Type: want application/x-protobuf or application/json");
}

absl::StatusOr<Batch> ReadExport(std::string_view type, const std::string& body, const Limits& limits) {
  if (absl::Status known = CheckType(type); !known.ok()) return known;
  ExportTraceServiceRequest parsed;
  absl::Status read =
      type == kProtobuf ? FromProtobuf(body, limits.messages, parsed) : FromJson(body, limits.messages, parsed);
  if (!read.ok()) return read;
  if (RepeatedBytes(parsed) > limits.bytes)
    return absl::OutOfRangeError("too many scopes share a large resource; split the export");
  return Batch::FromRequest(parsed);
}

}  // namespace tracing::inline shipped::otlp_http
