// The receiving end of OTLP/HTTP (OTLP specification, "OTLP/HTTP"): media types, compression, and the reasons to refuse
// an export. The simulated backend and faultline-node share it, each with its own reader of HTTP.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "protocols/tracing/otlp_response.h"
#include "protocols/tracing/span.h"

namespace tracing::inline shipped::otlp_http {

inline constexpr std::string_view kJson = "application/json", kProtobuf = "application/x-protobuf";

// A header's value in lower case, without its parameters. The other functions take such tokens.
std::string TokenOf(std::string_view value);

// The HTTP status for an error of the functions below.
int HttpStatusOf(const absl::Status& error);

bool CanUnpack(std::string_view coding);
// OutOfRange: it unpacks to more than `most` bytes.
absl::StatusOr<std::string> Unpack(std::string_view coding, std::string body, std::size_t most);

absl::Status CheckType(std::string_view type);

struct Limits {
  int messages = Batch::kMaxMessages;    // of Protobuf
  std::size_t bytes = Batch::kMaxBytes;  // of the resources, each counted once for each further scope
};
absl::StatusOr<Batch> ReadExport(std::string_view type, const std::string& body, const Limits& limits);

}  // namespace tracing::inline shipped::otlp_http
