#include "tools/programs/wire/otlp_http.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/time/time.h"
#include "protocols/core/support/json.h"
#include "protocols/tracing/otlp.h"
#include "protocols/tracing/otlp_http.h"
#include "tools/programs/wire/otlp_grpc.h"

namespace tools::programs::otlp {
namespace {

using tracing::otlp_http::kJson;
using tracing::otlp_http::kProtobuf;

constexpr std::string_view kTracesPath = "/v1/traces";

std::string TokenOf(const http::Message& message, const std::string& name) {
  return tracing::otlp_http::TokenOf(message.Field(name));
}
bool IsJson(const http::Message& message) { return TokenOf(message, "content-type") == kJson; }
tracing::OtlpEncoding EncodingOf(const http::Message& message) {
  return IsJson(message) ? tracing::OtlpEncoding::kJson : tracing::OtlpEncoding::kProtobuf;
}

// A program's text, made fit for a message.
std::string Excerpt(std::string_view text) {
  constexpr std::size_t kLongest = 200;
  return absl::CHexEscape(std::string(text.substr(0, kLongest)));
}

absl::StatusOr<std::string> UnpackedBody(const http::Message& message, std::size_t most) {
  if (grpc::IsGrpc(message)) return grpc::PayloadOf(message, most);
  if (message.is_cut) return absl::OutOfRangeError("the body is too large");
  return tracing::otlp_http::Unpack(TokenOf(message, "content-encoding"), message.body, most);
}

http::Error RefusalOf(const absl::Status& error) {
  return {static_cast<http::Status>(tracing::otlp_http::HttpStatusOf(error)), Excerpt(std::string(error.message()))};
}

// A batch's padding is an unknown field, which a Collector would drop. An attribute fills its queues as intended.
std::string WithPaddingAsAttribute(const tracing::Batch& batch) {
  constexpr std::uint32_t kAttributeBytes = 18;  // the key, three tags and three lengths
  auto request = tracing::Decode(batch);
  request.DiscardUnknownFields();
  auto padding = batch.padding().begin();
  for (auto& resource : *request.mutable_resource_spans()) {
    for (auto& span : *resource.mutable_scope_spans(0)->mutable_spans()) {
      const std::uint32_t bytes = *padding++;
      if (bytes <= kAttributeBytes) continue;
      auto& attribute = *span.add_attributes();
      attribute.set_key("padding");
      attribute.mutable_value()->set_string_value(std::string(bytes - kAttributeBytes, 'x'));
    }
  }
  return request.SerializeAsString();
}

std::int64_t RejectedInProtobuf(const std::string& body) {
  const std::string partial = grpc::BytesField(body, tracing::kPartialSuccessField).value_or("");
  return static_cast<std::int64_t>(grpc::NumberField(partial, tracing::kRejectedSpansField).value_or(0));
}

std::int64_t RejectedInJson(const std::string& body) {
  tracing::JsonReader in(body, "response");
  const auto enter = [&in](std::string_view wanted) {
    in.BeginObject();
    for (auto key = in.NextKey(); key; key = in.NextKey()) {
      if (*key == wanted) return true;
      in.Skip();
    }
    return false;
  };
  return enter("partialSuccess") && enter("rejectedSpans") ? in.ReadInt64() : 0;
}

// RFC 9110 §10.2.3: seconds, or a date.
core::Duration RetryAfter(const http::Message& response, core::Duration wall) {
  constexpr std::int64_t kLongest = 86'400;  // seconds
  const std::string value(response.Field("retry-after"));
  std::int64_t seconds = 0;
  if (absl::Time date; absl::ParseTime("%a, %d %b %E4Y %H:%M:%S GMT", value, &date, nullptr)) {
    seconds = absl::ToInt64Seconds(date - absl::FromUnixSeconds(wall / std::chrono::seconds(1)));
  } else if (!absl::SimpleAtoi(value, &seconds)) {
    return {};
  }
  return std::chrono::seconds(std::clamp<std::int64_t>(seconds, 0, kLongest));
}

// "OTLP/gRPC Response", "Failures".
Answer AnswerOfError(absl::StatusCode code, const http::Message& response) {
  using Code = absl::StatusCode;
  constexpr std::array kRetryable{Code::kCancelled,  Code::kDeadlineExceeded, Code::kAborted,
                                  Code::kOutOfRange, Code::kUnavailable,      Code::kDataLoss};
  const std::optional<core::Duration> delay = grpc::RetryDelayOf(response);
  const bool retries = std::ranges::count(kRetryable, code) > 0 || (code == Code::kResourceExhausted && delay);
  return retries ? Answer{Answer::Kind::kRetry, 0, delay.value_or(core::Duration{})} : Answer{Answer::Kind::kRefused};
}

std::string PathOfRequest(const http::Message& request) { return request.target.substr(0, request.target.find('?')); }

// Of "resourceSpans", "resource_logs" and so on.
bool HasResourcesInJson(const std::string& body) {
  constexpr std::array<std::string_view, 6> kKeys{"resourceSpans",  "resourceMetrics",  "resourceLogs",
                                                  "resource_spans", "resource_metrics", "resource_logs"};
  tracing::JsonReader in(body, "request");
  in.BeginObject();
  for (auto key = in.NextKey(); key; key = in.NextKey()) {
    if (std::ranges::count(kKeys, *key) > 0) return true;
    in.Skip();
  }
  return false;
}

// The requests of all three signals list resources in field 1, and those list scopes in field 2.
bool HasResourcesInProtobuf(const std::string& body) {
  constexpr int kResourcesField = 1, kScopesField = 2;
  return body.empty() || grpc::BytesField(grpc::BytesField(body, kResourcesField).value_or(""), kScopesField);
}

std::string FieldsOfResponse(const http::Message& request) {
  const std::string type(IsJson(request) ? kJson : kProtobuf);
  return "Content-Type: " + type + (request.closes ? "\r\nConnection: close\r\n" : "\r\n");
}

}  // namespace

std::string WriteExport(const tracing::Batch& batch, std::string_view host) {
  const std::string fields = "Host: " + std::string(host) + "\r\nContent-Type: " + std::string(kProtobuf) + "\r\n";
  if (batch.padding().empty()) return http::Post(kTracesPath, fields, batch.bytes());
  return http::Post(kTracesPath, fields, WithPaddingAsAttribute(batch));
}

http2::Outgoing WriteGrpcExport(const tracing::Batch& batch, std::string_view host) {
  return grpc::Request(host, batch.padding().empty() ? std::string(batch.bytes()) : WithPaddingAsAttribute(batch));
}

Answer ReadAnswer(const http::Message& response, core::Duration wall) {
  if (const auto code = grpc::CodeOf(response); code && code != absl::StatusCode::kOk)
    return AnswerOfError(*code, response);
  // "Retryable Response Codes". 500 is not among them.
  for (const int status : {http::kTooManyRequests, http::kBadGateway, http::kUnavailable, http::kGatewayTimeout}) {
    if (response.status == status) return {Answer::Kind::kRetry, 0, RetryAfter(response, wall)};
  }
  // The specification names only 200. The Collector's exporter takes any 2xx for a success.
  if (response.status / 100 != 2) return {Answer::Kind::kRefused};
  const std::string body = UnpackedBody(response, kMaxResponse).value_or("");
  const std::int64_t rejected = IsJson(response) ? RejectedInJson(body) : RejectedInProtobuf(body);
  return {Answer::Kind::kAccepted, static_cast<std::uint64_t>(std::max<std::int64_t>(rejected, 0))};
}

std::string StatusText(const http::Message& response) {
  const std::optional<absl::StatusCode> code = grpc::CodeOf(response);
  return code ? "gRPC " + absl::StatusCodeToString(*code) : "HTTP " + std::to_string(response.status);
}

bool IsTls(std::string_view first_bytes) { return first_bytes.starts_with('\x16'); }  // RFC 8446 §5.1

std::string WhyOtherProtocol(std::string_view first_bytes) {
  if (!IsTls(first_bytes)) return "";
  return "speaks TLS to the backend, which takes only plain OTLP: give the exporter `endpoint: http://backend:4318`, "
         "or for gRPC `tls: {insecure: true}`";
}

std::string WhyOtherCompression(const http::Message& request) {
  const std::string coding = TokenOf(request, grpc::IsGrpc(request) ? "grpc-encoding" : "content-encoding");
  if (tracing::otlp_http::CanUnpack(coding)) return "";
  return "compresses with \"" + Excerpt(coding) +
         "\", which the backend cannot unpack: give the exporter `compression: gzip`";
}

Signal SignalOf(const http::Message& request) {
  const std::string path = PathOfRequest(request);
  if (path == grpc::kTracesMethod || path.ends_with(kTracesPath)) return Signal::kTraces;
  const bool is_other =
      path.starts_with(grpc::kOtlpPackages) || path.ends_with("/v1/metrics") || path.ends_with("/v1/logs");
  return is_other ? Signal::kOther : Signal::kNone;
}

bool HasHeaderOfExport(const http::Message& request) {
  return SignalOf(request) != Signal::kNone && request.method == "POST" &&
         (grpc::IsGrpc(request) || tracing::otlp_http::CheckType(TokenOf(request, "content-type")).ok());
}

bool HasBodyOfExport(const http::Message& request) {
  if (grpc::IsGrpc(request)) return true;  // its path names the method
  if (request.is_cut) return false;
  const absl::StatusOr<std::string> body = UnpackedBody(request, tracing::Batch::kMaxBytes);
  return !body.ok() || (IsJson(request) ? HasResourcesInJson(*body) : HasResourcesInProtobuf(*body));
}

std::variant<tracing::Batch, http::Error> ReadExport(const http::Message& request) {
  const std::string path = PathOfRequest(request);
  if (SignalOf(request) == Signal::kNone)
    return http::Error{http::kNotFound, "the path is \"" + Excerpt(path) + "\", not /v1/traces"};
  if (request.method != "POST") return http::Error{http::kMethodNotAllowed, "the method is not POST"};
  const std::string type = grpc::IsGrpc(request) ? std::string(kProtobuf) : TokenOf(request, "content-type");
  if (const absl::Status known = tracing::otlp_http::CheckType(type); !known.ok()) return RefusalOf(known);
  if (SignalOf(request) == Signal::kOther) return tracing::Batch();
  const absl::StatusOr<std::string> body = UnpackedBody(request, tracing::Batch::kMaxBytes);
  if (!body.ok()) return RefusalOf(body.status());
  absl::StatusOr<tracing::Batch> batch = tracing::otlp_http::ReadExport(type, *body, {});
  if (!batch.ok()) return RefusalOf(batch.status());
  return *std::move(batch);
}

std::string WriteSuccess(const http::Message& request, std::uint64_t rejected) {
  return http::Response(http::kOk, FieldsOfResponse(request), tracing::SuccessBody(EncodingOf(request), rejected));
}

std::string WriteFailure(const http::Message& request, const http::Error& error, core::Duration retry_after) {
  std::string fields = FieldsOfResponse(request);
  if (error.status == http::kMethodNotAllowed) fields += "Allow: POST\r\n";
  if (const auto seconds = std::chrono::ceil<std::chrono::seconds>(retry_after).count(); seconds > 0)
    fields += "Retry-After: " + std::to_string(seconds) + "\r\n";
  return http::Response(error.status, fields,
                        request.method == "HEAD" ? "" : tracing::FailureBody(EncodingOf(request), error.text));
}

std::string WriteResult(const http::Message& request, const Result& result) {
  return result.error ? WriteFailure(request, *result.error, result.retry_after)
                      : WriteSuccess(request, result.rejected);
}

http2::Outgoing WriteHttp2Result(const http::Message& request, const Result& result) {
  if (grpc::IsGrpc(request)) {
    return result.error ? grpc::Failure(*result.error, result.retry_after, result.has_short_details)
                        : grpc::Success(tracing::SuccessBody(tracing::OtlpEncoding::kProtobuf, result.rejected));
  }
  std::string text = WriteResult(request, result);
  const http::Message response = http::Reader(http::Reader::Of::kResponses, kMaxResponse).Read(text).value();
  http2::Outgoing outgoing{{{":status", std::to_string(response.status)}}, response.body};
  outgoing.fields.insert(outgoing.fields.end(), response.fields.begin(), response.fields.end());
  return outgoing;
}

}  // namespace tools::programs::otlp
