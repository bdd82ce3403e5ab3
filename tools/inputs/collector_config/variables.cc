#include "tools/inputs/collector_config/variables.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"

namespace tools::importing {
namespace {

struct VariableUse {
  std::size_t at, size;
};

// Finds the innermost of the first reference. As in the Collector, an escaped reference ends the search.
std::optional<VariableUse> FirstUse(const std::string& text) {
  const std::size_t close = text.find('}', text.find("${"));
  if (close == std::string::npos) return std::nullopt;
  const std::size_t open = text.rfind("${", close);
  std::size_t dollars = 0;
  while (dollars < open && text[open - dollars - 1] == '$') ++dollars;
  if (dollars % 2 == 1) return std::nullopt;
  return VariableUse{open, close + 1 - open};
}

void MakeUnknown(Yaml& value, std::string advice) {
  value.kind = Yaml::Kind::kUnknown;
  value.text = std::move(advice);
}

// `unset` gets the name of the first variable without a value.
void Replace(Yaml& value, VariableUse use, const Variables& variables, std::string& unset) {
  std::string inside = value.text.substr(use.at + 2, use.size - 3);
  if (inside.starts_with("env:")) {
    inside.erase(0, 4);
  } else if (inside.find(':') != std::string::npos) {
    return MakeUnknown(value, "only ${env:NAME}, ${env:NAME:-default} and ${NAME} are read: write the value here");
  }
  const std::size_t separator = inside.find(":-");
  const std::string name = inside.substr(0, separator);
  if (!IsVariableName(name)) return MakeUnknown(value, "a variable's name may have only letters, digits and _");
  if (const auto found = variables.find(name); found != variables.end()) {
    value.text.replace(use.at, use.size, found->second);
  } else if (separator != std::string::npos) {
    value.text.replace(use.at, use.size, inside.substr(separator + 2));
    value.defaulted = name;
  } else {
    value.text.erase(use.at, use.size);
    value.known_prefix = unset.empty() ? use.at : std::min(value.known_prefix, use.at);
    if (unset.empty()) unset = name;
  }
}

void MarkSubstituted(Yaml& value, const std::string& defaulted) {
  value.substituted = true;
  value.defaulted = defaulted;
  for (Yaml& child : value.children) MarkSubstituted(child, defaulted);
}

// A reference that is the whole value gets its type from YAML, even between quotes.
void Retype(Yaml& value, YamlParser& parser) {
  absl::StatusOr<Yaml> typed = parser.ParseScalar(value);
  if (!typed.ok() || typed->quoted) return;
  MarkSubstituted(*typed, value.defaulted);
  typed->key = value.key;
  value = *std::move(typed);
}

}  // namespace

bool IsVariableName(const std::string& name) {
  return !name.empty() && name.size() <= 200 && !absl::ascii_isdigit(name[0]) &&
         std::all_of(name.begin(), name.end(), [](unsigned char c) { return absl::ascii_isalnum(c) || c == '_'; });
}

void Substitute(Yaml& config, const Variables& variables, YamlParser& parser) {
  constexpr int kMostReplacements = 1000;
  for (Yaml& child : config.children) Substitute(child, variables, parser);
  if (config.kind != Yaml::Kind::kScalar) return;
  if (config.text.find("{{") != std::string::npos) return MakeUnknown(config, kTemplateAdvice);
  bool whole = false;
  std::string unset;
  for (int count = 0; const std::optional<VariableUse> use = FirstUse(config.text); ++count) {
    whole = whole || use->size == config.text.size();
    config.substituted = config.quoted = true;
    Replace(config, *use, variables, unset);
    if (config.kind == Yaml::Kind::kUnknown) return;
    if (count == kMostReplacements || !parser.Afford(config.text.size()))
      return MakeUnknown(config, "its variables refer to themselves, or expand to too much text");
  }
  config.text = absl::StrReplaceAll(config.text, {{"$$", "$"}});
  if (!unset.empty()) {
    config.known_part = config.text;
    return MakeUnknown(config, "needs a variable: add --env " + unset + "=VALUE");
  }
  if (whole) Retype(config, parser);
}

}  // namespace tools::importing
