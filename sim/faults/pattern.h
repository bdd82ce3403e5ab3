// Patterns select the files and log lines of programs. A text matches if it contains the pattern, in which `*` stands
// for any text.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace sim {

inline constexpr std::size_t kLongestPattern = 200;
inline constexpr const char* kWantPattern = "want a pattern of 1 to 200 printable ASCII characters; * is any text";

bool IsPattern(std::string_view text);
bool MatchesPattern(std::string_view pattern, std::string_view text);

// A pattern that matches this line, and those that differ only in numbers, ids and times:
// "12:00:01 8e9e05c5 leads term 2" gives "* leads term *".
std::string ShapeOf(std::string_view line);

}  // namespace sim
