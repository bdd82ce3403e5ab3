#include "protocols/core/params.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <span>

#include "absl/status/status.h"
#include "protocols/core/check.h"
#include "protocols/core/words.h"

namespace core {
namespace {

using Wide = unsigned __int128;

struct Unit {
  std::string_view name;
  std::uint64_t size;
};

// Ascending. "m" is a minute, never a milli or a metre. A year has 365 days, as in Prometheus.
constexpr std::uint64_t kDay = 86'400'000'000'000;
constexpr Unit kTimeUnits[] = {{"ns", 1},
                               {"us", 1'000},
                               {"ms", 1'000'000},
                               {"s", 1'000'000'000},
                               {"m", 60'000'000'000},
                               {"h", 3'600'000'000'000},
                               {"d", kDay},
                               {"y", 365 * kDay}};
constexpr Unit kShareUnits[] = {{"ppb", 1}, {"ppm", 1'000}, {"%", 10'000'000}};
constexpr Unit kRateUnits[] = {{"B/s", 1},          {"kB/s", 1'000},         {"KB/s", 1'000},
                               {"MB/s", 1'000'000}, {"GB/s", 1'000'000'000}, {"KiB/s", 1U << 10},
                               {"MiB/s", 1U << 20}, {"GiB/s", 1U << 30}};
// In bits per second. "mbps" is left out, because programs disagree on whether it counts bits or bytes.
constexpr Unit kBitRateUnits[] = {{"bit", 1},
                                  {"bps", 1},
                                  {"kbit", 1'000},
                                  {"Kbit", 1'000},
                                  {"kbps", 1'000},
                                  {"Kbps", 1'000},
                                  {"Mbit", 1'000'000},
                                  {"mbit", 1'000'000},
                                  {"Mbps", 1'000'000},
                                  {"Gbit", 1'000'000'000},
                                  {"gbit", 1'000'000'000},
                                  {"Gbps", 1'000'000'000}};
constexpr std::string_view kOfNumbers = "0123456789.";
constexpr std::uint64_t kWhole = 1'000'000'000;  // parts per billion
constexpr std::size_t kLongestEcho = 60;

absl::Status Want(std::string_view want, std::string_view got) {
  std::string shown(got.substr(0, kLongestEcho));
  if (got.size() > kLongestEcho) shown += "...";
  return absl::InvalidArgumentError("want " + std::string(want) + ", got \"" + shown + "\"");
}

bool IsDigit(char c) { return c >= '0' && c <= '9'; }

// The value of a digit below `base`, if it is one.
std::optional<unsigned> Digit(char c, unsigned base) {
  unsigned value = base;
  if (IsDigit(c)) value = static_cast<unsigned>(c - '0');
  if (c >= 'a' && c <= 'f') value = static_cast<unsigned>(c - 'a') + 10;
  if (c >= 'A' && c <= 'F') value = static_cast<unsigned>(c - 'A') + 10;
  if (value >= base) return std::nullopt;
  return value;
}

std::optional<std::uint64_t> Digits(std::string_view text, unsigned base) {
  if (text.empty()) return std::nullopt;
  std::uint64_t value = 0;
  for (const char c : text) {
    const std::optional<unsigned> digit = Digit(c, base);
    if (!digit) return std::nullopt;
    const Wide next = Wide{value} * base + *digit;
    if (next > std::numeric_limits<std::uint64_t>::max()) return std::nullopt;
    value = static_cast<std::uint64_t>(next);
  }
  return value;
}

// Multiplies a decimal number by `unit`: "1.5" and 1000 give 1500. Empty if the text is not a number, or the result is
// not an integer or exceeds `limit`.
std::optional<std::uint64_t> Scale(std::string_view number, std::uint64_t unit, std::uint64_t limit) {
  constexpr std::size_t kMostFractionDigits = 18;  // keeps the product within 128 bits
  const std::size_t point = number.find('.');
  const std::optional<std::uint64_t> whole = Digits(number.substr(0, point), 10);
  if (!whole) return std::nullopt;
  Wide total = Wide{*whole} * unit;
  if (point != std::string_view::npos) {
    const std::string_view fraction = number.substr(point + 1);
    const std::optional<std::uint64_t> digits = Digits(fraction, 10);
    if (!digits || fraction.size() > kMostFractionDigits) return std::nullopt;
    Wide divisor = 1;
    for (std::size_t i = 0; i < fraction.size(); ++i) divisor *= 10;
    const Wide part = Wide{*digits} * unit;
    if (part % divisor != 0) return std::nullopt;
    total += part / divisor;
  }
  if (total > limit) return std::nullopt;
  return static_cast<std::uint64_t>(total);
}

const Unit* FindUnit(std::string_view name, std::span<const Unit> units) {
  if (name == "\u00b5s" || name == "\u03bcs") name = "us";  // the micro sign, and the Greek letter
  const auto found = std::ranges::find(units, name, &Unit::name);
  return found == units.end() ? nullptr : &*found;
}

std::string_view LeadingUnit(std::string_view text) { return text.substr(0, text.find_first_of("0123456789. ")); }

// A number and its unit, with at most one space between them.
struct Amount {
  std::string_view number;
  const Unit* unit;  // null: unknown
};
Amount TakeAmount(std::string_view& text, std::span<const Unit> units) {
  const std::string_view number = text.substr(0, text.find_first_not_of(kOfNumbers));
  text.remove_prefix(number.size());
  if (text.starts_with(' ')) text.remove_prefix(1);
  const std::string_view unit = LeadingUnit(text);
  text.remove_prefix(unit.size());
  return {number, FindUnit(unit, units)};
}

std::optional<std::uint64_t> Quantity(std::string_view text, std::span<const Unit> units, std::uint64_t limit) {
  const Amount amount = TakeAmount(text, units);
  if (amount.unit == nullptr || !text.empty()) return std::nullopt;
  return Scale(amount.number, amount.unit->size, limit);
}

// Formats in this unit with as few digits as possible. Empty if the decimal expansion does not end.
std::optional<std::string> InUnit(std::uint64_t value, const Unit& unit) {
  std::string text = std::to_string(value / unit.size);
  std::uint64_t rest = value % unit.size;  // ten times the largest unit fits too
  if (rest != 0) text += '.';
  for (int digits = 0; rest != 0; ++digits) {
    if (digits == 18) return std::nullopt;
    rest *= 10;
    text += static_cast<char>('0' + static_cast<int>(rest / unit.size));
    rest %= unit.size;
  }
  return std::move(text.append(unit.name));
}

// "90s" or "1m30s". The units must descend, so that a mistyped range such as "1ms 10ms" is not read as a sum.
std::optional<std::uint64_t> Nanoseconds(std::string_view text) {
  constexpr auto kMost = static_cast<std::uint64_t>(std::numeric_limits<Duration::rep>::max());
  std::span<const Unit> units = kTimeUnits;
  for (std::uint64_t total = 0;;) {
    const Amount amount = TakeAmount(text, units);
    if (amount.unit == nullptr) return std::nullopt;
    const std::optional<std::uint64_t> part = Scale(amount.number, amount.unit->size, kMost - total);
    if (!part) return std::nullopt;
    total += *part;
    if (text.empty()) return total;
    if (text.starts_with(' ')) text.remove_prefix(1);
    units = {units.data(), amount.unit};
  }
}

// Whether a quantity that ends `word` continues in `next`: "5" and "ms", or "1m" and "30s".
bool ContinuesIn(std::string_view word, std::string_view next) {
  if (IsDigit(next.front())) return FindUnit(word.substr(word.find_last_of("0123456789 ") + 1), kTimeUnits) != nullptr;
  const std::string_view unit = LeadingUnit(next);
  return IsDigit(word.back()) && (FindUnit(unit, kTimeUnits) != nullptr || FindUnit(unit, kShareUnits) != nullptr);
}

}  // namespace

std::vector<std::string_view> SplitWords(std::string_view text) {
  std::vector<std::string_view> words;
  for (std::size_t begin = 0; (begin = text.find_first_not_of(' ', begin)) != std::string_view::npos;) {
    const std::string_view word = text.substr(begin, text.find(' ', begin) - begin);
    if (!words.empty() && ContinuesIn(words.back(), word)) {
      words.back() = {words.back().begin(), word.end()};
    } else {
      words.push_back(word);
    }
    begin += word.size();
  }
  return words;
}

absl::StatusOr<std::uint64_t> ParseCount(std::string_view text) {
  const bool hexadecimal = text.starts_with("0x") || text.starts_with("0X");
  const bool octal_looking = !hexadecimal && text.size() > 1 && text[0] == '0';
  const auto value = hexadecimal ? Digits(text.substr(2), 16) : Digits(text, 10);
  if (octal_looking || !value) return Want("a count below 2^64 such as \"7\" or \"0x1f\", without leading zeros", text);
  return *value;
}

absl::StatusOr<bool> ParseFlag(std::string_view text) {
  if (text == "true") return true;
  if (text == "false") return false;
  return Want("\"true\" or \"false\"", text);
}

absl::StatusOr<Duration> ParseDuration(std::string_view text) {
  const std::optional<std::uint64_t> value = Nanoseconds(text);
  if (!value) return Want("a duration such as \"5ms\" (units ns, us, ms, s, m, h, d, y)", text);
  return Duration(static_cast<Duration::rep>(*value));
}

absl::StatusOr<Between> ParseBetween(std::string_view text) {
  const std::size_t dots = text.find("..");
  const auto min = Nanoseconds(text.substr(0, dots));
  const auto max = dots == std::string_view::npos ? min : Nanoseconds(text.substr(dots + 2));
  if (!min || !max) return Want("\"5ms\" or \"1ms..10ms\" (units ns, us, ms, s, m, h, d, y)", text);
  if (*min > *max) return Want("the smaller end first, as in \"1ms..10ms\"", text);
  return Between{Duration(static_cast<Duration::rep>(*min)), Duration(static_cast<Duration::rep>(*max))};
}

absl::StatusOr<std::uint32_t> ParsePartsPerBillion(std::string_view text) {
  const auto value = Quantity(text, kShareUnits, kWhole);
  if (!value) return Want("a share of at most 100% such as \"0.1%\", \"200ppm\" or \"5ppb\"", text);
  return static_cast<std::uint32_t>(*value);
}

absl::StatusOr<std::uint64_t> ParseByteRate(std::string_view text) {
  constexpr std::uint64_t kMost = 1'000'000'000'000;
  const std::string_view in_bits = text.ends_with("bit/s") ? text.substr(0, text.size() - 2) : text;
  const std::uint64_t bits = Quantity(in_bits, kBitRateUnits, 8 * kMost).value_or(0);
  const std::uint64_t bytes = Quantity(text, kRateUnits, kMost).value_or(bits / 8);
  if (bytes == 0)
    return Want(R"(a rate such as "500kB/s" or "100Mbit" (units B/s to GB/s, kbit to Gbit, kbps to Gbps))", text);
  return bytes;
}

absl::StatusOr<ShareBetween> ParseShareBetween(std::string_view text) {
  const std::size_t dots = text.find("..");
  const auto min = Quantity(text.substr(0, dots), kShareUnits, kWhole);
  const auto max = dots == std::string_view::npos ? min : Quantity(text.substr(dots + 2), kShareUnits, kWhole);
  if (!min || !max) return Want("\"5%\" or \"0%..5%\" (units %, ppm, ppb; at most 100%)", text);
  if (*min > *max) return Want("the smaller end first, as in \"0%..5%\"", text);
  return ShareBetween{static_cast<std::uint32_t>(*min), static_cast<std::uint32_t>(*max)};
}

std::string FormatDuration(Duration duration) {
  const auto value = static_cast<std::uint64_t>(duration.count());
  if (value == 0) return "0s";
  std::string best = std::to_string(value) + "ns";
  for (const Unit& unit : kTimeUnits) {
    // Times up to a day also go into files for other programs, and Go knows no days.
    if (unit.size > value || (unit.size == kDay && value == kDay)) break;
    const std::optional<std::string> text = InUnit(value, unit);
    if (text && text->size() < best.size()) best = *text;
  }
  return best;
}

std::string FormatBetween(const Between& between) {
  if (between.min == between.max) return FormatDuration(between.min);
  return FormatDuration(between.min) + ".." + FormatDuration(between.max);
}

std::string FormatPartsPerBillion(std::uint32_t parts) {
  if (parts == 0) return "0%";
  std::string best = std::to_string(parts) + "ppb";
  for (const Unit& unit : kShareUnits) {
    const std::optional<std::string> text = InUnit(parts, unit);
    if (text && text->size() < best.size()) best = *text;
  }
  return best;
}

std::string FormatPartsPerBillion(std::uint32_t parts, std::string_view unit) {
  for (const Unit& known : kShareUnits) {
    if (known.name == unit) return InUnit(parts, known).value();
  }
  CHECK(false && "the unit of a share");
}

}  // namespace core
