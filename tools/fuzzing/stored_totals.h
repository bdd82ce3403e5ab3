// Stored totals: the DemandTotals and the RuleCoverage of a campaign, in its results file.
#pragma once

#include <string_view>
#include "absl/status/statusor.h"
#include "tools/binding/applicability/rule_coverage.h"
#include "tools/fuzzing/fuzz.pb.h"
#include "tools/running/verdicts/demand_totals.h"

namespace tools {

// Files up to 0.3.0 list each operation among the kinds of faults, with this prefix.
inline constexpr std::string_view kBeforeOperation = "operation ";

void StoreTotals(const DemandTotals& totals, faultline::tools::FuzzResults& file);
// A file up to 0.3.0 has other counts. Their totals give the verdict that it had.
absl::StatusOr<DemandTotals> ReadTotals(const faultline::tools::FuzzResults& file);

void StoreRules(const RuleCoverage& coverage, faultline::tools::FuzzResults& file);
// Empty for a file up to 0.4.0.
RuleCoverage ReadRules(const faultline::tools::FuzzResults& file);

}  // namespace tools
