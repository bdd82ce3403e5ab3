// Saved: one text as Windows, old programs and PowerShell write it to a file. ASCII only.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace harness {

inline std::string WithLineEnds(std::string_view text, std::string_view end) {
  std::string out;
  for (const char c : text) out += c == '\n' ? std::string(end) : std::string(1, c);
  return out;
}

inline std::string Utf16(std::string_view text, bool little_endian) {
  std::string out = little_endian ? "\xFF\xFE" : "\xFE\xFF";
  for (const char c : text) out += little_endian ? std::string{c, '\0'} : std::string{'\0', c};
  return out;
}

// Returns pairs of a name and the file's bytes.
inline std::vector<std::pair<std::string, std::string>> Saved(const std::string& text) {
  return {{"mark", "\xEF\xBB\xBF" + text},
          {"crlf", WithLineEnds(text, "\r\n")},
          {"cr", WithLineEnds(text, "\r")},
          {"blank lines", "\n\n" + WithLineEnds(text, "\n\n")},
          {"utf-16le", Utf16(WithLineEnds(text, "\r\n"), true)},
          {"utf-16be", Utf16(text, false)}};
}

}  // namespace harness
