#include "tools/reports/text/margin_report.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "scenarios/format/printable.h"
#include "tools/reports/text/figure_report.h"
#include "tools/reports/text/json_fields.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/table.h"

namespace tools {
namespace {

std::string InWidth(std::string text, std::size_t width) {
  if (text.size() < width) text.append(width - text.size(), ' ');
  return text + "  ";
}

// "unjudged" refers to the end of the range: the invariant may have held at earlier values.
std::string_view ResultOf(const Margin& margin, const MarginRange& range) {
  if (margin.breaks_at) return "breaks";
  return margin.holds_at == range.end() ? "holds" : "unjudged";
}

std::string DoubtWords(const Margin& margin, const MarginRange& range) {
  if (!margin.inconclusive_at) return "";
  return Grouped(margin.doubted.inconclusive) + " of " + Count(margin.doubted.runs(), "run") + " inconclusive at " +
         range.Text(*margin.inconclusive_at);
}

std::string BreaksWords(const Margin& margin, const MarginRange& range, std::size_t width, const Style& style) {
  const std::uint64_t at = *margin.breaks_at;
  std::string words = style.Bad("breaks at " + InWidth(range.Text(at), width)) + "seed " +
                      InWidth(std::to_string(margin.broken.seed), 4) + ViolatedRuns(margin.broken);
  if (at == range.start()) {
    words += range.downward ? ", already at the upper end" : ", already at the lower end";
  } else if (margin.holds_at) {
    words += ", 0 of " + Grouped(margin.held.runs()) + " at " + range.Text(*margin.holds_at);
  } else if (!margin.inconclusive_at) {
    words += style.Doubtful(range.downward ? "  checked nothing above" : "  checked nothing below");
  }
  if (margin.inconclusive_at) words += style.Doubtful("  " + DoubtWords(margin, range));
  if (margin.holds_again_at) words += style.Doubtful("  not monotone: none at " + range.Text(*margin.holds_again_at));
  return words;
}

std::string Words(const Margin& margin, const MarginRange& range, std::size_t width, const Style& style) {
  if (margin.breaks_at) return BreaksWords(margin, range, width, style);
  std::string doubt = DoubtWords(margin, range);
  if (!margin.holds_at) return style.Doubtful(doubt.empty() ? "checked nothing at any value" : doubt);
  if (doubt.empty() && *margin.holds_at != range.end())
    doubt = range.downward ? "checked nothing below" : "checked nothing above";
  return style.Good(ViolatedRuns(margin.held) + (range.downward ? " down to " : " up to ") +
                    range.Text(*margin.holds_at)) +
         (doubt.empty() ? "" : style.Doubtful("  " + doubt));
}

// Invariants that did not break, and have the same result, take one line together after the others.
std::vector<Margin> Folded(const std::vector<Margin>& margins) {
  std::vector<Margin> lines, groups;
  for (const Margin& margin : margins) {
    std::vector<Margin> alike;
    std::ranges::copy_if(margins, std::back_inserter(alike), [&](const Margin& other) {
      return !other.breaks_at && other.holds_at == margin.holds_at && other.inconclusive_at == margin.inconclusive_at;
    });
    if (margin.breaks_at || alike.size() == 1) {
      lines.push_back(margin);
    } else if (margin.invariant == alike.front().invariant) {
      groups.push_back(std::ranges::max(alike, {}, [](const Margin& other) { return other.held.runs(); }));
      groups.back().invariant = Count(alike.size(), "invariant");
    }
  }
  lines.insert(lines.end(), groups.begin(), groups.end());
  return lines;
}

// "spans begin to be lost at 11.2s: in 1 of 1 run, first seed 1; none at 11.1s"
std::string OnsetLine(const Figure& figure, const Margin& onset, const MarginRange& range, const Style& style) {
  if (!onset.breaks_at) {
    if (!onset.holds_at) return "";
    return std::string(figure.no_onset) + (range.downward ? " down to " : " up to ") + range.Text(*onset.holds_at) +
           "\n";
  }
  const std::string& scope = onset.broken.explanation;
  std::string text = absl::StrCat(std::string(figure.onset), " at ", range.Text(*onset.breaks_at),
                                  *onset.breaks_at != range.start() ? ""
                                  : range.downward                  ? " or above"
                                                                    : " or below");
  text = style.Doubtful(text) + (scope.empty() ? "" : " (" + scenarios::Printable(scope) + ")");
  absl::StrAppend(&text, ": ", Grouped(onset.broken.violated), " of ", Count(onset.broken.runs(), "run"), ", seed ",
                  onset.broken.seed);
  if (onset.holds_at) text += "; none at " + range.Text(*onset.holds_at);
  if (onset.holds_again_at) text += "; not monotone: none at " + range.Text(*onset.holds_again_at);
  return text + "\n";
}

// A loss is final, so it comes before an outage, which the list has first.
std::string OnsetLines(const MarginReport& report, const Style& style) {
  std::string text;
  for (const Figure& figure : Figures()) {
    const auto onset = std::ranges::find(report.onsets, figure.name, &Margin::invariant);
    if (onset != report.onsets.end()) text.insert(0, OnsetLine(figure, *onset, report.range, style));
  }
  return text;
}

// The figures at a few values: the ends, those at which something begins, and those of the grid.
std::string FiguresAlong(const MarginReport& report, const Style& style, bool verbose) {
  constexpr std::size_t kMostColumns = 5;
  if (report.readings.size() < 2) return "";
  std::vector<std::uint64_t> wanted{report.readings.begin()->first, report.readings.rbegin()->first};
  for (const std::vector<Margin>* margins : {&report.onsets, &report.margins}) {
    for (const Margin& margin : *margins) wanted.push_back(margin.breaks_at.value_or(wanted.front()));
  }
  const std::vector<std::uint64_t> grid = CoarseGrid(report.range.low, report.range.high);
  wanted.insert(wanted.end(), grid.begin(), grid.end());
  std::set<std::uint64_t> values;
  for (const std::uint64_t value : wanted) {
    if (values.size() < kMostColumns && report.readings.contains(value)) values.insert(value);
  }
  Table table;
  std::vector<std::vector<Reading>> columns;
  for (const std::uint64_t value : values) {
    table.names.push_back(report.range.Text(value));
    columns.push_back(report.readings.at(value));
  }
  AddFigureRows(columns, table);
  return "\n" + TableText(table, {TableWidth(), verbose, style}) + "\n";
}

// The notes, and one reason for each value that the lines above call inconclusive.
std::string MarginNotes(const MarginReport& report) {
  std::map<std::uint64_t, std::string> doubts;
  for (const Margin& margin : report.margins) {
    if (margin.inconclusive_at) doubts.emplace(*margin.inconclusive_at, margin.doubted.doubt);
  }
  std::string text;
  for (const auto& [value, doubt] : doubts)
    text += "inconclusive  at " + report.range.Text(value) + ", " + scenarios::Printable(doubt) + "\n";
  for (const std::string& note : report.notes) text += "note          " + scenarios::Printable(note) + "\n";
  return text;
}

std::string RangeText(const MarginRange& range) { return range.Text(range.low) + ".." + range.Text(range.high); }

using Writer = FieldWriter;

void Write(const Margin& margin, const MarginReport& report, Writer& out) {
  const MarginRange& range = report.range;
  out.BeginObject();
  out.Text("name", margin.invariant);
  out.Text("result", ResultOf(margin, report.typed.value_or(range)));
  if (margin.breaks_at) {
    out.Text("breaks_at", range.Text(*margin.breaks_at));
    out.Whole("seed", margin.broken.seed);
    out.Text("explanation", margin.broken.explanation);
  }
  if (margin.holds_at) out.Text("holds_at", range.Text(*margin.holds_at));
  if (margin.holds_again_at) out.Text("holds_again_at", range.Text(*margin.holds_again_at));
  if (margin.breaks_at) {
    out.Whole("violated", margin.broken.violated);
    out.Whole("runs", margin.broken.runs());
  }
  if (margin.holds_at) out.Whole("held", margin.held.runs());
  if (margin.inconclusive_at) {
    out.Text("inconclusive_at", range.Text(*margin.inconclusive_at));
    out.Whole("inconclusive", margin.doubted.inconclusive);
    out.Text("reason", margin.doubted.doubt);
  }
  out.EndObject();
}

void WriteOnsets(const MarginReport& report, Writer& out) {
  out.Key("onsets");
  out.BeginArray();
  for (const Margin& onset : report.onsets) {
    out.BeginObject();
    out.Text("figure", onset.invariant);
    if (onset.breaks_at) {
      out.Text("begins_at", report.range.Text(*onset.breaks_at));
      out.Whole("seed", onset.broken.seed);
    }
    if (onset.holds_at) out.Text("none_at", report.range.Text(*onset.holds_at));
    out.EndObject();
  }
  out.EndArray();
}

void WriteTried(const MarginReport& report, Writer& out) {
  out.Key("tried");
  out.BeginArray();
  for (const auto& [value, readings] : report.readings) {
    out.BeginObject();
    out.Text("value", report.range.Text(value));
    WriteReadings(readings, out);
    out.EndObject();
  }
  out.EndArray();
}

}  // namespace

const Margin* SmallestBreak(const std::vector<Margin>& margins) {
  const Margin* smallest = nullptr;
  for (const Margin& margin : margins) {
    if (margin.breaks_at && (smallest == nullptr || *margin.breaks_at < *smallest->breaks_at)) smallest = &margin;
  }
  return smallest;
}

const Margin* LargestBreak(const std::vector<Margin>& margins) {
  const auto largest = std::ranges::max_element(margins, {}, &Margin::breaks_at);
  return largest != margins.end() && largest->breaks_at ? &*largest : nullptr;
}

std::string ViolatedRuns(const MarginResult& finding) {
  return Grouped(finding.violated) + " of " + Count(finding.runs(), "run") + " violated";
}

std::string MarginText(const MarginReport& report, const Style& style, bool explain) {
  const MarginRange& range = report.range;
  const std::uint64_t more = report.seeds.last - report.seeds.first;
  std::string text = OnsetLines(report, style) + "margin of " + scenarios::Printable(range.path) + " in " +
                     RangeText(range) + ", " + (more == UINT64_MAX ? "2^64 seeds" : Count(more + 1, "seed")) + ", " +
                     Count(report.values, "value") + " tried" +
                     (report.finished ? "" : style.Doubtful(", interrupted")) + "\n";
  const std::vector<Margin> margins = explain ? report.margins : Folded(report.margins);
  std::size_t name_width = 0;
  std::size_t value_width = 0;
  for (const Margin& margin : margins) {
    name_width = std::max(name_width, margin.invariant.size());
    if (margin.breaks_at) value_width = std::max(value_width, range.Text(*margin.breaks_at).size());
  }
  for (const Margin& margin : margins) {
    text += "  " + InWidth(margin.invariant, name_width) + Words(margin, range, value_width, style) + "\n";
    if (explain && margin.breaks_at) text += "    " + scenarios::Printable(margin.broken.explanation) + "\n";
  }
  if (report.margins.empty()) text += style.Doubtful("  no invariant applies\n");
  if (report.cut_short != 0) {
    text += style.Doubtful("  " + Grouped(report.cut_short) + " of " + Count(report.runs, "run") +
                           " reached the event limit: invariants that did not break in them were not checked\n");
  }
  return text + FiguresAlong(report, style, explain) + MarginNotes(report);
}

std::string MarginJson(const MarginReport& report) {
  const MarginRange range = report.typed.value_or(report.range);
  Writer out;
  out.BeginObject();
  out.Text("scenario", report.scenario);
  out.Text("path", range.path);
  out.Text("low", range.Text(range.low));
  out.Text("high", range.Text(range.high));
  if (range.downward) {
    out.Key("downward");
    out.Bool(true);
  }
  out.Whole("first_seed", report.seeds.first);
  out.Whole("last_seed", report.seeds.last);
  out.Whole("values", report.values);
  out.Whole("runs", report.runs);
  out.Whole("cut_short", report.cut_short);
  out.Key("finished");
  out.Bool(report.finished);
  out.Key("margins");
  out.BeginArray();
  for (const Margin& margin : report.margins) Write(margin, report, out);
  out.EndArray();
  if (!report.replay.empty()) out.Text("replay", report.replay);
  out.Text("searched", RangeText(report.range));
  out.Key("notes");
  out.BeginArray();
  for (const std::string& note : report.notes) out.String(note);
  out.EndArray();
  WriteOnsets(report, out);
  WriteTried(report, out);
  out.EndObject();
  return out.Take();
}

}  // namespace tools
