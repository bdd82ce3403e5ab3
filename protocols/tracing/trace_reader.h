// What the readers of recorded traces in JSON share, whichever program wrote them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/tracing/json.h"
#include "protocols/tracing/otlp.pb.h"
#include "protocols/tracing/span.h"

namespace tracing {

// One level of values is at most four of JSON ({"kvlistValue":{"values":[{"value":),
// below at most fifteen.
inline constexpr std::size_t kMaxTraceJsonDepth = 4 * Batch::kMaxValueDepth + 20;

// SDKs cut long texts between the halves of a surrogate pair (JavaScript's
// `substring`), and the OpenTelemetry collector reads U+FFFD there; so do we.
class TraceReader : public JsonReader {
 public:
  TraceReader(std::string_view text, std::string_view name, std::size_t first_line = 1)
      : JsonReader(text, name, first_line, kMaxTraceJsonDepth) {
    ReplaceHalfSurrogates();
  }

  // The next key whose value is not null, in lowerCamelCase.
  std::optional<std::string_view> NextField();

  // Three characters make a message of a hundred bytes: the size of the text does
  // not bound the memory. So messages are counted, anew for each export.
  bool CountMessage();
  void BeginExport() { messages_left_ = Batch::kMaxMessages; }
  template <class ReadElement>
  void ReadEach(ReadElement read) {
    BeginArray();
    while (NextElement() && CountMessage()) read();
  }

  // An id in hexadecimal digits, as OTLP has it; from then on also in base64, as
  // ProtoJSON writes it. Such an id has `size` bytes.
  std::string ReadId(std::size_t size);
  void AllowBase64Ids() { base64_ids_ = true; }
  // Of programs that leave leading zeros out, or write "0x" before it. All zeros are no id.
  std::string ReadShortId(std::size_t size);

  // Microseconds, also with decimals or in quotes, as nanoseconds.
  std::uint64_t ReadMicroseconds();
  // Nanoseconds since 1970, also written as a date and time of RFC 3339; 0 for those before.
  std::uint64_t ReadTimestamp();
  // Nanoseconds, also written as "00:00:00.0400000" or, with days, "1.00:00:00".
  std::uint64_t ReadElapsed();

  // Any JSON as the value of an attribute.
  void ReadPlainValue(faultline::otlp::AnyValue& value, int depth_left = Batch::kMaxValueDepth);

 private:
  int messages_left_ = Batch::kMaxMessages;
  bool base64_ids_ = false;
};

inline constexpr std::size_t kTraceIdBytes = 16;
inline constexpr std::size_t kSpanIdBytes = 8;

// Takes the exports of a text as they are read. False: enough, the caller knows why.
using TakeExport = std::function<bool(const faultline::otlp::ExportTraceServiceRequest& request, std::size_t line)>;

}  // namespace tracing
