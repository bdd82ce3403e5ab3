#include "tools/node/trace_api.h"

#include <algorithm>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "protocols/tracing/otlp.h"
#include "protocols/tracing/otlp_response.h"
#include "protocols/tracing/span_ref.h"
#include "tools/runtime/limits.h"

namespace tools::runtime {
namespace {

absl::StatusOr<tracing::Batch> BatchOf(const HttpRequest& request) {
  if (request.type == kProtobuf) return tracing::Batch::FromBytes(request.body);
  const auto parsed = tracing::ParseJson(request.body, "request");
  return parsed.ok() ? tracing::Batch::FromRequest(*parsed) : parsed.status();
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
  if (!batch.ok()) return {{400, std::string(batch.status().message())}};
  if (std::ranges::all_of(batch->spans(), &tracing::SpanSummary::valid)) return {Success(request.type, 0), *batch};
  core::List<tracing::SpanRef> spans = tracing::Split(*batch);
  const std::size_t rejected = std::erase_if(spans, [](const tracing::SpanRef& span) { return !span.summary().valid; });
  return {Success(request.type, rejected), tracing::Join(spans)};
}

HttpResponse TraceApi::Find(const HttpRequest& request, const machines::SpanStore& store) const {
  if (!request.path.starts_with(std::string(kPath) + "/"))
    return {404, "with --store spans, the paths are /v1/traces, /v1/traces/ID and /status"};
  if (request.method != "GET") return WrongMethod("GET");
  const std::optional<tracing::TraceId> trace = ParseTraceId(request.path.substr(kPath.size() + 1));
  if (!trace) return {400, "want a trace id of 32 hexadecimal digits"};

  std::map<std::uint32_t, std::vector<std::uint32_t>> places;  // by export
  for (auto [at, end] = spans_.equal_range(*trace); at != end; ++at) {
    if (const auto* place = store.spans.Find(at->second)) places[place->batch].push_back(place->span);
  }
  if (places.empty()) return {404, "this node has no span of that trace"};

  std::string bytes;  // concatenated Protobuf messages are their merge
  for (const auto& [batch, positions] : places) {
    const core::List<tracing::SpanRef> all = tracing::Split(store.batches[batch]);
    core::List<tracing::SpanRef> wanted;
    for (const std::uint32_t position : positions) wanted.push_back(all[position]);
    bytes += tracing::Join(wanted).bytes();
    if (bytes.size() > limits::kTraceBytes)
      return {422, absl::StrCat("the trace exceeds ", limits::kTraceBytes, " bytes")};
  }
  if (request.accepts_protobuf) return {200, std::move(bytes), kProtobuf};
  const absl::StatusOr<tracing::Batch> whole = tracing::Batch::FromBytes(std::move(bytes));
  if (!whole.ok()) return {422, "the trace is too large for JSON; send Accept: application/x-protobuf"};
  return {200, tracing::WriteJson(tracing::Decode(*whole)) + "\n"};
}

}  // namespace tools::runtime
