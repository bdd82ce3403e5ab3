// A YAML document as a plain tree, in which aliases are expanded and each value knows its file and line.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/inputs/collector_config/import.h"

namespace tools::importing {

inline constexpr std::size_t kMostYamlBytes = 1 << 20;
inline constexpr std::size_t kMostDepth = 64;
inline constexpr const char* kTemplateAdvice = "has a Helm template: import the output of `helm template`";

struct Yaml {
  // kUnknown: the value depends on a variable or a template.
  enum class Kind : std::uint8_t { kNull, kScalar, kList, kMap, kUnknown };

  Kind kind = Kind::kNull;
  std::string key{};             // in the map around it
  std::string text{};            // of a scalar; for kUnknown, the advice to the user
  std::vector<Yaml> children{};  // those of a map are sorted by key
  std::string_view file{};
  int line = 0;                  // of its key, if it has one; 0: the value is in no file
  int block_line = 0;            // the line of the `|` of a literal block; 0: another style
  bool quoted = false;           // so it is neither a number nor a flag
  bool substituted = false;      // the text came from a variable, so it must not be shown
  std::string defaulted{};       // a variable whose default is in the text
  std::string known_part{};      // for kUnknown: the text without its unset variables
  std::size_t known_prefix = 0;  // how much of that comes before the first of them

  [[nodiscard]] const Yaml* Find(std::string_view name) const;
  // Adds a null value if the map lacks the key.
  Yaml& Entry(const std::string& name);
  // The memory that a copy takes.
  [[nodiscard]] std::size_t Bytes() const;
};

// Maps are merged. Any other value of `over`, even null, replaces that of `base` (the Collector's confmap, Merge).
void MergeYaml(Yaml& base, const Yaml& over);

// All texts of one import share a parser, and with it a limit on memory.
class YamlParser {
 public:
  // The trees refer to `file`.
  absl::StatusOr<std::vector<Yaml>> ParseFile(const std::string& text, std::string_view file);
  // Parses the text of a scalar, such as a ConfigMap's value. Lines are those of the scalar's file.
  absl::StatusOr<Yaml> ParseScalar(const Yaml& scalar);
  // Whether the limit allows `bytes` more.
  bool Afford(std::size_t bytes) { return (used_ += bytes) <= kMostBytes; }

  std::vector<YamlKey> repeated_keys;

 private:
  static constexpr std::size_t kMostBytes = 64 << 20;
  std::size_t used_ = 0;
};

// A position in a tree. It need not exist, so `root["a"]["b"]` is always valid.
struct Cursor {
  const Yaml* value = nullptr;
  YamlKey where{};

  static Cursor Root(const Yaml& root, std::string key = "");
  // Everything below an unknown value is that value.
  Cursor operator[](std::string_view name) const;
  // The elements of a list, or the values of a map.
  [[nodiscard]] std::vector<Cursor> Children() const;

  [[nodiscard]] bool Is(Yaml::Kind kind) const { return value != nullptr && value->kind == kind; }
  [[nodiscard]] bool exists() const { return value != nullptr; }
  [[nodiscard]] bool set() const { return exists() && !Is(Yaml::Kind::kNull); }
  // Empty unless it is a scalar.
  [[nodiscard]] std::string text() const { return Is(Yaml::Kind::kScalar) ? value->text : ""; }
};

// Returns `name` if it has the form of a key or a component's id, and otherwise "?". A missing blank after a colon
// makes a password part of a key.
std::string SafeName(std::string_view name);

}  // namespace tools::importing
