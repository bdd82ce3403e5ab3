// The output of `faultline traces`.
#pragma once

#include <string>

#include "protocols/tracing/trace_audit.h"
#include "tools/views/output_options.h"

namespace tools {

std::string AuditText(const tracing::TraceAudit& audit, const OutputOptions& output);
std::string AuditJson(const tracing::TraceAudit& audit);

}  // namespace tools
