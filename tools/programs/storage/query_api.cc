#include "tools/programs/storage/query_api.h"

#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "tools/inputs/traces/jaeger.h"
#include "tools/inputs/traces/tempo.h"
#include "tools/programs/console.h"

namespace tools::programs::storage {
namespace {

using Api = sim::programs::QueryPlan::Api;

constexpr std::size_t kShownOfBody = 120;

std::string BeginningOf(const std::string& body) {
  return Excerpt(body.substr(0, body.find_last_not_of(" \r\n") + 1), kShownOfBody);
}

// Two APIs report a failure inside an answer with the status 200. Empty: the next value is none.
std::string FailureIn(Api api, tracing::TraceReader in) {
  in.BeginObject();
  while (const std::optional<std::string_view> field = in.NextField()) {
    // gRPC-Gateway, "Stream Error Handler": a stream that has begun ends with an error in place of a result.
    if (api == Api::kJaeger3 && *field == "error") return "an error in the stream of results";
    if (api != Api::kTempo2 || *field != "status" || in.Peek() != tracing::TraceReader::Kind::kString) {
      in.Skip();
    } else if (in.ReadString() == "PARTIAL") {
      return "the status PARTIAL";  // the trace exceeds Tempo's limit, for which version 1 gives 422
    }
  }
  return "";
}

bool ReadValue(Api api, tracing::TraceReader& in, const tracing::TakeExport& take) {
  if (api == Api::kTempo) return tracing::ReadStoredTrace(in, take);
  return api == Api::kJaeger ? tracing::ReadJaegerTraces(in, take) : tracing::ReadTraceAnswer(in, take);
}

// RFC 9112 §8: a body that ends with its connection may have been cut short by a crash.
bool MayBeCut(const http::Message& response) {
  return response.Field("content-length").empty() && !response.Lists("transfer-encoding", "chunked");
}

}  // namespace

std::string WriteQuery(const sim::programs::QueryPlan& plan, tracing::TraceId trace, std::string_view host) {
  return absl::StrCat("GET ", plan.path, tracing::ToHex(trace), " HTTP/1.1\r\nHost: ", std::string(host),
                      "\r\nAccept: application/json\r\nConnection: close\r\n\r\n");
}

// An unknown trace gives 404, or in version 2 of Tempo's API an empty trace. Jaeger's version 3 may send several
// values.
Answer ReadAnswer(Api api, const http::Message& response) {
  if (response.status == http::kNotFound || response.status == http::kNoContent) return {};
  if (response.status != http::kOk) {
    const std::string body = BeginningOf(response.body);
    return {Answer::Kind::kFailure, absl::StrCat("HTTP ", response.status, body.empty() ? "" : ": ", body)};
  }
  Answer answer;
  const auto take = [&answer](const faultline::otlp::ExportTraceServiceRequest& request, std::size_t /*line*/) {
    for (const auto& resource : request.resource_spans()) {
      for (const auto& scope : resource.scope_spans())
        answer.spans.insert(answer.spans.end(), scope.spans().begin(), scope.spans().end());
    }
    return true;
  };
  tracing::TraceReader in(response.body, "body");
  in.AllowBase64Ids();
  while (in.ok() && in.NextValue()) {
    if (std::string failure = FailureIn(api, in); !failure.empty()) return {Answer::Kind::kFailure, std::move(failure)};
    ReadValue(api, in, take);
  }
  if (in.ok() && !(response.body.empty() && MayBeCut(response))) return answer;
  if (MayBeCut(response) && (response.body.empty() || response.body.starts_with('{')))
    return {Answer::Kind::kFailure, "a body without a length, which is no whole JSON"};
  return {Answer::Kind::kUnreadable,
          absl::StrCat("the status 200 and no trace in the JSON of its API (",
                       Excerpt(std::string(in.status().message()), kShownOfBody), "): ", BeginningOf(response.body))};
}

}  // namespace tools::programs::storage
