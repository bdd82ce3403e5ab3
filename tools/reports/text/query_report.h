// Query report: the readers' answers and failures, for the report of one run or of many.
#pragma once

#include "sim/report.h"
#include "tools/reports/text/json_fields.h"
#include "tools/reports/text/service_report.h"
#include "tools/running/summary.h"

namespace tools {

// Empty without readers.
LabelledLines DescribeQueries(const Summary& summary);
// Adds `queries` to the open object of a run with readers.
void WriteQueries(const sim::Report& report, FieldWriter& out);

}  // namespace tools
