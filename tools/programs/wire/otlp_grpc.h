// The messages of OTLP over gRPC (OTLP specification, "OTLP/gRPC"; gRPC over HTTP2), for both sides.
//
// The functions of otlp_http.h that read a message use these if it is one of gRPC.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "protocols/core/types.h"
#include "tools/programs/wire/http2.h"

namespace tools::programs::grpc {

inline constexpr std::string_view kTracesMethod = "/opentelemetry.proto.collector.trace.v1.TraceService/Export";
inline constexpr std::string_view kOtlpPackages = "/opentelemetry.proto.collector.";

bool IsGrpc(const http::Message& message);
// The message of a unary call, without its frame and its compression.
absl::StatusOr<std::string> PayloadOf(const http::Message& message, std::size_t most);
// gRPC's codes have the numbers of absl::StatusCode. Nothing: the response has none.
std::optional<absl::StatusCode> CodeOf(const http::Message& response);
// From the RetryInfo among the details of an error.
std::optional<core::Duration> RetryDelayOf(const http::Message& response);

http2::Outgoing Request(std::string_view host, std::string_view payload);
http2::Outgoing Success(std::string_view payload);
http2::Outgoing Failure(const http::Error& error, core::Duration retry_after, bool has_short_details);

// The last field of that number in a Protobuf message. Nothing: it has none of that type, or is malformed.
std::optional<std::string> BytesField(const std::string& message, int number);
std::optional<std::uint64_t> NumberField(const std::string& message, int number);

}  // namespace tools::programs::grpc
