// Findings: collects the notes and errors of an import, and reads typed values as the Collector does.
//
// An error never quotes a value, because any value may be a misplaced secret.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/core/types.h"
#include "tools/inputs/collector_config/import.h"
#include "tools/inputs/collector_config/yaml.h"

namespace tools::importing {

class Findings {
 public:
  Imported result;
  std::string tier;  // the subject of the next notes

  void Modelled(const YamlKey& where, const std::string& text) { Note(result.modelled, where, text); }
  void Ignored(const YamlKey& where, const std::string& text) { Note(result.ignored, where, text); }
  void NotModelled(const YamlKey& where, const std::string& text, unsigned risks = kRiskWithoutFault | kRiskOfFalseLoad,
                   const std::string& option = "") {
    Note(result.not_modelled, where, text, risks, option);
  }
  // `option` changes the assumption, and follows the text in parentheses.
  void Assumed(const YamlKey& where, const std::string& text, const std::string& option = "") {
    Note(result.assumed, where, text, kNoRisk, option);
  }
  void AssumedInField(const std::string& field, const std::string& text) {
    const std::size_t before = result.assumed.size();
    Assumed({}, text, "the scenario's " + field);
    if (result.assumed.size() > before) result.assumed.back().field = field;
  }
  void Error(const YamlKey& where, const std::string& text);
  void Error(const absl::Status& status) { Error({}, std::string(status.message())); }

  [[nodiscard]] bool ok() const { return errors_.empty(); }
  [[nodiscard]] absl::Status status() const;

  // Each returns nothing for an absent or null value, and after an error.
  std::optional<std::uint64_t> Count(const Cursor& at);
  std::optional<std::string> Decimal(const Cursor& at);
  std::optional<core::Duration> Time(const Cursor& at);
  std::optional<bool> Flag(const Cursor& at);
  std::optional<std::string> Word(const Cursor& at, std::string_view words);
  std::vector<Cursor> List(const Cursor& at);
  std::vector<Cursor> Map(const Cursor& at);
  // Whether the value is set and of this kind. Another kind is an error, which names the `wanted` one.
  bool Has(const Cursor& at, Yaml::Kind kind, const std::string& wanted);

 private:
  void Note(std::vector<ImportNote>& list, const YamlKey& where, const std::string& plain, unsigned risks = kNoRisk,
            const std::string& option = "");
  std::optional<std::uint64_t> Number(const Cursor& at, int decimals);

  std::vector<std::string> errors_;
};

// A list of words is one string with blanks between them.
std::vector<std::string> SplitWords(std::string_view words);
bool Among(std::string_view word, std::string_view words);
std::string Commas(const std::vector<std::string>& names);

// The value for `name` among options of the form NAME=VALUE or, for all names, VALUE.
std::optional<std::string> OptionFor(const std::vector<std::string>& options, const std::string& name);
// Reports each NAME that is not one of `names`.
void CheckOptionNames(const std::string& option, const std::vector<std::string>& options,
                      const std::vector<std::string>& names, Findings& findings);

// Reads "1.5" or "1e3", times 10 to the power of `decimals` and rounded down.
std::optional<std::uint64_t> ParseScaled(const std::string& text, int decimals);
// Reads a quantity of Kubernetes, such as "512Mi", "1.5Gi" or "2G". At most 1 PiB.
std::optional<std::uint64_t> ParseQuantity(std::string text);
// Go's syntax, such as "1m30s". At most 10 years.
std::optional<core::Duration> ParseGoDuration(const std::string& text);

}  // namespace tools::importing
