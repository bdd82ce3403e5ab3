#include "tools/inputs/collector_config/findings.h"

#include <algorithm>
#include <charconv>
#include <chrono>

#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "protocols/core/params.h"
#include "scenarios/format/printable.h"

namespace tools::importing {
namespace {

std::optional<std::uint64_t> ParseDigits(std::string_view text, int base) {
  std::uint64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value, base);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

// Go's YAML reader allows underscores, and takes 010 for 8.
std::string InBaseTen(std::string text) {
  std::erase(text, '_');
  if (text.starts_with('+')) text.erase(0, 1);
  if (text.size() < 2 || text[0] != '0') return text;
  const int base = text[1] == 'x' ? 16 : text[1] == 'b' ? 2 : 8;
  const auto value = ParseDigits(text.substr(base != 8 || text[1] == 'o' ? 2 : 1), base);
  return value ? std::to_string(*value) : text;
}

}  // namespace

void Findings::Note(std::vector<ImportNote>& list, const YamlKey& where, const std::string& plain, unsigned risks,
                    const std::string& option) {
  const std::string text = option.empty() ? plain : plain + " (" + option + ")";
  constexpr std::size_t kMostNotes = 2000;
  if (list.size() == kMostNotes) return Error({}, "more than 2000 notes: import fewer files");
  for (const ImportNote& old : list) {
    if (old.where.line == where.line && old.where.key == where.key && old.where.file == where.file &&
        old.tier == tier && old.text == text)
      return;
  }
  list.push_back({tier, where, scenarios::Printable(text), risks, scenarios::Printable(plain)});
}

void Findings::Error(const YamlKey& where, const std::string& text) {
  constexpr std::size_t kMostErrors = 50;
  const std::string line = NoteText({"", where, text});
  if (errors_.size() < kMostErrors && std::count(errors_.begin(), errors_.end(), line) == 0) errors_.push_back(line);
}

absl::Status Findings::status() const {
  return ok() ? absl::OkStatus() : absl::InvalidArgumentError(absl::StrJoin(errors_, "\n"));
}

bool Findings::Has(const Cursor& at, Yaml::Kind kind, const std::string& wanted) {
  if (!at.set()) return false;
  if (!at.Is(kind)) {
    Error(at.where, at.Is(Yaml::Kind::kUnknown) ? at.value->text : "want " + wanted);
    return false;
  }
  if (!at.value->defaulted.empty())
    Assumed(at.where, "the variable's default", "--env " + at.value->defaulted + "=VALUE");
  return true;
}

std::optional<std::uint64_t> Findings::Number(const Cursor& at, int decimals) {
  if (!Has(at, Yaml::Kind::kScalar, "a number")) return std::nullopt;
  const auto number = ParseScaled(InBaseTen(at.text()), decimals);
  if (number && !at.value->quoted) return number;
  Error(at.where, number ? "want a number without quotes" : "want a number, at least 0");
  return std::nullopt;
}

std::optional<std::uint64_t> Findings::Count(const Cursor& at) { return Number(at, 0); }

std::optional<std::string> Findings::Decimal(const Cursor& at) {
  constexpr std::uint64_t kOne = 1'000'000;
  const auto millionths = Number(at, 6);
  if (!millionths) return std::nullopt;
  std::string fraction = std::to_string(kOne + *millionths % kOne).substr(1);
  fraction.erase(fraction.find_last_not_of('0') + 1);
  return std::to_string(*millionths / kOne) + (fraction.empty() ? "" : "." + fraction);
}

std::optional<core::Duration> Findings::Time(const Cursor& at) {
  const std::string wanted = "a duration such as 5s or 1m30s";
  if (!Has(at, Yaml::Kind::kScalar, wanted)) return std::nullopt;
  const bool bare = at.text() == "0" || (!at.value->quoted && ParseDigits(at.text(), 10));
  if (bare && at.text() != "0") Assumed(at.where, "nanoseconds, as the Collector reads a duration without a unit");
  const auto time = ParseGoDuration(at.text() + (bare ? "ns" : ""));
  if (!time) Error(at.where, "want " + wanted);
  return time;
}

std::optional<bool> Findings::Flag(const Cursor& at) {
  if (!Has(at, Yaml::Kind::kScalar, "true or false")) return std::nullopt;
  const bool on = Among(at.text(), "true True TRUE");
  if (!at.value->quoted && (on || Among(at.text(), "false False FALSE"))) return on;
  Error(at.where, "want true or false, without quotes");
  return std::nullopt;
}

std::optional<std::string> Findings::Word(const Cursor& at, std::string_view words) {
  const std::string wanted = "one of " + Commas(SplitWords(words));
  if (!Has(at, Yaml::Kind::kScalar, wanted) || at.text().empty()) return std::nullopt;
  if (Among(at.text(), words)) return at.text();
  Error(at.where, "want " + wanted);
  return std::nullopt;
}

std::vector<Cursor> Findings::List(const Cursor& at) {
  constexpr std::size_t kMostElements = 500;
  // The Collector takes a string for a list of one (confmap/internal/decoder.go).
  if (!at.text().empty()) return {at};
  if (!Has(at, Yaml::Kind::kList, "a list")) return {};
  if (at.value->children.size() <= kMostElements) return at.Children();
  Error(at.where, "want at most 500 elements");
  return {};
}

std::vector<Cursor> Findings::Map(const Cursor& at) {
  return Has(at, Yaml::Kind::kMap, "a map, with a blank after each colon") ? at.Children() : std::vector<Cursor>{};
}

std::vector<std::string> SplitWords(std::string_view words) {
  return absl::StrSplit(std::string(words), ' ', absl::SkipEmpty());
}

bool Among(std::string_view word, std::string_view words) {
  const std::vector<std::string> all = SplitWords(words);
  return std::find(all.begin(), all.end(), word) != all.end();
}

std::string Commas(const std::vector<std::string>& names) { return absl::StrJoin(names, ", "); }

std::optional<std::string> OptionFor(const std::vector<std::string>& options, const std::string& name) {
  std::optional<std::string> own, common;
  for (const std::string& option : options) {
    if (option.starts_with(name + "=")) own = option.substr(name.size() + 1);
    if (option.find('=') == std::string::npos) common = option;
  }
  return own ? own : common;
}

void CheckOptionNames(const std::string& option, const std::vector<std::string>& options,
                      const std::vector<std::string>& names, Findings& findings) {
  for (const std::string& typed : options) {
    const std::string name = typed.substr(0, typed.find('='));
    if (name == typed || std::count(names.begin(), names.end(), name) > 0) continue;
    findings.Error({.key = option}, "\"" + SafeName(name) + "\" is unknown; it applies to " +
                                        (names.empty() ? "nothing here" : Commas(names)));
  }
}

std::optional<std::uint64_t> ParseScaled(const std::string& text, int decimals) {
  constexpr int kLongest = 40;
  const std::size_t mark = text.find_first_of("eE");
  int exponent = 0;
  if (mark != std::string::npos && !absl::SimpleAtoi(text.substr(mark + 1), &exponent)) return std::nullopt;
  if (text.size() > kLongest || exponent > kLongest || exponent < -kLongest) return std::nullopt;
  std::string digits = text.substr(0, mark);
  const std::size_t point = std::min(digits.find('.'), digits.size());
  digits.erase(point, 1);
  if (digits.empty() || digits.find_first_not_of("0123456789") != std::string::npos) return std::nullopt;
  digits.resize(static_cast<std::size_t>(std::max(0, static_cast<int>(point) + exponent + decimals)), '0');
  return ParseDigits("0" + digits, 10);
}

std::optional<std::uint64_t> ParseQuantity(std::string text) {
  constexpr std::uint64_t kMostThousandths = std::uint64_t{1000} << 50;
  if (text.ends_with('B')) text.pop_back();
  const std::uint64_t step = text.ends_with('i') ? 1024 : 1000;
  if (step == 1024) text.pop_back();
  if (text.empty()) return std::nullopt;
  const std::size_t power = std::string_view("KMGT").find(text.back() == 'k' ? 'K' : text.back()) + 1;
  if (power > 0) text.pop_back();
  std::uint64_t unit = 1;
  for (std::size_t i = 0; i < power; ++i) unit *= step;
  const std::optional<std::uint64_t> thousandths = ParseScaled(text, 3);
  if (!thousandths || *thousandths > kMostThousandths / unit) return std::nullopt;
  return *thousandths * unit / 1000;
}

std::optional<core::Duration> ParseGoDuration(const std::string& text) {
  constexpr const char* kDigits = "0123456789.";
  constexpr core::Duration kLongest = std::chrono::hours(24 * 3650);
  if (text.empty() || text.size() > 100 || text.find_first_of(" dy") != std::string::npos) return std::nullopt;
  core::Duration sum{};
  for (std::string rest = absl::StrReplaceAll(text, {{"µ", "u"}, {"μ", "u"}}); !rest.empty();) {
    const std::size_t end = rest.find_first_of(kDigits, rest.find_first_not_of(kDigits));
    const auto part = core::ParseDuration((rest[0] == '.' ? "0" : "") + rest.substr(0, end));
    if (!part.ok() || *part > kLongest - sum) return std::nullopt;
    sum += *part;
    rest.erase(0, end);
  }
  return sum;
}

}  // namespace tools::importing
