#include "tools/reports/text/tier_report.h"

#include <algorithm>
#include <chrono>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "tools/binding/tallies/tier_tally.h"
#include "tools/reports/text/figure_report.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/span_report.h"
#include "tools/reports/text/table.h"

namespace tools {
namespace {

constexpr std::size_t kTraceFates = 6;  // the first of kTraceCountFields

std::string WithBlanks(std::string_view name) { return absl::StrReplaceAll(std::string(name), {{"_", " "}}); }

std::uint64_t LostSpans(const sim::DestinationCounts& counts) {
  std::uint64_t lost = 0;
  for (const auto& [cause, spans] : counts.lost) lost += spans;
  return lost;
}

// Each span has exactly one fate at the backend.
std::uint64_t EmittedSpans(const sim::TierCounts& counts) {
  if (counts.destinations.empty()) return 0;
  const sim::DestinationCounts& backend = counts.destinations.front();
  return backend.stored + backend.sampled_out + backend.in_flight + backend.unknown + LostSpans(backend);
}

std::string TraceCountsText(const sim::TraceCounts& counts, std::size_t begin, std::size_t end) {
  std::vector<std::string> parts;
  for (std::size_t i = begin; i < end; ++i) {
    if (kTraceCountFields[i].second == &sim::TraceCounts::unknown && counts.unknown == 0) continue;
    parts.push_back(Grouped(counts.*kTraceCountFields[i].second) + " " + WithBlanks(kTraceCountFields[i].first));
  }
  return absl::StrJoin(parts, ", ");
}

std::string TierNodesText(std::vector<sim::TierPlan> tiers) {
  tiers.push_back({"backend", 0, tiers.front().first});
  return absl::StrJoin(tiers, ", ", [](std::string* text, const sim::TierPlan& tier) {
    absl::StrAppend(text, tier.name, " n", tier.first);
    if (tier.nodes > 1) absl::StrAppend(text, "..n", tier.first + tier.nodes - 1);
  });
}

std::string EarlyDecisionsText(const sim::TierCounts& counts) {
  const std::string text =
      Count(counts.traces.decided_too_early, "trace") + " dropped before a span that the policies want";
  return counts.decided_too_early.empty() ? text : text + ", such as " + counts.decided_too_early.front();
}

bool HasTiers(const SweepColumn& column) { return !column.counts.destinations.empty(); }

// The fields that each column has, even if they do not apply.
std::vector<std::pair<std::string_view, std::uint64_t>> SweptTotals(const SweepColumn& column) {
  if (HasTiers(column)) return {{"spans_emitted", EmittedSpans(column.counts)}};
  const Summary& summary = column.summary;
  const sim::RequestCounts requests = summary.levels.requests.value_or(sim::RequestCounts{});
  return {{"runs_as_expected", summary.as_expected},   {"runs_violated", summary.violated},
          {"runs_inconclusive", summary.inconclusive}, {"requests_answered", requests.answered},
          {"requests_refused", requests.refused},      {"requests_timed_out", requests.timed_out},
          {"spans_emitted", summary.spans.spans},      {"spans_lost", summary.spans.lost},
          {"messages_sent", summary.messages.sent},    {"events", summary.events}};
}

// The rows that precede the figures.
void AddSweptVerdicts(const std::vector<SweepColumn>& columns, Table& table) {
  const auto add = [&](const std::string& label, const auto& runs_of) {
    TableRow& row = table.rows.emplace_back(TableRow{label, {}});
    for (const SweepColumn& column : columns) {
      row.cells.push_back({Grouped(runs_of(column.summary))});
      row.is_alarming |= runs_of(column.summary) > 0;
    }
  };
  add("runs as expected", [](const Summary& summary) { return summary.as_expected; });
  add("runs violated", [](const Summary& summary) { return summary.violated; });
  add("runs inconclusive", [](const Summary& summary) { return summary.inconclusive; });
  std::set<std::string> violated;
  for (const SweepColumn& column : columns) {
    for (const auto& [name, total] : column.summary.monitors) {
      if (total.violated > 0) violated.insert(name);
    }
  }
  for (const std::string& name : violated) {
    add("runs that violate " + name, [&](const Summary& summary) {
      return summary.monitors.contains(name) ? summary.monitors.at(name).violated : 0;
    });
    table.rows.back().heading = "runs that violate";
    table.rows.back().short_label = name;
  }
}

// In JSON, `unknown` counts the traces with that verdict of an assembler.
std::string_view KeyOfTraces(std::string_view count) { return count == "unknown" ? "unaudited" : count; }

}  // namespace

std::vector<std::pair<std::string, std::string>> DescribeTiers(const sim::TierCounts& counts) {
  std::vector<std::pair<std::string, std::string>> lines{{"tiers", TierNodesText(counts.tiers)}};
  std::string label = "spans";
  for (const sim::DestinationCounts& at : counts.destinations) {
    lines.emplace_back(std::exchange(label, ""),
                       absl::StrCat(at.name, ": ", Grouped(at.stored), " stored, ", Grouped(at.sampled_out),
                                    " sampled out, ", Grouped(LostSpans(at)), " lost, ", Grouped(at.in_flight),
                                    " in flight", at.unknown > 0 ? ", " + Grouped(at.unknown) + " unknown" : ""));
    for (const auto& [cause, spans] : at.lost) {
      lines.emplace_back("", absl::StrCat("  ", Grouped(spans), " lost at ", cause.first, ": ", cause.second));
    }
  }
  lines.emplace_back("traces", TraceFatesText(counts.traces));
  if (!counts.decides) return lines;
  lines.emplace_back("", TraceCountsText(counts.traces, kTraceFates, kTraceCountFields.size()));
  std::string decisions = absl::StrCat(Count(counts.decisions, "trace"), ", after ", Rounded(counts.mean_decision),
                                       " on average and ", Rounded(counts.longest_decision), " at most");
  for (const auto& [verdict, traces] : counts.verdicts)
    absl::StrAppend(&decisions, "; ", Grouped(traces), " ", WithBlanks(verdict));
  lines.emplace_back("decided", decisions);
  if (counts.traces.decided_too_early > 0) lines.emplace_back("too early", EarlyDecisionsText(counts));
  return lines;
}

void WriteTiers(const sim::TierCounts& counts, FieldWriter& out) {
  out.Key("destinations");
  out.BeginArray();
  for (const sim::DestinationCounts& at : counts.destinations) {
    out.BeginObject();
    out.Text("name", at.name);
    out.Whole("stored", at.stored);
    out.Whole("sampled_out", at.sampled_out);
    out.Whole("in_flight", at.in_flight);
    WriteLosses("lost", at.lost, out);
    out.Whole("unknown", at.unknown);
    out.EndObject();
  }
  out.EndArray();
  out.Key("traces");
  out.BeginObject();
  for (const auto& [name, field] : kTraceCountFields) out.Whole(KeyOfTraces(name), counts.traces.*field);
  out.Whole("decided", counts.decisions);
  out.Time("mean_decision_ns", counts.mean_decision);
  out.Time("longest_decision_ns", counts.longest_decision);
  for (const auto& [verdict, traces] : counts.verdicts) out.Whole(verdict, traces);
  out.Whole("decided_too_early", counts.traces.decided_too_early);
  out.Key("decided_too_early_ids");
  out.BeginArray();
  for (const std::string& id : counts.decided_too_early) out.String(id);
  out.EndArray();
  out.EndObject();
}

std::string TraceFatesText(const sim::TraceCounts& counts) { return TraceCountsText(counts, 0, kTraceFates); }

void WriteTraceFates(const sim::TraceCounts& counts, FieldWriter& out) {
  out.Key("traces");
  out.BeginObject();
  for (const auto& [name, field] : std::span(kTraceCountFields).first(kTraceFates))
    out.Whole(KeyOfTraces(name), counts.*field);
  out.EndObject();
}

// A column for each configuration: there are fewer of them than of figures.
std::string SweepTable(const std::vector<SweepColumn>& columns, bool verbose) {
  Table table;
  std::vector<std::vector<Reading>> readings;
  for (const SweepColumn& column : columns) {
    table.names.push_back(Readable(column.name));
    readings.push_back(ReadingsOf(column.summary));
  }
  AddSweptVerdicts(columns, table);
  AddFigureRows(readings, table);
  return TableText(table, {.width = TableWidth(), .verbose = verbose});
}

std::string SweepJson(const std::string& scenario, const std::vector<SweepColumn>& columns) {
  FieldWriter out;
  out.BeginObject();
  out.Text("scenario", scenario);
  out.Key("configurations");
  out.BeginArray();
  for (const SweepColumn& column : columns) {
    out.BeginObject();
    out.Text("name", column.name);
    out.Whole("runs", column.summary.runs);
    if (HasTiers(column)) WriteTiers(column.counts, out);
    out.Key("violated");
    out.BeginObject();
    for (const auto& [name, total] : column.summary.monitors) {
      if (total.violated > 0) out.Whole(name, total.violated);
    }
    out.EndObject();
    std::vector<Reading> readings = ReadingsOf(column.summary);
    for (const auto& [name, total] : SweptTotals(column)) {
      out.Whole(name, total);
      std::erase_if(readings, [key = name](const Reading& reading) { return reading.Key() == key; });
    }
    WriteReadings(readings, out);
    out.EndObject();
  }
  out.EndArray();
  out.EndObject();
  return out.Take();
}

}  // namespace tools
