#include "tools/reports/text/programs_report.h"

#include "absl/strings/str_cat.h"
#include "sim/programs/report.h"
#include "tools/reports/text/assertion_report.h"
#include "tools/reports/text/calls_report.h"
#include "tools/reports/text/report_text.h"

namespace tools {
namespace {

using sim::programs::Evidence;

void WriteEvidence(const std::vector<Evidence>& all, FieldWriter& out) {
  out.Key("evidence");
  out.BeginArray();
  for (const Evidence& evidence : all) {
    out.BeginObject();
    out.Text("kind", evidence.kind == Evidence::Kind::kOperation       ? "operation"
                     : evidence.kind == Evidence::Kind::kOperatorsWork ? "operator"
                     : evidence.kind == Evidence::Kind::kOperated      ? "operated"
                     : evidence.kind == Evidence::Kind::kUntested      ? "untested"
                     : evidence.kind == Evidence::Kind::kMember        ? "member"
                                                                       : "after_healing");
    out.Text("subject", evidence.subject);
    out.Whole("tried", evidence.tried);
    out.Whole("shown", evidence.shown);
    if (evidence.times_of_error > 0) out.Text("commonest_error", evidence.commonest_error);
    out.EndObject();
  }
  out.EndArray();
}

std::string OperatedLine(const Evidence& evidence) {
  return absl::StrCat("operation ", evidence.subject, ": ", Grouped(evidence.shown), " of ", Grouped(evidence.tried),
                      " succeeded", evidence.times_of_error > 0 ? "; the last error: " : "", evidence.commonest_error);
}

std::string MaelstromLines(const sim::programs::MaelstromFigures& figures) {
  if (figures.operations == 0) return "";
  const std::uint64_t tenths = (10 * figures.messages + figures.operations / 2) / figures.operations;
  std::string text =
      absl::StrCat("  maelstrom   ", Grouped(tenths / 10), ".", tenths % 10, " messages between nodes per operation\n");
  if (figures.elements == 0) return text;
  return absl::StrCat(text, "              an element was everywhere after ", Seconds(figures.median_spread),
                      " at the median, ", Seconds(figures.longest_spread), " at most; a read came every ",
                      Seconds(figures.between_reads), "\n");
}

void WriteMaelstrom(const sim::programs::MaelstromFigures& figures, FieldWriter& out) {
  out.Key("maelstrom");
  out.BeginObject();
  out.Whole("messages_between_nodes", figures.messages);
  out.Whole("operations", figures.operations);
  if (figures.elements > 0) {
    out.Whole("median_spread_ns", static_cast<std::uint64_t>(figures.median_spread.count()));
    out.Whole("longest_spread_ns", static_cast<std::uint64_t>(figures.longest_spread.count()));
  }
  out.EndObject();
}

}  // namespace

std::string ProgramsText(const sim::programs::ProgramsReport& report) {
  std::string text;
  std::uint64_t starts = 0, calls = 0, stalls = 0;
  for (std::size_t i = 0, first = 0; i < report.nodes.size(); ++i) {
    const sim::programs::NodeReport& node = report.nodes[i];
    starts += node.starts;
    calls += node.calls;
    stalls += node.stalls;
    if (i + 1 < report.nodes.size() && report.nodes[i + 1].program == node.program) continue;
    absl::StrAppend(&text, first == 0 ? "" : ", ", i + 1 - first, " ", node.program);
    first = i + 1;
  }
  if (report.attacked_first_start) {
    text += "; faults during the first start";
  } else if (report.storm_began != core::Duration{}) {
    text += "; ready at " + Seconds(report.storm_began);
  }
  if (!report.file_system.empty()) text += "; file system " + std::string(report.file_system);
  return text + "; " + Count(starts, "start") + ", " + Count(calls, "call") +
         (stalls > 0 ? ", " + Count(stalls, "stall") : "");
}

std::string EvidenceLines(const sim::programs::ProgramsReport& report) {
  std::string text, silent;
  std::size_t members = 0;
  const auto add = [&](const std::string& line) {
    text += (text.empty() ? "  evidence    " : "              ") + line + "\n";
  };
  for (const Evidence& evidence : report.evidence) {
    if (evidence.kind == Evidence::Kind::kOperated) add(OperatedLine(evidence));
    if (evidence.is_of_faults()) continue;  // the verdict says why a fault tested nothing
    if (evidence.kind == Evidence::Kind::kMember) {
      ++members;
      if (evidence.shown == 0) silent += " " + evidence.subject;
      continue;
    }
    if (evidence.kind == Evidence::Kind::kOperatorsWork || evidence.subject == sim::programs::kTestOperation) {
      add(evidence.subject + ": " +
          (evidence.shown > 0            ? "passed"
           : evidence.times_of_error > 0 ? evidence.commonest_error
                                         : "no result"));
      continue;
    }
    std::string line = evidence.subject + (evidence.kind == Evidence::Kind::kOperation ? ": " : " after healing: ") +
                       Grouped(evidence.shown) + " of " + Grouped(evidence.tried) +
                       (evidence.subject.starts_with(sim::programs::kQueryOperation) ? " answered" : " acknowledged");
    if (evidence.times_of_error > 0)
      line += "; " + Grouped(evidence.times_of_error) + " got: " + evidence.commonest_error;
    add(line);
  }
  if (members > 0) add(silent.empty() ? "answers from " + Count(members, "member") : "not served by" + silent);
  return report.maelstrom ? text + MaelstromLines(*report.maelstrom) : text;
}

void WritePrograms(const sim::programs::ProgramsReport& report, FieldWriter& out) {
  if (!report.unsupported.empty()) out.Text("unsupported", report.unsupported);
  WriteAssertions(report.assertions, out);
  out.Key("programs");
  out.BeginArray();
  for (const sim::programs::NodeReport& node : report.nodes) {
    out.BeginObject();
    out.Text("node", node.name);
    out.Text("program", node.program);
    out.Whole("starts", node.starts);
    out.Whole("calls", node.calls);
    out.Whole("stalls", node.stalls);
    out.EndObject();
  }
  out.EndArray();
  WriteEvidence(report.evidence, out);
  if (report.storm_began != core::Duration{})
    out.Whole("storm_began_ns", static_cast<std::uint64_t>(report.storm_began.count()));
  if (!report.file_system.empty()) out.Text("file_system", std::string(report.file_system));
  if (report.maelstrom) WriteMaelstrom(*report.maelstrom, out);
  WriteCalls(report, out);
}

}  // namespace tools
