// FieldReader: parses the fields of a scenario one by one and collects their errors.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/strings/str_join.h"
#include "protocols/core/params.h"
#include "scenarios/format/text.h"

namespace scenarios {

class FieldReader {
 public:
  static constexpr core::Duration kLongest = std::chrono::hours(24);

  // `prefix` is the path of the scenario within its file.
  FieldReader(const Locations& where, std::string prefix) : where_(where), prefix_(std::move(prefix)) {}

  absl::Status status() const {
    return problems_.empty() ? absl::OkStatus() : absl::InvalidArgumentError(absl::StrJoin(problems_, "\n"));
  }
  static std::string Element(const std::string& list, int index) { return list + "[" + std::to_string(index) + "]"; }

  void Problem(const std::string& path, const std::string& problem) {
    if (problems_.size() < kMostProblems) problems_.push_back(where_.Error(prefix_ + path, problem));
  }

  // If `text` is empty, `to` keeps its default.
  template <class T, class Parse>
  void Read(const std::string& path, const std::string& text, Parse parse, T& to) {
    if (text.empty()) return;
    const absl::StatusOr<T> value = parse(text);
    if (!value.ok()) return Problem(path, std::string(value.status().message()));
    to = *value;
    if constexpr (std::is_same_v<T, core::Duration>) CheckLength(path, text, to);
    if constexpr (std::is_same_v<T, core::Between>) CheckLength(path, text, to.max);
  }
  void CheckLength(const std::string& path, const std::string& text, core::Duration longest) {
    if (longest > kLongest) Problem(path, "want at most 24h, got \"" + text + "\"");
  }
  // If `value` is 0, `to` keeps its default.
  void Count(const std::string& path, std::uint32_t value, std::uint32_t most, std::uint32_t& to) {
    if (value == 0) return;
    if (value > most) Problem(path, "want 1.." + std::to_string(most) + ", got " + std::to_string(value));
    to = std::min(value, most);
  }
  void AtLeast(const std::string& path, core::Duration least, core::Duration got) {
    if (got < least)
      Problem(path, "want at least " + core::FormatDuration(least) + ", got " + core::FormatDuration(got));
  }

  // Whether `text` is safe to use in a field path, a target and a file name.
  static bool IsName(const std::string& text) {
    constexpr const char* kLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-";
    return !text.empty() && text.size() <= 40 && text.find_first_not_of(kLetters) == std::string::npos;
  }
  void NewName(const std::string& path, const std::string& name, std::set<std::string>& taken) {
    if (!IsName(name)) return Problem(path, "want a name of 1 to 40 letters, digits, _ and -");
    if (!taken.insert(name).second) Problem(path, "the name \"" + name + "\" is taken");
  }

 private:
  static constexpr std::size_t kMostProblems = 100;

  const Locations& where_;
  const std::string prefix_;
  std::vector<std::string> problems_;
};

}  // namespace scenarios
