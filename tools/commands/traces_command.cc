// traces: summarises recorded traces and reports their defects. Nothing is simulated.
#include <cstdio>
#include <string>
#include <vector>

#include "protocols/tracing/trace_files.h"
#include "tools/commands.h"
#include "tools/exit_code.h"
#include "tools/views/audit_report.h"

namespace tools {

int TracesCommand(const TracesOptions& options) {
  std::vector<std::string> left_out;
  const auto recording = tracing::ReadTraces(options.path, &left_out);
  for (const std::string& file : left_out)
    std::fprintf(stderr, "note: left out: %s\n", scenarios::Printable(file).c_str());
  if (!recording.ok()) {
    return PrintErrors(absl::InvalidArgumentError(scenarios::Printable(std::string(recording.status().message()))));
  }
  const tracing::TraceAudit audit = tracing::Audit(*recording, options.max_skew);
  Print(options.output.json ? AuditJson(audit) + "\n" : AuditText(audit, options.output));
  return options.strict && (!audit.findings.empty() || audit.invalid > 0) ? kUnexpected : kAsExpected;
}

}  // namespace tools
