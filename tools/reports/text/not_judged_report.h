// The invariants that a run or a campaign left out, as lines of a report and as JSON.
#pragma once

#include <string>
#include <string_view>

#include "sim/report.h"
#include "tools/binding/applicability/rule_coverage.h"
#include "tools/reports/text/json_fields.h"
#include "tools/running/summary.h"

namespace tools {

// A paragraph behind a label, broken at spaces.
std::string LabelledParagraph(std::string_view label, const std::string& text);

// "  not judged  leader-kept, stable-leader: they need …", a line for each assumption that the settings break.
// `verbose` adds those that the kind of run breaks, and the backstops that had nothing to check.
std::string NotJudgedLines(const sim::Report& report);
// Counts those that the settings exclude, and names a setting that brings some back. Others keep their lines.
std::string BriefNotJudgedLines(const sim::Plan& plan, const sim::Report& report);
// The same for the invariants that the settings kept from all runs, and then those that judged few runs.
std::string BriefNotJudgedLines(const sim::Plan& plan, const Summary& summary);
// Likewise for runs of many plans. Without `verbose`, it counts the first kind, and gives their commonest need.
std::string NotJudgedLines(const RuleCoverage& coverage, bool verbose);

void WriteNotJudged(const sim::Report& report, FieldWriter& out);
void WriteNotJudged(const RuleCoverage& coverage, FieldWriter& out);

}  // namespace tools
