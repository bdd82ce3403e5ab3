#include "tools/support/shell_words.h"

#include <string_view>

namespace tools {

std::string ShellQuoted(const std::string& word) {
  constexpr std::string_view kPlain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./=:,%+@";
  if (!word.empty() && word.find_first_not_of(kPlain) == std::string::npos) return word;
  std::string quoted = "'";
  for (const char c : word) quoted += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return quoted + "'";
}

std::string SeedWords(std::uint64_t seed) { return "--seed " + std::to_string(seed); }

std::string SeedWords(std::uint64_t first, std::uint64_t last) {
  return first == last ? SeedWords(first) : "--seeds " + std::to_string(first) + ".." + std::to_string(last);
}

}  // namespace tools
