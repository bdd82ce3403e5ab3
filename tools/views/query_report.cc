#include "tools/views/query_report.h"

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
  return "each trace was whole again at most " + Rounded(delays.Longest()) + " after its acknowledgement";
}

}  // namespace
}  // namespace query_report

LabelledLines DescribeQueries(const Summary& summary) {
  if (!summary.levels.queries) return {};
  const sim::QueryCounts& counts = *summary.levels.queries;
  LabelledLines lines{
      {"queries", absl::StrCat(Grouped(counts.answered), " answered, ", Grouped(counts.failed), " failed, for ",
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
  if (summary.spans.losses.contains({"cluster", "not_returned"}) && counts.traces < summary.spans.traces)
    lines.emplace_back("", "the backend's losses are known only for the queried traces, so more spans may be lost");
  if (counts.lapsed_at) {
    const std::string when =
        summary.spans.runs > 1 ? "in " + Count(counts.lapses, "run") : "by " + Rounded(*counts.lapsed_at);
    lines.emplace_back("promise", "more nodes had crashed or stopped " + when +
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
  if (counts.lapsed_at) out.Time("promise_lapsed_ns", *counts.lapsed_at);
  out.EndObject();
}

}  // namespace tools
