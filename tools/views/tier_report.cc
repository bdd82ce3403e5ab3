#include "tools/views/tier_report.h"

#include <chrono>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "tools/tallies/tier_tally.h"
#include "tools/views/columns.h"
#include "tools/views/incident_report.h"
#include "tools/views/report_text.h"
#include "tools/views/span_report.h"

namespace tools {
namespace {

constexpr std::size_t kTraceFates = 5;  // the first of kTraceCountFields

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
  return backend.stored + backend.sampled_out + backend.in_flight + LostSpans(backend);
}

std::string TraceCountsText(const sim::TraceCounts& counts, std::size_t begin, std::size_t end) {
  std::vector<std::string> parts;
  for (std::size_t i = begin; i < end; ++i) {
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

// The rows of a scenario without tiers.
std::vector<std::pair<std::string_view, std::uint64_t>> SweptTotals(const SweepColumn& column) {
  const Summary& summary = column.summary;
  return {{"runs_as_expected", summary.as_expected},     {"runs_violated", summary.violated},
          {"runs_inconclusive", summary.inconclusive},   {"requests_answered", column.requests.answered},
          {"requests_refused", column.requests.refused}, {"requests_timed_out", column.requests.timed_out},
          {"spans_emitted", summary.spans.spans},        {"spans_lost", summary.spans.lost},
          {"messages_sent", summary.messages.sent},      {"events", summary.events}};
}

}  // namespace

std::vector<std::pair<std::string, std::string>> DescribeTiers(const sim::TierCounts& counts) {
  std::vector<std::pair<std::string, std::string>> lines{{"tiers", TierNodesText(counts.tiers)}};
  std::string label = "spans";
  for (const sim::DestinationCounts& at : counts.destinations) {
    lines.emplace_back(
        std::exchange(label, ""),
        absl::StrCat(at.name, ": ", Grouped(at.stored), " stored, ", Grouped(at.sampled_out), " sampled out, ",
                     Grouped(LostSpans(at)), " lost, ", Grouped(at.in_flight), " in flight"));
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
    out.EndObject();
  }
  out.EndArray();
  out.Key("traces");
  out.BeginObject();
  for (const auto& [name, field] : kTraceCountFields) out.Whole(name, counts.traces.*field);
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
  for (const auto& [name, field] : std::span(kTraceCountFields).first(kTraceFates)) out.Whole(name, counts.*field);
  out.EndObject();
}

void SweepColumn::Add(const sim::RequestCounts& more) {
  requests.sent += more.sent;
  requests.answered += more.answered;
  requests.refused += more.refused;
  requests.timed_out += more.timed_out;
}

// A column for each configuration: there are fewer of them than of counts.
std::string SweepTable(const std::vector<SweepColumn>& columns) {
  std::vector<std::vector<std::string>> table;
  const auto add = [&](const std::string& title, const auto& cell) {
    table.push_back({title});
    for (const SweepColumn& column : columns) table.back().push_back(cell(column));
  };
  add("", [](const SweepColumn& column) { return Readable(column.name); });
  const auto any = [&](const auto& has) { return std::ranges::any_of(columns, has); };
  if (any(HasTiers)) {
    const bool decides = any([](const SweepColumn& column) { return column.counts.decides; });
    for (const auto& field : std::span(kTraceCountFields).first(decides ? kTraceCountFields.size() : kTraceFates)) {
      add("traces " + WithBlanks(field.first),
          [&](const SweepColumn& column) { return Grouped(column.counts.traces.*field.second); });
    }
    if (decides)
      add("mean time to decide", [](const SweepColumn& column) { return Rounded(column.counts.mean_decision); });
    add("spans emitted", [](const SweepColumn& column) { return Grouped(EmittedSpans(column.counts)); });
  } else {
    for (std::size_t row = 0; row < SweptTotals(columns.front()).size(); ++row) {
      const auto total = [row](const SweepColumn& column) { return SweptTotals(column)[row].second; };
      if (any(total))
        add(WithBlanks(SweptTotals(columns.front())[row].first),
            [&](const SweepColumn& column) { return Grouped(total(column)); });
    }
  }
  std::map<std::string, std::map<const SweepColumn*, std::uint64_t>, std::greater<>> others;  // only in some columns
  for (const SweepColumn& column : columns) {
    for (const sim::DestinationCounts& at : column.counts.destinations) {
      const std::string spans = "spans for " + at.name;
      others[spans + " stored"][&column] = at.stored;
      for (const auto& [cause, lost] : at.lost)
        others[absl::StrCat(spans, " lost at ", cause.first, ": ", cause.second)][&column] = lost;
    }
    for (const auto& [name, total] : column.summary.monitors) {
      if (total.violated > 0) others["runs that violate " + name][&column] = total.violated;
    }
  }
  for (auto& other : others)
    add(other.first, [&](const SweepColumn& column) { return Grouped(other.second[&column]); });
  std::vector<IncidentTotals> incidents(columns.size());
  std::ranges::transform(columns, incidents.begin(), &SweepColumn::incidents);
  for (std::vector<std::string>& row : IncidentRows(incidents)) table.push_back(std::move(row));
  return AlignedColumns(table, "l" + std::string(columns.size(), 'r'));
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
    if (HasTiers(column)) out.Whole("spans_emitted", EmittedSpans(column.counts));
    for (const auto& [name, total] : SweptTotals(column)) {
      if (!HasTiers(column)) out.Whole(name, total);
    }
    WriteIncidents(column.incidents, out);
    out.EndObject();
  }
  out.EndArray();
  out.EndObject();
  return out.Take();
}

}  // namespace tools
