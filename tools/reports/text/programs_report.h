// The programs of a run, as text and as JSON.
#pragma once

#include <string>

#include "sim/report.h"
#include "tools/reports/text/json_fields.h"

namespace tools {

// "3 etcd, 2 client; 7 starts, 87,422 calls".
std::string ProgramsText(const sim::programs::ProgramsReport& report);
// The operations that the programs acknowledged, and the members that were silent.
std::string EvidenceLines(const sim::programs::ProgramsReport& report);

void WritePrograms(const sim::programs::ProgramsReport& report, FieldWriter& out);

}  // namespace tools
