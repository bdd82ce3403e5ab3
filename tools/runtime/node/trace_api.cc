#include "tools/runtime/node/trace_api.h"

#include <algorithm>
#include <map>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "protocols/tracing/otlp.h"
#include "protocols/tracing/otlp_http.h"
#include "protocols/tracing/span_content.h"
#include "protocols/tracing/span_ref.h"
#include "tools/runtime/limits.h"

namespace tools::runtime {
namespace {

HttpResponse RefusalOf(const absl::Status& error) {
  return {static_cast<unsigned>(tracing::otlp_http::HttpStatusOf(error)), std::string(error.message())};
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
  const absl::StatusOr<tracing::Batch> batch = tracing::otlp_http::ReadExport(
      request.type, request.body, {limits::Messages(request.body_limit), request.body_limit});
  if (!batch.ok()) return {RefusalOf(batch.status())};
  if (std::ranges::all_of(batch->spans(), &tracing::SpanSummary::valid)) return {Success(request.type, 0), *batch};
  core::List<tracing::SpanRef> spans = tracing::Split(*batch);
  const std::size_t rejected = std::erase_if(spans, [](const tracing::SpanRef& span) { return !span.summary().valid; });
  return {Success(request.type, rejected), tracing::Join(spans)};
}

// On a busy machine, decoding a large export can stop the node for longer than an election timeout, and the export is
// then refused. Its retry must not stop the node again.
TraceApi::Export TraceApi::ReadOnce(const HttpRequest& request) {
  if (request.method != "POST" || request.body.size() < limits::kMiB) return Read(request);
  core::Fingerprint key = core::FingerprintOf(request.body);
  key.MixBytes(request.type);
  if (!last_large_ || last_large_->first != key) {
    last_large_.reset();
    last_large_.emplace(key, Read(request));
  }
  return last_large_->second;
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
  faultline::otlp::ExportTraceServiceRequest whole;
  if (!tracing::HasFewMessages(bytes, limits::Messages(0)) || !tracing::DecodeRequest(bytes, whole))
    return {422, "the trace is too large for JSON; send Accept: application/x-protobuf"};
  return {200, tracing::WriteJson(whole) + "\n"};
}

}  // namespace tools::runtime
