#include "scenarios/format/programs/command_words.h"

#include <algorithm>

namespace scenarios {
namespace {

bool IsOneOf(char c, std::string_view characters) { return characters.find(c) != characters.npos; }

constexpr std::string_view kBetweenWords = " \t\n";

// Removes one word from the front of `rest`.
absl::StatusOr<std::string> TakeShellWord(std::string_view& rest) {
  std::string word;
  char quote = '\0';
  for (; !rest.empty() && (quote != '\0' || !IsOneOf(rest[0], kBetweenWords)); rest.remove_prefix(1)) {
    const char c = rest[0];
    if (c == '\\' && rest.size() > 1 && (quote == '\0' || (quote == '"' && IsOneOf(rest[1], "$`\"\\")))) {
      rest.remove_prefix(1);
      word += rest[0];
    } else if (quote == '\0' ? IsOneOf(c, "'\"") : c == quote) {
      quote = quote == '\0' ? c : '\0';
    } else if (quote == '\0' && IsOneOf(c, "|&;<>$`")) {
      return absl::InvalidArgumentError(std::string("no shell runs the command: put the ") + c +
                                        " in quotes, or write sh -c '...'");
    } else {
      word += c;
    }
  }
  if (quote != '\0') return absl::InvalidArgumentError(std::string("want a closing ") + quote);
  return word;
}

}  // namespace

absl::StatusOr<std::vector<std::string>> SplitCommand(std::string_view command) {
  std::vector<std::string> words;
  while (true) {
    command.remove_prefix(std::min(command.find_first_not_of(kBetweenWords), command.size()));
    if (command.empty()) break;
    absl::StatusOr<std::string> word = TakeShellWord(command);
    if (!word.ok()) return word.status();
    words.push_back(*std::move(word));
  }
  if (words.empty() || words[0].empty()) return absl::InvalidArgumentError("want a command");
  if (words[0].find('=') < words[0].find('/'))
    return absl::InvalidArgumentError("no shell runs the command: write env: \"" + words[0] + "\"");
  return words;
}

}  // namespace scenarios
