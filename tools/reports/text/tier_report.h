// The outcomes of spans and traces in tiers: for one run or many, and for several configurations side by side.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/report.h"
#include "tools/reports/text/json_fields.h"
#include "tools/running/summary.h"

namespace tools {

// Lines of a report, each with its label.
std::vector<std::pair<std::string, std::string>> DescribeTiers(const sim::TierCounts& counts);
void WriteTiers(const sim::TierCounts& counts, FieldWriter& out);

// Only the five fates, which a run without tiers has too.
std::string TraceFatesText(const sim::TraceCounts& counts);
void WriteTraceFates(const sim::TraceCounts& counts, FieldWriter& out);

struct SweepColumn {
  std::string name;
  Summary summary;
  sim::TierCounts counts;  // without tiers, it has no destinations
};
// `verbose`: the table folds no row.
std::string SweepTable(const std::vector<SweepColumn>& columns, bool verbose = false);
std::string SweepJson(const std::string& scenario, const std::vector<SweepColumn>& columns);

}  // namespace tools
