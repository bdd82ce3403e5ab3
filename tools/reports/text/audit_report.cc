#include "tools/reports/text/audit_report.h"

#include <array>
#include <chrono>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tools/reports/text/columns.h"
#include "tools/reports/text/json_fields.h"
#include "tools/reports/text/report_text.h"

namespace tools {
namespace {

using tracing::TraceAudit;

// In the order of tracing::Defect.
constexpr std::array<const char*, tracing::kDefectNames.size()> kDefectMeanings{
    "its parent is not in the input",
    "it is its own ancestor",
    "it names itself as its parent",
    "its trace has an earlier root",
    "a duplicate, equal in every field",
    "another span has the same id and kind but different content",
    "it starts before its parent; --max-skew allows for clocks",
    "it ends before it starts, or has no end",
    "it is dated 1970, or far from the other spans; check the unit of its timestamps"};

// "12.3 ms", without a sign.
std::string TenthsOfMilliseconds(core::Duration time) {
  const auto tenths = (static_cast<std::uint64_t>(std::chrono::abs(time).count()) + 50'000) / 100'000;
  return absl::StrCat(Grouped(tenths / 10), ".", tenths % 10, " ms");
}

std::string ServicesTable(const TraceAudit& audit) {
  std::vector<std::vector<std::string>> rows{{"service", "spans", "traces", "errors", "clock offset", "+/-"}};
  const auto add_clock = [&rows](const tracing::ClockOffset& clock) {
    if (clock.calls == 0) return;
    rows.back().push_back((clock.ahead.count() <= -50'000 ? "-" : "+") + TenthsOfMilliseconds(clock.ahead));
    rows.back().push_back(clock.uncertainty ? TenthsOfMilliseconds(*clock.uncertainty) : "time in queues");
  };
  for (const TraceAudit::Service& service : audit.services) {
    rows.push_back({Readable(service.name), Grouped(service.spans), Grouped(service.traces), Grouped(service.errors)});
    add_clock(service.clock);
    for (const TraceAudit::Host& host : service.odd_hosts) {
      rows.push_back({"  except " + (host.name.empty() ? "unnamed hosts" : "host " + Readable(host.name)), "", "", ""});
      add_clock(host.clock);
    }
  }
  return AlignedColumns(rows, "lrrrrr");
}

std::string DefectText(std::size_t defect, const TraceAudit& audit, const OutputOptions& output) {
  constexpr std::uint64_t kShown = 5;
  std::uint64_t count = 0;
  std::string lines;
  for (const TraceAudit::Finding& finding : audit.findings) {
    if (static_cast<std::size_t>(finding.defect) != defect) continue;
    if (++count > kShown && !output.verbose) continue;
    absl::StrAppend(&lines, "  trace ", ToHex(finding.span.trace), "  span ", ToHex(finding.span.id), "  ",
                    Readable(audit.services[finding.service].name), "\n");
  }
  if (count == 0) return "";
  if (count > kShown && !output.verbose)
    absl::StrAppend(&lines, "  and ", Grouped(count - kShown), " more: --verbose lists all\n");
  return absl::StrCat("\n", StyleOf(output.color).Doubtful(tracing::kDefectNames[defect]), "  ", Count(count, "span"),
                      ": ", kDefectMeanings[defect], "\n", lines);
}

template <class Items, class WriteFields>
void WriteObjects(std::string_view key, const Items& items, FieldWriter& out, WriteFields write) {
  out.Key(key);
  out.BeginArray();
  for (const auto& item : items) {
    out.BeginObject();
    write(item);
    out.EndObject();
  }
  out.EndArray();
}

}  // namespace

std::string AuditText(const TraceAudit& audit, const OutputOptions& output) {
  std::string text;
  if (!output.quiet) {
    text = absl::StrCat(Count(audit.spans, "span"), ", ", Count(audit.traces, "trace"), ", ",
                        Count(audit.services.size(), "service"), ", ", Count(audit.findings.size(), "finding"), "\n",
                        ServicesTable(audit));
  }
  if (audit.invalid > 0) {
    absl::StrAppend(&text, "\ninvalid  ", Count(audit.invalid, "span"),
                    ": an id is zero or has a wrong length; not checked\n");
  }
  for (std::size_t defect = 0; defect < tracing::kDefectNames.size(); ++defect)
    text += DefectText(defect, audit, output);
  return text;
}

std::string AuditJson(const TraceAudit& audit) {
  FieldWriter out;
  out.BeginObject();
  out.Whole("spans", audit.spans);
  out.Whole("traces", audit.traces);
  out.Whole("invalid", audit.invalid);
  WriteObjects("services", audit.services, out, [&](const TraceAudit::Service& service) {
    out.Text("service", service.name);
    out.Whole("spans", service.spans);
    out.Whole("traces", service.traces);
    out.Whole("errors", service.errors);
  });
  WriteObjects("findings", audit.findings, out, [&](const TraceAudit::Finding& finding) {
    out.Text("kind", tracing::kDefectNames[static_cast<std::size_t>(finding.defect)]);
    out.Text("trace", ToHex(finding.span.trace));
    out.Text("span", ToHex(finding.span.id));
    out.Text("service", Readable(audit.services[finding.service].name));
  });
  const auto write_clock = [&out](const tracing::ClockOffset& clock) {
    out.Time("offset_ns", clock.ahead);
    if (clock.uncertainty) out.Time("uncertainty_ns", *clock.uncertainty);
    out.Whole("calls", clock.calls);
  };
  WriteObjects("clocks", audit.services, out, [&](const TraceAudit::Service& service) {
    out.Text("service", service.name);
    write_clock(service.clock);
    WriteObjects("odd_hosts", service.odd_hosts, out, [&](const TraceAudit::Host& host) {
      out.Text("host", host.name);
      write_clock(host.clock);
    });
  });
  out.EndObject();
  return out.Take();
}

std::string StatisticsText(const tracing::TraceStatistics& statistics) {
  std::vector<std::vector<std::string>> rows;
  rows.reserve(tracing::kTraceStatisticsFields.size());
  for (const auto& [name, field] : tracing::kTraceStatisticsFields)
    rows.push_back({std::string(name), Grouped(statistics.*field)});
  return AlignedColumns(rows, "lr");
}

std::string StatisticsJson(const tracing::TraceStatistics& statistics) {
  FieldWriter out;
  out.BeginObject();
  for (const auto& [name, field] : tracing::kTraceStatisticsFields) out.Whole(name, statistics.*field);
  out.EndObject();
  return out.Take();
}

}  // namespace tools
