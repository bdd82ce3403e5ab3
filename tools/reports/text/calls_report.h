// The table of calls between real services: the evidence behind a verdict about their traces.
#pragma once

#include <string>

#include "sim/programs/report.h"
#include "tools/reports/text/json_fields.h"

namespace tools {

// Both give nothing if the run has no calls.
std::string CallsLines(const sim::programs::ProgramsReport& report);
void WriteCalls(const sim::programs::ProgramsReport& report, FieldWriter& out);

}  // namespace tools
