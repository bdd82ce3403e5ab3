#include "tools/programs/wire/otlp_grpc.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"
#include "google/protobuf/unknown_field_set.h"
#include "protocols/core/check.h"
#include "protocols/tracing/otlp_http.h"

namespace tools::programs::grpc {
namespace {

using google::protobuf::UnknownField;
using google::protobuf::UnknownFieldSet;

constexpr const char* kContentType = "application/grpc";
constexpr const char* kRetryInfo = "type.googleapis.com/google.rpc.RetryInfo";
constexpr std::size_t kPrefixBytes = 5;  // a flag for compression, and the length
// The fields of google.rpc.Status, Any, RetryInfo and Duration.
constexpr int kCodeField = 1, kMessageField = 2, kDetailsField = 3, kTypeField = 1, kValueField = 2, kDelayField = 1;
constexpr int kSecondsField = 1, kNanosecondsField = 2;

std::string Framed(std::string_view payload) {
  std::string framed(1, '\0');
  for (const int shift : {24, 16, 8, 0}) framed += static_cast<char>(payload.size() >> shift);
  return framed.append(payload);
}

const UnknownField* LastField(const UnknownFieldSet& fields, int number, UnknownField::Type type) {
  for (int i = fields.field_count(); i-- > 0;) {
    if (fields.field(i).number() == number && fields.field(i).type() == type) return &fields.field(i);
  }
  return nullptr;
}

std::string Serialized(const UnknownFieldSet& fields) {
  std::string bytes;
  CHECK(fields.SerializeToString(&bytes));
  return bytes;
}

// gRPC for Go takes an error's message from these details, and not from grpc-message.
std::string StatusWithDelay(absl::StatusCode code, const std::string& message, core::Duration delay) {
  constexpr std::chrono::seconds kSecond(1);
  UnknownFieldSet duration, info, any, status;
  duration.AddVarint(kSecondsField, static_cast<std::uint64_t>(delay / kSecond));
  duration.AddVarint(kNanosecondsField, static_cast<std::uint64_t>((delay % kSecond).count()));
  info.AddLengthDelimited(kDelayField, Serialized(duration));
  any.AddLengthDelimited(kTypeField, std::string(kRetryInfo));
  any.AddLengthDelimited(kValueField, Serialized(info));
  status.AddVarint(kCodeField, static_cast<std::uint64_t>(code));
  if (!message.empty()) status.AddLengthDelimited(kMessageField, message);
  status.AddLengthDelimited(kDetailsField, Serialized(any));
  return Serialized(status);
}

absl::StatusCode CodeFor(http::Status status) {
  if (status == http::kUnavailable) return absl::StatusCode::kUnavailable;
  if (status == http::kContentTooLarge) return absl::StatusCode::kResourceExhausted;
  return status == http::kBadRequest ? absl::StatusCode::kInvalidArgument : absl::StatusCode::kUnimplemented;
}

}  // namespace

bool IsGrpc(const http::Message& message) {
  const std::string_view type = message.Field("content-type");
  return type.starts_with(kContentType) && !type.starts_with("application/grpc-web");
}

absl::StatusOr<std::string> PayloadOf(const http::Message& message, std::size_t most) {
  const std::string& body = message.body;
  if (message.is_cut) return absl::OutOfRangeError("the message is too large");
  std::size_t length = 0;
  for (std::size_t i = 1; i < std::min(kPrefixBytes, body.size()); ++i)
    length = length << 8 | static_cast<unsigned char>(body[i]);
  if (body.size() != kPrefixBytes + length) return absl::InvalidArgumentError("want exactly one message");
  const std::string coding = body.front() == '\0' ? "" : tracing::otlp_http::TokenOf(message.Field("grpc-encoding"));
  return tracing::otlp_http::Unpack(coding, body.substr(kPrefixBytes), most);
}

std::optional<absl::StatusCode> CodeOf(const http::Message& response) {
  constexpr std::uint32_t kHighest = 16;
  std::uint32_t code = 0;
  if (!absl::SimpleAtoi(std::string(response.Field("grpc-status")), &code)) return std::nullopt;
  return code > kHighest ? absl::StatusCode::kUnknown : static_cast<absl::StatusCode>(code);
}

std::optional<core::Duration> RetryDelayOf(const http::Message& response) {
  constexpr std::uint64_t kLongestSeconds = 86'400, kBillion = 1'000'000'000;
  std::string status;
  if (!absl::Base64Unescape(std::string(response.Field("grpc-status-details-bin")), &status)) return std::nullopt;
  const std::string any = BytesField(status, kDetailsField).value_or("");
  if (BytesField(any, kTypeField) != kRetryInfo) return std::nullopt;
  const std::string delay = BytesField(BytesField(any, kValueField).value_or(""), kDelayField).value_or("");
  return std::chrono::seconds(std::min(NumberField(delay, kSecondsField).value_or(0), kLongestSeconds)) +
         core::Duration(NumberField(delay, kNanosecondsField).value_or(0) % kBillion);
}

http2::Outgoing Request(std::string_view host, std::string_view payload) {
  return {{{":method", "POST"},
           {":scheme", "http"},
           {":path", std::string(kTracesMethod)},
           {":authority", std::string(host)},
           {"te", "trailers"},
           {"content-type", kContentType}},
          Framed(payload)};
}

http2::Outgoing Success(std::string_view payload) {
  return {{{":status", "200"}, {"content-type", kContentType}}, Framed(payload), {{"grpc-status", "0"}}};
}

http2::Outgoing Failure(const http::Error& error, core::Duration retry_after, bool has_short_details) {
  const absl::StatusCode code = CodeFor(error.status);
  http2::Outgoing failure{{{":status", "200"},
                           {"content-type", kContentType},
                           {"grpc-status", std::to_string(static_cast<int>(code))},
                           {"grpc-message", absl::StrReplaceAll(error.text, {{"%", "%25"}})}}};
  if (retry_after > core::Duration{})
    failure.fields.emplace_back(
        "grpc-status-details-bin",
        absl::Base64Escape(StatusWithDelay(code, has_short_details ? "" : error.text, retry_after)));
  return failure;
}

std::optional<std::string> BytesField(const std::string& message, int number) {
  UnknownFieldSet fields;
  if (!fields.ParseFromString(message)) return std::nullopt;
  const UnknownField* const field = LastField(fields, number, UnknownField::TYPE_LENGTH_DELIMITED);
  return field == nullptr ? std::nullopt : std::optional(std::string(field->length_delimited()));
}

std::optional<std::uint64_t> NumberField(const std::string& message, int number) {
  UnknownFieldSet fields;
  if (!fields.ParseFromString(message)) return std::nullopt;
  const UnknownField* const field = LastField(fields, number, UnknownField::TYPE_VARINT);
  return field == nullptr ? std::nullopt : std::optional(field->varint());
}

}  // namespace tools::programs::grpc
