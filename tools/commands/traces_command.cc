// traces: summarises recorded traces and reports their defects. Nothing is simulated.
#include <cstdio>
#include <string>
#include <vector>

#include "protocols/core/params.h"
#include "tools/commands/command.h"
#include "tools/commands/printing.h"
#include "tools/inputs/traces/trace_files.h"
#include "tools/reports/text/audit_report.h"
#include "tools/support/exit_code.h"

namespace tools {
namespace {

struct TracesOptions {
  std::string path;
  core::Duration max_skew{};
  bool strict = false;  // a finding is a failure
  OutputOptions output;
  bool statistics = false;
};

int TracesCommand(const TracesOptions& options) {
  std::vector<std::string> left_out;
  const auto recording = tracing::ReadUntimedTraces(options.path, &left_out);
  for (const std::string& file : left_out)
    std::fprintf(stderr, "note: left out: %s\n", scenarios::Printable(file).c_str());
  if (!recording.ok()) {
    return PrintErrors(absl::InvalidArgumentError(scenarios::Printable(std::string(recording.status().message()))));
  }
  const tracing::TraceAudit audit = tracing::Audit(*recording, options.max_skew);
  if (options.statistics) {
    const tracing::TraceStatistics statistics = tracing::ComputeStatistics(*recording);
    Print(options.output.json ? StatisticsJson(statistics) + "\n" : StatisticsText(statistics));
  } else {
    Print(options.output.json ? AuditJson(audit) + "\n" : AuditText(audit, options.output));
  }
  return options.strict && (!audit.findings.empty() || audit.invalid > 0) ? kUnexpected : kAsExpected;
}

void DescribeTraces(Command& command) {
  TracesOptions& options = command.Runs(&TracesCommand);
  command.Add("PATH", options.path, "traces of a collector, SDK, Tempo, Jaeger or Zipkin: a file or a folder")
      .Required();
  command.AddParsed("--max-skew DURATION", "how long a child span may start before its parent (default: 0s)",
                    [&options](const std::string& typed) {
                      const absl::StatusOr<core::Duration> skew = core::ParseDuration(typed);
                      if (skew.ok()) options.max_skew = *skew;
                      return skew.status();
                    });
  command.Add("--strict", options.strict, "exit with 1 if there is a finding or an invalid span");
  command.Add("--statistics", options.statistics, "print counts instead: roots, depth, links, errors and more");
  command.AddOutput(options.output, "list every finding, not five of each kind");
  command.SetFooter(
      "Findings: orphan, cycle, self-parent, several-roots, duplicate, conflicting-duplicate, child-before-parent,\n"
      "end-before-start, implausible-time.\n"
      "A service's clock offset is estimated from its calls, against the median service.\n"
      "Exit status: 0 read, even with findings; 3 could not be read.\n"
      "Examples:\n"
      "  faultline traces exported.jsonl\n"
      "  faultline traces recorded/ --max-skew 5ms --strict --format json");
}
REGISTER_COMMAND(110, "traces", "Summarise recorded traces and report their defects", DescribeTraces);

}  // namespace
}  // namespace tools
