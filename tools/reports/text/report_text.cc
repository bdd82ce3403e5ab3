#include "tools/reports/text/report_text.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "protocols/core/params.h"
#include "protocols/core/text.h"
#include "scenarios/format/printable.h"
#include "scenarios/format/seed_file.h"
#include "sim/programs/plan.h"
#include "sim/programs/report.h"
#include "sim/results/promise_counts.h"
#include "sim/results/service_levels.h"
#include "tools/binding/catalog.h"
#include "tools/binding/coverage_axes.h"
#include "tools/findings/shrinking/reduce.h"
#include "tools/reports/text/assertion_report.h"
#include "tools/reports/text/calls_report.h"
#include "tools/reports/text/debug_text.h"
#include "tools/reports/text/figure_report.h"
#include "tools/reports/text/not_judged_report.h"
#include "tools/reports/text/parameter_text.h"
#include "tools/reports/text/programs_report.h"
#include "tools/reports/text/query_report.h"
#include "tools/reports/text/service_report.h"
#include "tools/reports/text/span_report.h"
#include "tools/reports/text/tier_report.h"
#include "tools/reports/text/transaction_report.h"
#include "tools/running/names.h"
#include "tools/running/verdicts/verdict.h"

namespace tools {
namespace {

constexpr std::size_t kNameWidth = 31;
constexpr std::size_t kVerdictWidth = 14;
constexpr std::size_t kLabelWidth = 12;
constexpr std::size_t kKindWidth = 22;
constexpr std::size_t kNumberWidth = 14;

std::string Padded(std::string text, std::size_t width) {
  if (text.size() < width) return text.append(width - text.size(), ' ');
  return text + "  ";
}

std::string Label(const std::string& label) { return "  " + Padded(label, kLabelWidth); }

// Pad `words` before this call: colour escapes have no width.
std::string Painted(sim::Outcome outcome, const std::string& words, const Style& style) {
  if (outcome == sim::Outcome::kHolds) return style.Good(words);
  return outcome == sim::Outcome::kViolated ? style.Bad(words) : style.Doubtful(words);
}

std::string VerdictWords(const sim::Plan& plan, const sim::Report& report) {
  std::string words(scenarios::OutcomeName(report.outcome));
  if (!report.known_gap.empty()) {
    words += ", a known gap";
  } else if (report.outcome == sim::Outcome::kViolated && report.as_expected) {
    words += ", as expected";
  }
  if (report.missed) words += ", but " + plan.violates + " was to be violated";
  std::vector<std::string> unchecked;  // `pooled` allows this in one run
  for (const sim::MonitorReport& monitor : report.monitors) {
    const bool is_required =
        plan.holds.empty() ? !monitor.no_occasion : std::ranges::count(plan.holds, monitor.name) > 0;
    if (report.outcome == sim::Outcome::kHolds && monitor.judged == 0 && is_required) unchecked.push_back(monitor.name);
  }
  if (unchecked.size() == 1) words += ", but " + unchecked.front() + " was not checked";
  if (unchecked.size() > 1) words += ", but " + Count(unchecked.size(), "invariant") + " were not checked";
  const sim::Shortfall* of_run = ShortfallOf(report, "");
  if (const std::string& why = of_run != nullptr ? of_run->text : report.cut_short; !why.empty())
    words += ": " + scenarios::Printable(why);
  const auto is_cut = [](const sim::Note& note) { return note.text.find("cut short when") != std::string::npos; };
  if (plan.has_default_storm && std::ranges::any_of(report.notes, is_cut)) words += ", but a fault was cut short";
  if (!report.excused.empty()) words += ", excused: " + report.excused;
  if (const std::string losses = BriefLossText(report); !losses.empty()) words += "; " + losses;
  return words;
}

std::string MonitorLine(const sim::Report& report, const sim::MonitorReport& monitor, const Style& style) {
  if (IsWaived(report, monitor)) {
    return "  " + Padded(monitor.name, kNameWidth - 2) + "not exercised  " + scenarios::Printable(monitor.explanation) +
           "\n";
  }
  const std::string verdict = Padded(std::string(scenarios::OutcomeName(monitor.outcome)), kVerdictWidth);
  std::string line = "  " + Padded(monitor.name, kNameWidth - 2) + Painted(monitor.outcome, verdict, style) +
                     Count(monitor.judged, "check");
  // A monitor that could not finish gives its reason.
  const bool says_why = !monitor.explanation.empty() && monitor.explanation != sim::kJudgedNothing;
  if (monitor.judged == 0 && !says_why) return line + "\n";
  const sim::Shortfall* shortfall = ShortfallOf(report, monitor.name);
  if (says_why) line += "  " + scenarios::Printable(shortfall != nullptr ? shortfall->text : monitor.explanation);
  if (const std::string losses = BriefLossText(report); monitor.name == kOfCompleteness && !losses.empty())
    line += (says_why ? "; " : "  ") + style.Doubtful(losses);
  return line + "\n";
}

// The fault's effects by reason, and how many victims it spared.
std::string Particulars(const sim::FaultReport& fault) {
  std::string text;
  for (const auto& [reason, effects] : fault.reasons) {
    if (effects != 0) text += (text.empty() ? ": " : ", ") + Grouped(effects) + " " + reason;
  }
  if (fault.spared != 0) text += ", " + Grouped(fault.spared) + " spared";
  return text;
}

std::string FaultLine(const std::string& label, const sim::FaultReport& fault, const Style& style) {
  return Label(label) + Padded(fault.kind, kKindWidth) + Padded(Count(fault.windows, "window"), kNumberWidth) +
         Count(fault.effects, "effect") + Particulars(fault) +
         (fault.effects == 0 ? style.Doubtful("  did nothing") : "") + "\n";
}

std::string WindowLine(const sim::FaultWindow& window, const std::vector<std::string>& names) {
  std::string line =
      Label("") + "  " + Padded(window.kind, kKindWidth - 2) + scenarios::RoundedWindow(window.begin, window.end);
  if (window.when) line += " when " + sim::FormatTrigger(*window.when) + ":";
  for (const core::NodeId node : window.nodes) line += " " + NameOfNode(names, core::Number(node));
  for (const core::Parameter& parameter : window.params) line += " " + parameter.key + "=" + parameter.value;
  return line + "\n";
}

std::string MessagesLine(const sim::MessageCounts& m) {
  std::string line = Label("messages") + Grouped(m.sent) + " sent, " + Grouped(m.delivered) + " delivered, " +
                     Grouped(m.lost) + " lost, " + Grouped(m.duplicated) + " duplicated, " + Grouped(m.cut) + " cut, " +
                     Grouped(m.dead) + " to nodes that were down";
  if (m.corrupted > 0) line += ", " + Grouped(m.corrupted) + " corrupted and refused";
  if (m.overflowed > 0) line += ", " + Grouped(m.overflowed) + " dropped by full queues";
  if (m.retransmitted > 0) line += ", " + Grouped(m.retransmitted) + " sent again by TCP";
  if (m.held_back > 0) line += ", " + Grouped(m.held_back) + " held back for full queues";
  return line + "\n";
}

std::string RequestsLine(const sim::RequestCounts& r) {
  return Label("requests") + Grouped(r.sent) + " sent, " + Grouped(r.answered) + " answered, " + Grouped(r.refused) +
         " refused, " + Grouped(r.timed_out) + " timed out\n";
}

std::string LinesText(const LabelledLines& lines) {
  std::string text;
  for (const auto& [label, line] : lines) text += Label(label) + line + "\n";
  return text;
}

// The lag is explained by the faults of its time, or else judged by an invariant.
std::string BehindLine(const sim::LagReport& lag, const sim::Report& report) {
  std::set<std::string> kinds;
  for (const sim::FaultWindow& window : report.windows) {
    if (window.begin < lag.from + lag.length && window.end > lag.from) kinds.insert(window.kind);
  }
  const auto judge = std::ranges::find(report.monitors, "member-catches-up", &sim::MonitorReport::name);
  const bool is_judged = judge != report.monitors.end() && judge->outcome != sim::Outcome::kInconclusive;
  const auto is_earlier = [&](const sim::FaultWindow& window) { return window.begin <= lag.from; };
  std::string why = std::ranges::any_of(report.windows, is_earlier) ? "after a fault" : "without a fault";
  if (!is_judged) why += "; member-catches-up has no bound for this run";
  if (is_judged && judge->outcome == sim::Outcome::kHolds) why += "; member-catches-up holds";
  constexpr std::size_t kMostKinds = 4;
  if (!kinds.empty())
    why = "during " +
          (kinds.size() > kMostKinds ? "faults of " + Count(kinds.size(), "kind") : absl::StrJoin(kinds, ", "));
  return absl::StrCat(Label("behind"), NameOfNode(report.node_names, core::Number(lag.node)),
                      " lagged behind the other nodes for ", Rounded(lag.length), ", starting at ", Rounded(lag.from),
                      ", ", why, "\n");
}

std::string DiskLines(const sim::DiskCounts& d, std::uint64_t halted) {
  std::string text =
      Label("disk") + Grouped(d.syncs) + " syncs, " + Grouped(d.lost) + " records lost, " + Grouped(d.torn) + " torn";
  if (d.failed > 0) text += ", " + Grouped(d.failed) + " syncs failed";
  text += "\n";
  if (d.damaged + d.spared + halted == 0) return text;
  return text + Label("") + Grouped(d.damaged) + " durable records damaged, " + Grouped(d.found) + " of them found, " +
         Grouped(d.spared) + " spared, " + Count(halted, "node") + " halted\n";
}

std::string SpansLines(const sim::SpanCounts& s) {
  std::string text = Label("spans") + Grouped(s.stored) + " of " + Grouped(s.emitted) + " stored";
  if (s.duplicates != 0) text += " (" + Grouped(s.duplicates) + " repeats)";
  if (s.account && s.account->unknown > 0) text += ", " + Grouped(s.account->unknown) + " unknown";
  text += ", " + Grouped(s.acknowledged) + " acknowledged, " + Grouped(s.in_flight) + " in flight, " +
          Count(s.traces, "trace") + "\n";
  if (s.account) return text + LossLines(s.account->lost);
  for (const auto& [reason, number] : s.dropped) text += Label("") + Grouped(number) + " dropped: " + reason + "\n";
  return text;
}

std::string TierLines(const sim::TierCounts& counts) { return LinesText(DescribeTiers(counts)); }

std::string TransactionLines(const sim::TransactionCounts& counts) {
  return Label("committed") + CommitsText(counts) + "\n" + Label("blocked") + BlockedText(counts) + "\n";
}

// A swarm draws its own number.
std::uint32_t NodesIn(const sim::Plan& plan, const sim::Report& report) {
  const auto drawn = std::ranges::find(report.drawn.rbegin(), report.drawn.rend(), "nodes", &core::Parameter::key);
  return drawn == report.drawn.rend() ? plan.nodes : static_cast<std::uint32_t>(std::stoul(drawn->value));
}

std::string Moment(const sim::Plan& plan, const sim::Report& report) {
  sim::Violation violation = *report.violation;
  if (report.programs && violation.node) {  // clients have no number among the nodes
    const auto& nodes = report.programs->nodes;
    if (std::ranges::count(nodes, core::Text(*violation.node), &sim::programs::NodeReport::name) == 0)
      violation.node.reset();
  }
  std::string text = "at event " + Grouped(violation.event) + " (";
  if (violation.node) {
    const std::uint32_t number = core::Number(*violation.node);
    const bool is_client = !report.programs && report.requests && !report.spans && number >= NodesIn(plan, report);
    text += (is_client ? core::Text(core::ClientId{number - NodesIn(plan, report)})
                       : NameOfNode(report.node_names, number)) +
            ", ";
  }
  return text + Seconds(violation.time) + ")" + EarlierCauseText(violation);
}

// Whether any fault hit a node of this role. Many protocols have no leaders.
bool IsMet(const Summary& summary, std::string_view role) {
  return std::ranges::any_of(summary.cells, [role](const auto& kind) {
    return std::ranges::any_of(kind.second, [role](const auto& cell) { return cell.first.first == role; });
  });
}

// For each kind of fault, its victims in this role by phase.
std::string VictimsText(const Summary& summary, const std::string& role, const CoverageAxes& axes) {
  const std::vector<std::string> phases = axes.PhasesOf(role);
  constexpr std::size_t kCellWidth = 11;
  const auto width = [](const std::string& phase) { return phase.size() < kCellWidth ? kCellWidth : phase.size() + 1; };
  std::string text = Padded("of a " + axes.Shown(role), kKindWidth);
  for (const std::string& phase : phases) text += Padded(axes.Shown(phase), width(phase));
  for (const auto& [kind, cells] : summary.cells) {
    text += "\n" + Label("") + Padded("  " + kind, kKindWidth);
    for (const std::string& phase : phases) {
      const auto cell = cells.find({role, phase});
      text += Padded(cell == cells.end() ? "-" : Grouped(cell->second), width(phase));
    }
  }
  return text + "\n";
}

std::string EmptyCells(const Summary& summary, const CoverageAxes& axes) {
  std::string text;
  const std::size_t cells = summary.cells.size() * axes.cells.size();
  std::size_t empty = 0;
  for (const std::string& role : axes.roles) {
    if (!IsMet(summary, role)) {
      empty += summary.cells.size() * axes.PhasesOf(role).size();
      absl::StrAppend(&text, Label(""), "never a ", axes.Shown(role), ": by any fault\n");
      continue;
    }
    for (const std::string& phase : axes.PhasesOf(role)) {
      std::string kinds;
      std::size_t missing = 0;
      for (const auto& [kind, struck] : summary.cells) {
        if (struck.contains({role, phase})) continue;
        ++missing;
        kinds += " " + kind;
      }
      empty += missing;
      if (missing == 0) continue;
      absl::StrAppend(&text, Label(""), "never a ", axes.Shown(role), " ", axes.Shown(phase), ":",
                      missing == summary.cells.size() ? " by any fault" : kinds, "\n");
    }
  }
  return Label("cells") + Grouped(cells - empty) + " of " + Grouped(cells) + " fault x role x phase were met\n" + text;
}

// The victims by role and phase, and the combinations that no fault hit.
std::string CoverageText(const Summary& summary, CoverageAxes axes) {
  if (summary.cells.empty()) return "";
  for (const auto& [kind, cells] : summary.cells) {
    for (const auto& [cell, victims] : cells) axes.Include(cell.first, cell.second);
  }
  std::string text;
  for (const std::string& role : axes.roles) {
    if (IsMet(summary, role)) text += Label(text.empty() ? "coverage" : "") + VictimsText(summary, role, axes);
  }
  return text + EmptyCells(summary, axes);
}

std::string LeastText(std::uint64_t least) {
  return least == 0 ? "none in some run" : "at least " + Grouped(least) + " in each run";
}

std::string MonitorTotalLine(const std::string& name, const Summary& summary, const Style& style) {
  const MonitorTotal& total = summary.monitors.at(name);
  std::string verdicts = Grouped(total.holds) + " hold";
  if (total.violated != 0) verdicts += ", " + Grouped(total.violated) + " violated";
  const std::uint64_t inconclusive = total.inconclusive - total.no_occasion;
  if (inconclusive != 0) verdicts += ", " + Grouped(inconclusive) + " inconclusive";
  if (total.no_occasion != 0) verdicts += ", " + Grouped(total.no_occasion) + " not exercised";
  std::string line = "  " + Padded(name, kNameWidth - 2) + Padded(Count(total.judged, "check"), kNumberWidth + 7) +
                     Padded(LeastText(total.least_judged), 2 * kNumberWidth + 1) + verdicts;
  if (total.never_had_occasion()) return line + ": " + scenarios::Printable(total.why_no_occasion) + "\n";
  if (total.judged == 0) return line + style.Doubtful("  never checked") + "\n";
  if (name == kOfCompleteness && summary.spans.may_have_lost())
    line += "  " + style.Doubtful(BriefLossText(summary.spans));
  return line + "\n";
}

std::string FaultTotalLine(const std::string& label, const std::string& kind, const FaultTotal& total,
                           const Style& style) {
  std::string line = Label(label) + Padded(kind, kKindWidth) + Padded(Count(total.windows, "window"), kNumberWidth) +
                     Padded(Count(total.effects, "effect"), kNumberWidth + 8) + LeastText(total.least_effects);
  if (total.spared != 0) line += ", " + Grouped(total.spared) + " spared";
  if (total.effects == 0) line += style.Doubtful("  did nothing in any run");
  return line + "\n";
}

// The counts of the facts that a run announced, as many per line as fit.
std::string AnnouncedLines(const std::vector<std::pair<std::string, std::uint64_t>>& announced) {
  constexpr std::size_t kWidth = 110;
  std::string text;
  std::string line = Label("announced");
  for (const auto& [name, times] : announced) {
    const std::string item = Grouped(times) + " " + name;
    if (line.size() + item.size() > kWidth) text += std::exchange(line, Label("")) + ",\n";
    if (line.back() != ' ') line += ", ";
    line += item;
  }
  return text + line + "\n";
}

std::string FactTotalLine(const std::string& label, const std::string& name, const FactTotal& total,
                          const Style& style) {
  const std::string line = Label(label) + Padded(name, kKindWidth + kNumberWidth) +
                           Padded(Grouped(total.times), kNumberWidth + 8) + "in " + Count(total.runs, "run");
  return line + (total.times == 0 ? style.Doubtful("  never") : "") + "\n";
}

std::string VerdictLine(const sim::Plan& plan, const sim::Report& report, const Style& style) {
  return Padded(plan.name, kNameWidth) +
         Painted(report.outcome, Padded(VerdictWords(plan, report), kVerdictWidth), style) + "seed " +
         std::to_string(report.seed) + "  " + Count(report.events, "event") + "  " + Seconds(report.simulated) +
         " simulated\n";
}

std::string SummaryLine(const sim::Plan& plan, const Summary& summary) {
  const std::uint64_t untested = SumOf(summary.demands, &TargetTotals::untested);
  const std::uint64_t lossless = SumOf(summary.demands, &TargetTotals::lossless);
  return Padded(plan.name, kNameWidth) + Count(summary.runs, "run") + "  " + Grouped(summary.as_expected) +
         " as expected  " + Grouped(summary.violated) + " violated  " + Grouped(summary.inconclusive) +
         " inconclusive  " + (summary.excused > 0 ? Grouped(summary.excused) + " excused  " : "") +
         (untested > 0 ? Grouped(untested) + " untested  " : "") +
         (lossless > 0 ? Grouped(lossless) + " stalled under loss  " : "") +
         (summary.spans.may_have_lost() ? BriefLossText(summary.spans) + "  " : "") + Count(summary.events, "event") +
         "\n";
}

// The outcomes of the requests, spans or transactions.
std::string LoadLines(const sim::Plan& plan, const sim::Report& report) {
  std::string text;
  const sim::programs::ProgramsReport& programs = sim::programs::ReportOf(report);
  if (!programs.nodes.empty()) text += Label("programs") + ProgramsText(programs) + "\n";
  text += AssertionLines(programs.assertions);
  if (report.requests) text += RequestsLine(*report.requests);
  text += EvidenceLines(programs) + CallsLines(programs);
  if (const auto& promises = report.promises) {
    text += Label("durability") + Count(promises->acknowledged, "write") + " acknowledged before " + promises->fault +
            " at " + Seconds(promises->at) + ", " +
            (promises->unused.empty() ? Grouped(promises->kept) + " of them checked after it\n"
                                      : "none of them by " + promises->unused + "\n");
  }
  Summary amounts;
  amounts.AddAmounts(report);
  // A run that has stopped at its violation leaves the screen to the story.
  const bool has_stopped = report.violation && !plan.keep_going && !report.violation->monitor.ends_with("availability");
  if (report.service) {
    LabelledLines lines = DescribeService(plan, amounts, &*report.service);
    std::erase_if(lines, [&](const auto& line) {
      const auto& [label, words] = line;
      return has_stopped && (label.empty() ? words.starts_with("--set") || words.ends_with("no outage")
                                           : label.starts_with("slowest"));
    });
    text += LinesText(lines);
  }
  if (report.needed_lossless_phase)
    text += Label("stalled") + "work was pending after the fault phase, so the links stopped losing packets\n";
  if (report.behind) text += BehindLine(*report.behind, report);
  if (report.spans) text += report.tiers ? TierLines(*report.tiers) : SpansLines(*report.spans);
  if (const sim::TraceCounts fates = report.spans ? report.spans->fates : sim::TraceCounts{};
      fates.partial + fates.lost + fates.sampled_out + fates.unknown > 0)
    text += Label("traces") + TraceFatesText(fates) + "\n";
  text += LinesText(DescribeDelays(plan, amounts)) + LinesText(DescribeQueries(amounts));
  if (report.spans) {
    SpanTotals totals = SpanTotals::Of(*report.spans);
    if (has_stopped && totals.early_children == 0) totals.children = 0;
    text += SpanLines(totals, &plan);
  }
  if (report.spans && report.spans->broken_traces > 0)
    text += Label("broken") + Count(report.spans->broken_traces, "trace") + ", by damaged headers\n";
  if (report.transactions) text += TransactionLines(*report.transactions);
  return text;
}

std::string NoteLines(const sim::Report& report) {
  std::string text;
  for (const sim::Note& note : report.notes) text += Label("note") + NoteText(note) + "\n";
  return text;
}

std::string NoteLines(const Summary& summary) {
  std::string text;
  for (const auto& [note, runs] : summary.notes)
    text += Label("note") + NoteText(note) + (runs < summary.runs ? " (" + Count(runs, "run") + ")\n" : "\n");
  return text;
}

std::string LoadLines(const sim::Plan& plan, const Summary& summary) {
  std::string text;
  if (summary.starts > 0)
    text += Label("programs") + Count(summary.starts, "start") + ", " + Count(summary.calls, "call") + "\n";
  text += AssertionLines(summary.assertions);
  for (const auto& [reason, runs] : summary.unsupported)
    text += Label("unsupported") + Count(runs, "run") + ": " + scenarios::Printable(reason) + "\n";
  text += LinesText(DescribeService(plan, summary, nullptr));
  if (summary.tiers) text += TierLines(*summary.tiers);
  text += LinesText(DescribeDelays(plan, summary)) + LinesText(DescribeQueries(summary));
  text += SpanLines(summary.spans, &plan);
  if (summary.transactions) text += TransactionLines(*summary.transactions);
  if (summary.halted > 0) text += Label("halted") + Count(summary.halted, "node") + ": they cannot trust their disks\n";
  for (const auto& [reason, runs] : summary.known_gaps) {
    text += Label("known gap") + Count(runs, "run") + ": " + scenarios::Printable(reason) + "\n";
  }
  return text;
}

// The first few lines, and the number of the others.
std::string FirstLines(const std::string& lines) {
  constexpr std::ptrdiff_t kMost = 4;
  const std::ptrdiff_t count = std::ranges::count(lines, '\n');
  if (count <= kMost + 1) return lines;
  std::size_t end = 0;
  for (std::ptrdiff_t line = 0; line < kMost; ++line) end = lines.find('\n', end) + 1;
  return lines.substr(0, end) + Label("") + std::to_string(count - kMost) + " more with --verbose\n";
}

// Empty if each seed draws its own cluster, or if the line on programs tells it.
std::string ClusterLine(const sim::Plan& plan, const sim::Report& report) {
  if (plan.programs || report.configuration) return "";
  std::string text = Label("cluster") + plan.protocol + ", " + Count(plan.nodes, report.spans ? "collector" : "node");
  for (const sim::TierPlan& tier : plan.tiers)
    text += ", " + Grouped(tier.nodes) + " " + scenarios::Printable(tier.name);
  if (report.requests) text += ", " + Count(plan.workload.clients, "client");
  if (report.messages.lost > 0) text += "; " + Count(report.messages.lost, "packet") + " lost";
  const std::optional<sim::WithoutLeader> without_leader = report.levels ? report.levels->without_leader : std::nullopt;
  if (without_leader && without_leader->longest > core::Duration{})
    text += "; up to " + BriefSeconds(without_leader->longest) + " s without a leader";
  return text + "\n";
}

// For a run with spans that holds: the invariants on the order of causes and effects.
std::string CausalityWords(const sim::Report& report) {
  std::uint64_t checks = 0;
  for (const sim::MonitorReport& monitor : report.monitors) {
    if (monitor.name.find("causal") != std::string::npos && monitor.outcome == sim::Outcome::kHolds)
      checks += monitor.judged;
  }
  const bool is_shown = report.spans && report.outcome == sim::Outcome::kHolds && checks > 0;
  return is_shown ? ", " + Grouped(checks) + " of them of causality" : "";
}

// The invariants and the faults, in one line each. The lines of `not_judged` go between them.
std::string TotalLines(const Summary& summary, const std::string& of_checks, const std::string& not_judged,
                       const Style& style) {
  std::uint64_t held = 0, checks = 0, idle = 0;
  for (const auto& [name, total] : summary.monitors) {
    const bool is_open = summary.inconclusive > 0 && total.inconclusive > total.no_occasion;
    held += total.holds > 0 && total.violated == 0 && !is_open;
    idle += total.judged == 0;
    checks += total.judged;
  }
  std::string text = Label("invariants") + Grouped(held) + " of " + Grouped(summary.monitors.size()) + " held, " +
                     Count(checks, "check") + of_checks +
                     (idle > 0 ? "; " + Grouped(idle) + " made no check\n" : "\n") + not_judged;
  if (summary.faults.empty()) return text;
  std::uint64_t windows = 0, effects = 0;
  std::vector<std::string> kinds, harmless;
  for (const auto& [kind, total] : summary.faults) {
    kinds.push_back(Grouped(total.windows) + " " + kind);
    windows += total.windows;
    effects += total.effects;
    if (total.effects == 0) harmless.push_back(kind);
  }
  constexpr std::size_t kMostKinds = 5;
  text += Label("faults") +
          (kinds.size() <= kMostKinds ? absl::StrJoin(kinds, ", ")
                                      : Count(kinds.size(), "kind") + ", " + Count(windows, "window")) +
          "; " + Count(effects, "effect") + (effects > 0 ? " on messages, clocks, disks or nodes" : "");
  if (!harmless.empty()) text += style.Doubtful("; did nothing: " + Readable(absl::StrJoin(harmless, ", ")));
  return text + "\n";
}

}  // namespace

std::string NoteText(const sim::Note& note) {
  return scenarios::Printable(note.field.empty() ? note.text : note.field + ": " + note.text);
}

std::string BriefRunText(const sim::Plan& plan, const sim::Report& report, const Style& style) {
  std::string violated, undecided, unchecked;
  for (const sim::MonitorReport& monitor : report.monitors) {
    if (monitor.outcome == sim::Outcome::kViolated) {
      if (!Violates(report, monitor.name)) violated += MonitorLine(report, monitor, style);  // ViolationText has that
    } else if (monitor.undecided || ShortfallOf(report, monitor.name) != nullptr) {
      (monitor.undecided ? undecided : unchecked) += MonitorLine(report, monitor, style);
    }
  }
  Summary totals;
  totals.Add(report);
  const std::string halted =
      report.halted > 0 ? Label("disk") + Count(report.halted, "node") + " halted, with a damaged disk\n" : "";
  return VerdictLine(plan, report, style) + ClusterLine(plan, report) + FirstLines(violated + undecided + unchecked) +
         TotalLines(totals, CausalityWords(report), report.violation ? "" : BriefNotJudgedLines(plan, report), style) +
         halted + LoadLines(plan, report) + FirstLines(NoteLines(report)) + Label("digest") +
         core::ToHex(report.digest) + "\n";
}

std::string BriefSeedLine(const sim::Report& report, const Style& style) {
  const std::string verdict = Padded(std::string(scenarios::OutcomeName(report.outcome)), kVerdictWidth);
  const std::string why = report.violation ? report.violation->monitor
                          : report.missed  ? "the expected violation did not occur"
                                           : scenarios::Printable(DoubtAbout(report));
  return "  seed " + Padded(std::to_string(report.seed), 8) + Painted(report.outcome, verdict, style) + why + "\n";
}

std::string BriefSummaryText(const sim::Plan& plan, const Summary& summary, const Style& style) {
  std::string violated, inconclusive;
  for (const auto& [name, total] : summary.monitors) {
    if (total.violated > 0) {
      violated += MonitorTotalLine(name, summary, style);
    } else if (summary.inconclusive > 0 && total.inconclusive > total.no_occasion) {
      inconclusive += MonitorTotalLine(name, summary, style);
    }
  }
  return SummaryLine(plan, summary) + FirstLines(violated + inconclusive) +
         TotalLines(summary, "", summary.violated > 0 ? "" : BriefNotJudgedLines(plan, summary), style) +
         LoadLines(plan, summary) + FirstLines(NoteLines(summary)) + Label("digest") +
         core::ToHex(summary.digests.Finished()) + " of all runs\n";
}

std::string RunText(const sim::Plan& plan, const sim::Report& report, const Style& style, bool windows) {
  std::string text = VerdictLine(plan, report, style);
  std::vector<std::string> unreached;
  for (const sim::MonitorReport& monitor : report.monitors) {
    if (report.violation && !plan.keep_going && monitor.judged == 0 && monitor.outcome != sim::Outcome::kViolated) {
      unreached.push_back(monitor.name);
    } else {
      text += MonitorLine(report, monitor, style);
    }
  }
  if (!unreached.empty())
    text += "  not checked, since the run ended at the violation: " + absl::StrJoin(unreached, ", ") + "\n";
  if (report.monitors.empty()) text += style.Doubtful("  no invariant applies\n");
  text += NotJudgedLines(report);
  std::string label = "faults";
  for (const sim::FaultReport& fault : report.faults) {
    text += FaultLine(std::exchange(label, ""), fault, style);
  }
  if (windows) {
    for (const sim::FaultWindow& window : report.windows) text += WindowLine(window, report.node_names);
  }
  text += MessagesLine(report.messages);
  text += DiskLines(report.disk, report.halted);
  text += LoadLines(plan, report) + NoteLines(report);
  if (!report.announced.empty()) text += AnnouncedLines(report.announced);
  if (report.configuration) text += Label("drawn") + core::ToHex(*report.configuration) + "\n";
  return text + Label("digest") + core::ToHex(report.digest) + "\n";
}

std::string Readable(const std::string& text) {
  constexpr std::size_t kWidest = 160;
  const std::string printable = scenarios::Printable(text);
  return printable.size() <= kWidest ? printable : printable.substr(0, kWidest) + " ...";
}

std::string ViolationText(const sim::Plan& plan, const sim::Report& report, const std::vector<std::string>& tail,
                          const Style& style) {
  const sim::Violation& violation = *report.violation;
  std::string text = "\n" + style.Bad("VIOLATED") + "  " + violation.monitor + "  in " + plan.name + ", seed " +
                     std::to_string(report.seed) + ", " + Moment(plan, report) + "\n  " +
                     scenarios::Printable(SentenceOf(violation)) + "\n" + StackText(violation);
  if (!tail.empty()) text += "  the last " + Count(tail.size(), "line") + " of the recording:\n";
  for (const std::string& line : tail) text += "    " + Readable(line) + "\n";
  return text;
}

std::string SeedLine(const sim::Plan& plan, const sim::Report& report, const Style& style) {
  std::string line = "  seed " + Padded(std::to_string(report.seed), 8) +
                     Painted(report.outcome, Padded(VerdictWords(plan, report), kVerdictWidth), style);
  if (report.violation) {
    line += report.violation->monitor + " " + Moment(plan, report) + "  " +
            scenarios::Printable(SentenceOf(*report.violation));
  }
  for (const sim::Shortfall& shortfall : report.shortfalls) {
    if (!shortfall.monitor.empty()) line += shortfall.monitor + "  " + scenarios::Printable(shortfall.text) + "  ";
  }
  return line.substr(0, line.find_last_not_of(' ') + 1) + "\n";
}

std::string SummaryText(const sim::Plan& plan, const Summary& summary, const Style& style) {
  std::string text = SummaryLine(plan, summary);
  for (const auto& [name, total] : summary.monitors) text += MonitorTotalLine(name, summary, style);
  text += NotJudgedLines(summary.rules, true);
  std::string label = "faults";
  for (const auto& [kind, total] : summary.faults) text += FaultTotalLine(std::exchange(label, ""), kind, total, style);
  label = "announced";
  for (const auto& [name, total] : summary.announced) {
    text += FactTotalLine(std::exchange(label, ""), name, total, style);
  }
  text += MessagesLine(summary.messages) + LoadLines(plan, summary) + NoteLines(summary);
  if (plan.pooled) text += CoverageText(summary, CoverageAxesOf(plan.protocol));
  if (const auto protocol = Catalog().find(plan.protocol);
      protocol != Catalog().end() && !summary.parameters.met.empty()) {
    constexpr std::size_t kMostNames = 12;
    text +=
        Label("parameters") + ParameterText(GapsOf(summary.parameters, protocol->second.parameters), kMostNames) + "\n";
  }
  return text + Label("digest") + core::ToHex(summary.digests.Finished()) + " of all runs\n";
}

}  // namespace tools
