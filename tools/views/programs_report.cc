#include "tools/views/programs_report.h"

#include "absl/strings/str_cat.h"
#include "sim/programs/report.h"
#include "tools/views/assertion_report.h"
#include "tools/views/report_text.h"

namespace tools {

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
  return text + "; " + Count(starts, "start") + ", " + Count(calls, "call") +
         (stalls > 0 ? ", " + Count(stalls, "stall") : "");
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
}

}  // namespace tools
