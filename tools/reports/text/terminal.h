// Terminal: colour and the one progress line.
//
// Colour is used only on a terminal, and the text means the same without it. Progress goes to standard error. On a
// terminal it is one line, rewritten at most ten times a second. Elsewhere it is a line every 30 s, so that a CI system
// does not mistake a long run for a hung one.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>

#include "tools/reports/text/output_options.h"
#include "tools/support/shell_words.h"

namespace tools {

struct Style {
  bool color = false;

  std::string Good(std::string_view text) const { return Paint("32", text); }
  std::string Bad(std::string_view text) const { return Paint("1;31", text); }
  std::string Doubtful(std::string_view text) const { return Paint("33", text); }

 private:
  std::string Paint(const char* code, std::string_view text) const;
};

// For standard output: --color, NO_COLOR, TERM and whether it is a terminal.
Style StyleOf(Color color);

// The columns of the terminal on standard output. 0: standard output is not a terminal.
std::size_t ScreenWidth();
// Likewise for standard error.
std::size_t ErrorWidth();
// The beginning of a line without colour that fits into this many columns.
std::string Fitted(const std::string& line, std::size_t width);

class Progress {
 public:
  // Without a terminal, it prints a line at this interval.
  explicit Progress(bool wanted, std::chrono::seconds interval = std::chrono::seconds(30));
  ~Progress() { Clear(); }
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;

  // Shows `line` if it is time for one, or if Clear has just removed the last.
  void Show(const std::string& line);
  // Removes the line, before anything else is printed.
  void Clear();

 private:
  using Clock = std::chrono::steady_clock;

  bool wanted_;
  bool terminal_;
  bool shown_ = false;
  Clock::time_point last_ = Clock::now();
  Clock::duration interval_;
};

}  // namespace tools
