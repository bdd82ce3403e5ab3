#include "tools/inputs/traces/inspected.h"

#include <algorithm>

#include "protocols/core/support/json.h"

namespace tracing::inline shipped {
namespace {

constexpr std::string_view kBlanks = " \t\n";

constexpr bool IsLetter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c == '$'; }
constexpr bool IsWordCharacter(char c) {
  return IsLetter(c) || (c >= '0' && c <= '9') || c == '.' || c == '-' || c == '+';
}

std::size_t BlanksAt(std::string_view text, std::size_t at) {
  return std::min(text.find_first_not_of(kBlanks, at), text.size()) - at;
}

// Preserves line numbers for error messages.
void AppendNewlines(std::string_view text, std::string& json) {
  json.append(static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n')), '\n');
}

// Reads the string at `at`, in any of JavaScript's three kinds of quotes, and advances `at` past it.
std::string TakeQuoted(std::string_view text, std::size_t& at) {
  constexpr std::string_view kNames = "bfnrtv0";
  constexpr std::string_view kMeanings("\b\f\n\r\t\v\0", 7);
  const char quote = text[at++];
  std::string content;
  while (at < text.size() && text[at] != quote) {
    char c = text[at++];
    if (c == '\\' && at < text.size()) {
      c = text[at++];
      const std::size_t name = kNames.find(c);
      if (name != kNames.npos) c = kMeanings[name];
    }
    content += c;
  }
  at = std::min(at + 1, text.size());
  return content;
}

// Whether the text before `at` is a class name, as in `Resource { … }` and `[Object: null prototype] { … }`.
bool NamesWhatFollows(std::string_view text, std::size_t at) { return text.substr(at).starts_with(" {"); }

}  // namespace

bool BeginsInspected(std::string_view text) {
  if (!text.starts_with('{')) return false;
  const std::size_t key = 1 + BlanksAt(text, 1);
  return key < text.size() && (IsLetter(text[key]) || text[key] == '\'');
}

Translated ReadInspected(std::string_view text) {
  std::string json;
  std::size_t at = 0;
  std::size_t depth = 0;
  do {
    const std::size_t begun = at;
    const char c = text[at];
    if (c == '\'' || c == '"' || c == '`') {
      std::string content = TakeQuoted(text, at);
      // Older Node.js versions split long strings: 'one ' +\n 'two'.
      for (std::size_t next = at; text.substr(next).starts_with(" +\n");) {
        next += 2;
        next += BlanksAt(text, next);
        if (next == text.size() || text[next] != c) break;
        content += TakeQuoted(text, next);
        at = next;
      }
      JsonWriter out;
      out.String(content);
      json += out.Take();
      AppendNewlines(text.substr(begun, at - begun), json);
    } else if (c == '[' && at + 1 < text.size() && IsLetter(text[at + 1])) {  // [Object], [Circular *1]
      at = std::min(text.find(']', at), text.size() - 1) + 1;
      if (!NamesWhatFollows(text, at)) json += "null";
    } else if (text.substr(at).starts_with("...")) {  // ... 3 more items
      at = std::min(text.find_first_of("\n]", at), text.size());
      json += "null";
    } else if (IsWordCharacter(c)) {
      while (at < text.size() && IsWordCharacter(text[at])) ++at;
      const std::string_view word = text.substr(begun, at - begun);
      const bool is_key = text.substr(at).starts_with(':');
      const bool is_json = !IsLetter(c) || word == "true" || word == "false";
      if (is_key) {
        json.append("\"").append(word).append("\"");
      } else if (is_json) {
        json += word;
      } else if (!NamesWhatFollows(text, at)) {  // undefined, NaN
        json += "null";
      }
    } else {
      if (c == '{' || c == '[') ++depth;
      if (c == '}' || c == ']') --depth;
      json += c;
      ++at;
    }
  } while (depth > 0 && at < text.size());
  return {std::move(json), at};
}

}  // namespace tracing::inline shipped
