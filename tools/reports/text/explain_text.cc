#include "tools/reports/text/explain_text.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "scenarios/format/programs/programs.h"
#include "scenarios/format/programs/stall_list.h"
#include "scenarios/format/text.h"
#include "tools/reports/explaining/brief_messages.h"
#include "tools/reports/explaining/folding.h"
#include "tools/reports/text/debug_text.h"
#include "tools/reports/text/json_fields.h"
#include "tools/reports/text/judgement_json.h"
#include "tools/reports/text/judgement_text.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/story_text.h"
#include "tools/reports/text/wait_report.h"
#include "tools/reports/text/waterfall_text.h"
#include "tools/running/names.h"
#include "tools/support/significance.h"

namespace tools {
namespace {

using scenarios::Part;
using scenarios::SeedFileSize;

std::string Arrow(std::uint64_t from, std::uint64_t to, const char* one, const char* many) {
  if (from == 0) return "";
  return Grouped(from) + " -> " + Grouped(to) + " " + (to == 1 ? one : many) + ", ";
}

// Classifies a part by how often the violation occurs without it: never, less often, or as often.
std::string_view AblationLabel(const Counterfactual& part, const Counterfactuals& ablation) {
  if (part.errors > 0 && part.without < ablation.with_all) return "unknown";
  if (part.without == 0 && part.is_avoidable) return "avoidable";
  if (part.without >= std::max(ablation.with_all, 1U)) return "irrelevant under most seeds";
  // The file's own seed was chosen because it fails, so it is no evidence.
  const Hits with{ablation.with_all - std::min(ablation.with_all, 1U), ablation.seeds - 1};
  if (!IsSignificantlyHigher(with, {part.without, ablation.seeds}))
    return part.without == 0 ? "too rare to tell" : "unknown";
  return part.without == 0 ? "necessary" : "contributing";
}

bool TellsOfFault(const Step& step) { return std::ranges::any_of(step.entries, &sim::Entry::is_fault); }

// `whole`: never cut the text.
std::string Told(const std::string& text, bool whole) { return whole ? scenarios::Printable(text) : Readable(text); }

// The columns before a step's text.
std::string StepMargin(std::string event = "", std::string time = "") {
  constexpr std::size_t kEventWidth = 7, kTimeWidth = 12;
  event.insert(0, kEventWidth - std::min(event.size(), kEventWidth), ' ');
  time.resize(std::max(time.size(), kTimeWidth), ' ');
  return event + "  " + time + " ";
}

// "(duplicate of event 9; late: sent at event 7, 0.613 s earlier, overtaken by event 14)".
std::string MarksText(const DeliveryMarks& marks) {
  const std::string sent = "at event " + std::to_string(marks.sent);
  std::string text;
  if (marks.duplicate_of != 0) text += "; duplicate of event " + std::to_string(marks.duplicate_of);
  if (marks.late()) text += "; late: sent " + sent + ", " + Seconds(marks.delay) + " earlier";
  if (marks.overtaken_by != 0) text += ", overtaken by event " + std::to_string(marks.overtaken_by);
  if (marks.before_sync) text += "; its sender had not synced its disk" + (marks.late() ? "" : " " + sent);
  return text.replace(0, 2, "(") + ")";
}

void WriteMarks(const DeliveryMarks& marks, FieldWriter& out) {
  out.Key("marks");
  out.BeginObject();
  out.Whole("sent_event", marks.sent);
  out.Time("delay_ns", marks.delay);
  out.Flag("late", marks.late());
  out.Flag("before_sync", marks.before_sync);
  if (marks.overtaken_by != 0) out.Whole("overtaken_by", marks.overtaken_by);
  if (marks.duplicate_of != 0) out.Whole("duplicate_of", marks.duplicate_of);
  out.EndObject();
}

// As on the page, the facts that nodes announce at the start of the run are event 0.
std::string StepText(const Step& step, const Explanation& explanation, bool whole, const Style& style) {
  const std::string& folded = explanation.folded_layer;
  const std::size_t first_own = step.event == 1 ? explanation.start_lines : 0;
  std::string text, margin = StepMargin("0", Seconds({}));
  for (std::size_t i = 0; i < step.lines.size(); ++i) {
    const sim::Entry entry = i < step.entries.size() ? step.entries[i] : sim::Entry{};
    if (i == first_own) margin = StepMargin(std::to_string(step.event), Seconds(step.time));
    if (!folded.empty() && AnnouncesConsensus(entry)) continue;
    const std::string told = Told(step.lines[i], whole);
    text += std::exchange(margin, StepMargin()) + (entry.is_fault() ? style.Doubtful(told) : told) + "\n";
    if (i == first_own && step.marks) text += margin + style.Doubtful(MarksText(*step.marks)) + "\n";
  }
  for (std::size_t i = 0; i < step.changes.size(); ++i) {
    if (folded.empty() || !IsFieldOfLayer(step.fields.at(i), folded))
      text += StepMargin() + "  " + Told(step.changes[i], whole) + "\n";
  }
  return WithNodeNames(text, explanation.report.node_names);
}

// The last `most` steps that are not folded, and the earlier faults and requests that show the violation.
std::vector<const Step*> ShownSteps(const Explanation& explanation, std::size_t most) {
  std::vector<const Step*> shown;
  for (std::size_t i = explanation.steps.size(); i-- > 0;) {
    const Step& step = explanation.steps[i];
    if (!step.folded && (shown.size() < most || TellsOfFault(step) || step.seen)) shown.push_back(&step);
  }
  std::ranges::reverse(shown);
  return shown;
}

std::string OmissionsText(const Explanation& explanation, std::size_t shown) {
  const auto folded = static_cast<std::size_t>(std::ranges::count_if(explanation.steps, &Step::folded));
  std::string text;
  if (folded > 0) {
    text += "folded        the consensus layer `" + explanation.folded_layer + "`: " + Count(folded, "step") +
            ", its facts and its fields; --verbose shows them\n";
  }
  if (explanation.changes_from > 0) {
    text += "left out      the fields of nodes up to event " + Grouped(explanation.changes_from) +
            "; --verbose shows them\n";
  }
  if (const std::size_t earlier = explanation.steps.size() - folded - shown; earlier > 0)
    text += "left out      " + Count(earlier, "earlier step") + "; --verbose shows all\n";
  return text;
}

// "holding: n0 n1; resource: n2". Nodes that are merely up are left out.
std::string NodeStatesText(const Explanation& explanation) {
  const std::vector<std::string>& states = explanation.states;
  const std::optional<sim::Violation>& violation = explanation.report.violation;
  const char* const label = violation && violation->details.cause_at ? "at last step  " : "at that time  ";
  constexpr std::size_t kMostNamed = 9;
  std::map<std::string, std::vector<std::size_t>> nodes_in;
  for (std::size_t node = 0; node < states.size(); ++node) {
    if (states[node] != "up") nodes_in[states[node]].push_back(node);
  }
  std::string text;
  for (const auto& [state, nodes] : nodes_in) {
    text += (text.empty() ? label : "; ") + Readable(state) + ":";
    for (std::size_t i = 0; i < std::min(nodes.size(), kMostNamed); ++i) text += " n" + std::to_string(nodes[i]);
    if (nodes.size() > kMostNamed) text += " and " + Grouped(nodes.size() - kMostNamed) + " more";
  }
  return text.empty() ? "" : text + "\n";
}

std::string WholePercent(std::uint64_t part, std::uint64_t whole) {
  const std::string share = std::to_string((part * 100 + whole / 2) / whole);
  return std::string(3 - std::min<std::size_t>(share.size(), 3), ' ') + share + " %";
}

std::string After(const Explanation& explanation, const Odds& odds) {
  constexpr std::size_t kRoom = 50;
  if (odds.after_event == 0) return "of the runs with another seed fail too";
  return "of the runs that repeat this one up to event " + Grouped(odds.after_event) + " (" +
         Readable(story::WithFewerFields(WithNodeNames(odds.what, explanation.report.node_names), {}, kRoom)) +
         ") fail too";
}

std::string BeliefsText(const Explanation& explanation, bool whole) {
  std::string text;
  for (const auto& [node, fields] : explanation.beliefs) {
    std::string heading = "  state of " + node + "\n";
    for (const auto& [field, value] : fields) {
      if (IsFieldOfLayer(field, explanation.folded_layer)) continue;
      text += std::exchange(heading, "") + "    " + field + ": " + Told(value, whole) + "\n";
    }
  }
  return text;
}

std::string ExplanationHeading(const Explanation& explanation) {
  const sim::Report& report = explanation.report;
  const std::string run = report.scenario + ", seed " + std::to_string(report.seed);
  if (!explanation.question.empty()) return "explain       " + run + "\n";
  if (report.violation) return "explain       " + report.violation->monitor + " in " + run + "\n";
  return absl::StrCat("explain       ", run, ": nothing is violated in ", Seconds(report.simulated), " and ",
                      Count(report.events, "event"), report.cut_short.empty() ? "" : ", cut short: ", report.cut_short,
                      "\n");
}

std::string ExplainedViolation(const sim::Violation& violation, const Style& style) {
  return style.Bad("VIOLATED") + "      " + violation.monitor + ", event " + Grouped(violation.event) + ", " +
         Seconds(violation.time) + EarlierCauseText(violation) + "\n  " + scenarios::Printable(SentenceOf(violation)) +
         "\n" + StackText(violation);
}

std::string ViolationIfAny(const Explanation& explanation, const Style& style) {
  const std::optional<sim::Violation>& violation = explanation.report.violation;
  const std::vector<std::uint64_t>& events = explanation.question.events;
  return violation && (events.empty() || events.front() == violation->event) ? ExplainedViolation(*violation, style)
                                                                             : "";
}

// Names the option that shows more.
std::string BeyondTheStory(const Explanation& explanation) {
  const story::Story& story = *explanation.story;
  if (story.is_whole) {
    const std::string left_out = LeftOutOfStory(story, story.most_explained);
    return left_out.empty() ? "" : "left out      " + left_out + "; --verbose shows all\n";
  }
  if (explanation.question.is_about_spans()) return "";
  if (explanation.report.violation || !explanation.question.empty())
    return "more          --steps shows the last events in full, and --verbose every event that led to them\n";
  if (!explanation.first_trace) return "more          --event N tells how an event came about\n";
  return "more          --trace " + core::Text(*explanation.first_trace) + " follows the run's first trace\n";
}

constexpr std::array<const char*, 4> kOrderNames{"same", "before", "after", "concurrent"};

std::string OrderText(const Explanation& explanation, bool verbose, const Style& style) {
  using Kind = EventOrder::Kind;
  constexpr std::size_t kLinksAtEachEnd = 10;
  const EventOrder& order = *explanation.order;
  const std::string a = Grouped(explanation.asked.front().event), b = Grouped(explanation.asked.back().event);
  std::string text = ExplanationHeading(explanation) + "  event  time\n";
  for (const Step& step : explanation.asked) text += StepText(step, explanation, verbose, style);
  if (order.kind == Kind::kSame) return text + "same          both are event " + a + "\n";
  if (order.kind == Kind::kConcurrent) {
    return absl::StrCat(text, "concurrent    neither of the events ", a, " and ", b,
                        " could influence the other: no chain of messages leads from one to the other\n");
  }
  absl::StrAppend(&text, order.kind == Kind::kBefore ? "before        " : "after         ", "event ", a, " happened ",
                  kOrderNames[static_cast<std::size_t>(order.kind)], " event ", b,
                  order.chain.empty() ? ", at the same node\n" : ", by this chain:\n");
  for (std::size_t i = 0; i < order.chain.size(); ++i) {
    if (!verbose && i == kLinksAtEachEnd && order.chain.size() > 2 * kLinksAtEachEnd + 1) {
      i = order.chain.size() - kLinksAtEachEnd;
      text += StepMargin() + Count(i - kLinksAtEachEnd, "more link") + "; --verbose shows all\n";
    }
    const auto& [step, sent] = order.chain[i];
    const std::size_t own = step.event == 1 ? explanation.start_lines : 0;
    const std::string line = own < step.lines.size() ? Told(step.lines[own], verbose) : "an event at several nodes";
    absl::StrAppend(&text, StepMargin(std::to_string(step.event), Seconds(step.time)),
                    WithNodeNames(line, explanation.report.node_names),
                    sent == 0 ? "" : " (sent at event " + std::to_string(sent) + ")", "\n");
  }
  return text;
}

void WriteStep(const Step& step, FieldWriter& out) {
  out.Whole("event", step.event);
  out.Time("time_ns", step.time);
  for (const auto& [key, texts] : {std::pair{"lines", &step.lines}, {"changes", &step.changes}}) {
    out.Key(key);
    out.BeginArray();
    for (const std::string& text : *texts) out.String(scenarios::Printable(text));
    out.EndArray();
  }
  if (step.marks) WriteMarks(*step.marks, out);
  if (step.folded) out.Flag("folded", true);
}

void WriteSteps(std::string_view key, const std::vector<Step>& steps, FieldWriter& out) {
  out.Key(key);
  out.BeginArray();
  for (const Step& step : steps) {
    out.BeginObject();
    WriteStep(step, out);
    out.EndObject();
  }
  out.EndArray();
}

void WriteOrder(const EventOrder& order, FieldWriter& out) {
  out.Text("order", kOrderNames[static_cast<std::size_t>(order.kind)]);
  out.Key("chain");
  out.BeginArray();
  for (const auto& [step, sent] : order.chain) {
    out.BeginObject();
    WriteStep(step, out);
    if (sent != 0) out.Whole("sent_event", sent);
    out.EndObject();
  }
  out.EndArray();
}

// The names of a seed file's nodes; none if it cannot be run here.
std::vector<std::string> NodeNamesIn(const scenarios::SeedFile& file) {
  if (!file.scenario().has_traces() && file.scenario().workload().urls().empty()) return {};
  absl::StatusOr<scenarios::LoadedSeed> loaded = scenarios::Resolve(file, {}, file.name());
  const absl::StatusOr<Experiment> experiment = loaded.ok() ? Prepare(*std::move(loaded)) : loaded.status();
  return experiment.ok() ? NodeNamesOf(*experiment) : std::vector<std::string>{};
}

std::string OnOneLine(const google::protobuf::Message& message) {
  std::string text = scenarios::PrintText(message);
  std::ranges::replace(text, '\n', ' ');
  absl::RemoveExtraAsciiWhitespace(&text);
  return scenarios::Printable(text);
}

}  // namespace

std::string LoadText(const scenarios::SeedFile& file, const std::string& indent) {
  const auto& traces = file.scenario().traces();
  std::vector<std::string> parts;
  if (file.has_requests() && !file.scenario().has_traces())
    parts.push_back(Count(file.requests().request_size(), "request") + " before the run settles");
  if (const std::uint32_t clients = file.scenario().workload().clients(); clients > 0 && !file.has_requests())
    parts.push_back("generated requests of " + Count(clients, "client"));
  if (file.input_size() > 0) parts.push_back(Count(file.input_size(), "recorded export"));
  if (traces.has_generated()) parts.push_back("generated { " + OnOneLine(traces.generated()) + " }");
  if (parts.empty() && traces.tiers().empty()) return "";
  if (const std::uint32_t nodes = file.scenario().cluster().nodes(); nodes > 0)
    parts.push_back("a cluster of " + Count(nodes, "node"));
  const std::string gap(indent.empty() ? 10 : 2, ' ');
  std::string text = indent + "load" + gap + absl::StrJoin(parts, "; ") + "\n";
  for (const auto& tier : traces.tiers()) absl::StrAppend(&text, indent, "tier", gap, OnOneLine(tier), "\n");
  return text;
}

std::string Steps(const ShrinkOutcome& outcome) {
  const SeedFileSize from = scenarios::SizeOf(outcome.first.file), to = scenarios::SizeOf(outcome.last.file);
  const faultline::scenarios::Stalls& listed = outcome.last.file.stalls();
  const std::string stalls = Arrow(listed.drawn(), listed.stall_size(), "stall", "stalls");
  const std::string events = Grouped(outcome.first.events) + " -> " + Grouped(outcome.last.events) + " events";
  if (scenarios::IsLoneTest(outcome.last.file.scenario())) return stalls + events;
  const bool is_generated = from.requests > 0 && to.clients > 0 && !outcome.last.file.has_requests();
  return Arrow(from.windows, to.windows, "fault", "faults") +
         (is_generated ? Count(from.requests, "listed request") + " -> random ones, "
                       : Arrow(from.requests, to.requests, "request", "requests")) +
         stalls + Arrow(from.nodes, to.nodes, "node", "nodes") +
         Arrow(from.settings, to.settings, "setting", "settings") + events;
}

std::string CauseText(const scenarios::SeedFile& file, const Counterfactuals& ablation) {
  const std::vector<std::string> names = NodeNamesIn(file);
  const auto describe = [&](Part part, std::size_t place) {
    return "  " + WithNodeNames(scenarios::DescribePartRounded(file, part, place), names);
  };
  std::string text;
  if (ablation.seeds == 0) {
    for (std::size_t i = 0; i < scenarios::CountParts(file, Part::kWindow); ++i)
      text += describe(Part::kWindow, i) + "\n";
  }
  for (const Counterfactual& part : ablation.parts) {
    std::string line = describe(part.part, part.place);
    line.resize(std::max<std::size_t>(line.size(), 40), ' ');
    absl::StrAppend(&text, line, "  ", std::string(AblationLabel(part, ablation)), " (", ablation.with_all, " of ",
                    ablation.seeds, " seeds fail with it, ", part.without, " without it");
    if (part.errors > 0) text += "; " + std::to_string(part.errors) + " ended with an error without it";
    text += ")\n";
  }
  for (const std::string& line : scenarios::StallLines(file)) text += "  " + line + "\n";
  if (ablation.more > 0)
    text += "  and " + Grouped(ablation.more) + " more faults or requests, which were not tested\n";
  for (std::size_t i = 0; i < scenarios::CountParts(file, Part::kSetting); ++i) {
    const std::string setting = scenarios::DescribePart(file, Part::kSetting, i);
    if (!file.has_stalls() || !setting.starts_with("cluster.threads.stall"))
      text += "  with the setting " + setting + "\n";
  }
  if (const std::string& model = file.scenario().cluster().kernel().file_system(); !model.empty())
    text += "  with the setting cluster.kernel.file_system  " + scenarios::Printable(model) +
            " (the mildest on which it was seen)\n";
  return file.scenario().has_traces() ? text + LoadText(file, "  ") : text;
}

std::string ShrinkJson(const ShrinkOutcome& outcome, const std::string& file, const Counterfactuals& ablation) {
  FieldWriter out;
  out.BeginObject();
  out.Text("monitor", outcome.monitor);
  out.Text("file", file);
  out.Whole("runs", outcome.runs);
  out.Whole("events", outcome.events);
  out.Flag("finished", outcome.finished);
  for (const auto& [key, version] : {std::pair{"first", &outcome.first}, {"smallest", &outcome.last}}) {
    const SeedFileSize size = scenarios::SizeOf(version->file);
    out.Key(key);
    out.BeginObject();
    out.Whole("faults", size.windows);
    out.Whole("requests", size.requests);
    out.Whole("nodes", size.nodes);
    out.Whole("settings", size.settings);
    out.Whole("events", version->events);
    out.EndObject();
  }
  out.Whole("seeds", ablation.seeds);
  out.Whole("violated", ablation.with_all);
  out.Key("parts");
  out.BeginArray();
  for (const Counterfactual& part : ablation.parts) {
    out.BeginObject();
    out.Text("part", scenarios::DescribePart(outcome.last.file, part.part, part.place));
    out.Text("ablation", AblationLabel(part, ablation));
    out.Whole("violated_without", part.without);
    if (part.errors > 0) out.Whole("errors_without", part.errors);
    out.EndObject();
  }
  out.EndArray();
  if (const auto& rate = outcome.last.file.rate(); rate.runs() > 0) {
    out.Key("rate");
    out.BeginObject();
    out.Whole("violated", rate.violated());
    out.Whole("runs", rate.runs());
    out.EndObject();
  }
  out.EndObject();
  return out.Take() + "\n";
}

std::string OddsText(const Explanation& explanation) {
  if (explanation.odds.empty()) return "";
  std::string text = "odds          when the violation became likely: each line is the share of " +
                     Count(explanation.runs, "further run") + " that have it\n";
  std::optional<std::uint64_t> last;
  for (const Odds& odds : explanation.odds) {
    if (last == odds.violated) continue;  // as before
    last = odds.violated;
    text += "  " + WholePercent(odds.violated, explanation.runs) + "  " + After(explanation, odds) + "\n";
    if (odds.violated == explanation.runs) break;
  }
  return text;
}

std::string ExplainedStory(const Explanation& explanation, bool verbose, const Style& style) {
  if (explanation.order) return OrderText(explanation, verbose, style);
  if (!explanation.story) return ExplanationText(explanation, kMostSteps, style);
  const story::Story& story = *explanation.story;
  const bool asks_for_spans = explanation.question.is_about_spans();
  std::string text = ExplanationHeading(explanation);
  for (const std::string& about : {story.is_whole ? ProgramsOfStory(story) : "", story.subject}) {
    if (!about.empty()) text += "              " + about + "\n";
  }
  for (const Step& step : explanation.asked) {
    absl::StrAppend(&text, "              ", Grouped(explanation.past - 1), " of the ", Grouped(step.event - 1),
                    " earlier events happened before event ", Grouped(step.event), ":\n",
                    StepText(step, explanation, false, style));
  }
  if (!explanation.tells_wait || story.trace)
    text += StoryText(story, verbose && asks_for_spans ? story::kAllRanked : story.most_explained, style);
  if (explanation.tells_wait) text += ToldWaitText(explanation.report);
  if (asks_for_spans || (story.is_whole && story.trace)) text += WaterfallText(*story.trace, verbose);
  return text + ViolationIfAny(explanation, style) + BeyondTheStory(explanation) + OddsText(explanation);
}

std::string ExplanationText(const Explanation& explanation, std::size_t most, const Style& style) {
  const bool whole = most == SIZE_MAX;
  const bool has_past =
      explanation.question.empty() ? explanation.report.violation.has_value() : explanation.question.events.size() == 1;
  if (!has_past || (explanation.story && explanation.story->is_whole)) return ExplainedStory(explanation, whole, style);
  const std::uint64_t last =
      explanation.asked.empty() ? explanation.report.violation->event : explanation.asked.front().event;
  const std::vector<const Step*> shown = ShownSteps(explanation, most);
  std::string text =
      absl::StrCat(ExplanationHeading(explanation), "              ", Grouped(explanation.past), " of ", Grouped(last),
                   " events are in its causal past, ", Grouped(shown.size()), " of them are shown\n  event  time\n");
  const std::vector<std::string>& names = explanation.report.node_names;
  for (const Step* step : shown) text += StepText(*step, explanation, whole, style);
  text += ViolationIfAny(explanation, style) + WithNodeNames(NodeStatesText(explanation), names) +
          OmissionsText(explanation, shown.size());
  if (explanation.seen) text += "as seen by its clients\n" + CounterexampleText(explanation.history, *explanation.seen);
  return text + WithNodeNames(BeliefsText(explanation, whole), names) + OddsText(explanation);
}

std::string ExplanationJson(const Explanation& explanation, const std::function<void(FieldWriter&)>& more) {
  FieldWriter out;
  out.BeginObject();
  out.Text("scenario", explanation.report.scenario);
  out.Whole("seed", explanation.report.seed);
  if (const std::optional<sim::Violation>& violation = explanation.report.violation) {
    out.Text("monitor", violation->monitor);
    out.Whole("event", violation->event);
    out.Text("explanation", violation->explanation);
    WritePlaceOfCrash(*violation, out);
  }
  if (explanation.seen) {
    out.Key("counterexample");
    WriteCounterexample(explanation.history, *explanation.seen, out);
  }
  out.Whole("past", explanation.past);
  WriteSteps("steps", explanation.steps, out);
  out.Whole("runs", explanation.runs);
  out.Key("odds");
  out.BeginArray();
  for (const Odds& odds : explanation.odds) {
    out.BeginObject();
    out.Whole("after_event", odds.after_event);
    out.Whole("violated", odds.violated);
    out.Text("what", odds.what);
    out.EndObject();
  }
  out.EndArray();
  if (!explanation.folded_layer.empty()) out.Text("folded_layer", explanation.folded_layer);
  if (explanation.story) WriteStory(*explanation.story, explanation.story->most_explained, out);
  if (explanation.tells_wait) WriteToldWait("wait", explanation.report, out);
  if (!explanation.asked.empty()) WriteSteps("events", explanation.asked, out);
  if (explanation.order) WriteOrder(*explanation.order, out);
  if (more) more(out);
  out.EndObject();
  return out.Take() + "\n";
}

}  // namespace tools
