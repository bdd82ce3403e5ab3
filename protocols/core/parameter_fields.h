// Parameters: the fields of a protocol's configuration that can be set by name.
//
// A configuration's ForEachParameter is called once, to build a table. The functions that read and write
// parameters walk that table, so they are not compiled again for each protocol.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "absl/status/status.h"
#include "protocols/core/params.h"
#include "protocols/core/text.h"
#include "protocols/core/types.h"

namespace core::parameters {

// On error, `into` is unchanged.
absl::Status ParseInto(std::string_view text, core::Between& into);
absl::Status ParseInto(std::string_view text, core::Duration& into);
absl::Status ParseInto(std::string_view text, std::uint32_t& into);
absl::Status ParseInto(std::string_view text, std::optional<std::uint32_t>& into);  // a count, or "none"
std::string Format(const core::Between& value);
std::string Format(core::Duration value);
std::string Format(std::uint32_t value);
std::string Format(std::optional<std::uint32_t> value);

// An enumeration's value is a word: "strong" for kStrong, "read_only" for kReadOnly.
template <class E>
concept Enumeration = std::is_enum_v<E>;
std::vector<std::string> WordsOf(const core::internal::EnumNames& names);
std::string FormatWord(const core::internal::EnumNames& names, long long value);  // the number, if it has no name
absl::Status ParseWord(std::string_view text, const core::internal::EnumNames& names, std::size_t& value);
template <Enumeration E>
std::string Format(E value) {
  return FormatWord(core::internal::kNamesOf<E>, static_cast<long long>(value));
}
template <Enumeration E>
absl::Status ParseInto(std::string_view text, E& into) {
  auto value = static_cast<std::size_t>(into);
  absl::Status status = ParseWord(text, core::internal::kNamesOf<E>, value);
  into = static_cast<E>(value);
  return status;
}

// One type-erased parameter, with its offset in the configuration.
struct ParameterField {
  std::string name, help;
  std::ptrdiff_t offset;
  absl::Status (*parse)(std::string_view text, void* value);
  std::string (*format)(const void* value);
  const core::internal::EnumNames* names;  // null: not an enumeration
};
using ParameterFields = std::vector<ParameterField>;
void AddField(ParameterFields& fields, std::string_view name, std::string_view help, std::ptrdiff_t offset,
              decltype(ParameterField::parse) parse, decltype(ParameterField::format) format,
              const core::internal::EnumNames* names);

template <class T>
absl::Status ParseAt(std::string_view text, void* value) {
  return ParseInto(text, *static_cast<T*>(value));
}
template <class T>
std::string FormatAt(const void* value) {
  return Format(*static_cast<const T*>(value));
}
template <class T>
constexpr const core::internal::EnumNames* NamesOf() {
  if constexpr (Enumeration<T>) return &core::internal::kNamesOf<T>;
  return nullptr;
}

template <class Config>
[[gnu::cold, gnu::noinline]] const ParameterFields& ParameterFieldsOf() {
  static const ParameterFields fields = [] {
    ParameterFields made;
    const Config config;
    Config::ForEachParameter([&](std::string_view name, auto member, std::string_view help) {
      using T = std::remove_cvref_t<decltype(config.*member)>;
      const auto offset = reinterpret_cast<std::intptr_t>(&(config.*member)) - reinterpret_cast<std::intptr_t>(&config);
      AddField(made, name, help, offset, &ParseAt<T>, &FormatAt<T>, NamesOf<T>());
    });
    return made;
  }();
  return fields;
}

// `config` must have the type that `fields` describes.
absl::Status SetParameter(const ParameterFields& fields, const core::Parameter& parameter, void* config);
// Sets the parameters that a scenario gives. An error names the parameter's path in the scenario.
absl::Status SetParameters(const ParameterFields& fields, const std::vector<core::Parameter>& given, void* config);
std::vector<core::Parameter> WriteParameters(const ParameterFields& fields, const void* config);

template <class Config>
absl::Status SetParameter(const core::Parameter& parameter, Config& config) {
  return SetParameter(ParameterFieldsOf<Config>(), parameter, &config);
}

}  // namespace core::parameters
