#include "tools/reports/text/paired_report.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "scenarios/format/seed_file.h"
#include "tools/reports/text/columns.h"
#include "tools/reports/text/import_report.h"
#include "tools/reports/text/report_text.h"

namespace tools {
namespace {

constexpr std::array kPairedSides{std::pair("programs", &PairedRun::programs), std::pair("model", &PairedRun::model)};

std::string VictimName(const PairedRun& run, core::NodeId node) {
  const std::size_t number = core::Number(node), named = run.node_names.size();
  return number < named ? run.node_names[number] : absl::StrCat("application/", number - named);
}

std::vector<std::string> FatesRow(std::string seed, const char* side, const SpanFates& spans, std::string verdict) {
  std::vector<std::string> row{std::move(seed), side};
  for (const auto& [name, count] : kSpanFates) row.push_back(Grouped(spans.*count));
  row.push_back(std::move(verdict));
  return row;
}

SpanFates SumOfFates(const std::vector<PairedRun>& runs, PairedRun::Side PairedRun::*side) {
  SpanFates sum;
  for (const PairedRun& run : runs) {
    for (const auto& [name, count] : kSpanFates) sum.*count += (run.*side).spans.*count;
  }
  return sum;
}

std::string VerdictOfSide(const PairedRun::Side& side, const Style& style) {
  const std::string word(scenarios::OutcomeName(side.verdict));
  if (side.verdict == sim::Outcome::kViolated) return style.Bad(word) + " " + side.invariant;
  return side.verdict == sim::Outcome::kHolds ? style.Good(word) : style.Doubtful(word);
}

std::string FatesTable(const std::vector<PairedRun>& runs, const Style& style) {
  std::vector<std::vector<std::string>> rows(1, {"seed", "spans"});
  for (const auto& [name, count] : kSpanFates) rows[0].emplace_back(name);
  rows[0].emplace_back("verdict");
  for (const PairedRun& run : runs) {
    for (const auto& [name, side] : kPairedSides)
      rows.push_back(FatesRow(std::to_string(run.seed), name, (run.*side).spans, VerdictOfSide(run.*side, style)));
  }
  for (const auto& [name, side] : kPairedSides) {
    if (runs.size() > 1) rows.push_back(FatesRow("all", name, SumOfFates(runs, side), ""));
  }
  return AlignedColumns(rows, "rlrrrrrr");
}

std::string AgreementText(const std::vector<PairedRun>& runs) {
  const auto share = [&](std::ptrdiff_t some) { return absl::StrCat(some, " of ", Count(runs.size(), "seed")); };
  const auto is_comparable = [](const PairedRun& run) { return run.mismatches.empty(); };
  std::string text =
      AlignedColumns({{"same spans and fault windows", share(std::ranges::count_if(runs, is_comparable))},
                      {"same verdict", share(std::ranges::count_if(runs, &PairedRun::same_verdict))},
                      {"same counts", share(std::ranges::count_if(runs, &PairedRun::same_counts))}});
  for (const PairedRun& run : runs) {
    for (const std::string& mismatch : run.mismatches)
      absl::StrAppend(&text, "  seed ", run.seed, " is not comparable: ", Readable(mismatch), "\n");
  }
  return text;
}

std::string DetailsOfPair(const PairedRun& run) {
  std::vector<std::vector<std::string>> rows;
  for (const sim::FaultWindow& window : run.programs.windows) {
    std::string text =
        absl::StrCat(window.kind, " ", core::FormatDuration(window.begin), "..", core::FormatDuration(window.end));
    for (const core::NodeId node : window.nodes) absl::StrAppend(&text, " ", VictimName(run, node));
    for (const auto& [key, value] : window.params) absl::StrAppend(&text, " ", key, "=", value);
    rows.push_back({"fault", Readable(text)});
  }
  for (const auto& [name, side] : kPairedSides) {
    if (!(run.*side).explanation.empty()) rows.push_back({name, Readable((run.*side).explanation)});
  }
  for (const sim::Note& note : run.programs.notes) rows.push_back({"note", NoteText(note)});
  return rows.empty() ? "" : absl::StrCat("\nseed ", run.seed, "\n", AlignedColumns(rows));
}

void WriteWindowsOfPair(const PairedRun& run, FieldWriter& out) {
  out.Key("windows");
  out.BeginArray();
  for (const sim::FaultWindow& window : run.programs.windows) {
    out.BeginObject();
    out.Text("kind", window.kind);
    out.Time("begin_ns", window.begin);
    out.Time("end_ns", window.end);
    out.Key("nodes");
    out.BeginArray();
    for (const core::NodeId node : window.nodes) out.String(VictimName(run, node));
    out.EndArray();
    out.EndObject();
  }
  out.EndArray();
}

void WriteSideOfPair(const char* key, const PairedRun::Side& side, FieldWriter& out) {
  out.Key(key);
  out.BeginObject();
  out.Text("verdict", scenarios::OutcomeName(side.verdict));
  out.Text("monitor", side.invariant);
  out.Text("explanation", side.explanation);
  for (const auto& [name, count] : kSpanFates) out.Whole(name, side.spans.*count);
  out.EndObject();
}

}  // namespace

std::string PairedRunsText(const std::vector<PairedRun>& runs, const OutputOptions& output) {
  std::string text;
  std::set<std::string> imports;  // a swarm's seeds may differ in them
  for (const PairedRun& run : runs) {
    const std::string notes = ImportText(run.imported, output);
    if (imports.insert(notes).second) absl::StrAppend(&text, "the model of seed ", run.seed, ": ", notes);
  }
  if (imports.size() == 1) text = "the model: " + *imports.begin();
  for (const PairedRun& run : runs) {
    if (output.verbose || (runs.size() == 1 && !output.quiet)) text += DetailsOfPair(run);
  }
  return absl::StrCat(text, "\n", FatesTable(runs, StyleOf(output.color)), "\n", AgreementText(runs));
}

std::string PairedRunJson(const std::string& scenario, const PairedRun& run) {
  FieldWriter out;
  out.BeginObject();
  out.Text("scenario", scenario);
  out.Whole("seed", run.seed);
  for (const auto& [name, side] : kPairedSides) WriteSideOfPair(name, run.*side, out);
  out.Flag("same_verdict", run.same_verdict);
  out.Flag("same_counts", run.same_counts);
  out.Key("mismatches");
  out.BeginArray();
  for (const std::string& mismatch : run.mismatches) out.String(scenarios::Printable(mismatch));
  out.EndArray();
  WriteWindowsOfPair(run, out);
  WriteImportLists(run.imported, out);
  out.EndObject();
  return out.Take() + "\n";
}

}  // namespace tools
