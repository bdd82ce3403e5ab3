#include "tools/reports/text/figure_report.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>
#include <utility>

#include "absl/numeric/int128.h"
#include "absl/strings/str_cat.h"
#include "scenarios/format/printable.h"
#include "tools/support/number_text.h"

namespace tools {
namespace figure_report {
namespace {

constexpr std::uint64_t kThousand = 1000, kMillion = 1'000'000, kBillion = 1'000'000'000;

// `value / unit`, rounded to three digits, or to those below `limit`. It has at most `decimals` after the point, and
// all before it.
std::string FewDigits(std::uint64_t value, std::uint64_t unit, int decimals, std::uint64_t limit = kThousand) {
  std::uint64_t scale = 1;
  for (int i = 0; i < decimals; ++i) scale *= 10;
  const auto scaled = [&] { return static_cast<std::uint64_t>((absl::uint128(value) * scale + unit / 2) / unit); };
  while (scale > 1 && scaled() >= limit) scale /= 10;
  if (scale == 1) return Grouped(scaled());
  return Grouped(scaled() / scale) + "." + std::to_string(scale + scaled() % scale).substr(1);
}

// Whether three digits of the smaller unit would round up to a thousand.
bool Reaches(std::uint64_t value, std::uint64_t unit) { return value >= unit - unit / (2 * kThousand); }

std::string TimeText(std::uint64_t nanoseconds) {
  if (nanoseconds == 0) return "0 s";
  if (Reaches(nanoseconds, kBillion)) return FewDigits(nanoseconds, kBillion, 2) + " s";
  return FewDigits(nanoseconds, kMillion, nanoseconds < 10 * kThousand ? 6 : 2) + " ms";
}

std::string BytesText(std::uint64_t bytes) {
  for (const auto& [unit, name] : {std::pair{kBillion, " GB"}, {kMillion, " MB"}, {kThousand, " kB"}}) {
    if (Reaches(bytes, unit)) return FewDigits(bytes, unit, 2) + name;
  }
  return absl::StrCat(bytes, " B");
}

std::string TenthsText(std::uint64_t tenths) { return absl::StrCat(Grouped(tenths / 10), ".", tenths % 10); }

// A row of the table for each figure and scope, in the order of the list.
std::vector<Reading> SubjectsOf(const std::vector<std::vector<Reading>>& columns) {
  std::vector<Reading> subjects;
  for (const std::vector<Reading>& column : columns) {
    for (const Reading& reading : column) {
      const auto is_same = [&](const Reading& other) {
        return other.figure == reading.figure && other.scope == reading.scope;
      };
      if (std::ranges::none_of(subjects, is_same)) subjects.push_back(reading);
    }
  }
  std::ranges::stable_sort(subjects, {}, &Reading::figure);
  return subjects;
}

std::string ShortLabelOf(const Reading& subject) {
  std::string row(subject.figure->grid.row);
  if (subject.scope.empty()) return row;
  return (subject.figure->scopes == Figure::Scopes::kRegions ? row + ", " : "") + subject.ScopeWords();
}

// Scopes multiply. So the kinds of request within a region are details, as are the later stages of a region's spans.
bool IsFineScope(const Reading& subject) {
  if (subject.scope.find("at:") != std::string::npos) return subject.figure->grid.heading != "service";
  if (!subject.scope.starts_with("region:")) return false;
  return subject.scope.ends_with(".reads") || subject.scope.ends_with(".writes") ||
         subject.figure->grid.row == "stored" || subject.figure->grid.row == "on all nodes";
}

TableRow RowOf(const Reading& subject, const std::vector<std::vector<Reading>>& columns) {
  const Figure& figure = *subject.figure;
  const auto is_same = [&](const Reading& other) { return other.figure == &figure && other.scope == subject.scope; };
  const bool is_minor = std::ranges::all_of(columns, [&](const std::vector<Reading>& column) {
    const auto reading = std::ranges::find_if(column, is_same);
    return reading == column.end() || reading->is_minor ||
           (figure.name.ends_with("without_leader_ns") && reading->value == 0);
  });
  TableRow row{.label = scenarios::Printable(subject.Label()),
               .cells = {},
               .shown = IsFineScope(subject) || is_minor ? Figure::Shown::kDetail : figure.shown,
               .heading = std::string(figure.grid.heading),
               .short_label = scenarios::Printable(ShortLabelOf(subject)),
               .part = std::string(figure.grid.column)};
  for (const std::vector<Reading>& column : columns) {
    const auto reading = std::ranges::find_if(column, is_same);
    if (reading == column.end()) {
      const auto lost = std::ranges::find(column, "spans_lost", &Reading::Key);
      const Reading none{&figure, "", 0, false, lost != column.end() && lost->is_lower_bound};
      row.cells.push_back({figure.scopes == Figure::Scopes::kCauses ? ReadingText(none) : "-"});
      continue;
    }
    row.cells.push_back({ReadingText(*reading)});
    row.is_alarming |= row.shown == Figure::Shown::kAlarm && reading->ShowsHarm();
  }
  row.is_implied = is_minor;
  return row;
}

bool HaveEqualCells(const TableRow& one, const TableRow& other) {
  return std::ranges::equal(one.cells, other.cells, {}, &TableCell::text, &TableCell::text);
}

// A figure that only says something if it departs from another one.
constexpr std::array<std::pair<std::string_view, std::string_view>, 5> kRefinements{{
    {"acknowledged_spans_lost", "spans_lost"},
    {"spans_not_acknowledged", "spans_lost"},
    {"spans_not_stored", "spans_lost"},
    {"spans_not_everywhere", "spans_not_stored"},
    {"shortest_recovery_timeout_ns", "longest_recovery_timeout_ns"},
}};

void WriteReading(const Reading& reading, FieldWriter& out) {
  out.Key(scenarios::Printable(reading.Key()));
  reading.IsNever() ? out.Null() : out.NumberAsString(reading.value);
  if (reading.Key() == "available_ppm") out.Whole("least_available_ppm", reading.value);  // a documented name
}

}  // namespace
}  // namespace figure_report

std::string ReadingText(const Reading& reading) {
  if (reading.IsNever()) return reading.is_pending ? "not yet" : "never";
  switch (reading.figure->unit) {
    case Figure::Unit::kTime:
      return figure_report::TimeText(reading.value) + (reading.is_lower_bound ? " or more" : "");
    case Figure::Unit::kShare:  // rounded down, so that 100 % means all
      return figure_report::TenthsText(reading.value / figure_report::kThousand) + " %";
    case Figure::Unit::kBytes:
      return figure_report::BytesText(reading.value);
    case Figure::Unit::kTenths:
      return figure_report::TenthsText(reading.value);
    case Figure::Unit::kCount:
      break;
  }
  return Grouped(reading.value) + (reading.is_lower_bound ? " or more" : "");
}

std::string BriefSeconds(core::Duration time) {
  return figure_report::FewDigits(static_cast<std::uint64_t>(time.count()), figure_report::kBillion, 3, 100);
}

void AddFigureRows(const std::vector<std::vector<Reading>>& columns, Table& table) {
  std::map<std::string, std::size_t, std::less<>> places;  // by key
  for (const Reading& subject : figure_report::SubjectsOf(columns)) {
    places[subject.Key()] = table.rows.size();
    TableRow& row = table.rows.emplace_back(figure_report::RowOf(subject, columns));
    // A scope without harm adds nothing to a whole without harm, except that a later hop is no part of the whole.
    const auto whole = places.find(subject.figure->name);
    row.is_implied |= !subject.scope.empty() && !subject.scope.starts_with("hop:") && !row.is_alarming &&
                      whole != places.end() && figure_report::HaveEqualCells(row, table.rows[whole->second]);
    // The harm of one scope would be misread without the whole beside it.
    if (row.is_alarming && whole != places.end()) table.rows[whole->second].is_alarming = true;
  }
  for (const auto& [fine, coarse] : figure_report::kRefinements) {
    if (!places.contains(fine) || !places.contains(coarse)) continue;
    TableRow& row = table.rows[places.find(fine)->second];
    row.is_implied = figure_report::HaveEqualCells(row, table.rows[places.find(coarse)->second]);
    row.is_alarming &= !row.is_implied;
  }
}

std::string AllFiguresText(const Summary& summary) {
  Table table{{""}};
  AddFigureRows({ReadingsOf(summary)}, table);
  return "all figures\n" + TableText(table, {.width = TableWidth(), .verbose = true});
}

void WriteReadings(const std::vector<Reading>& readings, FieldWriter& out) {
  for (const Reading& reading : readings) figure_report::WriteReading(reading, out);
}

}  // namespace tools
