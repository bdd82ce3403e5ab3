#include "tools/programs/collectors/otlp_http.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/time/time.h"
#include "google/protobuf/unknown_field_set.h"
#include "protocols/tracing/json.h"
#include "protocols/tracing/otlp.h"
#include "protocols/tracing/otlp_http.h"

namespace tools::programs::otlp {
namespace {

using google::protobuf::UnknownField;
using google::protobuf::UnknownFieldSet;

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

const UnknownField* LastField(const UnknownFieldSet& fields, int number, UnknownField::Type type) {
  for (int i = fields.field_count(); i-- > 0;) {
    if (fields.field(i).number() == number && fields.field(i).type() == type) return &fields.field(i);
  }
  return nullptr;
}

std::int64_t RejectedInProtobuf(const std::string& body) {
  UnknownFieldSet response, partial;
  if (!response.ParseFromString(body)) return 0;
  const UnknownField* field = LastField(response, tracing::kPartialSuccessField, UnknownField::TYPE_LENGTH_DELIMITED);
  if (field == nullptr || !partial.ParseFromString(field->length_delimited())) return 0;
  field = LastField(partial, tracing::kRejectedSpansField, UnknownField::TYPE_VARINT);
  return field == nullptr ? 0 : static_cast<std::int64_t>(field->varint());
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

Answer ReadAnswer(const http::Message& response, core::Duration wall) {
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

std::string WhyOtherProtocol(std::string_view first_bytes) {
  const std::string cure =
      " to the backend, which takes only plain OTLP/HTTP: use the exporter `otlp_http` (`otlphttp` in older "
      "Collectors) "
      "with `endpoint: http://backend:4318`";
  if (first_bytes.starts_with("PRI ")) return "speaks gRPC or HTTP/2" + cure;  // RFC 9113 §3.4
  if (first_bytes.starts_with('\x16')) return "speaks TLS" + cure;             // RFC 8446 §5.1
  return "";
}

std::string WhyOtherCompression(const http::Message& request) {
  const std::string coding = TokenOf(request, "content-encoding");
  if (tracing::otlp_http::CanUnpack(coding)) return "";
  return "compresses with \"" + Excerpt(coding) +
         "\", which the backend cannot unpack: give the exporter `compression: gzip`";
}

std::variant<tracing::Batch, http::Error> ReadExport(const http::Message& request) {
  const std::string path = request.target.substr(0, request.target.find('?'));
  if (path != kTracesPath && path != "/v1/metrics" && path != "/v1/logs")
    return http::Error{http::kNotFound, "the path is \"" + Excerpt(path) + "\", not /v1/traces"};
  if (request.method != "POST") return http::Error{http::kMethodNotAllowed, "the method is not POST"};
  const std::string type = TokenOf(request, "content-type");
  if (const absl::Status known = tracing::otlp_http::CheckType(type); !known.ok()) return RefusalOf(known);
  if (path != kTracesPath) return tracing::Batch();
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

}  // namespace tools::programs::otlp
