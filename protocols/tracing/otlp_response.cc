#include "protocols/tracing/otlp_response.h"

#include "google/protobuf/unknown_field_set.h"
#include "protocols/tracing/json.h"

namespace tracing::inline shipped {

constexpr int kMessageField = 2;  // of both ExportTracePartialSuccess and google.rpc.Status

std::string SuccessBody(OtlpEncoding encoding, std::uint64_t rejected) {
  if (rejected == 0) return encoding == OtlpEncoding::kJson ? "{}" : "";
  const std::string why = "invalid trace or span id";
  if (encoding == OtlpEncoding::kJson)
    return R"({"partialSuccess":{"rejectedSpans":")" + std::to_string(rejected) + R"(","errorMessage":")" + why +
           "\"}}";
  google::protobuf::UnknownFieldSet response, partial;
  partial.AddVarint(kRejectedSpansField, rejected);
  partial.AddLengthDelimited(kMessageField, why);
  partial.SerializeToString(response.AddLengthDelimited(kPartialSuccessField));
  std::string body;
  response.SerializeToString(&body);
  return body;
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
  std::string body;
  status.SerializeToString(&body);
  return body;
}

}  // namespace tracing::inline shipped
