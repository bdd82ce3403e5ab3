// The requests and responses of OTLP over HTTP (OTLP specification, "OTLP/HTTP"), for both sides.
// The readers also take the messages of gRPC (otlp_grpc.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "protocols/core/types.h"
#include "protocols/tracing/span.h"
#include "tools/programs/wire/http2.h"

namespace tools::programs::otlp {

inline constexpr std::uint16_t kGrpcPort = 4317;
inline constexpr std::uint16_t kHttpPort = 4318;
inline constexpr std::size_t kMaxResponse = 4 << 20;

// --- the client ---

std::string WriteExport(const tracing::Batch& batch, std::string_view host);
http2::Outgoing WriteGrpcExport(const tracing::Batch& batch, std::string_view host);

struct Answer {
  enum class Kind : std::uint8_t { kAccepted, kRetry, kRefused };
  Kind kind{};
  std::uint64_t rejected = 0;  // of a partial success, which does not say which spans
  core::Duration retry_after{};
  bool operator==(const Answer&) const = default;
};
// `wall` is the time since 1970, for a Retry-After that is a date.
Answer ReadAnswer(const http::Message& response, core::Duration wall);

// "HTTP 503", "gRPC UNAVAILABLE".
std::string StatusText(const http::Message& response);

// --- the server ---

bool IsTls(std::string_view first_bytes);

// These two describe a client that faultline cannot serve, and name the setting to change. Empty: it can be served.
std::string WhyOtherProtocol(std::string_view first_bytes);
std::string WhyOtherCompression(const http::Message& request);

// By its path, which may have a prefix, as in /otlp/v1/traces.
enum class Signal : std::uint8_t { kNone, kTraces, kOther };
Signal SignalOf(const http::Message& request);

// A service may have a route such as /api/v1/logs. An export also has the method and the content type of OTLP, and
// the body of a request for its signal. A body that cannot be unpacked may be one.
bool HasHeaderOfExport(const http::Message& request);
bool HasBodyOfExport(const http::Message& request);

// Metrics and logs give an empty batch, so that a configuration may export them too.
std::variant<tracing::Batch, http::Error> ReadExport(const http::Message& request);

// A response has the encoding of its request.
std::string WriteSuccess(const http::Message& request, std::uint64_t rejected);
std::string WriteFailure(const http::Message& request, const http::Error& error, core::Duration retry_after = {});

struct Result {
  std::uint64_t rejected = 0;
  std::optional<http::Error> error{};
  core::Duration retry_after{};
  bool has_short_details = false;  // the details of gRPC lack the message, as in seed files from before 0.4.0
};
std::string WriteResult(const http::Message& request, const Result& result);
http2::Outgoing WriteHttp2Result(const http::Message& request, const Result& result);

}  // namespace tools::programs::otlp
