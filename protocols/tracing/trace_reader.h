// Helpers shared by the readers of all JSON trace formats.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/core/support/json.h"
#include "protocols/tracing/otlp.pb.h"
#include "protocols/tracing/span.h"

namespace tracing::inline shipped {

// Each level of attribute values takes at most four JSON levels ({"kvlistValue":{"values":[{"value":). At most fifteen
// more enclose the outermost value.
inline constexpr std::size_t kMaxTraceJsonDepth = 4 * Batch::kMaxValueDepth + 20;

// SDKs may truncate a long string inside a surrogate pair (JavaScript's `substring`). Like the OpenTelemetry Collector,
// this reader substitutes U+FFFD.
class TraceReader : public JsonReader {
 public:
  TraceReader(std::string_view text, std::string_view name, std::size_t first_line = 1)
      : JsonReader(text, name, first_line, kMaxTraceJsonDepth) {
    ReplaceHalfSurrogates();
  }

  // The next key whose value is not null, in lowerCamelCase.
  std::optional<std::string_view> NextField();

  // Three characters can become a message of a hundred bytes, so the size of the text does not bound memory. Messages
  // are therefore counted per export.
  bool CountMessage();
  void BeginExport(int most = Batch::kMaxMessages) { messages_left_ = most; }
  template <class ReadElement>
  void ReadEach(ReadElement read) {
    BeginArray();
    while (NextElement() && CountMessage()) read();
  }

  // Reads a hexadecimal id, as in OTLP. After AllowBase64Ids(), it also accepts ProtoJSON's base64 if that decodes to
  // `size` bytes.
  std::string ReadId(std::size_t size);
  void AllowBase64Ids() { base64_ids_ = true; }
  // Reads an id that may omit leading zeros or start with "0x". Returns "" for an all-zero id.
  std::string ReadShortId(std::size_t size);

  // Reads microseconds, which may have decimals or quotes, and returns nanoseconds. A time out of range
  // gives the nearest time other than 0, so that an audit reports its span.
  std::uint64_t ReadMicroseconds();
  // The same for a duration. Jaeger's durations are unsigned, so a negative one appears as a number just below 2^64.
  std::int64_t ReadSignedMicroseconds();
  // Reads nanoseconds since 1970, or an RFC 3339 timestamp. Returns 0 for an earlier time.
  std::uint64_t ReadTimestamp();
  // Reads a duration: nanoseconds, "00:00:00.0400000" or, with days, "1.00:00:00".
  std::uint64_t ReadElapsed();

  // Reads any JSON value as an attribute value.
  void ReadPlainValue(faultline::otlp::AnyValue& value, int depth_left = Batch::kMaxValueDepth);

 private:
  int messages_left_ = Batch::kMaxMessages;
  bool base64_ids_ = false;
};

// The end of a span. It saturates instead of overflowing.
std::uint64_t EndAfter(std::uint64_t start, std::int64_t duration);

inline constexpr std::size_t kTraceIdBytes = 16;
inline constexpr std::size_t kSpanIdBytes = 8;

// Receives each export as it is read. Returning false stops the reader without an error.
using TakeExport = std::function<bool(const faultline::otlp::ExportTraceServiceRequest& request, std::size_t line)>;

}  // namespace tracing::inline shipped
