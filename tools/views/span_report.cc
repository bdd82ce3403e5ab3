#include "tools/views/span_report.h"

#include <chrono>

#include "absl/strings/str_cat.h"
#include "protocols/core/params.h"
#include "tools/support/number_text.h"

namespace tools {
namespace {

std::string LossText(const SpanTotals& totals) {
  std::string text = absl::StrCat(Grouped(totals.lost), " of ", Count(totals.spans, "span"));
  if (totals.runs > 1 && totals.lost > 0) absl::StrAppend(&text, ", in ", Count(totals.runs_with_loss, "run"));
  return absl::StrCat(text, "; ", Grouped(totals.incomplete_traces), " of ", Count(totals.traces, "trace"),
                      " incomplete");
}

std::string StampsText(const SpanTotals& totals) {
  std::string text = absl::StrCat(Grouped(totals.early_children), " of ", Grouped(totals.children),
                                  " children start before their parent");
  if (totals.early_children == 0) return text;
  return text + ", by up to " + Seconds(std::chrono::ceil<std::chrono::milliseconds>(totals.most_early));
}

std::string LossLimitText(const SpanTotals& totals, const sim::Plan* plan) {
  if (totals.lost == 0) return "";
  if (plan == nullptr) return "expect.max_dropped limits the losses of a scenario";
  if (!plan->max_dropped) return "--set expect.max_dropped=0% makes any loss a failure";
  return "expect.max_dropped allows " + core::FormatPartsPerBillion(plan->max_dropped->parts_per_billion);
}

std::string StampsLimitText(const SpanTotals& totals, const sim::Plan* plan) {
  if (totals.early_children == 0) return "";
  if (plan == nullptr) return "expect.max_clock_skew limits the skew of a scenario";
  if (!plan->max_clock_skew) return "--set expect.max_clock_skew=0s makes that a failure";
  return "expect.max_clock_skew allows " + core::FormatDuration(*plan->max_clock_skew);
}

}  // namespace

std::string BriefLossText(const SpanTotals& totals) {
  return absl::StrCat(Count(totals.lost, "span"), " lost, ", Count(totals.incomplete_traces, "trace"), " incomplete");
}

// A single run that lost nothing has said so in its counts of spans.
std::string SpanLines(const SpanTotals& totals, const sim::Plan* plan) {
  std::string text;
  const auto add = [&text](const char* label, const std::string& counts, const std::string& limit) {
    absl::StrAppend(&text, label, counts, "\n");
    if (!limit.empty()) absl::StrAppend(&text, "              ", limit, "\n");
  };
  if (totals.lost > 0 || totals.runs > 1) add("  lost        ", LossText(totals), LossLimitText(totals, plan));
  if (totals.children > 0) add("  timestamps  ", StampsText(totals), StampsLimitText(totals, plan));
  return text;
}

void AddSpanTotals(const SpanTotals& totals, const sim::Plan* plan, TestCase& test) {
  for (const std::string& line :
       {"lost " + LossText(totals), LossLimitText(totals, plan), StampsText(totals), StampsLimitText(totals, plan)}) {
    if (!line.empty()) absl::StrAppend(&test.details, test.details.empty() ? "" : "\n", line);
  }
}

void WriteSpanTotals(const SpanTotals& totals, FieldWriter& out) {
  if (totals.runs == 0) return;
  out.Key("spans");
  out.BeginObject();
  out.Whole("runs", totals.runs);
  out.Whole("runs_with_loss", totals.runs_with_loss);
  out.Whole("distinct", totals.spans);
  out.Whole("lost", totals.lost);
  out.Whole("traces", totals.traces);
  out.Whole("incomplete_traces", totals.incomplete_traces);
  out.Whole("children", totals.children);
  out.Whole("early_children", totals.early_children);
  out.Time("most_early_ns", totals.most_early);
  out.EndObject();
}

}  // namespace tools
