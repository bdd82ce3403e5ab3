// Query report: the readers' answers and failures, for the report of one run or of many.
#pragma once

#include "sim/report.h"
#include "tools/experiments/summary.h"
#include "tools/views/json_fields.h"
#include "tools/views/service_report.h"

namespace tools {

// Empty without readers.
LabelledLines DescribeQueries(const Summary& summary);
// Adds `queries` to the open object of a run with readers.
void WriteQueries(const sim::Report& report, FieldWriter& out);

}  // namespace tools
