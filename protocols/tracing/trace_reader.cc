#include "protocols/tracing/trace_reader.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <limits>
#include <system_error>

#include "absl/strings/ascii.h"
#include "absl/time/time.h"
#include "protocols/core/support/base64.h"
#include "protocols/core/support/hex.h"

namespace tracing::inline shipped {
namespace {

using faultline::otlp::AnyValue;

constexpr std::int64_t kSecond = 1'000'000'000;  // nanoseconds
constexpr std::uint32_t kMaxDays = 100'000;      // of a span's duration, so that its nanoseconds do not overflow

bool IsHexadecimal(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](unsigned char c) { return absl::ascii_isxdigit(c); });
}

template <class Number>
bool ParseAll(std::string_view text, Number& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc{} && end == text.data() + text.size();
}

std::string CamelCase(std::string_view snake_case) {
  std::string camel;
  bool upper = false;
  for (const char c : snake_case) {
    if (c == '_') {
      upper = true;
      continue;
    }
    camel += upper && c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
    upper = false;
  }
  return camel;
}

// Consumes a number of exactly `digits` digits, followed by `after`.
std::optional<int> TakeNumber(std::string_view& text, std::size_t digits, std::string_view after) {
  if (text.size() < digits + after.size()) return std::nullopt;
  int number = 0;
  for (const char c : text.substr(0, digits)) {
    if (c < '0' || c > '9') return std::nullopt;
    number = number * 10 + (c - '0');
  }
  if (text.substr(digits, after.size()) != after) return std::nullopt;
  text.remove_prefix(digits + after.size());
  return number;
}

// Consumes a decimal fraction and returns it in nanoseconds. Further digits are ignored.
std::int64_t TakeFraction(std::string_view& text) {
  if (!text.starts_with('.')) return 0;
  text.remove_prefix(1);
  std::int64_t nanos = 0;
  for (std::int64_t unit = 100'000'000; !text.empty() && text.front() >= '0' && text.front() <= '9'; unit /= 10) {
    nanos += unit * (text.front() - '0');
    text.remove_prefix(1);
  }
  return nanos;
}

std::optional<std::uint64_t> ParseTimestamp(const std::string& text) {
  absl::Time time;
  // Abseil would also take blanks, and the words for infinite times.
  if (text.empty() || !absl::ascii_isdigit(text.front()) || absl::ascii_isspace(text.back()) ||
      !absl::ParseTime(absl::RFC3339_full, text, &time, nullptr) ||
      time >= absl::FromUnixNanos(std::numeric_limits<std::int64_t>::max()))
    return std::nullopt;
  if (const std::size_t leap = text.find(":60."); leap != std::string::npos) {  // Abseil drops this fraction
    std::string_view fraction = std::string_view(text).substr(leap + 3);
    time += absl::Nanoseconds(TakeFraction(fraction));
  }
  return absl::ToUnixNanos(std::max(time, absl::UnixEpoch()));
}

constexpr __int128 kWrap = __int128{1} << 64;

// Reads a decimal number, quoted or not, and returns it times 1000. The result saturates at 2^100.
__int128 ReadThousandths(TraceReader& in) {
  const std::string number = in.Peek() == TraceReader::Kind::kString ? in.ReadString() : std::string(in.ReadNumber());
  const bool negative = number.starts_with('-');
  std::string digits = number.substr(negative ? 1 : 0);
  std::uint8_t exponent = 0;
  if (const std::size_t e = digits.find_first_of("eE"); e != digits.npos) {
    if (ParseAll(digits.substr(e + (digits[e + 1] == '+' ? 2 : 1)), exponent)) digits.resize(e);
  }
  const std::size_t point = std::min(digits.find('.'), digits.size());
  digits.erase(point, 1);
  if (digits.find_first_not_of("0123456789") != digits.npos) {
    in.Fail("want microseconds, got " + Quoted(number));
    return 0;
  }
  digits.resize(point + exponent + 3, '0');
  __int128 value = 0;
  for (const char digit : digits) value = std::min(value * 10 + (digit - '0'), __int128{1} << 100);
  return negative ? -value : value;
}

}  // namespace

std::optional<std::string_view> TraceReader::NextField() {
  while (const std::optional<std::string_view> key = NextKey()) {
    if (key->find('_') != key->npos && !RenameKey(CamelCase(*key))) return std::nullopt;
    if (Peek() != Kind::kNull) return Key();
    ReadNull();
  }
  return std::nullopt;
}

bool TraceReader::CountMessage() {
  if (messages_left_-- > 0) return true;
  Fail("too many messages; split the export");
  return false;
}

std::string TraceReader::ReadId(std::size_t size) {
  const std::string text = ReadString();
  if (std::optional<std::string> bytes = core::DecodeHex(text)) return *std::move(bytes);
  std::optional<std::string> bytes = base64_ids_ ? DecodeBase64(text) : std::nullopt;
  if (bytes && bytes->size() == size) return *std::move(bytes);
  Fail("want an id of hexadecimal digits, got " + Quoted(text));
  return "";
}

std::string TraceReader::ReadShortId(std::size_t size) {
  const std::string text = ReadString();
  const std::string_view digits = std::string_view(text).substr(text.starts_with("0x") ? 2 : 0);
  if (digits.size() > 2 * size || !IsHexadecimal(digits)) {
    Fail("want an id of at most " + std::to_string(2 * size) + " hexadecimal digits, got " + Quoted(text));
    return "";
  }
  if (digits.find_first_not_of('0') == digits.npos) return "";
  return *core::DecodeHex(std::string(2 * size - digits.size(), '0').append(digits));
}

std::uint64_t TraceReader::ReadMicroseconds() {
  const __int128 nanos = ReadThousandths(*this);
  return nanos == 0 ? 0 : static_cast<std::uint64_t>(std::clamp<__int128>(nanos, 1, kWrap - 1));
}

// The number may have wrapped as microseconds or as nanoseconds. Tools that use doubles round it to 2^64 or just above.
std::int64_t TraceReader::ReadSignedMicroseconds() {
  __int128 nanos = ReadThousandths(*this);
  for (const __int128 wrap : {kWrap * 1000, kWrap}) {
    if (nanos >= wrap / 2 && nanos < wrap + wrap / 1000) nanos = std::min<__int128>(nanos - wrap, -1);
  }
  return static_cast<std::int64_t>(std::clamp(nanos, -kWrap / 2, kWrap / 2 - 1));
}

std::uint64_t EndAfter(std::uint64_t start, std::int64_t duration) {
  return static_cast<std::uint64_t>(std::clamp<__int128>(__int128{start} + duration, 0, kWrap - 1));
}

std::uint64_t TraceReader::ReadElapsed() {
  const std::string text = ReadString();
  std::uint64_t nanos = 0;
  if (ParseAll(text, nanos)) return nanos;
  std::string_view rest = text;
  std::uint32_t days = 0;
  if (rest.find('.') < rest.find(':') && ParseAll(rest.substr(0, rest.find('.')), days)) {
    rest.remove_prefix(rest.find('.') + 1);
  }
  const auto hours = TakeNumber(rest, 2, ":");
  const auto minutes = TakeNumber(rest, 2, ":");
  const auto seconds = TakeNumber(rest, 2, "");
  const std::int64_t fraction = TakeFraction(rest);
  if (hours && minutes && seconds && rest.empty() && days <= kMaxDays) {
    return static_cast<std::uint64_t>((((std::int64_t{days} * 24 + *hours) * 60 + *minutes) * 60 + *seconds) * kSecond +
                                      fraction);
  }
  Fail("want a duration like \"00:00:00.5\", got " + Quoted(text));
  return 0;
}

std::uint64_t TraceReader::ReadTimestamp() {
  if (Peek() == Kind::kNumber) return ReadUint64();
  const std::string text = ReadString();
  std::uint64_t number = 0;
  if (ParseAll(text, number)) return number;
  const std::optional<std::uint64_t> nanos = ParseTimestamp(text);
  if (!nanos) Fail("want a time like \"2026-03-01T08:00:00.5Z\", got " + Quoted(text));
  return nanos.value_or(0);
}

void TraceReader::ReadPlainValue(AnyValue& value, int depth_left) {
  if (depth_left == 0) return Fail("nested too deep; at most " + std::to_string(Batch::kMaxValueDepth) + " values");
  switch (Peek()) {
    case Kind::kNull:
      return ReadNull();
    case Kind::kBool:
      return value.set_bool_value(ReadBool());
    case Kind::kNumber: {
      const std::string_view number = ReadNumber();
      std::int64_t whole = 0;
      if (ParseAll(number, whole)) return value.set_int_value(whole);
      double fraction = 0;
      static_cast<void>(ParseAll(number, fraction));  // an out-of-range number stays 0
      return value.set_double_value(fraction);
    }
    case Kind::kString:
      return value.set_string_value(ReadString());
    case Kind::kArray: {
      auto& values = *value.mutable_array_value();
      return ReadEach([&] { ReadPlainValue(*values.add_values(), depth_left - 1); });
    }
    case Kind::kObject: {
      auto& values = *value.mutable_kvlist_value();
      BeginObject();
      while (const auto key = NextKey()) {
        if (!CountMessage()) return;
        auto& pair = *values.add_values();
        pair.set_key(std::string(*key));
        ReadPlainValue(*pair.mutable_value(), depth_left - 1);
      }
      return;
    }
    case Kind::kNothing:
      return Skip();  // reports the error
  }
}

}  // namespace tracing::inline shipped
