#include "protocols/tracing/otlp_response.h"

#include "google/protobuf/unknown_field_set.h"
#include "protocols/core/check.h"
#include "protocols/core/support/json.h"

namespace tracing::inline shipped {

constexpr int kMessageField = 2;  // of both ExportTracePartialSuccess and google.rpc.Status

namespace {

std::string BytesOfFields(const google::protobuf::UnknownFieldSet& fields) {
  std::string bytes;
  CHECK(fields.SerializeToString(&bytes));
  return bytes;
}

}  // namespace

std::string SuccessBody(OtlpEncoding encoding, std::uint64_t rejected) {
  if (rejected == 0) return encoding == OtlpEncoding::kJson ? "{}" : "";
  const std::string why = "invalid trace or span id";
  if (encoding == OtlpEncoding::kJson)
    return R"({"partialSuccess":{"rejectedSpans":")" + std::to_string(rejected) + R"(","errorMessage":")" + why +
           "\"}}";
  google::protobuf::UnknownFieldSet response, partial;
  partial.AddVarint(kRejectedSpansField, rejected);
  partial.AddLengthDelimited(kMessageField, why);
  response.AddLengthDelimited(kPartialSuccessField, BytesOfFields(partial));
  return BytesOfFields(response);
}

std::string FailureBody(OtlpEncoding encoding, const std::string& text) {
  if (encoding == OtlpEncoding::kJson) {
    JsonWriter out;
    out.BeginObject();
    out.Key("message");
    out.String(text);
    out.EndObject();
    return out.Take();
  }
  google::protobuf::UnknownFieldSet status;
  status.AddLengthDelimited(kMessageField, text);
  return BytesOfFields(status);
}

}  // namespace tracing::inline shipped
