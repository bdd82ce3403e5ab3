// Table: columns side by side, such as protocols or the values of a setting, made to be read on one screen.
//
// A row that is equal in all columns tells nothing about the choice between them, so one sentence lists such rows. The
// remaining rows fit the width by the first of these means that suffices:
//   1. the names of the columns are broken over several lines;
//   2. figures that stood side by side, such as a median and a longest time, get a section each;
//   3. further columns go to a further block.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "tools/reports/comparing/figures.h"
#include "tools/reports/text/terminal.h"

namespace tools {

struct TableCell {
  enum class Tone : std::uint8_t { kPlain, kGood, kBad, kDoubtful };

  std::string text;
  Tone tone = Tone::kPlain;
};

struct TableRow {
  std::string label;             // it needs no heading to be understood
  std::vector<TableCell> cells;  // by column
  Figure::Shown shown = Figure::Shown::kRow;
  bool is_alarming = false;  // it is shown even if its cells are equal
  bool is_implied = false;   // other rows tell the same, so only a verbose table has it
  // Rows with one heading form a section. There, those with one short label share a line, and each has its `part`.
  std::string heading{}, short_label{}, part{};
};

struct Table {
  std::vector<std::string> names;  // of the columns
  std::vector<TableRow> rows{};
};

struct TableOptions {
  std::size_t width = 0;
  bool verbose = false;  // fold no row
  Style style{};
};

// $COLUMNS, or else the width of the terminal. A pipe or a file gets 80 columns, since a pager may show it.
std::size_t TableWidth();

std::string TableText(const Table& table, const TableOptions& options);

}  // namespace tools
