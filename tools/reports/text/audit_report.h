// The output of `faultline traces`.
#pragma once

#include <string>

#include "tools/inputs/traces/trace_audit.h"
#include "tools/inputs/traces/trace_statistics.h"
#include "tools/reports/text/output_options.h"

namespace tools {

std::string AuditText(const tracing::TraceAudit& audit, const OutputOptions& output);
std::string AuditJson(const tracing::TraceAudit& audit);

std::string StatisticsText(const tracing::TraceStatistics& statistics);
std::string StatisticsJson(const tracing::TraceStatistics& statistics);

}  // namespace tools
