#include "tools/reports/text/calls_report.h"

#include <array>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/programs/wire_log.h"
#include "tools/reports/text/columns.h"
#include "tools/support/number_text.h"

namespace tools {
namespace {

using sim::programs::CallCounts;

constexpr std::array<std::pair<const char*, std::uint64_t CallCounts::*>, 6> kUnjudgedCalls{{
    {"passed_on", &CallCounts::passed_on},
    {"unsampled", &CallCounts::unsampled},
    {"without_context", &CallCounts::without_context},
    {"unhandled", &CallCounts::unanswered},
    {"untraced", &CallCounts::untraced},
    {"exempt", &CallCounts::exempt},
}};

std::string UnjudgedText(const CallCounts& row) {
  std::vector<std::string> parts;
  for (const auto& [name, count] : kUnjudgedCalls) {
    if (row.*count > 0) parts.push_back(Grouped(row.*count) + " " + absl::StrReplaceAll(name, {{"_", " "}}));
  }
  if (row.unread.tls > 0) parts.push_back(Count(row.unread.tls, "connection") + " under TLS");
  if (row.unread.other > 0) parts.push_back(Count(row.unread.other, "unreadable connection"));
  if (row.unread.exports > 0) parts.push_back(Count(row.unread.exports, "unreadable export"));
  return absl::StrJoin(parts, ", ");
}

}  // namespace

std::string CallsLines(const sim::programs::ProgramsReport& report) {
  if (!report.traces || report.traces->calls.empty()) return "";
  std::vector<std::vector<std::string>> table{{"from", "to", "calls", "checked", "others"}};
  for (const CallCounts& row : report.traces->calls)
    table.push_back({row.from, row.to, Grouped(row.calls), Grouped(row.judged), UnjudgedText(row)});
  std::string text;
  const std::string columns = AlignedColumns(table, "llrrl");
  for (const absl::string_view line : absl::StrSplit(columns, '\n', absl::SkipEmpty()))
    absl::StrAppend(&text, text.empty() ? "  calls       " : "              ", absl::StripAsciiWhitespace(line), "\n");
  return text;
}

void WriteCalls(const sim::programs::ProgramsReport& report, FieldWriter& out) {
  if (!report.traces || report.traces->calls.empty()) return;
  out.Key("calls");
  out.BeginArray();
  for (const CallCounts& row : report.traces->calls) {
    out.BeginObject();
    out.Text("from", row.from);
    out.Text("to", row.to);
    out.Whole("calls", row.calls);
    out.Whole("judged", row.judged);
    for (const auto& [name, count] : kUnjudgedCalls) out.Whole(name, row.*count);
    out.Whole("tls_connections", row.unread.tls);
    out.Whole("unreadable_connections", row.unread.other);
    out.Whole("unreadable_exports", row.unread.exports);
    out.EndObject();
  }
  out.EndArray();
}

}  // namespace tools
