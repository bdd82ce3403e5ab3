#include "tools/reports/text/span_report.h"

#include <algorithm>
#include <chrono>
#include <string>

#include "absl/strings/str_cat.h"
#include "protocols/core/params.h"
#include "scenarios/format/printable.h"
#include "tools/support/number_text.h"

namespace tools {
namespace {

constexpr const char* kIndent = "              ";

// A run that ends at its first lost span cannot count the others.
std::string AcknowledgedText(const SpanTotals& totals) {
  const std::uint64_t least = totals.acknowledged_lost + totals.ended_at_first_loss;
  if (least == 0) return totals.unknown > 0 ? "no audited span" : "no acknowledged span";
  return (totals.is_lower_bound() ? "at least " : "") + Count(least, "acknowledged span");
}

std::string LossText(const SpanTotals& totals) {
  if (totals.lost == 0 && totals.ended_at_first_loss > 0) return AcknowledgedText(totals);
  const bool is_accounted = totals.lost > 0 && totals.accounted_lost == totals.lost;
  std::string text =
      absl::StrCat(is_accounted ? AcknowledgedText(totals) + "; in all, " : "", totals.unknown > 0 ? "at least " : "",
                   Grouped(totals.lost), " of ", Count(totals.spans, "span"));
  if (totals.runs > 1 && totals.lost > 0) absl::StrAppend(&text, ", in ", Count(totals.runs_with_loss, "run"));
  if (totals.unknown > 0) absl::StrAppend(&text, "; ", Grouped(totals.unknown), " unknown");
  return absl::StrCat(text, "; ", Grouped(totals.incomplete_traces), " of ", Count(totals.traces, "trace"),
                      " incomplete");
}

constexpr const char* kNoCopyIsLeft =
    "no protocol can keep a span if cluster.disk.budget lets faults destroy all its copies";

std::uint64_t LostByCluster(const SpanTotals& totals) {
  std::uint64_t lost = 0;
  for (const auto& [cause, spans] : totals.losses) lost += cause.first == "cluster" ? spans : 0;
  return lost;
}

std::string StampsText(const SpanTotals& totals) {
  std::string text = absl::StrCat(Grouped(totals.early_children), " of ", Grouped(totals.children),
                                  " child spans start before their parent");
  if (totals.early_children == 0) return text;
  return text + ", by up to " + Seconds(std::chrono::ceil<std::chrono::milliseconds>(totals.most_early));
}

std::string LossLimitText(const SpanTotals& totals, const sim::Plan* plan) {
  if (totals.lost == 0) return "";
  if (plan == nullptr) return "a full queue or a crash may lose spans, unless expect.max_dropped limits that";
  if (!plan->max_dropped) return "--set expect.max_dropped=0% makes any loss a failure";
  return "expect.max_dropped allows " + core::FormatPartsPerBillion(plan->max_dropped->parts_per_billion);
}

std::string StampsLimitText(const SpanTotals& totals, const sim::Plan* plan) {
  if (totals.early_children == 0) return "";
  if (plan == nullptr) return "that is allowed, unless the scenario sets expect.max_clock_skew";
  if (!plan->max_clock_skew) return "--set expect.max_clock_skew=0s makes that a failure";
  return "expect.max_clock_skew allows " + core::FormatDuration(*plan->max_clock_skew);
}

}  // namespace

std::string BriefLossText(const SpanTotals& totals) {
  if (totals.lost == 0) return Count(totals.unknown, "acknowledged span") + " unknown";
  const std::string traces = Count(totals.incomplete_traces, "trace") + " incomplete";
  if (totals.accounted_lost != totals.lost) return absl::StrCat(Count(totals.lost, "span"), " lost, ", traces);
  const std::uint64_t others = totals.lost - totals.acknowledged_lost;
  return absl::StrCat(AcknowledgedText(totals), " lost", others > 0 ? ", " + Grouped(others) + " unacknowledged" : "",
                      "; ", traces);
}

std::string BriefLossText(const sim::Report& report) {
  const SpanTotals totals = report.spans ? SpanTotals::Of(*report.spans) : SpanTotals{};
  return totals.lost > 0 || (totals.unknown > 0 && !report.violation) ? BriefLossText(totals) : "";
}

std::string LossLines(const sim::SpanLosses& losses) {
  std::string text;
  for (const auto& [cause, spans] : losses) {
    absl::StrAppend(&text, kIndent, Grouped(spans), " lost at ",
                    scenarios::Printable(cause.first + ": " + cause.second), "\n");
  }
  return text;
}

void WriteLosses(std::string_view key, const sim::SpanLosses& losses, FieldWriter& out) {
  out.Key(key);
  out.BeginArray();
  for (const auto& [cause, spans] : losses) {
    out.BeginObject();
    out.Text("at", cause.first);
    out.Text("reason", cause.second);
    out.Whole("spans", spans);
    out.EndObject();
  }
  out.EndArray();
}

void WriteSpanAccount(const sim::SpanAccount& account, FieldWriter& out) {
  out.Key("account");
  out.BeginObject();
  out.Whole("stored", account.stored);
  out.Whole("sampled_out", account.sampled_out);
  out.Whole("in_flight", account.in_flight);
  WriteLosses("lost", account.lost, out);
  out.Whole("unknown", account.unknown);
  out.Whole("acknowledged_lost", account.acknowledged_lost);
  out.Whole("duplicated", account.duplicated);
  out.Whole("extra_copies", account.extra_copies);
  out.Flag("ended_at_first_loss", account.ended_at_first_loss);
  out.EndObject();
}

// A single run that lost nothing has said so in its counts of spans.
std::string SpanLines(const SpanTotals& totals, const sim::Plan* plan) {
  std::string text;
  const auto add = [&text](const char* label, const std::string& counts, const std::string& limit) {
    absl::StrAppend(&text, label, counts, "\n");
    if (!limit.empty()) absl::StrAppend(&text, kIndent, limit, "\n");
  };
  if (totals.lost > 0 || totals.runs > 1 || totals.ended_at_first_loss > 0) {
    add("  lost        ", LossText(totals), "");
    if (totals.runs > 1) text += LossLines(totals.losses);
    if (totals.losses.contains({"cluster", "disk_lost"})) add(kIndent, kNoCopyIsLeft, "");
    if (totals.lost > 0) add(kIndent, LossLimitText(totals, plan), "");
  }
  if (totals.duplicated > 0)
    add("  duplicated  ", Count(totals.duplicated, "span") + " reached the backend more than once", "");
  if (totals.children == 0) return text;
  if (plan != nullptr && plan->max_clock_skew) {
    add("  timestamps  ", StampsText(totals), StampsLimitText(totals, plan));
  } else {
    add("  timestamps  ", StampsText(totals) + (totals.early_children > 0 ? "; see max_clock_skew" : ""), "");
  }
  return text;
}

std::string BackendLossText(const SpanTotals& totals) {
  if (totals.accounted_lost != totals.lost || totals.ended_at_first_loss > 0) return BriefLossText(totals);
  const std::uint64_t lost = LostByCluster(totals);
  return "the backend lost " + (lost == 0 ? "no span" : Count(lost, "span")) +
         (totals.unknown > 0 ? ", " + Grouped(totals.unknown) + " unknown" : "");
}

std::string AllowedLossLines(const SpanTotals& totals) {
  if (totals.accounted_lost != totals.lost || totals.ended_at_first_loss > 0) return SpanLines(totals, nullptr);
  sim::SpanLosses others = totals.losses;
  std::erase_if(others, [](const auto& loss) { return loss.first.first == "cluster"; });
  std::string text = absl::StrCat("  lost        by the backend: ", Grouped(LostByCluster(totals)), " of ",
                                  Count(totals.spans, "span"));
  if (LostByCluster(totals) > 0) text += ", after faults that it need not survive";
  if (totals.losses.contains({"cluster", "disk_lost"})) absl::StrAppend(&text, "\n", kIndent, kNoCopyIsLeft);
  if (!others.empty()) {
    const auto& [place, reason] = std::ranges::max_element(others, {}, &sim::SpanLosses::value_type::second)->first;
    absl::StrAppend(&text, "\n", kIndent, "on the way, which is allowed: ",
                    Grouped(totals.lost - std::min(totals.lost, LostByCluster(totals))), ", most at ",
                    scenarios::Printable(place + ": " + reason), "; --verbose lists them");
  }
  return text + "\n" +
         SpanLines({.children = totals.children,
                    .early_children = totals.early_children,
                    .most_early = totals.most_early,
                    .duplicated = totals.duplicated},
                   nullptr);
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
  out.Whole("acknowledged_lost", totals.acknowledged_lost);
  out.Whole("duplicated", totals.duplicated);
  out.Whole("unknown", totals.unknown);
  WriteLosses("losses", totals.losses, out);
  out.EndObject();
}

}  // namespace tools
