#include "tools/reports/text/query_report.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "tools/support/number_text.h"

namespace tools {
namespace query_report {
namespace {

// "2.5 %", rounded up.
std::string ShareText(std::uint64_t part, std::uint64_t whole) {
  const std::uint64_t tenths = (part * 1000 + whole - 1) / whole;
  return absl::StrCat(tenths / 10, ".", tenths % 10, " %");
}

// Where some traces stay short, the last answers for the others may be whole only by luck.
std::string WholeText(const sim::Delays& delays) {
  if (delays.never() > 0) return "the last answer was still short for " + Count(delays.never(), "trace");
  return "each trace was next read whole within " + Rounded(delays.Longest()) +
         " of its acknowledgement; it may have been whole sooner";
}

// The failures that sim/observers/wait_ledger.h does not count against the backend.
std::string ExcusedText(const LevelTotals& levels, std::uint64_t failed) {
  const auto all = std::ranges::find(levels.services, sim::RequestKind::kQuery, &ServiceTotal::kind);
  if (all == levels.services.end() || all->given_up >= failed) return "";
  return " (" + Grouped(failed - all->given_up) + " excused)";
}

std::string AuditText(const sim::QueryCounts::Audit& audit) {
  std::string text = absl::StrCat(Grouped(audit.traces), " of ", Count(audit.acknowledged, "acknowledged trace"),
                                  " read after the faults, ", Grouped(audit.unread), " of them for the first time");
  if (audit.short_answers > 0)
    absl::StrAppend(&text, "; ", Grouped(audit.short_answers), " of ", Count(audit.answered, "answer"), " short");
  if (audit.failed > 0) absl::StrAppend(&text, "; ", Grouped(audit.failed), " queries failed");
  return text;
}

}  // namespace
}  // namespace query_report

LabelledLines DescribeQueries(const Summary& summary) {
  if (!summary.levels.queries) return {};
  const sim::QueryCounts& counts = *summary.levels.queries;
  LabelledLines lines{
      {"queries", absl::StrCat(Grouped(counts.answered), " answered, ", Grouped(counts.failed), " failed",
                               query_report::ExcusedText(summary.levels, counts.failed), ", for ",
                               Grouped(counts.traces), " of ", Count(summary.spans.traces, "trace"))}};
  if (counts.last_short) {
    lines.emplace_back("short",
                       absl::StrCat(Count(counts.short_answers, "answer"), " (",
                                    query_report::ShareText(counts.short_answers, counts.answered),
                                    ") lacked an acknowledged span, the last at ", Rounded(*counts.last_short)));
    lines.emplace_back("", query_report::WholeText(counts.until_whole));
  } else if (counts.answered > 0) {
    lines.front().second += "; none lacked a span that the backend had acknowledged";
  }
  if (counts.audit.answered + counts.audit.failed > 0)
    lines.emplace_back("audit", query_report::AuditText(counts.audit));
  if (summary.spans.unknown > 0)
    lines.emplace_back("unknown",
                       Count(summary.spans.unknown, "acknowledged span") + " went unread at the end, and may be lost");
  if (const std::optional<core::Duration> at = summary.levels.first_beyond_promise) {
    const std::string when =
        summary.spans.runs > 1 ? "in " + Count(summary.levels.runs_beyond_promise, "run") : "by " + Rounded(*at);
    lines.emplace_back("promise", "more nodes had crashed " + when +
                                      " than the backend tolerates, so later short answers are only counted");
  }
  return lines;
}

void WriteQueries(const sim::Report& report, FieldWriter& out) {
  if (!report.levels || !report.levels->queries) return;
  const sim::QueryCounts& counts = *report.levels->queries;
  out.Key("queries");
  out.BeginObject();
  out.Whole("traces", counts.traces);
  out.Whole("answered", counts.answered);
  out.Whole("failed", counts.failed);
  out.Whole("short", counts.short_answers);
  out.Whole("traces_left_short", counts.until_whole.never());
  if (counts.last_short) out.Time("last_short_ns", *counts.last_short);
  if (report.beyond_promise) out.Time("promise_lapsed_ns", *report.beyond_promise);
  out.Key("audit");
  out.BeginObject();
  out.Whole("traces", counts.audit.traces);
  out.Whole("unread", counts.audit.unread);
  out.Whole("answered", counts.audit.answered);
  out.Whole("failed", counts.audit.failed);
  out.Whole("short", counts.audit.short_answers);
  out.EndObject();
  out.EndObject();
}

}  // namespace tools
