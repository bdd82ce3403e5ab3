#include "tools/reports/text/table.h"

#include <algorithm>
#include <cstdlib>
#include <span>
#include <string_view>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "tools/reports/text/columns.h"
#include "tools/reports/text/wrapping.h"

namespace tools {
namespace table {
namespace {

// A terminal has 24 lines, of which the title takes one.
constexpr std::size_t kScreenLines = 23;
constexpr std::size_t kGap = 2;
// A longer label may get a line of its own, rather than change the layout.
constexpr std::size_t kUsualLabel = 30;
constexpr const char* kRowIndent = "  ";

using Rows = std::vector<const TableRow*>;

struct Layout {
  bool joins_parts = true;
  std::string_view breaks{};   // the names of columns are broken at these characters
  bool shares_prefix = false;  // the common beginning of the names stands once, among the labels
};

struct Line {
  std::string label;
  std::vector<TableCell> cells{};  // none: the label stands alone
};

bool IsEqual(const TableRow& row) {
  return std::ranges::all_of(row.cells, [&](const TableCell& cell) { return cell.text == row.cells.front().text; });
}

bool SharesLine(const TableRow& one, const TableRow& other) {
  return &one == &other || (!one.part.empty() && one.heading == other.heading && one.short_label == other.short_label);
}

std::size_t CountLines(const std::string& text) { return static_cast<std::size_t>(std::ranges::count(text, '\n')); }

// The first `most` characters, or fewer if a piece can end before a colon, or after another of `breaks`.
std::size_t EndOfPiece(std::string_view name, std::size_t most, std::string_view breaks) {
  if (name.size() <= most) return name.size();
  for (const char mark : breaks) {
    const std::size_t at = name.rfind(mark, mark == ':' ? most : most - 1);
    if (at != std::string_view::npos && at > 0) return mark == ':' ? at : at + 1;
  }
  const std::size_t at = name.find_first_of(breaks, most);
  return at == std::string_view::npos ? name.size() : name[at] == ':' ? at : at + 1;
}

// Splits "raft:heartbeat=20ms" into pieces of about `wanted` characters, and never of more than `most`.
std::vector<std::string> PiecesOf(std::string_view name, std::size_t wanted, std::size_t most,
                                  std::string_view breaks) {
  std::vector<std::string> pieces;
  while (!name.empty()) {
    const std::string piece(name.substr(0, EndOfPiece(name, wanted, breaks)));
    pieces.push_back(Fitted(piece, most).empty() ? piece : Fitted(piece, most));
    name.remove_prefix(pieces.back().size());
  }
  return pieces;
}

// "raft:reads=" for "raft:reads=index" and "raft:reads=lease". No name becomes empty.
std::string SharedPrefix(const std::vector<std::string>& names) {
  std::string prefix = names.front();
  const auto is_shared = [&](const std::string& name) {
    return name.size() > prefix.size() && name.starts_with(prefix);
  };
  while (!prefix.empty() &&
         !((prefix.ends_with(':') || prefix.ends_with('=')) && std::ranges::all_of(names, is_shared)))
    prefix.pop_back();
  return prefix;
}

// "delay of spans (median) until", whose last word leads to the rows.
std::string HeadingOf(std::string heading, const std::string& part) {
  if (part.empty()) return heading;
  return heading.insert(heading.ends_with(" until") ? heading.rfind(' ') : heading.size(), " (" + part + ")");
}

// The lines of a table in one layout.
class Sheet {
 public:
  Sheet(const Table& table, const Rows& rows, Layout layout, const TableOptions& options)
      : columns_(table.names.size()), options_(options) {
    for (auto first = rows.begin(); first != rows.end();) {
      const auto end =
          std::find_if(first, rows.end(), [&](const TableRow* row) { return row->heading != (*first)->heading; });
      AddSection({first, end}, layout.joins_parts);
      first = end;
    }
    AddNames(table.names, layout);
  }

  [[nodiscard]] bool Fits() const { return EndOfBlock(0) == columns_; }

  [[nodiscard]] std::string Text() const {
    std::string text;
    for (std::size_t first = 0; first < columns_; first = EndOfBlock(first))
      text += (first == 0 ? "" : "\n") + BlockText(first, EndOfBlock(first));
    return text;
  }

 private:
  void AddSection(const Rows& rows, bool joins_parts) {
    std::vector<std::string> parts;
    for (const TableRow* row : rows) {
      if (std::ranges::count(parts, row->part) == 0) parts.push_back(row->part);
    }
    if (joins_parts && parts.size() > 1) return AddJoined(rows, parts);
    for (const std::string& part : parts) {
      const std::string& heading = rows.front()->heading;
      if (!heading.empty()) lines_.push_back({HeadingOf(heading, part)});
      for (const TableRow* row : rows) {
        if (row->part == part)
          lines_.push_back({heading.empty() ? row->label : kRowIndent + row->short_label, row->cells});
      }
    }
  }

  void AddJoined(const Rows& rows, const std::vector<std::string>& parts) {
    has_bars_ = true;
    const std::size_t heading = lines_.size();
    lines_.push_back({rows.front()->heading, std::vector<TableCell>(columns_)});
    Rows leaders;  // the first row of each line
    for (const TableRow* row : rows) {
      if (std::ranges::any_of(leaders, [&](const TableRow* leader) { return SharesLine(*leader, *row); })) continue;
      leaders.push_back(row);
      lines_.push_back({kRowIndent + row->short_label, std::vector<TableCell>(columns_)});
    }
    for (std::size_t column = 0; column < columns_; ++column) {
      for (const std::string& part : parts) {
        std::vector<std::string> texts{part};
        for (const TableRow* leader : leaders) {
          const auto row = std::ranges::find_if(
              rows, [&](const TableRow* other) { return other->part == part && SharesLine(*leader, *other); });
          texts.push_back(row == rows.end() ? "-" : (*row)->cells[column].text);
        }
        const std::size_t width = TextWidth(std::ranges::max(texts, {}, &TextWidth));
        for (std::size_t i = 0; i < texts.size(); ++i) {
          std::string& cell = lines_[heading + i].cells[column].text;
          cell += AlignedCell(texts[i], width + (cell.empty() ? 0 : kGap), 'r');
        }
      }
    }
  }

  void AddNames(const std::vector<std::string>& names, Layout layout) {
    constexpr std::size_t kLeastPiece = 9;
    const std::string prefix = layout.shares_prefix ? SharedPrefix(names) : "";
    std::vector<Line> lines{{prefix, std::vector<TableCell>(columns_)}};
    for (std::size_t column = 0; column < columns_; ++column) {
      const std::vector<std::string> pieces =
          PiecesOf(names[column].substr(prefix.size()), std::max(WidthOf(column), kLeastPiece), options_.width / 2,
                   layout.breaks);
      lines.resize(std::max(lines.size(), pieces.size()), {"", std::vector<TableCell>(columns_)});
      for (std::size_t i = 0; i < pieces.size(); ++i) lines[i].cells[column].text = pieces[i];
    }
    lines_.insert(lines_.begin(), lines.begin(), lines.end());
  }

  [[nodiscard]] std::size_t WidthOf(std::size_t column) const {
    std::size_t width = 0;
    for (const Line& line : lines_)
      width = std::max(width, line.cells.empty() ? 0 : TextWidth(line.cells[column].text));
    return width;
  }

  [[nodiscard]] std::string_view gap() const { return has_bars_ ? " | " : "  "; }

  // Where the first column of a block ends. A label may reach into the blanks of that column.
  [[nodiscard]] std::size_t EdgeOf(std::size_t column, std::size_t longest_label) const {
    std::size_t edge = 0;
    for (const Line& line : lines_) {
      if (line.cells.empty()) continue;
      edge = std::max(edge, std::min(TextWidth(line.label), longest_label) + kGap + TextWidth(line.cells[column].text));
    }
    return edge;
  }

  [[nodiscard]] std::size_t EndOfBlock(std::size_t first) const {
    std::size_t end = first + 1;
    for (std::size_t width = EdgeOf(first, kUsualLabel); end < columns_; ++end) {
      width += gap().size() + WidthOf(end);
      if (width > options_.width) break;
    }
    return end;
  }

  [[nodiscard]] std::string Painted(const TableCell& cell, std::size_t width) const {
    const std::string blanks(width - std::min(width, TextWidth(cell.text)), ' ');  // colour escapes have no width
    if (cell.tone == TableCell::Tone::kGood) return blanks + options_.style.Good(cell.text);
    if (cell.tone == TableCell::Tone::kBad) return blanks + options_.style.Bad(cell.text);
    return blanks + (cell.tone == TableCell::Tone::kDoubtful ? options_.style.Doubtful(cell.text) : cell.text);
  }

  [[nodiscard]] std::string BlockText(std::size_t first, std::size_t end) const {
    std::vector<std::size_t> widths(end);
    std::size_t room = options_.width;
    for (std::size_t column = first + 1; column < end; ++column) {
      widths[column] = WidthOf(column);
      room -= gap().size() + widths[column];
    }
    const std::size_t edge = std::min(EdgeOf(first, room), room);
    std::string text;
    for (const Line& line : lines_) {
      std::string rest = line.label;
      if (line.cells.empty() || TextWidth(rest) + kGap + TextWidth(line.cells[first].text) > edge) {
        if (!rest.empty()) text += WrappedText(std::exchange(rest, ""), options_.width, 0, "    ") + "\n";
        if (line.cells.empty()) continue;
      }
      rest += Painted(line.cells[first], edge - TextWidth(rest));
      for (std::size_t column = first + 1; column < end; ++column)
        absl::StrAppend(&rest, std::string(gap()), Painted(line.cells[column], widths[column]));
      rest.erase(rest.find_last_not_of(' ') + 1);
      if (!rest.empty()) text += rest + "\n";
    }
    return text;
  }

  std::size_t columns_;
  const TableOptions& options_;
  std::vector<Line> lines_;
  bool has_bars_ = false;  // between columns, since each has several parts
};

std::string SheetText(const Table& table, const Rows& rows, const TableOptions& options) {
  if (rows.empty()) return "";
  for (const Layout layout :
       {Layout{true, ""}, {true, ":"}, {false, ""}, {false, ":"}, {false, ":", true}, {false, ":=_,", true}}) {
    if (const Sheet sheet(table, rows, layout, options); sheet.Fits()) return sheet.Text();
  }
  return Sheet(table, rows, {false, ":"}, options).Text();
}

// "equal: a, b and 3 more", with as many items as fit into these lines.
std::string ListText(const std::string& opening, const std::vector<std::string>& items, std::size_t lines,
                     std::size_t width) {
  if (items.empty()) return "";
  for (std::size_t listed = items.size();; --listed) {
    std::string text = opening + absl::StrJoin(std::span(items).first(listed), "; ");
    if (listed < items.size())
      absl::StrAppend(&text, listed == 0 ? "" : "; ", items.size() - listed, " more with --verbose");
    text = WrappedText(text, width, 0, kRowIndent) + "\n";
    if (listed == 0 || CountLines(text) <= lines) return text;
  }
}

// Chooses the rows of a table that is not verbose.
class Folder {
 public:
  Folder(const Table& table, const TableOptions& options) : table_(table), options_(options) {
    for (const TableRow& row : table.rows) {
      if (row.is_alarming || (IsOfInterest(row) && row.shown != Figure::Shown::kDetail)) Show(row, shown_);
    }
    for (const TableRow& row : table.rows) {
      if (!IsOfInterest(row) || IsShown(row, shown_)) continue;
      Rows more = shown_;
      for (const TableRow& other : table.rows) {  // a section gets all its details, or none
        if (&other == &row || (!row.heading.empty() && other.heading == row.heading && IsOfInterest(other)))
          Show(other, more);
      }
      if (CountLines(Text(more)) > kScreenLines) break;
      shown_ = std::move(more);
    }
  }

  [[nodiscard]] std::string Text() const { return Text(shown_); }

 private:
  // A single column is compared with a run in which nothing happens.
  [[nodiscard]] bool IsOfInterest(const TableRow& row) const {
    if (row.is_implied) return false;
    return table_.names.size() > 1 ? !IsEqual(row) : row.cells.front().text != "0";
  }

  static bool IsShown(const TableRow& row, const Rows& rows) { return std::ranges::binary_search(rows, &row); }

  // A line has all its parts, or none.
  void Show(const TableRow& row, Rows& rows) const {
    for (const TableRow& other : table_.rows) {
      if (SharesLine(row, other) && !IsShown(other, rows)) rows.insert(std::ranges::lower_bound(rows, &other), &other);
    }
  }

  [[nodiscard]] std::string Text(const Rows& rows) const {
    std::vector<std::string> equal, differing;
    for (const Figure::Shown shown : {Figure::Shown::kAlarm, Figure::Shown::kRow, Figure::Shown::kDetail}) {
      for (const TableRow& row : table_.rows) {
        if (row.shown != shown || row.is_implied || IsShown(row, rows)) continue;
        if (IsOfInterest(row)) {
          differing.push_back(row.label);
        } else {
          equal.push_back(row.label + " " + row.cells.front().text);
        }
      }
    }
    const bool is_single = table_.names.size() == 1;
    return SheetText(table_, rows, options_) + ListText(is_single ? "also: " : "equal: ", equal, 2, options_.width) +
           ListText(is_single ? "left out: " : "also differ: ", differing, 1, options_.width);
  }

  const Table& table_;
  const TableOptions& options_;
  Rows shown_;  // in the table's order
};

}  // namespace
}  // namespace table

std::size_t TableWidth() {
  constexpr std::size_t kNarrowest = 40, kOfPipes = 80, kWidest = 1000;
  std::size_t width = 0;
  const char* columns = std::getenv("COLUMNS");
  if (columns == nullptr || !absl::SimpleAtoi(columns, &width) || width == 0) width = ScreenWidth();
  return width == 0 ? kOfPipes : std::clamp(width, kNarrowest, kWidest);
}

std::string TableText(const Table& table, const TableOptions& options) {
  if (table.names.empty()) return "";
  if (!options.verbose) return table::Folder(table, options).Text();
  table::Rows rows;
  for (const TableRow& row : table.rows) rows.push_back(&row);
  return table::SheetText(table, rows, options);
}

}  // namespace tools
