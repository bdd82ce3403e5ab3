// Guesses about the log lines of an unknown program.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace tools::programs {

// Without a leading time. A line of JSON begins at its message.
std::string_view MessageOf(std::string_view line);

// The message without the fields of a structured log, except for their error: `Exporting failed {"id": 3, "error":
// "refused"}` gives `Exporting failed "error": "refused"}`.
std::string GistOf(std::string_view line);

// The message's words without digits. Lines from one statement of a program mostly have the same.
std::vector<std::string_view> FixedWordsOf(std::string_view line);

// Frames of a stack are indented.
bool IsIndented(std::string_view line);

// How well a line explains the end of its process. Verdicts and the names of stored causes depend on it.
enum class Severity : std::uint8_t { kNone, kError, kFatal, kPanic };
Severity SeverityOf(std::string_view line);

// How much a line should worry the reader of a story.
enum class Alarm : std::uint8_t { kNone, kWarning, kDamage, kFatal };
Alarm AlarmOf(std::string_view line);

// How directly a line names the cause of a crash. Reports of crashes often end with hundreds of other lines.
enum class Cause : std::uint8_t { kNone, kComplaint, kCrash, kRootOfException };
Cause CauseOf(std::string_view line);

// Whether a shell, a loader or the program itself says that something did not work. A warning is no error.
bool IsErrorMessage(std::string_view line);

// The end of a log.
struct LogExcerpt {
  std::string headline{};  // an earlier line that is more telling, such as a panic above its stack; empty: none is
  std::vector<std::string> lines{};

  std::string cause{};         // a line that names the cause, and is none of those
  bool cause_is_best = false;  // no line is fatal

  // Each line after `mark`.
  [[nodiscard]] std::string Text(std::string_view mark) const;
  // The line that says why the process failed. Most of the others tell of earlier work, which varies.
  [[nodiscard]] std::string FatalLine() const;
};

}  // namespace tools::programs
