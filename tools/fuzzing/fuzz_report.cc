#include "tools/fuzzing/fuzz_report.h"

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <limits>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "scenarios/format/printable.h"
#include "sim/faults/fault.h"
#include "sim/programs/plan.h"
#include "tools/binding/catalog.h"
#include "tools/binding/coverage_axes.h"
#include "tools/reports/text/assertion_report.h"
#include "tools/reports/text/debug_text.h"
#include "tools/reports/text/explain_text.h"
#include "tools/reports/text/json_fields.h"
#include "tools/reports/text/not_judged_report.h"
#include "tools/reports/text/parameter_text.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/span_report.h"
#include "tools/running/names.h"
#include "tools/support/exit_code.h"
#include "tools/support/suggestion.h"

namespace tools {
namespace {

std::set<std::string> Protocols(const FuzzResults& results) {
  std::set<std::string> protocols;
  for (const std::string& target : results.targets) {
    const std::size_t begin = target.find(' ') + 1;
    protocols.insert(target.substr(begin, target.find(' ', begin) - begin));
  }
  return protocols;
}

// A cell is named "protocol fault role phase", and only its role may contain spaces.
CoverageAxes AxesIn(const FuzzResults& results, const std::string& protocol) {
  CoverageAxes axes = CoverageAxesOf(protocol);
  const std::string prefix = protocol + " ";
  for (const auto& [name, runs] : results.cells) {
    if (!name.starts_with(prefix)) continue;
    const std::size_t role = name.find(' ', prefix.size()), phase = name.rfind(' ');
    if (role < phase) axes.Include(name.substr(role + 1, phase - role - 1), name.substr(phase + 1));
  }
  return axes;
}

// The number of possible cells: for each protocol, every fault in every role and phase that can occur.
std::size_t AllCells(const FuzzResults& results) {
  std::size_t cells = 0;
  for (const std::string& protocol : Protocols(results)) {
    cells += results.faults.size() * AxesIn(results, protocol).cells.size();
  }
  return cells;
}

// "  not met     raft crash: leader writing, candidate steady": a line for each protocol and fault with uncovered
// cells.
std::string UnmetText(const FuzzResults& results) {
  std::string text;
  for (const std::string& protocol : Protocols(results)) {
    const CoverageAxes axes = AxesIn(results, protocol);
    for (const auto& [fault, total] : results.faults) {
      std::string unmet;
      for (const auto& [role, phase] : axes.cells) {
        if (!results.cells.contains(absl::StrCat(protocol, " ", fault, " ", role, " ", phase)))
          unmet += (unmet.empty() ? "" : ", ") + axes.Shown(role) + " " + axes.Shown(phase);
      }
      if (!unmet.empty()) text += "  not met     " + protocol + " " + fault + ": " + unmet + "\n";
    }
  }
  return text;
}

// "0.72". Uses integer arithmetic, so that the text is the same on every machine.
std::string Ratio(std::uint64_t part, std::uint64_t whole) {
  if (whole == 0) return "0";
  const std::uint64_t hundredths = (part * 100 + whole / 2) / whole;
  const std::string digits = std::to_string(100 + hundredths % 100).substr(1);
  return Grouped(hundredths / 100) + "." + digits;
}

std::string Names(const std::set<std::string>& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? " " : ", ") + name;
  return text;
}

// The gaps in parameter coverage, over all protocols.
ParameterGaps AllGaps(const FuzzResults& results) {
  ParameterGaps all;
  for (const auto& [protocol, coverage] : results.parameters) {
    const auto known = Catalog().find(protocol);
    if (known == Catalog().end()) continue;
    const ParameterGaps gaps = GapsOf(coverage, known->second.parameters);
    all.values += gaps.values;
    all.pairs += gaps.pairs;
    for (const std::string& name : gaps.never) all.never.push_back(protocol + " " + name);
    for (const std::string& name : gaps.never_together) all.never_together.push_back(protocol + " " + name);
  }
  return all;
}

std::string ParametersText(const FuzzResults& results) {
  if (results.parameters.size() == results.parameters.count(std::string(sim::programs::kProtocol))) return "";
  return "  parameters  " + ParameterText(AllGaps(results), std::numeric_limits<std::size_t>::max()) + "\n";
}

std::vector<std::string> UnusedParts(const FuzzResults& results) {
  std::vector<std::string> unused;
  for (const auto& [name, runs] : results.parts) {
    if (runs == 0) unused.push_back(name);
  }
  return unused;
}

// "  unused      raft: message TimeoutNow, timer Transfer": a line for each protocol.
std::string UnusedText(const FuzzResults& results) {
  std::map<std::string, std::vector<std::string>> by_protocol;
  for (const std::string& name : UnusedParts(results))
    by_protocol[name.substr(0, name.find(' '))].push_back(name.substr(name.find(' ') + 1));
  std::string text;
  for (const auto& [protocol, names] : by_protocol)
    text += LabelledParagraph(text.empty() ? "unused" : "", protocol + ": " + absl::StrJoin(names, ", "));
  return text;
}

std::string CoverageText(const FuzzResults& results, const Style& style, bool verbose) {
  std::set<std::string> unjudged, harmless;
  for (const auto& [name, total] : results.monitors) {
    if (total.judged == 0) unjudged.insert(name);
  }
  for (const auto& [name, total] : results.faults) {
    if (total.effects == 0) harmless.insert(name);
  }
  std::string text = "  checked     " + Grouped(results.monitors.size() - unjudged.size()) + " of " +
                     Grouped(results.monitors.size()) + " invariants" +
                     (unjudged.empty() ? "" : style.Doubtful("; no run reached" + Names(unjudged))) + "\n";
  text += NotJudgedLines(results.rules, verbose) + UnusedText(results);
  text += "  faults      " + Grouped(results.faults.size() - harmless.size()) + " of " +
          Grouped(results.faults.size()) + " kinds had an effect" +
          (harmless.empty() ? "" : style.Doubtful("; without effect:" + Names(harmless))) + "\n";
  if (!verbose) return text;
  text += "  coverage    " + Grouped(results.cells.size()) + " of " + Grouped(AllCells(results)) +
          " cells of protocol, fault, role and phase; some faults cannot hit a node that is down\n";
  text += ParametersText(results);
  text += "  next run    reaches about " + Ratio(results.MetOnce(), results.runs) +
          " new cells, if it is drawn like these (" + Grouped(results.MetOnce()) + " were reached once: Good-Turing)\n";
  return text;
}

void WriteTotals(FieldWriter& out, const FuzzResults& results) {
  out.Whole("runs", results.runs);
  out.Whole("events", results.events);
  out.Whole("as_expected", results.as_expected);
  out.Whole("violated", results.unexpected);
  out.Whole("inconclusive", results.inconclusive);
  out.Whole("missed", results.missed);
  out.Whole("repeated", results.repeated);
  out.Text("digest", core::ToHex(results.digests));
  out.Whole("cells", results.cells.size());
  out.Whole("cells_met_once", results.MetOnce());
  if (results.parameters.empty()) return;
  const ParameterGaps gaps = AllGaps(results);
  out.Whole("parameter_values", gaps.values);
  out.Whole("parameter_values_never_drawn", gaps.never.size());
  out.Whole("parameter_pairs", gaps.pairs);
  out.Whole("parameter_pairs_never_drawn", gaps.never_together.size());
}

void WriteFindings(FieldWriter& out, const FuzzResults& results) {
  out.Key("findings");
  out.BeginArray();
  for (const auto& [run, finding] : results.findings) {
    out.BeginObject();
    out.Whole("run", run);
    out.Whole("seed", finding.seed);
    out.Text("target", finding.target);
    out.Text("monitor", finding.monitor);
    out.Text("cause", finding.cause);
    out.Text("steps", finding.steps);
    if (!finding.symptom.empty()) out.Text("symptom", finding.symptom);
    out.EndObject();
  }
  out.EndArray();
}

void WriteNames(FieldWriter& out, std::string_view key, const std::vector<std::string>& names) {
  out.Key(key);
  out.BeginArray();
  for (const std::string& name : names) out.String(name);
  out.EndArray();
}

void WriteReasons(FieldWriter& out, std::string_view key, const std::map<std::string, std::uint64_t>& reasons) {
  out.Key(key);
  out.BeginArray();
  for (const auto& [reason, runs] : reasons) {
    out.BeginObject();
    out.Text("reason", reason);
    out.Whole("runs", runs);
    out.EndObject();
  }
  out.EndArray();
}

void WriteUndecided(FieldWriter& out, const DemandTotals& totals) {
  out.Whole("undecided", SumOf(totals, &TargetTotals::undecided));
  out.Key("first_undecided");
  out.BeginArray();
  for (const auto& [target, total] : totals) {
    for (const auto& [run, first] : total.first_undecided) {
      out.BeginObject();
      out.Whole("run", run);
      out.Whole("seed", first.seed);
      out.Text("target", target);
      out.Text("reason", first.reason);
      out.EndObject();
    }
  }
  out.EndArray();
}

void WriteDemands(FieldWriter& out, const FuzzResults& results) {
  const DemandTotals& totals = results.demands;
  std::vector<CampaignDoubt> unmet = JudgeCampaign(totals, results.max_undecided).doubts;
  std::erase_if(unmet, [](const CampaignDoubt& doubt) { return doubt.kind != CampaignDoubt::Kind::kUnmet; });
  std::vector<std::string> useless, failed;
  for (const auto& [kind, target, demand] : unmet) {
    if (demand.kind == sim::Demand::Kind::kStoredSpan) useless.push_back(target);
    if (demand.kind == sim::Demand::Kind::kOperation) failed.push_back(demand.subject + " of " + target);
  }
  const auto write_count = [&](std::string_view key, std::uint64_t count) {
    if (count > 0) out.Whole(key, count);
  };
  if (!useless.empty()) WriteNames(out, "lost_every_span", useless);
  write_count("decided_too_early", results.decided_too_early);
  write_count("untested", SumOf(totals, &TargetTotals::untested));
  if (!failed.empty()) WriteNames(out, "failed_operations", failed);
  if (SumOf(totals, &TargetTotals::undecided) > 0) WriteUndecided(out, totals);
  write_count("lossless_phases", SumOf(totals, &TargetTotals::lossless));
  if (unmet.empty()) return;
  out.Key("unmet");
  out.BeginArray();
  for (const auto& [kind, target, demand] : unmet) {
    out.BeginObject();
    out.Text("target", target);
    out.Text("kind", NameOf(demand.kind));
    out.Text("subject", demand.subject);
    out.EndObject();
  }
  out.EndArray();
}

}  // namespace

std::string DiscoveryText(const FuzzTarget& target, const Discovery& discovery, const std::string& folder,
                          const Style& style) {
  const ShrunkViolation& finding = discovery.finding;
  const sim::Violation& violation = *discovery.report.violation;
  const std::string smallest = ShellQuoted(folder + "/smallest.seed");
  const std::string heading = style.Bad("VIOLATED") + "  " + finding.monitor + "  " + target.name() + ", seed " +
                              std::to_string(finding.seed) + ", event " + Grouped(violation.event) + ", " +
                              Seconds(violation.time) + EarlierCauseText(violation) + "\n  " +
                              scenarios::Printable(SentenceOf(violation)) + "\n" + StackText(violation);
  const auto core_line = [](const std::string& file, std::uint64_t crash_event) {
    return crash_event == 0 ? "" : "  core    " + CoreCommand(file, crash_event) + "\n";
  };
  if (!discovery.unshrunk.empty()) {
    const std::string file = ShellQuoted(discovery.unshrunk) + "\n";
    return heading + "  wrote   " + file + "  shrink  " + Suggest("shrink") + " " + file + "  replay  " +
           Suggest("replay") + " " + file + core_line(discovery.unshrunk, violation.details.crash_event);
  }
  const std::string debug =
      EntryFor(discovery.shrunk.last.file).ways.has_handlers
          ? "  debug   " + DebugCommand(folder + "/smallest.seed", discovery.event_to_debug) + "\n"
          : core_line(folder + "/smallest.seed", discovery.event_to_debug);
  return heading + "  shrunk  " + finding.steps +
         (discovery.shrunk.finished
              ? ""
              : "; to shrink it further, run `" + Suggest("shrink") + " " + ShellQuoted(folder + "/first.seed") + "`") +
         "\n" + discovery.explanation + "  wrote   " + smallest + "\n  view    " + ShellQuoted(folder + "/view.html") +
         "\n  replay  " + Suggest("replay") + " " + smallest + "\n" + debug;
}

int CodeOf(const FuzzResults& results) { return JudgeCampaign(results.demands, results.max_undecided).exit_code; }

int CodeWithoutViolations(const FuzzResults& results) {
  return JudgeCampaign(results.demands, results.max_undecided).code_without_failures;
}

std::string FuzzText(const FuzzResults& results, const Style& style, bool verbose) {
  return FuzzText(results, style, verbose, nullptr);
}

std::string FuzzText(const FuzzResults& results, const Style& style, bool verbose, const RepeatCommand& repeat) {
  const bool is_green = results.unexpected == 0 && results.spans.may_have_lost();
  const std::string losses = is_green ? BackendLossText(results.spans) : BriefLossText(results.spans);
  std::string text = "fuzz          " + Count(results.runs, "run") + "  " + Grouped(results.as_expected) +
                     " as expected  " + Grouped(results.unexpected) + " violated  " + Grouped(results.inconclusive) +
                     " inconclusive  " + (results.spans.may_have_lost() ? losses + "  " : "") +
                     Grouped(results.events) + " events\n";
  if (results.missed > 0)
    text += "  " + style.Bad("missed") + "      " + Grouped(results.missed) +
            " runs without the violation that their scenario expects\n";
  text += TotalsText(results.demands, repeat);
  const std::uint64_t explained =
      SumOf(results.demands, &TargetTotals::undecided) + SumOf(results.demands, &TargetTotals::untested);
  if (results.inconclusive > explained) {
    text += "  excused     " + Count(results.inconclusive - explained, "run") +
            " need not make progress: faults left too few intact disks, or the scenario has a known gap\n";
  }
  for (const auto& [reason, runs] : results.known_gaps)
    text += "  known gap   " + Grouped(runs) + " of them: " + scenarios::Printable(reason) + "\n";
  for (const auto& [reason, runs] : results.unsupported)
    text += "  unsupported " + Count(runs, "run") + ": " + reason + "\n";
  text += AssertionLines(results.assertions) +
          (is_green && !verbose ? AllowedLossLines(results.spans) : SpanLines(results.spans, nullptr));
  if (results.decided_too_early > 0) {
    text += "  too early   " + Count(results.decided_too_early, "trace") +
            " dropped before the span for which a policy wants them; `run --seeds` names some\n";
  }
  if (results.repeated > 0)
    text +=
        "  repeated    " + Count(results.repeated, "run") + " to check determinism: each gave the same digest again\n";
  if (results.skipped > 0)
    text += "  skipped     " + Count(results.skipped, "seed") + " with faults that keep showing a known symptom\n";
  text += CoverageText(results, style, verbose);
  if (verbose) text += UnmetText(results);
  for (const auto& [run, finding] : results.findings) {
    text += "  " + style.Bad("violated") + "    " + finding.monitor + "  " + finding.target + ", seed " +
            std::to_string(finding.seed) + ", saved as " + finding.cause + "\n";
    if (!finding.symptom.empty()) text += "              " + scenarios::Printable(finding.symptom) + "\n";
  }
  for (const auto& [kind, runs] : results.further) {
    text += "              and " + Grouped(runs) + " more of " + kind.second + " by " + kind.first + "\n";
  }
  return text + "  digest      " + core::ToHex(results.digests) + " of all runs together\n" +
         DoubtsText(results.demands, results.max_undecided, true, style);
}

std::string FuzzJson(const FuzzResults& results) {
  return FuzzJson(results, [](FieldWriter&) {});
}

std::string FuzzJson(const FuzzResults& results, const std::function<void(FieldWriter&)>& more) {
  return FuzzJson(results, more, std::nullopt);
}

std::string FuzzJson(const FuzzResults& results, const std::function<void(FieldWriter&)>& more,
                     const std::optional<Untried>& untried) {
  FieldWriter out;
  out.BeginObject();
  WriteTotals(out, results);
  WriteFindings(out, results);
  WriteReasons(out, "known_gaps", results.known_gaps);
  if (!results.unsupported.empty()) WriteReasons(out, "unsupported", results.unsupported);
  WriteAssertions(results.assertions, out);
  more(out);
  WriteSpanTotals(results.spans, out);
  if (results.skipped > 0) out.Whole("skipped", results.skipped);
  if (untried) {
    WriteNames(out, "untried_faults", untried->faults);
    WriteNames(out, "untried_settings", untried->settings);
  }
  WriteDemands(out, results);
  WriteNotJudged(results.rules, out);
  if (const std::vector<std::string> unused = UnusedParts(results); !unused.empty()) WriteNames(out, "unused", unused);
  out.EndObject();
  return out.Take() + "\n";
}

std::string StatsJson(const FuzzResults& results, std::uint64_t runs, double seconds) {
  FieldWriter out;
  out.BeginObject();
  out.Text("version", results.version);
  WriteTotals(out, results);
  WriteFindings(out, results);
  out.Whole("runs_of_this_sitting", runs);
  out.Whole("milliseconds", static_cast<std::uint64_t>(seconds * 1000));
  out.Whole("unix_time", static_cast<std::uint64_t>(std::time(nullptr)));
  out.EndObject();
  return out.Take() + "\n";
}

std::string Escaped(const std::string& text) {
  std::string escaped;
  for (const char c : text) {
    if (c == '%') {
      escaped += "%25";
    } else if (c == '\n') {
      escaped += "%0A";
    } else if (c == '\r') {
      escaped += "%0D";
    } else {
      escaped += c;
    }
  }
  return escaped;
}

}  // namespace tools
