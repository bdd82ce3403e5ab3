// The words and JSON for lost spans and early timestamps, which all reports share.
#pragma once

#include <string>
#include <string_view>

#include "sim/plan.h"
#include "sim/report.h"
#include "tools/binding/tallies/span_totals.h"
#include "tools/reports/text/json_fields.h"
#include "tools/reports/text/junit.h"

namespace tools {

// The invariant whose row and JUnit case tell the losses.
inline constexpr std::string_view kOfCompleteness = "trace-completeness";

// "658 spans lost, 214 traces incomplete", for totals that `may_have_lost`.
std::string BriefLossText(const SpanTotals& totals);
// Empty if the run has no lost or unknown span. A violation may end a run before its audit, and needs no such caveat.
std::string BriefLossText(const sim::Report& report);
// The rows `lost` and `timestamps`. Each names the scenario's limit, or else the setting that would be one. `plan` is
// null if the runs are of several scenarios.
std::string SpanLines(const SpanTotals& totals, const sim::Plan* plan);
// For a campaign without a violation, these put the tested backend first.
std::string BackendLossText(const SpanTotals& totals);
std::string AllowedLossLines(const SpanTotals& totals);
// Appends the same to the output of a JUnit case.
void AddSpanTotals(const SpanTotals& totals, const sim::Plan* plan, TestCase& test);
// Writes nothing if no run had traces.
void WriteSpanTotals(const SpanTotals& totals, FieldWriter& out);

// A line for each place and reason.
std::string LossLines(const sim::SpanLosses& losses);
void WriteLosses(std::string_view key, const sim::SpanLosses& losses, FieldWriter& out);
void WriteSpanAccount(const sim::SpanAccount& account, FieldWriter& out);

}  // namespace tools
