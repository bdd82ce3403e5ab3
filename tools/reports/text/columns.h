// Rows of text in aligned columns.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace tools {

// The width on a terminal. Every character counts as one column, which is right for most.
inline std::size_t TextWidth(std::string_view utf8) {
  return static_cast<std::size_t>(std::ranges::count_if(utf8, [](char byte) { return (byte & 0xC0) != 0x80; }));
}

// `side` is 'l' to align the text to the left, or 'r' to the right. A wider text is unchanged.
inline std::string AlignedCell(const std::string& text, std::size_t width, char side = 'l') {
  const std::string blanks(width - std::min(width, TextWidth(text)), ' ');
  return side == 'l' ? text + blanks : blanks + text;
}

inline std::vector<std::size_t> ColumnWidths(const std::vector<std::vector<std::string>>& rows) {
  std::vector<std::size_t> widths;
  for (const auto& row : rows) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], TextWidth(row[i]));
  }
  return widths;
}

struct TableLayout {
  std::vector<std::size_t> widths{};  // further columns are not padded
  std::string_view sides{};           // a letter for each column; further columns are aligned to the left
  std::string_view indent{};
  std::string_view gap{};

  [[nodiscard]] std::string Line(const std::vector<std::string>& row) const {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) {
      line += i == 0 ? indent : gap;
      line += AlignedCell(row[i], i < widths.size() ? widths[i] : 0, i < sides.size() ? sides[i] : 'l');
    }
    return line.erase(line.find_last_not_of(' ') + 1) + "\n";
  }
};

// An indented table whose columns are as wide as their cells.
inline std::string AlignedColumns(const std::vector<std::vector<std::string>>& rows, std::string_view sides = "") {
  const TableLayout layout{.widths = ColumnWidths(rows), .sides = sides, .indent = "  ", .gap = "  "};
  std::string text;
  for (const auto& row : rows) text += layout.Line(row);
  return text;
}

}  // namespace tools
