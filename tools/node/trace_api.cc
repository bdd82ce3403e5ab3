#include "tools/node/trace_api.h"

#include <algorithm>
#include <map>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "protocols/core/saved_text.h"
#include "protocols/tracing/otlp.h"
#include "protocols/tracing/otlp_response.h"
#include "protocols/tracing/span_content.h"
#include "protocols/tracing/span_ref.h"
#include "protocols/tracing/trace_reader.h"
#include "tools/runtime/limits.h"

namespace tools::runtime {
namespace {

using faultline::otlp::ExportTraceServiceRequest;

absl::Status TooManyMessages(int most) {
  return absl::OutOfRangeError(absl::StrCat("the export exceeds ", most, " Protobuf messages; split it"));
}

absl::Status FromProtobuf(std::string_view body, int most, ExportTraceServiceRequest& parsed) {
  const bool has_few = tracing::HasFewMessages(body, most);
  if (has_few && tracing::DecodeRequest(body, parsed)) return absl::OkStatus();
  if (!has_few && tracing::HasFewMessages(body)) return TooManyMessages(most);
  return absl::InvalidArgumentError("the body is not an ExportTraceServiceRequest, or is nested too deep");
}

absl::Status FromJson(const std::string& body, int most, ExportTraceServiceRequest& parsed) {
  const std::string text = core::ReadSavedText(body);
  tracing::TraceReader in(text, "request");
  in.BeginExport(most);
  tracing::ReadRequest(in, parsed);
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

// OutOfRange means that the export is too large.
absl::StatusOr<tracing::Batch> BatchOf(const HttpRequest& request) {
  ExportTraceServiceRequest parsed;
  const int most = limits::Messages(request.body_limit);
  const absl::Status read =
      request.type == kProtobuf ? FromProtobuf(request.body, most, parsed) : FromJson(request.body, most, parsed);
  if (!read.ok()) return read;
  if (RepeatedBytes(parsed) > request.body_limit)
    return absl::OutOfRangeError("too many scopes share a large resource; split the export");
  return tracing::Batch::FromRequest(parsed);
}

HttpResponse Success(std::string_view type, std::size_t rejected) {
  if (type == kProtobuf) return {200, tracing::SuccessBody(tracing::OtlpEncoding::kProtobuf, rejected), kProtobuf};
  return {200, tracing::SuccessBody(tracing::OtlpEncoding::kJson, rejected) + "\n"};
}

std::optional<tracing::TraceId> ParseTraceId(const std::string& text) {
  constexpr int kHalf = 16;
  if (text.size() != 32 || !std::ranges::all_of(text, absl::ascii_isxdigit)) return std::nullopt;
  return tracing::TraceId{std::stoull(text.substr(0, kHalf), nullptr, 16),
                          std::stoull(text.substr(kHalf), nullptr, 16)};
}

}  // namespace

TraceApi::Export TraceApi::Read(const HttpRequest& request) {
  if (request.method != "POST") return {WrongMethod("POST")};
  if (request.type != kProtobuf && request.type != kJson)
    return {{415, "Content-Type: want application/x-protobuf or application/json"}};
  const absl::StatusOr<tracing::Batch> batch = BatchOf(request);
  if (!batch.ok()) return {{absl::IsOutOfRange(batch.status()) ? 413U : 400U, std::string(batch.status().message())}};
  if (std::ranges::all_of(batch->spans(), &tracing::SpanSummary::valid)) return {Success(request.type, 0), *batch};
  core::List<tracing::SpanRef> spans = tracing::Split(*batch);
  const std::size_t rejected = std::erase_if(spans, [](const tracing::SpanRef& span) { return !span.summary().valid; });
  return {Success(request.type, rejected), tracing::Join(spans)};
}

std::variant<HttpResponse, tracing::TraceId> TraceApi::TraceOf(const HttpRequest& request) {
  if (!request.path.starts_with(std::string(kPath) + "/"))
    return HttpResponse{404, "with --store spans, the paths are /v1/traces, /v1/traces/ID and /status"};
  if (request.method != "GET") return WrongMethod("GET");
  const std::optional<tracing::TraceId> trace = ParseTraceId(request.path.substr(kPath.size() + 1));
  if (!trace) return HttpResponse{400, "want a trace id of 32 hexadecimal digits"};
  return *trace;
}

bool TraceApi::HasAll(const tracing::Batch& batch) const {
  const auto has = [this](const tracing::SpanSummary& span) { return spans_.contains({span.trace, span.content}); };
  return std::ranges::all_of(batch.spans(), has);
}

HttpResponse TraceApi::Find(tracing::TraceId trace, bool as_protobuf, const machines::SpanStore& store) const {
  std::map<std::uint32_t, std::vector<std::uint32_t>> places;  // by export
  for (auto at = spans_.lower_bound({trace, {0, 0}}); at != spans_.end() && at->first == trace; ++at) {
    if (const auto* place = store.spans.Find(at->second)) places[place->batch].push_back(place->span);
  }
  if (places.empty()) return {404, "this node has no span of that trace"};

  std::string bytes;  // concatenated Protobuf messages are their merge
  for (auto& [batch, positions] : places) {
    std::ranges::sort(positions);
    const core::List<tracing::SpanRef> all = tracing::Split(store.batches[batch]);
    core::List<tracing::SpanRef> wanted;
    for (const std::uint32_t position : positions) wanted.push_back(all[position]);
    bytes += tracing::Join(wanted).bytes();
    if (bytes.size() > limits::kTraceBytes)
      return {422, absl::StrCat("the trace exceeds ", limits::kTraceBytes, " bytes")};
  }
  if (as_protobuf) return {200, std::move(bytes), kProtobuf};
  ExportTraceServiceRequest whole;
  if (!FromProtobuf(bytes, limits::Messages(0), whole).ok())
    return {422, "the trace is too large for JSON; send Accept: application/x-protobuf"};
  return {200, tracing::WriteJson(whole) + "\n"};
}

}  // namespace tools::runtime
