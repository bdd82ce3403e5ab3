#include "tools/reports/text/terminal.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>

namespace tools {
namespace {

bool SetAndNotEmpty(const char* variable) {
  const char* value = std::getenv(variable);
  return value != nullptr && *value != '\0';
}

bool DumbTerminal() {
  const char* term = std::getenv("TERM");
  return term != nullptr && std::string_view(term) == "dumb";
}

std::size_t ColumnsOf(int descriptor) {
  constexpr std::size_t kUsual = 80;
  winsize size{};
  return ::ioctl(descriptor, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col : kUsual;
}

}  // namespace

std::size_t ScreenWidth() { return ::isatty(STDOUT_FILENO) == 1 ? ColumnsOf(STDOUT_FILENO) : 0; }

std::size_t ErrorWidth() { return ::isatty(STDERR_FILENO) == 1 ? ColumnsOf(STDERR_FILENO) : 0; }

std::string Fitted(const std::string& line, std::size_t width) {
  if (line.size() <= width) return line;
  while (width > 0 && (static_cast<unsigned char>(line[width]) & 0xC0U) == 0x80U) --width;  // within a UTF-8 character
  return line.substr(0, width);
}

std::string Style::Paint(const char* code, std::string_view text) const {
  if (!color) return std::string(text);
  return std::string("\x1b[") + code + "m" + std::string(text) + "\x1b[0m";
}

Style StyleOf(Color color) {
  if (color != Color::kAuto) return {color == Color::kAlways};
  return {::isatty(STDOUT_FILENO) == 1 && !SetAndNotEmpty("NO_COLOR") && !DumbTerminal()};
}

Progress::Progress(bool wanted, std::chrono::seconds interval)
    : wanted_(wanted), terminal_(::isatty(STDERR_FILENO) == 1 && !DumbTerminal()), interval_(interval) {}

void Progress::Show(const std::string& line) {
  using namespace std::chrono_literals;
  if (!wanted_) return;
  const Clock::time_point now = Clock::now();
  if (now - last_ < (terminal_ ? Clock::duration(100ms) : interval_)) return;
  last_ = now;
  shown_ = terminal_;
  // A line that wraps cannot be rewritten.
  const std::string text = terminal_ ? "\r" + Fitted(line, ColumnsOf(STDERR_FILENO) - 1) + "\x1b[K" : line + "\n";
  std::fputs(text.c_str(), stderr);
  std::fflush(stderr);
}

void Progress::Clear() {
  if (!shown_) return;
  std::fputs("\r\x1b[K", stderr);
  std::fflush(stderr);
  shown_ = false;
  last_ = {};
}

}  // namespace tools
