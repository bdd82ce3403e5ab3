#include "tools/reports/text/report_json.h"

#include <string_view>

#include "scenarios/format/seed_file.h"
#include "scenarios/format/text.h"
#include "sim/results/promise_counts.h"
#include "sim/results/service_levels.h"
#include "tools/reports/text/debug_text.h"
#include "tools/reports/text/json_fields.h"
#include "tools/reports/text/monitor_json.h"
#include "tools/reports/text/not_judged_report.h"
#include "tools/reports/text/programs_report.h"
#include "tools/reports/text/query_report.h"
#include "tools/reports/text/service_report.h"
#include "tools/reports/text/span_report.h"
#include "tools/reports/text/tier_report.h"
#include "tools/reports/text/transaction_report.h"
#include "tools/running/verdicts/verdict.h"

namespace tools {
namespace {

using Writer = FieldWriter;

void Write(const sim::MessageCounts& messages, Writer& out) {
  out.Key("messages");
  out.BeginObject();
  out.Whole("sent", messages.sent);
  out.Whole("delivered", messages.delivered);
  out.Whole("lost", messages.lost);
  out.Whole("duplicated", messages.duplicated);
  out.Whole("cut", messages.cut);
  out.Whole("dead", messages.dead);
  out.Whole("corrupted", messages.corrupted);
  out.Whole("overflowed", messages.overflowed);
  out.Whole("held_back", messages.held_back);
  out.Whole("retransmitted", messages.retransmitted);
  out.EndObject();
}

void Write(const sim::DiskCounts& disk, Writer& out) {
  out.Key("disk");
  out.BeginObject();
  out.Whole("syncs", disk.syncs);
  out.Whole("lost", disk.lost);
  out.Whole("torn", disk.torn);
  out.Whole("failed", disk.failed);
  out.Whole("damaged", disk.damaged);
  out.Whole("found", disk.found);
  out.Whole("spared", disk.spared);
  out.EndObject();
}

void Write(const sim::RequestCounts& requests, Writer& out) {
  out.Key("requests");
  out.BeginObject();
  out.Whole("sent", requests.sent);
  out.Whole("answered", requests.answered);
  out.Whole("refused", requests.refused);
  out.Whole("timed_out", requests.timed_out);
  out.EndObject();
}

void Write(const sim::ServiceReport& service, bool is_measured, Writer& out) {
  out.Key("service");
  out.BeginObject();
  out.Time("waited_ns", service.waited);
  out.Time("unserved_ns", service.unserved);
  out.Time("longest_outage_ns", service.longest);
  out.Time("longest_outage_from_ns", service.longest_from);
  out.Time("storm_ns", service.storm);
  out.Time("threshold_ns", service.threshold);
  out.Time("slow_start_ns", service.slow_start);
  out.Key("available_ppm");
  is_measured ? out.NumberAsString(std::uint64_t{service.available_per_billion() / 1000}) : out.Null();
  out.Time("unknown_ns", {});
  out.EndObject();
}

void WriteMonitors(const sim::Report& report, Writer& out) {
  out.Key("monitors");
  out.BeginArray();
  for (const sim::MonitorReport& monitor : report.monitors) WriteMonitorJson(monitor, IsWaived(report, monitor), out);
  out.EndArray();
}

void Write(const std::vector<sim::FaultReport>& faults, Writer& out) {
  out.Key("faults");
  out.BeginArray();
  for (const sim::FaultReport& fault : faults) {
    out.BeginObject();
    out.Text("kind", fault.kind);
    out.Whole("windows", fault.windows);
    out.Whole("effects", fault.effects);
    if (fault.spared != 0) out.Whole("spared", fault.spared);
    if (!fault.reasons.empty()) {
      out.Key("reasons");
      out.BeginObject();
      for (const auto& [reason, effects] : fault.reasons) out.Whole(reason, effects);
      out.EndObject();
    }
    out.EndObject();
  }
  out.EndArray();
}

void Write(const std::vector<sim::CoverageCell>& coverage, Writer& out) {
  out.Key("coverage");
  out.BeginArray();
  for (const sim::CoverageCell& cell : coverage) {
    out.BeginObject();
    out.Text("kind", cell.kind);
    out.Text("role", cell.role);
    out.Text("phase", cell.phase);
    out.Whole("victims", cell.victims);
    out.EndObject();
  }
  out.EndArray();
}

void Write(const sim::SpanCounts& spans, Writer& out) {
  out.Key("spans");
  out.BeginObject();
  out.Whole("emitted", spans.emitted);
  out.Whole("stored", spans.stored);
  out.Key("dropped");
  out.BeginObject();
  for (const auto& [reason, number] : spans.dropped) out.Whole(reason, number);
  out.EndObject();
  out.Whole("in_flight", spans.in_flight);
  out.Whole("read", spans.read);
  out.Whole("traces", spans.traces);
  out.Whole("duplicates", spans.duplicates);
  out.Whole("acknowledged", spans.acknowledged);
  if (spans.broken_traces > 0) out.Whole("broken_traces", spans.broken_traces);
  out.Whole("lost", spans.lost);
  out.Whole("incomplete_traces", spans.incomplete_traces);
  out.Whole("children", spans.children);
  out.Whole("early_children", spans.early_children);
  out.Time("most_early_ns", spans.most_early);
  if (spans.account) WriteSpanAccount(*spans.account, out);
  out.EndObject();
}

void Write(const sim::Violation& violation, Writer& out) {
  out.Key("violation");
  out.BeginObject();
  out.Text("monitor", violation.monitor);
  out.Whole("event", violation.event);
  out.Whole("time_ns", static_cast<std::uint64_t>(violation.time.count()));
  out.Text("node", violation.node ? "n" + std::to_string(core::Number(*violation.node)) : "");
  out.Text("explanation", violation.explanation);
  WritePlaceOfCrash(violation, out);
  out.EndObject();
}

void WriteAnnounced(const std::vector<std::pair<std::string, std::uint64_t>>& announced, Writer& out) {
  out.Key("announced");
  out.BeginObject();
  for (const auto& [name, times] : announced) out.Whole(name, times);
  out.EndObject();
}

void Write(const std::vector<sim::Shortfall>& shortfalls, Writer& out) {
  out.Key("shortfalls");
  out.BeginArray();
  for (const sim::Shortfall& shortfall : shortfalls) {
    out.BeginObject();
    out.Text("monitor", shortfall.monitor);
    out.Text("explanation", shortfall.text);
    out.EndObject();
  }
  out.EndArray();
}

void Write(const sim::PromiseCounts& promises, Writer& out) {
  out.Key("promises");
  out.BeginObject();
  out.Whole("before_ns", static_cast<std::uint64_t>(promises.at.count()));
  out.Whole("acknowledged", promises.acknowledged);
  out.Whole("kept", promises.kept);
  out.EndObject();
}

void Write(const std::vector<sim::Note>& notes, Writer& out) {
  out.Key("notes");
  out.BeginArray();
  for (const sim::Note& note : notes) {
    out.BeginObject();
    out.Text("field", note.field);
    out.Text("text", note.text);
    out.EndObject();
  }
  out.EndArray();
}

void Write(const sim::LagReport& behind, Writer& out) {
  out.Key("behind");
  out.BeginObject();
  out.Text("node", "n" + std::to_string(core::Number(behind.node)));
  out.Time("longest_ns", behind.length);
  out.Time("from_ns", behind.from);
  out.EndObject();
}

void WriteLength(const sim::Report& report, Writer& out) {
  out.Whole("events", report.events);
  out.Whole("simulated_ns", static_cast<std::uint64_t>(report.simulated.count()));
  Write(report.messages, out);
}

void WriteWork(const sim::Report& report, Writer& out) {
  Write(report.disk, out);
  out.Whole("halted", report.halted);
  if (report.requests) Write(*report.requests, out);
  if (report.service)
    Write(*report.service,
          !report.levels || report.levels->services.empty() || report.levels->services.front().is_measured(), out);
  if (report.spans) Write(*report.spans, out);
  if (report.tiers) WriteTiers(*report.tiers, out);
  if (report.transactions) WriteTransactions(*report.transactions, out);
  if (!report.announced.empty()) WriteAnnounced(report.announced, out);
}

}  // namespace

std::string CountersJson(const sim::Report& report) {
  Writer out;
  out.BeginObject();
  WriteLength(report, out);
  WriteWork(report, out);
  if (report.behind) Write(*report.behind, out);
  if (report.spans && !report.tiers) WriteTraceFates(report.spans->fates, out);
  out.EndObject();
  return out.Take();
}

std::string ReportJson(const sim::Report& report) {
  Writer out;
  out.BeginObject();
  out.Text("scenario", report.scenario);
  out.Whole("seed", report.seed);
  out.Text("verdict", scenarios::OutcomeName(report.outcome));
  out.Flag("as_expected", report.as_expected);
  if (!report.cut_short.empty()) out.Text("cut_short", report.cut_short);
  if (!report.known_gap.empty()) out.Text("known_gap", report.known_gap);
  if (report.configuration) out.Text("configuration", core::ToHex(*report.configuration));
  if (!report.excused.empty()) out.Text("excused", report.excused);
  out.Text("digest", core::ToHex(report.digest));
  out.Text("ladder", core::ToHex(core::FingerprintOf(report.ladder)));
  WriteLength(report, out);
  WriteMonitors(report, out);
  Write(report.faults, out);
  Write(report.coverage, out);
  WriteWork(report, out);
  if (report.violation) Write(*report.violation, out);
  if (!report.shortfalls.empty()) Write(report.shortfalls, out);
  if (!report.notes.empty()) Write(report.notes, out);
  if (report.behind) Write(*report.behind, out);
  if (report.programs) WritePrograms(*report.programs, out);
  if (report.spans && !report.tiers) WriteTraceFates(report.spans->fates, out);
  if (report.promises) Write(*report.promises, out);
  if (report.needed_lossless_phase) out.Flag("lossless_phase", true);
  WriteLevels(report, out);
  WriteNotJudged(report, out);
  WriteQueries(report, out);
  out.EndObject();
  return out.Take();
}

}  // namespace tools
