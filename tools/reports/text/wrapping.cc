#include "tools/reports/text/wrapping.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "tools/reports/text/columns.h"
#include "tools/reports/text/terminal.h"

namespace tools {
namespace wrapping {
namespace {

constexpr std::size_t kDeepestColumn = 32;

// Colours take no room, and a character of several bytes takes one column.
std::size_t ColumnsIn(std::string_view text) {
  std::size_t columns = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '\x1b') {
      at = std::min(text.find('m', at), text.size());
    } else if ((static_cast<unsigned char>(text[at]) & 0xC0U) != 0x80U) {
      ++columns;
    }
  }
  return columns;
}

struct Word {
  std::string_view gap, text;
};

// In a command, a quoted argument is one word. In a sentence, a command in backquotes is.
std::vector<Word> WordsIn(std::string_view line, bool is_command) {
  std::vector<Word> words;
  for (std::size_t begin = line.find_first_not_of(' '); begin != std::string_view::npos;
       begin = line.find_first_not_of(' ')) {
    std::size_t end = begin;
    for (; end < line.size() && line[end] != ' '; ++end) {
      const char quote = is_command ? '\'' : '`';
      const std::size_t closing = line[end] == quote ? line.find(quote, end + 1) : std::string_view::npos;
      if (closing != std::string_view::npos) end = closing;
    }
    words.push_back({line.substr(0, begin), line.substr(begin, end - begin)});
    line.remove_prefix(end);
  }
  return words;
}

// The last column that begins far enough to the left. A line of one column is indented further.
std::size_t HangingIndentOf(const std::vector<Word>& words, std::size_t width) {
  const std::size_t deepest = std::min(kDeepestColumn, width / 2), own = words.front().gap.size();
  std::size_t column = 0, indent = own == 0 ? 0 : std::min(own + 2, deepest);
  for (const Word& word : words) {
    column += word.gap.size();
    if (&word != &words.front() && word.gap.size() > 1 && column <= deepest) indent = column;
    column += ColumnsIn(word.text);
  }
  return indent;
}

void AppendWrapped(std::string_view line, std::size_t width, bool is_command, std::string& out) {
  constexpr std::string_view kContinued = " \\";
  const std::vector<Word> words = WordsIn(line, is_command);
  if (words.empty()) return;
  const std::size_t indent = HangingIndentOf(words, width);
  std::size_t column = 0;
  bool is_comment = false;
  for (const Word& word : words) {
    const bool begins_comment = is_command && !is_comment && word.text == "#";
    const bool is_code = is_command && !is_comment && !begins_comment;
    const std::size_t room = width - (is_code && &word != &words.back() ? kContinued.size() : 0);
    std::string gap(word.gap);
    if (column > indent && (begins_comment || column + gap.size() + ColumnsIn(word.text) > room)) {
      out.append(is_code ? kContinued : "").append("\n");
      gap = std::string(std::min(indent, room - std::min(room, ColumnsIn(word.text))), ' ') + (is_comment ? "# " : "");
      column = 0;
    }
    is_comment = is_comment || begins_comment;
    out.append(gap).append(word.text);
    column += gap.size() + ColumnsIn(word.text);
  }
}

}  // namespace
}  // namespace wrapping

std::string Wrapped(std::string_view text, std::size_t width,
                    absl::FunctionRef<bool(std::string_view line)> has_command) {
  constexpr std::size_t kNarrowest = 20;
  if (width < kNarrowest) return std::string(text);
  std::string out;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    if (wrapping::ColumnsIn(line) <= width) {
      out += line;
    } else {
      wrapping::AppendWrapped(line, width, has_command(line), out);
    }
    if (line.size() < text.size()) out += '\n';
    text.remove_prefix(std::min(line.size() + 1, text.size()));
  }
  return out;
}

std::string WrappedText(const std::string& text, std::size_t width, std::size_t begun, const std::string& indent) {
  std::string wrapped;
  std::size_t used = begun;
  const std::vector<std::string> words = absl::StrSplit(text, ' ');
  for (std::size_t i = 0; i < words.size(); ++i) {
    const bool breaks = i > 0 && used > indent.size() && used + 1 + TextWidth(words[i]) > width;
    const std::string before = breaks ? "\n" + indent : i > 0 ? " " : "";
    used = (breaks ? indent.size() : used + before.size()) + TextWidth(words[i]);
    absl::StrAppend(&wrapped, before, words[i]);
  }
  return wrapped;
}

std::vector<std::string> WrappedRows(std::string text, std::size_t width, std::size_t most) {
  std::vector<std::string> rows;
  while (!text.empty() && rows.size() < most) {
    std::string row = Fitted(text, width);
    const std::size_t space = row.rfind(' ');
    if (row != text && space != std::string::npos && space > width / 2) row.resize(space + 1);
    text.erase(0, row.size());
    rows.push_back(std::move(row));
  }
  if (!text.empty()) rows.back() += "…";
  return rows;
}

}  // namespace tools
