// Guesses about a log line of an unknown program. Each function takes the text of a Line: "logs: …".
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace tools::story {

inline constexpr std::string_view kLogs = "logs: ";

// Without a leading time. A line of JSON begins at its message.
std::string_view MessageOf(std::string_view text);

// The message's words without digits. Lines from one statement of a program mostly have the same.
std::vector<std::string_view> FixedWordsOf(std::string_view text);

enum class Alarm : std::uint8_t { kNone, kWarning, kDamage, kFatal };
Alarm AlarmOf(std::string_view text);

}  // namespace tools::story
