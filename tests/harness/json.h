// Reads single values from the program's JSON output.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace harness {

// The values of all string fields with this key, in order. They must contain no quotation mark.
inline std::vector<std::string> TextsOf(const std::string& json, const std::string& key) {
  const std::string opening = "\"" + key + "\":\"";
  std::vector<std::string> texts;
  for (std::size_t at = json.find(opening); at != std::string::npos; at = json.find(opening, at)) {
    at += opening.size();
    texts.push_back(json.substr(at, json.find('"', at) - at));
  }
  return texts;
}

inline std::vector<std::int64_t> NumbersOf(const std::string& json, const std::string& key) {
  std::vector<std::int64_t> numbers;
  for (const std::string& text : TextsOf(json, key)) numbers.push_back(std::stoll(text));
  return numbers;
}

}  // namespace harness
