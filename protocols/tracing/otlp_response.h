// The bodies of OTLP/HTTP responses, in the encoding of their request (OTLP specification, "OTLP/HTTP Response").
#pragma once

#include <cstdint>
#include <string>

namespace tracing::inline shipped {

enum class OtlpEncoding : std::uint8_t { kProtobuf, kJson };

// Field numbers of ExportTraceServiceResponse and ExportTracePartialSuccess.
inline constexpr int kPartialSuccessField = 1;
inline constexpr int kRejectedSpansField = 1;

// An ExportTraceServiceResponse. `rejected` counts the spans with invalid ids.
std::string SuccessBody(OtlpEncoding encoding, std::uint64_t rejected);
// A google.rpc.Status.
std::string FailureBody(OtlpEncoding encoding, const std::string& text);

}  // namespace tracing::inline shipped
