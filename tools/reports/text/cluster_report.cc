#include "tools/reports/text/cluster_report.h"

#include <algorithm>

#include "scenarios/format/seed_file.h"
#include "tools/reports/text/columns.h"
#include "tools/reports/text/json_fields.h"
#include "tools/reports/text/monitor_json.h"
#include "tools/reports/text/terminal.h"
#include "tools/support/number_text.h"

namespace tools {
namespace {

std::string ClusterVerdict(sim::Outcome outcome, const Style& style) {
  if (outcome == sim::Outcome::kHolds) return style.Good("holds");
  return outcome == sim::Outcome::kViolated ? style.Bad("violated") : style.Doubtful("inconclusive");
}

std::string EndWithReason(const std::string& reason) {
  return reason.empty() ? "\n" : ": " + scenarios::Printable(reason) + "\n";
}

}  // namespace

std::string ClusterText(const fact_logs::ClusterReport& report, const OutputOptions& output) {
  if (output.quiet && report.outcome == sim::Outcome::kHolds) return "";
  const Style style = StyleOf(output.color);
  const runtime::Identity& identity = report.identity;
  std::string text = scenarios::Printable(identity.protocol + (identity.store.empty() ? "" : " " + identity.store)) +
                     "  " + ClusterVerdict(report.outcome, style) + "  " + Count(report.facts, "fact") + ", " +
                     Count(identity.nodes, "node") + ", " + Count(report.starts, "start") +
                     EndWithReason(report.reason);
  for (const std::string& gap : report.gaps) text += "  " + scenarios::Printable(gap) + "\n";
  if (output.quiet) return text;

  std::size_t width = 0;
  for (const sim::MonitorReport& monitor : report.monitors) width = std::max(width, monitor.name.size());
  for (const auto& [name, why] : report.not_applied) width = std::max(width, name.size());
  for (const sim::MonitorReport& monitor : report.monitors) {
    text += "  " + AlignedCell(monitor.name, width) + "  " +
            (monitor.no_occasion ? "not exercised"
                                 : ClusterVerdict(monitor.outcome, style) + "  " + Count(monitor.judged, "check")) +
            EndWithReason(monitor.explanation);
  }
  for (const auto& [name, why] : report.not_applied)
    text += "  " + AlignedCell(name, width) + "  not applied" + EndWithReason(why);
  return text;
}

std::string ClusterJson(const fact_logs::ClusterReport& report) {
  FieldWriter out;
  out.BeginObject();
  out.Text("cluster", report.identity.cluster);
  out.Text("protocol", report.identity.protocol);
  out.Text("store", report.identity.store);
  out.Text("verdict", scenarios::OutcomeName(report.outcome));
  out.Text("reason", report.reason);
  out.Whole("nodes", report.identity.nodes);
  out.Whole("starts", report.starts);
  out.Whole("facts", report.facts);
  out.Key("gaps");
  out.BeginArray();
  for (const std::string& gap : report.gaps) out.String(scenarios::Printable(gap));
  out.EndArray();
  out.Key("monitors");
  out.BeginArray();
  for (const sim::MonitorReport& monitor : report.monitors) WriteMonitorJson(monitor, monitor.no_occasion, out);
  out.EndArray();
  out.Key("not_applied");
  out.BeginObject();
  for (const auto& [name, why] : report.not_applied) out.Text(name, why);
  out.EndObject();
  out.EndObject();
  return out.Take();
}

}  // namespace tools
