#include <algorithm>
#include <array>
#include <cstdint>
#include <numeric>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "scenarios/format/printable.h"
#include "tools/reports/text/campaign_text.h"
#include "tools/reports/text/columns.h"
#include "tools/reports/text/comparison_report.h"
#include "tools/reports/text/figure_report.h"
#include "tools/reports/text/judgement_text.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/table.h"
#include "tools/reports/text/wrapping.h"

namespace tools {
namespace {

// ---- the rows on verdicts, which precede the figures ------------------------------------------------

// A sample refutes a guarantee or fails to, so a cell never says "holds".
TableCell FailuresOf(std::uint64_t violated, std::uint64_t inconclusive, std::uint64_t runs) {
  if (runs == 0) return {"-"};
  const std::string doubt = inconclusive == 0 ? "" : ", " + Grouped(inconclusive) + " inconclusive";
  const TableCell::Tone unrefuted = inconclusive != 0 ? TableCell::Tone::kDoubtful : TableCell::Tone::kGood;
  return {Grouped(violated) + " of " + Grouped(runs) + doubt, violated != 0 ? TableCell::Tone::kBad : unrefuted};
}

TableCell FailuresOf(const Cell& cell) { return FailuresOf(cell.violated, cell.inconclusive, cell.seeds()); }

template <class CellOf>
TableRow& AddRow(const Comparison& comparison, std::string label, const CellOf& cell_of, Table& table) {
  TableRow& row = table.rows.emplace_back(TableRow{std::move(label), {}});
  for (const ProtocolResult& standing : comparison.standings) row.cells.push_back(cell_of(standing));
  return row;
}

template <class CellOf>
void AddVerdict(const Comparison& comparison, const std::string& name, const CellOf& cell_of, Table& table) {
  TableRow& row = AddRow(comparison, "runs that violate " + name, cell_of, table);
  row.heading = "runs that violate";
  row.short_label = name;
  row.is_alarming = std::ranges::any_of(row.cells, [](const TableCell& cell) {
    return cell.tone == TableCell::Tone::kBad || cell.tone == TableCell::Tone::kDoubtful;
  });
}

// The most that any model checked.
TableCell CheckedOperations(const ProtocolResult& standing) {
  std::uint64_t most = standing.guarantee.judged;
  for (const Cell& cell : standing.cells) most = std::max(most, cell.judged);
  return {Grouped(most)};
}

const Cell& CellOf(const ProtocolResult& standing, consistency::Consistency wanted) {
  const auto& names = consistency::Consistencies();
  const auto found = std::ranges::find(names, wanted, &consistency::ConsistencyName::consistency);
  return standing.cells[static_cast<std::size_t>(found - names.begin())];
}

// Inconclusive runs are no part of the sample.
TableCell DivergedRuns(const ProtocolResult& standing) {
  const Cell& cell = CellOf(standing, consistency::Consistency::kConvergence);
  const std::uint64_t decided = std::max(standing.diverged, cell.holds + cell.violated);
  return decided == 0 ? TableCell{"unknown"} : FailuresOf(standing.diverged, 0, decided);
}

void AddVerdicts(const Comparison& comparison, Table& table) {
  const auto invariants = [](const ProtocolResult& standing) {
    return FailuresOf(standing.summary.violated, standing.summary.inconclusive, standing.summary.runs);
  };
  AddRow(comparison, "runs with a violation", invariants, table).is_alarming = true;
  const std::size_t rows = table.rows.size();
  const auto& names = consistency::Consistencies();
  for (std::size_t i = 0; i < names.size() && HasHistories(comparison); ++i) {
    const auto cell = [i](const ProtocolResult& standing) { return FailuresOf(standing.cells[i]); };
    AddVerdict(comparison, std::string(names[i].name), cell, table);
  }
  for (const consistency::Model& model : consistency::CoordinationModels()) {
    if (std::ranges::count(comparison.standings, &model, &ProtocolResult::workload) == 0) continue;
    const auto cell = [&](const ProtocolResult& standing) {
      return FailuresOf(standing.workload == &model ? standing.guarantee : Cell{});
    };
    AddVerdict(comparison, std::string(consistency::GuaranteeOf(model)->name), cell, table);
    table.rows.back().is_alarming = true;
  }
  if (table.rows.size() > rows) AddRow(comparison, "operations checked", CheckedOperations, table).is_alarming = true;
  if (!HasHistories(comparison)) return;
  TableRow& diverged = AddRow(comparison, "runs that diverged", DivergedRuns, table);
  diverged.shown = Figure::Shown::kAlarm;
  diverged.is_alarming = std::ranges::count(diverged.cells, TableCell::Tone::kBad, &TableCell::tone) > 0;
}

Table TableOf(const Comparison& comparison) {
  Table table;
  std::vector<std::vector<Reading>> columns;
  for (const ProtocolResult& standing : comparison.standings) {
    table.names.push_back(scenarios::Printable(standing.protocol));
    columns.push_back(ReadingsOf(standing.summary, &standing.measures));
  }
  AddVerdicts(comparison, table);
  AddFigureRows(columns, table);
  return table;
}

// ---- availability and partition tolerance -----------------------------------------------------------

std::string Available(const ProtocolResult& standing, Place place) {
  constexpr std::array kWords{"untested", "unavailable", "reads only", "writes only", "available"};
  return kWords[static_cast<std::size_t>(ServedAt(standing.measures.availability, place))];
}

// "0 of 20 runs". Inconclusive runs are no part of the sample.
std::string OutOfRuns(std::uint64_t failed, std::uint64_t decided) {
  return decided == 0 ? "unknown" : Grouped(failed) + " of " + Count(decided, "run");
}

std::string Unrefuted(const ProtocolResult& standing) {
  if (standing.measures.availability.windows == 0) return "untested";
  const consistency::ConsistencyName* kept = Kept(standing);
  return kept == nullptr ? "none" : std::string(kept->name);
}

// A line for each protocol. If the lines are too long for the terminal, each name gets its own line.
std::string TheoremText(const Comparison& comparison, std::size_t width) {
  constexpr std::string_view kGap = "  ";
  std::vector<std::vector<std::string>> lines{
      {"CAP trade-off", "majority's side", "minority's side", "strongest model kept"}};
  for (const ProtocolResult& standing : comparison.standings) {
    lines.push_back({"  " + scenarios::Printable(standing.protocol), Available(standing, Place::kMajority),
                     Available(standing, Place::kMinority), Unrefuted(standing)});
  }
  TableLayout layout{.widths = ColumnWidths(lines), .gap = kGap};
  const std::size_t between = kGap.size() * (layout.widths.size() - 1);
  const bool apart = std::accumulate(layout.widths.begin(), layout.widths.end(), between) > width;
  if (apart) layout.widths[0] = 2;
  std::string text;
  for (auto& line : lines) {
    if (apart) text += std::exchange(line[0], "") + "\n";
    text += layout.Line(line);
  }
  return text;
}

// ---- notes on unchecked or unreliable results ---------------------------------------------------------

// "violated  raft  epoch-monotone  …"
std::string LabelledNote(const std::string& word, const std::string& painted, const std::string& rest) {
  return painted + WrappedText("  " + rest, TableWidth(), word.size(), "    ") + "\n";
}

std::string PartitionsText(const Availability& first) {
  std::string text = "The majority and minority sides were measured in " + Count(first.windows, "partition");
  if (first.left_out != 0) text += "; " + Grouped(first.left_out) + " more had no two such sides, and do not count";
  return WrappedText(text, TableWidth(), 0, "") + "\n";
}

std::string TimersText(const ProtocolResult& standing) {
  if (standing.timers.empty()) return "";
  std::string text = standing.protocol + "  runs as " + standing.protocol;
  for (const auto& [key, value] : standing.timers) absl::StrAppend(&text, ":", key, "=", value);
  return LabelledNote("timers", "timers", scenarios::Printable(text) + ", to suit the scenario");
}

std::string NotesText(const Comparison& comparison, const Style& style) {
  std::string text;
  if (HasHistories(comparison)) text += PartitionsText(comparison.standings.front().measures.availability);
  for (const ProtocolResult& standing : comparison.standings) {
    const std::string name = scenarios::Printable(standing.protocol);
    text += TimersText(standing);
    for (const auto& [monitor, total] : standing.summary.monitors) {
      if (!total.first_violated) continue;
      text += LabelledNote("violated", style.Bad("violated"),
                           absl::StrCat(name, "  ", monitor, "  ", OutOfRuns(total.violated, standing.summary.runs),
                                        standing.unexpected.contains(monitor) ? "" : ", as expected", ", first seed ",
                                        *total.first_violated, ": ", scenarios::Printable(total.explanation)));
    }
    for (const std::string& doubt : Doubts(comparison, standing))
      text += LabelledNote("inconclusive", style.Doubtful("inconclusive"), name + "  " + scenarios::Printable(doubt));
    for (const std::string& unmet : UnmetDemandsText(standing.summary.demands))
      text += LabelledNote("unmet", style.Doubtful("unmet"), name + "  " + scenarios::Printable(unmet));
  }
  return text;
}

std::string SeedsText(const Comparison& comparison) {
  const SeedRange& seeds = comparison.seeds;
  const std::uint64_t more = seeds.last - seeds.first;
  std::string text = seeds.single() ? "seed " + std::to_string(seeds.first)
                                    : "seeds " + std::to_string(seeds.first) + ".." + std::to_string(seeds.last);
  if (more != UINT64_MAX && comparison.finished <= more) text += ", " + Grouped(comparison.finished) + " of them run";
  return text;
}

// "is not sequential, causal, and does not converge"
std::string RefutationText(const Exhibit& exhibit) {
  std::vector<std::string> names;
  for (const consistency::Consistency refuted : exhibit.refuted) {
    if (refuted != consistency::Consistency::kConvergence) names.emplace_back(consistency::Describe(refuted).name);
  }
  if (names.empty()) return "does not converge";
  return (exhibit.standing->workload != nullptr ? "violates " : "is not ") + absl::StrJoin(names, ", ") +
         (names.size() < exhibit.refuted.size() ? ", and does not converge" : "");
}

}  // namespace

std::string_view ServedName(Served served) {
  constexpr std::string_view kNames[] = {"untested", "nothing", "reads", "writes", "all"};
  return kNames[static_cast<std::size_t>(served)];
}

std::string_view ConvergedName(const ProtocolResult& standing) {
  const Cell& cell = CellOf(standing, consistency::Consistency::kConvergence);
  if (standing.diverged != 0) return "no";
  return cell.inconclusive == 0 && cell.holds != 0 ? "yes" : "unknown";
}

std::string ComparisonText(const Comparison& comparison, const Style& style, bool verbose) {
  const std::size_t width = TableWidth();
  const std::string title = scenarios::Printable(comparison.scenario) + "  " + SeedsText(comparison) +
                            "  the same faults for " + Count(comparison.standings.size(), "protocol");
  const std::string notes = NotesText(comparison, style);
  return WrappedText(title, width, 0, "  ") + "\n" + TableText(TableOf(comparison), {width, verbose, style}) +
         (HasHistories(comparison) ? "\n" + TheoremText(comparison, width) : "") + (notes.empty() ? "" : "\n" + notes);
}

std::string ExhibitText(const Exhibit& exhibit, const Style& style) {
  return "\n" + style.Bad(scenarios::Printable(exhibit.standing->protocol) + " " + RefutationText(exhibit)) +
         " with seed " + std::to_string(exhibit.example->seed) + ", as this part of its history shows\n" +
         CounterexampleText(*exhibit.example->history, exhibit.example->counterexample) + "  save it       " +
         exhibit.keep + "\n  then check    " + exhibit.judge + "\n";
}

}  // namespace tools
