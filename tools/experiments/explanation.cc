#include "tools/experiments/explanation.h"

#include <algorithm>
#include <charconv>
#include <set>
#include <span>
#include <thread>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "invariants/consistency/check.h"
#include "protocols/core/text.h"
#include "sim/node_crash.h"
#include "sim/observers/causes.h"
#include "tools/experiments/folding.h"
#include "tools/experiments/verdict.h"
#include "tools/story/story.h"
#include "tools/support/workers.h"

namespace tools {
namespace {

// A line of a recording, such as "204 1.230000s  n1->n2 Vote{t3 yes}". `event` is the
// leading number, and `text` follows the time.
struct Said {
  std::uint64_t event = 0;
  std::string text;
};

Said Split(const std::string& line) {
  Said said;
  const auto [end, error] = std::from_chars(line.data(), line.data() + line.size(), said.event);
  const std::size_t number = static_cast<std::size_t>(end - line.data());
  const std::size_t time = line.find(' ', number + 1);
  if (error != std::errc() || time == std::string::npos) return said;
  said.text = line.substr(line.find_first_not_of(' ', time));
  return said;
}

// "c3" for "c3#7 asks n1 Request{…}" and for "n1->c3#7 Reply{…}"; empty if the line is no client's request or reply.
std::string ClientOf(const std::string& text) {
  const std::size_t space = text.find(' ');
  if (space == std::string::npos) return "";
  const std::size_t arrow = text.find("->");
  const bool told = arrow < space;
  if (!told && !text.substr(space).starts_with(" asks ")) return "";
  const std::size_t begin = told ? arrow + 2 : 0;
  const std::string who = text.substr(begin, space - begin);
  return who.starts_with("c") ? who.substr(0, who.find('#')) : "";
}

// A step with one line is a message, timer or sync without effect. Faults and requests count even so: a pause changes
// no field, but matters.
bool ChangesSomething(const Step& step) {
  return step.lines.size() > 1 || !step.changes.empty() ||
         (!step.lines.empty() &&
          (step.lines.front().starts_with("fault ") || step.lines.front().find(" asks ") != std::string::npos));
}

constexpr std::size_t kFew = 30;  // events: a causal past this small is shown in full
// Following the nodes' fields is expensive, and only the last steps of a long run are shown.
constexpr std::uint64_t kMostEventsWithChanges = 5'000;

class Explainer {
 public:
  Explainer(const Experiment& experiment, std::uint64_t seed, const ExplainHow& how)
      : experiment_(experiment), seed_(seed), how_(how) {}

  absl::StatusOr<Explanation> Go() {
    RecordedHistory recorded;
    absl::StatusOr<sim::Report> report = Record(recorded);
    if (!report.ok()) return report.status();
    if (!report->violation) {
      return absl::FailedPreconditionError(report->scenario + ": violates nothing now: there is nothing to explain");
    }
    told_.report = *std::move(report);
    told_.history = std::move(recorded.history);
    told_.seen = SeenByClients(violation().monitor, told_.history);
    if (told_.seen) FindSeen();
    if (told_.report.programs) {
      TellStory();
    } else {
      TellPast();
    }
    if (how_.runs > 0 && violation().event > 0 && sim::ExtraCostOf(told_.report) == 0) Fork();
    return std::move(told_);
  }

 private:
  static constexpr int kHalvings = 8;

  const sim::Violation& violation() const { return *told_.report.violation; }

  // The timeline follows fields backwards from the end of the run, so a first run finds that end.
  absl::StatusOr<sim::Report> Record(RecordedHistory& recorded) const {
    sim::TimelineOptions timeline = how_.timeline.value_or(story::kWithoutFields);
    std::uint64_t limit = how_.max_events;
    if (!experiment_.scenario.plan.programs) {
      absl::StatusOr<sim::Report> first = Run(Limited(limit), {.seed = seed_});
      if (!first.ok() || !first->violation) return first;
      const std::uint64_t violated = first->violation->event;
      limit = std::min(limit, (how_.timeline ? first->events : violated) + 1);
      const std::uint64_t from = how_.all ? 0 : violated - std::min(violated, kMostEventsWithChanges);
      timeline = {std::min(from, timeline.fields_from_event), true, how_.all};
    }
    return Run(Limited(limit), {.seed = seed_,
                                .record = true,
                                .trail = true,
                                .causes = true,
                                .history = HasHistory(experiment_) ? &recorded : nullptr,
                                .extras = {.timeline = timeline}});
  }

  // Finds the events of the client requests and replies that show the violation, and the events that sent those
  // replies.
  void FindSeen() {
    std::set<std::pair<std::string, std::int64_t>> moments;  // "c3", when
    for (const std::uint32_t place : told_.seen->operations) {
      const consistency::Operation& operation = told_.history.operations[place];
      const std::string client = core::Text(core::ClientId{operation.process});
      moments.insert({client, operation.called_ns});
      if (operation.returned != consistency::kNever) moments.insert({client, operation.returned_ns});
    }
    for (const std::string& line : told_.report.recording) {
      const Said said = Split(line);
      if (said.event == 0 || said.event > told_.report.causes.size()) continue;
      const std::int64_t at = told_.report.causes[said.event - 1].time.count();
      if (!moments.contains({ClientOf(said.text), at})) continue;
      seen_.insert(said.event);
      // A stale read changes nothing at the node that answers it.
      if (const std::uint64_t answered = told_.report.causes[said.event - 1].sent_by) seen_.insert(answered);
    }
  }

  // The causal past of the violation. An invariant compares the facts of several nodes, so this includes the causal
  // past of the last fact of each node that the violation names.
  std::set<std::uint64_t> Past() const {
    std::set<std::uint64_t> past;
    const auto add = [&](std::uint64_t event) {
      for (const std::uint64_t behind : sim::CausalPast(told_.report.causes, event)) past.insert(behind);
    };
    std::map<std::string, std::uint64_t> last;  // announcement of each node
    for (const std::string& line : told_.report.recording) {
      const Said said = Split(line);
      const std::size_t node = said.text.find(" announces ");
      if (node != std::string::npos && said.event < violation().event) last[said.text.substr(0, node)] = said.event;
    }
    for (const std::string& word :
         std::vector<std::string>(absl::StrSplit(violation().explanation, absl::ByAnyChar(" ,:;()")))) {
      if (const auto named = last.find(word); named != last.end()) add(named->second);
    }
    for (const std::uint64_t event : seen_) add(event);
    add(violation().event);
    return past;
  }

  void TellPast() {
    const std::set<std::uint64_t> past = Past();
    told_.past = past.size();
    told_.past_events.assign(past.begin(), past.end());
    std::map<std::uint64_t, Step> steps;
    for (const std::uint64_t event : past)
      steps[event] = {event, told_.report.causes[event - 1].time, {}, {}, seen_.contains(event)};
    for (const std::string& line : told_.report.recording) {
      Said said = Split(line);
      const auto at = steps.find(said.event);
      if (at != steps.end()) at->second.lines.push_back(InWords(said.text));
    }
    if (told_.report.timeline) Annotate(*told_.report.timeline, steps);
    for (auto& [event, step] : steps) {
      if (how_.all || past.size() <= kFew || ChangesSomething(step) || step.seen || event == violation().event)
        told_.steps.push_back(std::move(step));
    }
    if (told_.report.timeline && !how_.all) FoldConsensus(told_);
  }

  void TellStory() {
    const auto story = std::make_shared<story::Story>(story::Tell(told_.report, told_.history, told_.seen));
    if (how_.all) story->most_explained = story::kAllLines;
    for (const story::Line* line : story->Choose(story->most_explained)) {
      if (told_.steps.empty() || told_.steps.back().event != line->event)
        told_.steps.push_back({line->event, line->time, {}, {}, line->proves});
      told_.steps.back().lines.push_back(story->Sentence(*line));
    }
    told_.past = Past().size();
    told_.story = story;
  }

  void Annotate(const sim::Timeline& timeline, std::map<std::uint64_t, Step>& steps) {
    if (timeline.events.empty()) return;
    told_.start_lines = timeline.events.front().lines.size() - 1;  // without "the run starts"
    told_.changes_from = timeline.changes_from;
    for (const sim::Timeline::Change& change : timeline.changes) {
      const auto at = steps.find(change.event);
      if (at != steps.end() && change.event > timeline.changes_from && change.event <= violation().event)
        Believe(change, timeline.fields[change.field], at->second);
    }
    for (const auto& [event, marks] : MarkDeliveries(timeline)) {
      if (const auto at = steps.find(event); at != steps.end()) at->second.marks = marks;
    }
    told_.states.resize(timeline.nodes);
    for (const sim::Timeline::State& state : timeline.states) {
      if (state.event <= violation().event) told_.states[state.node] = state.name;
    }
  }

  void Believe(const sim::Timeline::Change& change, const std::string& field, Step& step) {
    const std::string node = core::Text(core::NodeId{change.node});
    told_.beliefs[node][field] = change.value;
    // A field that shows only a summary of itself may change without a difference in its text.
    if (change.difference.empty() && !how_.all) return;
    step.changes.push_back(node + " " + field + ": " + (change.difference.empty() ? change.value : change.difference));
  }

  [[nodiscard]] Experiment Limited(std::uint64_t events) const {
    Experiment limited = experiment_;
    std::uint64_t& most = limited.scenario.plan.max_events;
    most = std::min(most, events);
    return limited;
  }

  // How many runs that are re-randomised after this event have the same violation.
  std::uint64_t CountViolated(const Experiment& hurried, std::uint64_t after_event, std::size_t sample) const {
    const std::thread::id caller = std::this_thread::get_id();
    std::atomic<std::uint64_t> next = 0, violated = 0;
    const auto work = [&](std::size_t) {
      while (how_.stop == nullptr || !how_.stop->load(std::memory_order_relaxed)) {
        const std::uint64_t number = next++;
        if (number >= how_.runs) return;
        if (how_.progress && std::this_thread::get_id() == caller) {
          how_.progress(absl::StrCat("  odds  sample ", sample, " of at most ", how_.even_steps + 1 + kHalvings, "  ",
                                     number, " of ", how_.runs, " runs"));
        }
        // Seeds far from those that people type.
        constexpr std::uint64_t kFar = std::uint64_t{1} << 63;
        // Nodes draw at startup, before the first event, so re-randomising everything needs another seed.
        const RunRequest request =
            after_event == 0 ? RunRequest{.seed = kFar + number, .extras = {.seeks_causes = false}}
                             : RunRequest{.seed = seed_, .fresh = sim::FreshChoices{after_event, kFar + number}};
        violated += Violates(Run(hurried, request), violation().monitor);
      }
    };
    Workers(how_.jobs).Do(std::max(1U, how_.jobs), work);
    return violated;
  }

  std::string WhatHappened(std::uint64_t event) const {
    if (told_.story) {
      const auto after = std::ranges::upper_bound(told_.story->lines, event, {}, &story::Line::event);
      return after == told_.story->lines.begin() ? "" : told_.story->Brief(*std::prev(after));
    }
    for (const std::string& line : std::span(told_.report.recording).subspan(told_.start_lines)) {
      const Said said = Split(line);
      if (said.event == event) return InWords(said.text);
      if (said.event > event) break;
    }
    return "";
  }

  // Samples the odds at even intervals, then bisects the steepest rise, down to one event or for kHalvings steps.
  void Fork() {
    told_.runs = how_.runs;
    const std::uint64_t last = violation().event - 1;
    std::map<std::uint64_t, std::uint64_t> violated;
    // A run that takes much longer than the original counts as holding.
    const Experiment hurried = Limited(2 * violation().event + 2'000);
    const auto ask = [&](std::uint64_t event) {
      if (!violated.contains(event)) violated.emplace(event, CountViolated(hurried, event, violated.size() + 1));
    };
    for (std::uint64_t i = 0; i <= how_.even_steps; ++i) ask(last * i / how_.even_steps);
    for (int i = 0; i < kHalvings; ++i) {
      std::uint64_t steepest = 0, middle = 0;
      for (auto at = violated.begin(), next = std::next(at); next != violated.end(); at = next++) {
        const std::uint64_t rise = next->second > at->second ? next->second - at->second : 0;
        if (next->first - at->first < 2 || rise <= steepest) continue;
        steepest = rise;
        middle = at->first + (next->first - at->first) / 2;
      }
      if (steepest == 0) break;
      ask(middle);
    }
    for (const auto& [event, count] : violated) told_.odds.push_back({event, count, WhatHappened(event)});
  }

  const Experiment& experiment_;
  const std::uint64_t seed_;
  const ExplainHow& how_;
  std::set<std::uint64_t> seen_;  // events
  Explanation told_;
};

}  // namespace

std::string InWords(const std::string& text) {
  const std::size_t arrow = text.find("->"), space = text.find(' ');
  if (arrow == std::string::npos || space == std::string::npos || arrow > space) return text;
  return text.substr(arrow + 2, space - arrow - 2) + " hears from " + text.substr(0, arrow) + ":" + text.substr(space);
}

std::string Explanation::Last() const {
  if (story || !report.violation->node || steps.empty() || steps.back().lines.empty()) return "";
  const std::string& line = steps.back().lines.front();
  std::vector<std::string> words = absl::StrSplit(line.substr(0, line.find('{')), ' ');
  std::erase_if(words, [](const std::string& word) { return word.find_first_of("0123456789") != std::string::npos; });
  return absl::StrJoin(words, " ");
}

absl::StatusOr<Explanation> Explain(const Experiment& experiment, std::uint64_t seed, const ExplainHow& how) {
  return Explainer(experiment, seed, how).Go();
}

std::optional<consistency::Counterexample> SeenByClients(const std::string& monitor,
                                                         const consistency::History& history) {
  const bool sequential = monitor == "sequential-consistency";
  const bool has_cas = monitor == "cas-linearizability";
  if (!sequential && !has_cas && monitor != "linearizability") return std::nullopt;
  const auto consistency = sequential ? consistency::Consistency::kSequential : consistency::Consistency::kLinearizable;
  return consistency::Check(history, *consistency::FindModel(has_cas ? "cas-register" : "register"), consistency)
      .counterexample;
}

}  // namespace tools
