#include "sim/faults/pattern.h"

#include <algorithm>

#include "absl/strings/ascii.h"

namespace sim {
namespace {

// A word, or one other character.
std::string_view FirstToken(std::string_view text) {
  const auto letters = std::find_if_not(text.begin(), text.end(), absl::ascii_isalnum) - text.begin();
  return text.substr(0, std::max<std::size_t>(letters, 1));
}

bool VariesBetweenLines(std::string_view token) {
  return std::ranges::any_of(token, [](char c) { return absl::ascii_isdigit(c) || !absl::ascii_isprint(c); });
}

// Stars with no word between them become one, so lists of any length have the same shape.
void AppendStar(std::string& shape) {
  std::size_t end = shape.size();
  while (end > 0 && shape[end - 1] != '*' && !absl::ascii_isalpha(shape[end - 1])) --end;
  if (end > 0 && shape[end - 1] == '*') shape.resize(end - 1);
  shape += '*';
}

}  // namespace

bool IsPattern(std::string_view text) {
  return !text.empty() && text.size() <= kLongestPattern && std::ranges::all_of(text, absl::ascii_isprint);
}

bool MatchesPattern(std::string_view pattern, std::string_view text) {
  while (!pattern.empty()) {
    const std::string_view part = pattern.substr(0, pattern.find('*'));
    const std::size_t at = text.find(part);
    if (at == std::string_view::npos) return false;
    text.remove_prefix(at + part.size());
    pattern.remove_prefix(std::min(part.size() + 1, pattern.size()));
  }
  return true;
}

std::string ShapeOf(std::string_view line) {
  std::string shape;
  while (!line.empty() && shape.size() < kLongestPattern) {
    const std::string_view token = FirstToken(line);
    line.remove_prefix(token.size());
    if (VariesBetweenLines(token)) {
      AppendStar(shape);
    } else {
      shape += token.substr(0, kLongestPattern - shape.size());
    }
  }
  return shape.empty() ? "*" : shape;
}

}  // namespace sim
