// Service report: how late the spans were, and when requests were not served, for the report of one run or of many.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/plan.h"
#include "sim/report.h"
#include "tools/reports/text/json_fields.h"
#include "tools/running/summary.h"

namespace tools {

// Lines of a report, each with its label.
using LabelledLines = std::vector<std::pair<std::string, std::string>>;

// Availability at each hop, and latency. `run` is the report of the summary's only run, or null.
LabelledLines DescribeService(const sim::Plan& plan, const Summary& summary, const sim::ServiceReport* run);
// The delay of spans, and the figures that have no sentence of their own.
LabelledLines DescribeDelays(const sim::Plan& plan, const Summary& summary);

// Adds `delays`, `services` and `figures` to the open object of a run.
void WriteLevels(const sim::Report& report, FieldWriter& out);

}  // namespace tools
