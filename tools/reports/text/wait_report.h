// Wait report: where the time of the slowest spans or requests went, and the steps of one of them.
#pragma once

#include <string>
#include <string_view>

#include "sim/report.h"
#include "sim/results/waits.h"
#include "tools/reports/text/json_fields.h"

namespace tools {

// "29 s until a timeout (partition), 5.0 s of back-off (partition)". Empty if nothing waited.
std::string SlowestText(const sim::WaitSums& waits);
// A line for each step of the report's told wait, and for each fault that touched it. Empty if it has none.
std::string ToldWaitText(const sim::Report& report);

void WriteSlowest(const sim::WaitSums& waits, FieldWriter& out);
void WriteToldWait(std::string_view key, const sim::Report& report, FieldWriter& out);

}  // namespace tools
