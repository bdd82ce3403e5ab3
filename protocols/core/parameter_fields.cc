#include "protocols/core/parameter_fields.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "protocols/core/support/nearest.h"

namespace core::parameters {
namespace {

// Protocols add and multiply their durations, which must not overflow.
absl::Status CheckLengths(const core::Between& lengths, std::string_view text) {
  if (lengths.min.count() == 0) return absl::InvalidArgumentError("want more than 0");
  if (lengths.max <= std::chrono::hours(1000)) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat("want at most 1000h, got \"", std::string(text), "\""));
}

}  // namespace

absl::Status ParseInto(std::string_view text, core::Between& into) {
  const auto value = core::ParseBetween(text);
  absl::Status status = value.ok() ? CheckLengths(*value, text) : value.status();
  if (status.ok()) into = *value;
  return status;
}
absl::Status ParseInto(std::string_view text, core::Duration& into) {
  const auto value = core::ParseDuration(text);
  absl::Status status = value.ok() ? CheckLengths({*value, *value}, text) : value.status();
  if (status.ok()) into = *value;
  return status;
}
absl::Status ParseInto(std::string_view text, std::uint32_t& into) {
  auto value = core::ParseCount(text);
  if (value.ok() && (*value == 0 || *value > 1'000'000)) return absl::InvalidArgumentError("want 1 to 1000000");
  if (value.ok()) into = static_cast<std::uint32_t>(*value);
  return value.status();
}
absl::Status ParseInto(std::string_view text, std::optional<std::uint32_t>& into) {
  if (text == "none") {
    into.reset();
    return absl::OkStatus();
  }
  std::uint32_t value = 0;
  absl::Status status = ParseInto(text, value);
  if (status.ok()) into = value;
  return status;
}
std::string Format(const core::Between& value) { return core::FormatBetween(value); }
std::string Format(core::Duration value) { return core::FormatDuration(value); }
std::string Format(std::uint32_t value) { return std::to_string(value); }
std::string Format(std::optional<std::uint32_t> value) { return value ? std::to_string(*value) : "none"; }

std::string FormatWord(const core::internal::EnumNames& names, long long value) {
  std::string name, word;
  core::internal::AppendEnum(name, names, value);
  for (const char c : name) {
    const bool capital = c >= 'A' && c <= 'Z';
    if (capital && !word.empty()) word += '_';
    word += capital ? static_cast<char>(c - 'A' + 'a') : c;
  }
  return word;
}
std::vector<std::string> WordsOf(const core::internal::EnumNames& names) {
  std::vector<std::string> words;
  for (std::size_t value = 0; value < names.size() && !names[value].empty(); ++value) {
    words.push_back(FormatWord(names, static_cast<long long>(value)));
  }
  return words;
}

absl::Status ParseWord(std::string_view text, const core::internal::EnumNames& names, std::size_t& value) {
  const std::vector<std::string> words = WordsOf(names);
  const auto found = std::find(words.begin(), words.end(), text);
  if (found == words.end()) {
    return absl::InvalidArgumentError(absl::StrCat("want one of ", absl::StrJoin(words, ", "), ", got \"",
                                                   std::string(text), "\"", core::DidYouMean(text, words)));
  }
  value = static_cast<std::size_t>(found - words.begin());
  return absl::OkStatus();
}

void AddField(ParameterFields& fields, std::string_view name, std::string_view help, std::ptrdiff_t offset,
              decltype(ParameterField::parse) parse, decltype(ParameterField::format) format,
              const core::internal::EnumNames* names) {
  fields.push_back({std::string(name), std::string(help), offset, parse, format, names});
}

absl::Status SetParameter(const ParameterFields& fields, const core::Parameter& parameter, void* config) {
  for (const ParameterField& field : fields) {
    if (field.name == parameter.key) return field.parse(parameter.value, static_cast<char*>(config) + field.offset);
  }
  return absl::InvalidArgumentError(absl::StrCat("no parameter \"", parameter.key, "\""));
}

absl::Status SetParameters(const ParameterFields& fields, const std::vector<core::Parameter>& given, void* config) {
  for (const core::Parameter& parameter : given) {
    if (absl::Status status = SetParameter(fields, parameter, config); !status.ok()) {
      return absl::InvalidArgumentError(absl::StrCat("cluster.config.", parameter.key, ": ", status.message()));
    }
  }
  return absl::OkStatus();
}

std::vector<core::Parameter> WriteParameters(const ParameterFields& fields, const void* config) {
  std::vector<core::Parameter> written;
  for (const ParameterField& field : fields) {
    written.push_back({field.name, field.format(static_cast<const char*>(config) + field.offset)});
  }
  return written;
}

}  // namespace core::parameters
