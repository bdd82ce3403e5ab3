// Unpacks a file of recorded traces and detects its format from its first bytes, not from its name.
//
// The OpenTelemetry Collector's file exporter writes JSON under any file name, or length-prefixed binary messages with
// `format: proto`. Log rotation compresses the older files (opentelemetry-collector-contrib,
// exporter/fileexporter/README.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "google/protobuf/io/zero_copy_stream.h"

namespace tracing::inline shipped {

// The size limit of one file. It also applies after unpacking.
inline constexpr std::size_t kMaxTraceFileBytes = std::size_t{256} << 20;

struct TraceContent {
  enum class Kind : std::uint8_t {
    kText,       // converted to UTF-8 with LF line ends
    kRequest,    // one binary ExportTraceServiceRequest
    kMessages,   // messages, each after its length in four bytes
    kOther,      // unrecognised; `bytes` is empty
    kDelimited,  // messages, each after its length as a varint, as Protobuf's writeDelimitedTo gives them
  };
  Kind kind{};
  std::string bytes;
};

// Unpacks gzip and zstd. For other compression formats, the error says how to unpack the file.
absl::StatusOr<TraceContent> ReadTraceContent(google::protobuf::io::ZeroCopyInputStream& file, std::string_view name);

// Calls `take` with each message of kMessages or kDelimited content and its number, from 1. Stops at the first error.
// The error is OutOfRange if the bytes end inside a message of a plausible length.
absl::Status ForEachMessage(std::string_view bytes, std::string_view name,
                            const std::function<absl::Status(std::string_view message, std::size_t number)>& take,
                            TraceContent::Kind kind = TraceContent::Kind::kMessages);

}  // namespace tracing::inline shipped
