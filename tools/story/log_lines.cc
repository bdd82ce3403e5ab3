#include "tools/story/log_lines.h"

#include <algorithm>
#include <string>

#include "absl/strings/ascii.h"

namespace tools::story {
namespace {

// The position after "12:34:56" and the rest of its word, or 0.
std::size_t EndOfTime(std::string_view line) {
  constexpr std::string_view kTime = "00:00:00";
  constexpr std::size_t kLongestPrefix = 48;
  const std::string_view prefix = line.substr(0, kLongestPrefix);
  const auto fits = [](char letter, char form) { return form == '0' ? absl::ascii_isdigit(letter) : letter == form; };
  const auto time = std::search(prefix.begin(), prefix.end(), kTime.begin(), kTime.end(), fits);
  const std::size_t end = line.find(' ', time - prefix.begin());
  return time == prefix.end() || end == std::string_view::npos ? 0 : end;
}

}  // namespace

std::string_view MessageOf(std::string_view text) {
  text.remove_prefix(kLogs.size());
  if (!text.starts_with('{')) {
    text.remove_prefix(EndOfTime(text));
    return text.substr(std::min(text.find_first_not_of(' '), text.size()));
  }
  for (const std::string_view key : {R"("msg":)", R"("message":)"}) {
    if (const std::size_t at = text.find(key); at != std::string_view::npos) return text.substr(at + key.size());
  }
  return text;
}

std::vector<std::string_view> FixedWordsOf(std::string_view text) {
  text = MessageOf(text);
  std::vector<std::string_view> words;
  for (auto end = text.begin(); end != text.end();) {
    const auto begin = std::find_if(end, text.end(), absl::ascii_isalnum);
    end = std::find_if_not(begin, text.end(), absl::ascii_isalnum);
    if (end - begin > 1 && std::all_of(begin, end, absl::ascii_isalpha)) words.emplace_back(begin, end);
  }
  return words;
}

Alarm AlarmOf(std::string_view text) {
  std::string words(text);
  for (char& letter : words) letter = absl::ascii_isalpha(letter) ? absl::ascii_tolower(letter) : ' ';
  const auto has = [&words](std::initializer_list<const char*> parts) {
    return std::ranges::any_of(parts, [&words](const char* part) { return words.find(part) != std::string::npos; });
  };
  if (has({" panic", " fatal", " ftl ", " crit", " assert"})) return Alarm::kFatal;
  if (has({" corrupt", " checksum", " crc", " truncat", " repair", " torn ", " inconsisten"})) return Alarm::kDamage;
  if (has({" warn", " wrn ", " err ", "error", "exception", " failed", " cannot", " unable", " unexpected", " bad "}))
    return Alarm::kWarning;
  return Alarm::kNone;
}

}  // namespace tools::story
