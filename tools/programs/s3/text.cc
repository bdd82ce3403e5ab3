#include "tools/programs/s3/text.h"

#include <algorithm>
#include <charconv>

#include "absl/strings/ascii.h"
#include "absl/time/time.h"

namespace tools::programs::s3 {
namespace {

constexpr const char* kHttpDate = "%a, %d %b %Y %H:%M:%S GMT";  // RFC 9110 §5.6.7

}  // namespace

std::string_view Take(std::string_view separator, std::string_view& text) {
  const std::string_view first = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(first.size() + separator.size(), text.size()));
  return first;
}

std::string_view Trim(std::string_view text, std::string_view padding) {
  text.remove_prefix(std::min(text.find_first_not_of(padding), text.size()));
  return text.substr(0, text.find_last_not_of(padding) + 1);
}

std::optional<std::uint64_t> ReadNumber(std::string_view digits, int base) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), number, base);
  return error == std::errc{} && end == digits.data() + digits.size() ? std::optional(number) : std::nullopt;
}

std::string UrlEncode(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789ABCDEF", kPlain = "-._~/";
  std::string encoded;
  for (const char letter : text) {
    const auto byte = static_cast<unsigned char>(letter);
    const bool is_plain = absl::ascii_isalnum(byte) || kPlain.find(letter) != std::string_view::npos;
    encoded += is_plain ? std::string{letter} : std::string{'%', kDigits[byte / 16], kDigits[byte % 16]};
  }
  return encoded;
}

std::optional<std::string> UrlDecode(std::string_view text) {
  if (text.ends_with('%')) return std::nullopt;
  std::string decoded(Take("%", text));
  while (!text.empty()) {
    const std::optional<std::uint64_t> byte = ReadNumber(text.substr(0, 2), 16);
    if (!byte || text.size() < 2) return std::nullopt;
    text.remove_prefix(2);
    decoded.append(1, static_cast<char>(*byte)).append(Take("%", text));
  }
  return decoded;
}

std::string IsoDate(core::Duration time) {
  return absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ", absl::FromUnixNanos(time.count()), absl::UTCTimeZone());
}

std::string HttpDate(core::Duration time) {
  return absl::FormatTime(kHttpDate, absl::FromUnixNanos(time.count()), absl::UTCTimeZone());
}

std::optional<core::Duration> ReadHttpDate(std::string_view text) {
  absl::Time time;
  if (!absl::ParseTime(kHttpDate, std::string(text), &time, nullptr)) return std::nullopt;
  return core::Duration(absl::ToUnixNanos(time));
}

}  // namespace tools::programs::s3
