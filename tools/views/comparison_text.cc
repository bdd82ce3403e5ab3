#include <algorithm>
#include <array>
#include <cstdint>
#include <numeric>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "scenarios/format/text.h"
#include "tools/views/campaign_text.h"
#include "tools/views/columns.h"
#include "tools/views/comparison_report.h"
#include "tools/views/incident_report.h"
#include "tools/views/judgement_text.h"
#include "tools/views/report_text.h"

namespace tools {
namespace {

constexpr std::size_t kLineWidth = 118;
constexpr std::string_view kColumnGap = "   ";

// ---- a table with a column for each protocol -------------------------------------------------------

enum class Tone : std::uint8_t { kPlain, kGood, kBad, kDoubtful };

// `number` is printed to the right of the words.
struct Field {
  std::string words;
  std::string number;
  Tone tone = Tone::kPlain;
};
struct Row {
  std::string label;
  std::vector<Field> fields;  // by protocol; none: a heading
};

std::string Painted(const std::string& text, Tone tone, const Style& style) {
  if (tone == Tone::kGood) return style.Good(text);
  if (tone == Tone::kBad) return style.Bad(text);
  return tone == Tone::kDoubtful ? style.Doubtful(text) : text;
}

constexpr std::size_t kBetween = 2;  // the least gap between the words and the number

std::size_t WidthOf(const Field& field) {
  return field.words.size() + (field.number.empty() ? 0 : kBetween + field.number.size());
}

std::size_t WidestOf(const std::vector<Row>& rows, std::size_t protocol) {
  std::size_t widest = 0;
  for (const Row& row : rows) widest = std::max(widest, row.fields.empty() ? 0 : WidthOf(row.fields[protocol]));
  return widest;
}

// The padding is computed without the colour escapes, which have no width.
std::string FieldText(const Field& field, std::size_t width, const Style& style) {
  return Painted(field.words, field.tone, style) + AlignedCell(field.number, width - field.words.size(), 'r');
}

// The protocols from `first` to before `last`.
std::string BlockText(const std::vector<Row>& rows, const std::vector<std::size_t>& widths, std::size_t label,
                      std::size_t first, std::size_t last, const Style& style) {
  const TableLayout layout{.widths = {label}, .gap = kColumnGap};
  std::string text;
  for (const Row& row : rows) {
    std::vector<std::string> cells{row.label};
    for (std::size_t i = first; i < last && !row.fields.empty(); ++i)
      cells.push_back(FieldText(row.fields[i], widths[i], style));
    text += layout.Line(cells);
  }
  return text;
}

// Prints as many protocols side by side as fit into a line, and the others in further blocks.
std::string TableText(const std::vector<Row>& rows, std::size_t protocols, const Style& style) {
  std::size_t label = 0;
  for (const Row& row : rows) label = std::max(label, row.fields.empty() ? 0 : row.label.size());
  std::vector<std::size_t> widths;
  for (std::size_t i = 0; i < protocols; ++i) widths.push_back(WidestOf(rows, i));
  std::string text;
  for (std::size_t first = 0; first < protocols;) {
    std::size_t last = first;
    for (std::size_t width = label; last < protocols; ++last) {
      width += kColumnGap.size() + widths[last];
      if (width > kLineWidth && last > first) break;
    }
    text += (first == 0 ? "" : "\n") + BlockText(rows, widths, label, first, last, style);
    first = last;
  }
  return text;
}

// ---- the table's content ----------------------------------------------------------------------------

class Rows {
 public:
  explicit Rows(const Comparison& comparison) : comparison_(comparison) {}

  void Heading(std::string label) { rows_.push_back({std::move(label), {}}); }
  template <class FieldOf>
  void Add(std::string label, FieldOf&& field_of) {
    Row row{std::move(label), {}};
    for (const ProtocolResult& standing : comparison_.standings) row.fields.push_back(field_of(standing));
    rows_.push_back(std::move(row));
  }
  const std::vector<Row>& rows() const { return rows_; }

 private:
  const Comparison& comparison_;
  std::vector<Row> rows_;
};

// Splits "raft:heartbeat=20ms:election_timeout=1s" before colons, to keep its column narrow.
std::vector<std::string> PiecesOf(std::string_view name) {
  constexpr std::size_t kLongest = 40;
  std::vector<std::string> pieces;
  while (name.size() > kLongest) {
    const std::size_t colon = name.rfind(':', kLongest);
    const std::size_t end = colon == name.npos || colon == 0 ? kLongest : colon;
    pieces.emplace_back(name.substr(0, end));
    name.remove_prefix(end);
  }
  pieces.emplace_back(name);
  return pieces;
}

void AddNames(const Comparison& comparison, Rows& rows) {
  std::size_t lines = 0;
  const auto pieces = [](const ProtocolResult& standing) { return PiecesOf(scenarios::Printable(standing.protocol)); };
  for (const ProtocolResult& standing : comparison.standings) lines = std::max(lines, pieces(standing).size());
  for (std::size_t i = 0; i < lines; ++i) {
    rows.Add("", [&](const ProtocolResult& standing) {
      const std::vector<std::string> all = pieces(standing);
      return Field{i < all.size() ? all[i] : "", "", Tone::kPlain};
    });
  }
}

// A sample refutes a guarantee or fails to, so a field never says "holds".
Field FailuresOf(std::uint64_t violated, std::uint64_t inconclusive, std::uint64_t runs) {
  std::string words = "violated " + Grouped(violated);
  if (inconclusive != 0) words += ", inconclusive " + Grouped(inconclusive);
  const Tone unrefuted = inconclusive != 0 ? Tone::kDoubtful : Tone::kGood;
  return {words + " of " + Grouped(runs), "", violated != 0 ? Tone::kBad : unrefuted};
}

Field FieldOf(const Cell& cell) {
  if (cell.seeds() == 0) return {"-", "", Tone::kPlain};
  Field field = FailuresOf(cell.violated, cell.inconclusive, cell.seeds());
  field.number = Grouped(cell.judged);
  return field;
}

// "1 234.5", rounded down.
std::string Tenths(std::uint64_t tenths) { return Grouped(tenths / 10) + "." + std::to_string(tenths % 10); }

// "98.2 %", rounded down, so that 100 % means all.
std::string Percent(std::uint64_t part, std::uint64_t whole) { return Tenths(part * 1000 / whole) + " %"; }
std::string Percent(const AnswerCounts& share) { return Percent(share.answered, share.asked); }

Field FieldOf(const AnswerCounts& share) {
  if (share.asked == 0) return {"-", "", Tone::kPlain};
  return {AlignedCell(Percent(share), 7, 'r') + " of", Grouped(share.asked), Tone::kPlain};
}

AnswerCounts Together(const Availability& availability, std::size_t place) {
  const AnswerCounts &reads = availability.reads[place], &writes = availability.writes[place];
  return {reads.answered + writes.answered, reads.asked + writes.asked};
}

std::uint64_t Microseconds(core::Duration duration) {
  return static_cast<std::uint64_t>(duration / std::chrono::microseconds(1));
}
// "12.304 ms"
std::string Milliseconds(core::Duration duration) {
  const std::uint64_t micros = Microseconds(duration);
  return Grouped(micros / 1000) + "." + std::to_string(micros % 1000 + 1000).substr(1) + " ms";
}
Field FieldOf(core::Duration duration) { return {"", Milliseconds(duration), Tone::kPlain}; }

void AddConsistencies(Rows& rows) {
  rows.Heading("consistency models: the runs that violate each, and the number of operations checked");
  const auto& names = consistency::Consistencies();
  for (std::size_t i = 0; i < names.size(); ++i) {
    rows.Add("  " + std::string(names[i].name),
             [&](const ProtocolResult& standing) { return FieldOf(standing.cells[i]); });
  }
}

void AddGuarantees(const Comparison& comparison, Rows& rows) {
  rows.Heading("guarantees to clients: the runs that violate each, and the number of operations checked");
  for (const consistency::Model& model : consistency::CoordinationModels()) {
    if (std::ranges::count(comparison.standings, &model, &ProtocolResult::workload) == 0) continue;
    rows.Add("  " + std::string(consistency::GuaranteeOf(model)->name), [&](const ProtocolResult& standing) {
      return FieldOf(standing.workload == &model ? standing.guarantee : Cell{});
    });
  }
}

void AddTransactions(Rows& rows) {
  using Counts = sim::TransactionCounts;
  const auto add = [&](std::string label, auto Counts::*member) {
    rows.Add(std::move(label), [member](const ProtocolResult& standing) {
      if (!standing.summary.transactions) return Field{"-", "", Tone::kPlain};
      const auto value = *standing.summary.transactions.*member;
      if constexpr (std::is_integral_v<decltype(value)>) {
        return Field{"", Grouped(value), Tone::kPlain};
      } else {
        return FieldOf(value);
      }
    });
  };
  rows.Heading("transactions");
  add("  begun", &Counts::begun);
  add("  committed", &Counts::committed);
  rows.Heading("blocked: a participant has voted yes, and its coordinator does not answer");
  add("  transactions", &Counts::blocked);
  add("  longest", &Counts::longest);
  add("  locks held", &Counts::locks);
  add("  total time held", &Counts::lock_time);
}

void AddInvariants(Rows& rows) {
  rows.Heading("runs that violate an invariant of the protocol");
  rows.Add("  invariants", [](const ProtocolResult& standing) {
    return FailuresOf(standing.summary.violated, standing.summary.inconclusive, standing.summary.runs);
  });
}

void AddAvailability(Rows& rows) {
  constexpr std::string_view kLabels[] = {"  no partition", "  majority's side", "  minority's side"};
  rows.Heading("share of the requests that were answered in time, by where the asked node was");
  for (std::size_t place = 0; place < kPlaces; ++place) {
    rows.Add(std::string(kLabels[place]),
             [&](const ProtocolResult& standing) { return FieldOf(Together(standing.measures.availability, place)); });
    rows.Add("    reads",
             [&](const ProtocolResult& standing) { return FieldOf(standing.measures.availability.reads[place]); });
    rows.Add("    writes",
             [&](const ProtocolResult& standing) { return FieldOf(standing.measures.availability.writes[place]); });
  }
  rows.Heading("time to an answer");
  rows.Add("  median", [](const ProtocolResult& standing) { return FieldOf(standing.measures.latency.Median()); });
  rows.Add("  longest", [](const ProtocolResult& standing) { return FieldOf(standing.measures.latency.Longest()); });
}

void AddFates(Rows& rows) {
  const auto add = [&](std::string label, auto&& number_of) {
    rows.Add(std::move(label), [&](const ProtocolResult& standing) {
      return Field{"", Grouped(number_of(standing.measures.fates)), Tone::kPlain};
    });
  };
  // Rows that need audits.
  const auto add_end = [&](std::string label, auto&& number_of) {
    rows.Add(std::move(label), [&](const ProtocolResult& standing) {
      const Fates& fates = standing.measures.fates;
      const bool judged = fates.acknowledged == 0 || fates.unjudged < fates.acknowledged;
      return Field{"", judged ? Grouped(number_of(fates)) : "unchecked", Tone::kPlain};
    });
  };
  rows.Heading("acknowledged writes");
  add("  all", [](const Fates& fates) { return fates.acknowledged; });
  rows.Add("  median time to all nodes",
           [](const ProtocolResult& standing) { return FieldOf(standing.measures.fates.visible.Median()); });
  rows.Add("  longest time to all nodes",
           [](const ProtocolResult& standing) { return FieldOf(standing.measures.fates.visible.Longest()); });
  add_end("  never reached all nodes", [](const Fates& fates) { return fates.nowhere; });
  add("  missed by a later read", [](const Fates& fates) { return fates.stale; });
  rows.Add("  longest time missed",
           [](const ProtocolResult& standing) { return FieldOf(standing.measures.fates.stalest); });
  add_end("  lost", [](const Fates& fates) { return fates.lost; });
  add("  seen, then missed again", [](const Fates& fates) { return fates.resurrected; });
}

void AddSpans(const Comparison& comparison, Rows& rows) {
  const auto add = [&](std::string label, auto&& number_of) {
    rows.Add(std::move(label), [&](const ProtocolResult& standing) {
      return Field{"", Grouped(number_of(standing.measures.spans)), Tone::kPlain};
    });
  };
  const auto losses_of = [](const sim::SpanCounts& spans) { return spans.account.value_or(sim::SpanAccount{}).lost; };
  std::set<sim::SpanLosses::key_type> causes;
  for (const ProtocolResult& standing : comparison.standings) {
    for (const auto& [cause, spans] : losses_of(standing.measures.spans)) causes.insert(cause);
  }
  rows.Heading("spans");
  add("  emitted", [](const sim::SpanCounts& spans) { return spans.emitted; });
  add("  acknowledged", [](const sim::SpanCounts& spans) { return spans.acknowledged; });
  add("  stored everywhere", [](const sim::SpanCounts& spans) { return spans.stored; });
  for (const auto& cause : causes) {
    add("  lost at " + scenarios::Printable(cause.first) + ": " + cause.second,
        [&](const sim::SpanCounts& spans) { return losses_of(spans)[cause]; });
  }
  add("  in flight at the end", [](const sim::SpanCounts& spans) { return spans.in_flight; });
}

Field RecoveryTimeout(const Lapses& lapses) {
  if (!lapses.least_patience) return {"-", "", Tone::kPlain};
  if (lapses.least_patience == lapses.most_patience) return FieldOf(*lapses.least_patience);
  return {"", Milliseconds(*lapses.least_patience) + " to " + Milliseconds(*lapses.most_patience), Tone::kPlain};
}

void AddLapses(Rows& rows) {
  rows.Heading("outages: periods in which callers kept trying, and none was served");
  rows.Add("  recovery timeout setting",
           [](const ProtocolResult& standing) { return RecoveryTimeout(standing.measures.lapses); });
  rows.Add("  share of the fault phase", [](const ProtocolResult& standing) {
    const Lapses& lapses = standing.measures.lapses;
    if (Microseconds(lapses.storm) == 0) return Field{"-", "", Tone::kPlain};
    return Field{"", Percent(Microseconds(lapses.unavailable), Microseconds(lapses.storm)), Tone::kPlain};
  });
  rows.Add("  longest", [](const ProtocolResult& standing) { return FieldOf(standing.measures.lapses.longest); });
}

void AddCosts(Rows& rows) {
  const auto add = [&](std::string label, std::uint64_t Costs::*cost) {
    rows.Add(std::move(label), [cost](const ProtocolResult& standing) {
      const Costs& costs = standing.measures.costs;
      return Field{"", costs.commits == 0 ? "-" : Tenths(costs.*cost * 10 / costs.commits), Tone::kPlain};
    });
  };
  rows.Heading("commits, and their cost to the cluster");
  rows.Add("  commits", [](const ProtocolResult& standing) {
    return Field{"", Grouped(standing.measures.costs.commits), Tone::kPlain};
  });
  add("  messages per commit", &Costs::messages);
  add("  bytes per commit", &Costs::bytes);
  add("  disk syncs per commit", &Costs::syncs);
}

void AddHealing(Rows& rows) {
  const auto add = [&](Spread Healing::*spread, std::uint64_t Healing::*not_yet) {
    const auto time = [&](std::string label, core::Duration (Spread::*of)() const) {
      rows.Add(std::move(label), [=](const ProtocolResult& standing) {
        const Spread& times = standing.measures.healing.*spread;
        return times.count() == 0 ? Field{"-", "", Tone::kPlain} : FieldOf((times.*of)());
      });
    };
    time("  median", &Spread::Median);
    time("  longest", &Spread::Longest);
    rows.Add("  runs too short to tell", [=](const ProtocolResult& standing) {
      return Field{"", Grouped(standing.measures.healing.*not_yet), Tone::kPlain};
    });
  };
  rows.Heading("recovery: time from the end of the faults to the next commit");
  add(&Healing::committed, &Healing::not_yet);
  rows.Add("  runs with no work left", [](const ProtocolResult& standing) {
    return Field{"", Grouped(standing.measures.healing.not_needed), Tone::kPlain};
  });
  rows.Heading("recovery: time from the end of the faults until all nodes have applied that commit");
  add(&Healing::everywhere, &Healing::not_everywhere);
}

void AddIncidents(const Comparison& comparison, Rows& rows) {
  std::vector<IncidentTotals> columns(comparison.standings.size());
  std::ranges::transform(comparison.standings, columns.begin(), &ProtocolResult::incidents);
  const std::vector<std::vector<std::string>> table = IncidentRows(columns);
  if (!table.empty()) rows.Heading("in all runs together");
  for (const std::vector<std::string>& cells : table) {
    std::size_t column = 0;
    rows.Add("  " + cells.front(), [&](const ProtocolResult&) { return Field{"", cells[++column], Tone::kPlain}; });
  }
}

// ---- availability, partition tolerance, convergence -------------------------------------------------

std::string Available(const ProtocolResult& standing, Place place) {
  constexpr std::array kWords{"untested", "unavailable", "reads only", "writes only", "available"};
  return kWords[static_cast<std::size_t>(ServedAt(standing.measures.availability, place))];
}

// "0 of 20 runs". Inconclusive runs are no part of the sample.
std::string OutOfRuns(std::uint64_t failed, std::uint64_t decided) {
  return decided == 0 ? "unknown" : Grouped(failed) + " of " + Count(decided, "run");
}

const Cell& CellOf(const ProtocolResult& standing, consistency::Consistency wanted) {
  const auto& names = consistency::Consistencies();
  const auto found = std::ranges::find(names, wanted, &consistency::ConsistencyName::consistency);
  return standing.cells[static_cast<std::size_t>(found - names.begin())];
}

std::string Unrefuted(const ProtocolResult& standing) {
  if (standing.measures.availability.windows == 0) return "untested";
  const consistency::ConsistencyName* kept = Kept(standing);
  if (kept == nullptr) return "none";
  return std::string(kept->name) + ", " + Count(CellOf(standing, kept->consistency).holds, "run");
}

std::string DivergedRuns(const ProtocolResult& standing) {
  const Cell& cell = CellOf(standing, consistency::Consistency::kConvergence);
  return OutOfRuns(standing.diverged, std::max(standing.diverged, cell.holds + cell.violated));
}

// A line for each protocol. If the lines are too long for a terminal, each name gets its own line.
std::string TheoremText(const Comparison& comparison) {
  std::vector<std::vector<std::string>> lines{
      {"CAP trade-off", "majority's side", "minority's side", "strongest model kept", "violations", "diverged"}};
  for (const ProtocolResult& standing : comparison.standings) {
    const Summary& summary = standing.summary;
    lines.push_back({"  " + scenarios::Printable(standing.protocol), Available(standing, Place::kMajority),
                     Available(standing, Place::kMinority), Unrefuted(standing),
                     OutOfRuns(summary.violated, summary.runs - summary.inconclusive), DivergedRuns(standing)});
  }
  TableLayout layout{.widths = ColumnWidths(lines), .gap = kColumnGap};
  const std::size_t between = kColumnGap.size() * (layout.widths.size() - 1);
  const bool apart = std::accumulate(layout.widths.begin(), layout.widths.end(), between) > kLineWidth;
  if (apart) layout.widths[0] = 1;
  std::string text;
  for (auto& line : lines) {
    if (apart) text += std::exchange(line[0], "") + "\n";
    text += layout.Line(line);
  }
  return text;
}

// ---- notes on unchecked or unreliable results ---------------------------------------------------------

// Wraps the text between words. The first line already has `begun` characters.
std::string Wrapped(const std::string& text, std::size_t begun) {
  constexpr std::string_view kIndent = "          ";
  std::string wrapped;
  std::size_t width = begun;
  const std::vector<std::string> words = absl::StrSplit(text, ' ');
  for (std::size_t i = 0; i < words.size(); ++i) {
    const bool breaks = i > 0 && width + 1 + words[i].size() > kLineWidth;
    const std::string before = breaks ? "\n" + std::string(kIndent) : i > 0 ? " " : "";
    width = (breaks ? kIndent.size() : width + before.size()) + words[i].size();
    wrapped += before;
    wrapped += words[i];
  }
  return wrapped;
}

// "violated  raft  epoch-monotone  …"
std::string LabelledNote(const std::string& word, const std::string& painted, const std::string& rest) {
  return painted + Wrapped("  " + rest, word.size()) + "\n";
}

std::string PartitionsText(const Availability& first) {
  std::string text = "The majority and minority sides were measured in " + Count(first.windows, "partition");
  if (first.left_out != 0) text += "; " + Grouped(first.left_out) + " more had no two such sides, and do not count";
  return text + "\n";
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

std::string ComparisonText(const Comparison& comparison, const Style& style) {
  const bool histories = HasHistories(comparison);
  Rows rows(comparison);
  AddNames(comparison, rows);
  if (histories) AddConsistencies(rows);
  const auto coordinates = [](const ProtocolResult& standing) { return standing.workload != nullptr; };
  const auto commits = [](const ProtocolResult& standing) { return standing.summary.transactions.has_value(); };
  const bool logs = !std::ranges::all_of(comparison.standings, coordinates);
  const bool transactions = std::ranges::any_of(comparison.standings, commits);
  if (std::ranges::any_of(comparison.standings, coordinates)) AddGuarantees(comparison, rows);
  AddInvariants(rows);
  AddLapses(rows);
  if (logs) AddHealing(rows);
  if (transactions) AddTransactions(rows);
  if (logs || transactions) AddCosts(rows);
  if (HasSpans(comparison)) AddSpans(comparison, rows);
  if (histories) {
    AddAvailability(rows);
    AddFates(rows);
  }
  AddIncidents(comparison, rows);
  const std::string notes = NotesText(comparison, style);
  return scenarios::Printable(comparison.scenario) + "  " + SeedsText(comparison) +
         "  the same faults, at the same nodes, for " + Count(comparison.standings.size(), "protocol") + "\n\n" +
         TableText(rows.rows(), comparison.standings.size(), style) +
         (histories ? "\n" + TheoremText(comparison) : "") + (notes.empty() ? "" : "\n" + notes);
}

std::string ExhibitText(const Exhibit& exhibit, const Style& style) {
  return "\n" + style.Bad(scenarios::Printable(exhibit.standing->protocol) + " " + RefutationText(exhibit)) +
         " with seed " + std::to_string(exhibit.example->seed) + ", as this part of its history shows\n" +
         CounterexampleText(*exhibit.example->history, exhibit.example->counterexample) + "  save it       " +
         exhibit.keep + "\n  then check    " + exhibit.judge + "\n";
}

}  // namespace tools
