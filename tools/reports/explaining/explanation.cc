#include "tools/reports/explaining/explanation.h"

#include <algorithm>
#include <set>
#include <thread>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "invariants/consistency/check.h"
#include "invariants/traits.h"
#include "protocols/core/text.h"
#include "protocols/tracing/span.h"
#include "sim/engine/node_crash.h"
#include "sim/observers/causality.h"
#include "sim/programs/plan.h"
#include "tools/reports/explaining/cause_words.h"
#include "tools/reports/explaining/fact_phrases.h"
#include "tools/reports/explaining/folding.h"
#include "tools/reports/explaining/lost_span.h"
#include "tools/reports/explaining/mistake.h"
#include "tools/reports/explaining/protocol_story.h"
#include "tools/reports/explaining/story.h"
#include "tools/reports/explaining/told_wait.h"
#include "tools/reports/explaining/way_lines.h"
#include "tools/running/names.h"
#include "tools/running/verdicts/verdict.h"
#include "tools/support/number_text.h"
#include "tools/support/workers.h"

namespace tools {
namespace {

using EntryKind = sim::Entry::Kind;

// The timeline has these so that no event is without a line.
bool IsFiller(const sim::Entry& entry) {
  return entry.kind == EntryKind::kRunStarts || entry.kind == EntryKind::kClosingBegins ||
         entry.kind == EntryKind::kNothing;
}

// A step with one line is a message, timer or sync without effect. Faults and requests count even so: a pause changes
// no field, but matters.
bool ChangesSomething(const Step& step) {
  const auto counts = [](const sim::Entry& entry) { return entry.is_fault() || entry.kind == EntryKind::kAsks; };
  return step.entries.size() > 1 || !step.changes.empty() || std::ranges::any_of(step.entries, counts);
}

constexpr std::size_t kFew = 30;  // events: a causal past this small is shown in full
// Following the nodes' fields is expensive, and only the last steps of a long run are shown.
constexpr std::uint64_t kMostEventsWithChanges = story::kEventsWithSteps;

class Explainer {
 public:
  Explainer(const Experiment& experiment, std::uint64_t seed, const ExplainHow& how)
      : experiment_(experiment), seed_(seed), how_(how) {}

  absl::StatusOr<Explanation> Go() {
    absl::StatusOr<Experiment> drawn = ForSeed(experiment_, seed_);
    if (!drawn.ok()) return drawn.status();
    drawn_ = *std::move(drawn);
    told_.question = question_;
    absl::StatusOr<sim::Report> report = tell_ != nullptr ? RecordPrograms() : RehearseAndRecord();
    if (!report.ok()) return report.status();
    if (absl::Status wanted = CheckViolated(*report); !wanted.ok()) return wanted;
    told_.report = *std::move(report);
    if (tell_ != nullptr && explains_violation()) told_.event_to_debug = violation().details.crash_event;
    if (tell_ != nullptr && asks_wire_) {
      asked_ = experiment_.protocol->ways.tell_trace(told_.report, question_);
      if (!asked_) return absl::NotFoundError("no call or export of this run has that span or trace");
    }
    told_.last_event = last_ = LastEventOf(told_.report);
    if (const auto& timeline = told_.report.timeline; timeline && !timeline->events.empty() && tell_ == nullptr)
      told_.start_lines = timeline->events.front().entries.size() - 1;  // without "the run starts"
    if (explains_violation()) told_.seen = SeenByClients(violation().monitor, recorded_);
    told_.history = std::move(recorded_.history);
    if (told_.seen) FindSeen();
    for (const std::uint64_t event : question_.events) told_.asked.push_back(StepOf(event));
    if (question_.events.size() == 2) {
      Compare(question_.events.front(), question_.events.back());
    } else {
      tell_ != nullptr ? TellPrograms() : TellProtocols();
    }
    if (how_.before_odds) how_.before_odds(told_);
    const bool has_odds = how_.runs > 0 && explains_violation() && last_ > 0 && last_ <= how_.odds_up_to_events;
    if (has_odds && sim::ExtraCostOf(told_.report) == 0) Fork();
    return std::move(told_);
  }

 private:
  static constexpr int kHalvings = 8;

  const sim::Violation& violation() const { return *told_.report.violation; }
  [[nodiscard]] bool explains_violation() const { return question_.empty() && told_.report.violation; }

  [[nodiscard]] absl::Status CheckViolated(const sim::Report& report) const {
    if (report.violation || how_.any_run || !question_.empty()) return absl::OkStatus();
    return absl::FailedPreconditionError(report.scenario + ": violates nothing now: there is nothing to explain");
  }
  [[nodiscard]] std::uint64_t LastEventOf(const sim::Report& report) const {
    if (!question_.events.empty()) return std::ranges::max(question_.events);
    return report.violation && question_.empty() ? cause_event_.value_or(report.violation->event) : report.events;
  }

  // The story of an early mistake ends there.
  void FindCauseEvent(sim::Violation& violation) {
    way_ = story::FindLoss(Limited(how_.max_events), seed_, violation);
    const std::optional<Mistake> mistake =
        way_ ? Mistake{core::NodeId{way_->loss->node}, way_->loss->time, way_->loss->event, way_->loss->answered}
             : FindMistake(Limited(how_.max_events), seed_, violation);
    told_.event_to_debug = mistake ? mistake->first_event : violation.event;
    if (!mistake) return;
    cause_event_ = mistake->last_event;
    violation.details.cause_at = mistake->time;
    std::vector<core::NodeId>& nodes = violation.details.nodes = NodesOf(violation);
    std::erase(nodes, mistake->node);
    nodes.insert(nodes.begin(), mistake->node);
  }

  // Visits the entries of the events in [first, end). As in a recording, event 1 has those of the start too.
  void ForEachEntry(std::uint64_t first, std::uint64_t end,
                    absl::FunctionRef<void(std::uint64_t event, const sim::Entry&)> visit) const {
    const sim::Timeline* timeline = told_.report.timeline.get();
    end = std::min<std::uint64_t>(end, timeline != nullptr ? timeline->events.size() : 0);
    for (std::uint64_t event = first == 1 ? 0 : first; event < end; ++event) {
      for (const sim::Entry& entry : timeline->events[event].entries) {
        if (!IsFiller(entry)) visit(std::max<std::uint64_t>(event, 1), entry);
      }
    }
  }

  absl::StatusOr<sim::Report> Rehearse(invariants::Monitor* observer) const {
    return Run(Limited(how_.max_events), {.seed = seed_, .seeks_causes = how_.seeks_causes, .span_observer = observer});
  }

  // The story of programs that store traces follows a span, unless their violation is about something else.
  absl::StatusOr<sim::Report> RecordPrograms() {
    const auto record = [&](invariants::Monitor* observer) {
      return Record(how_.max_events, FieldsFrom(UINT64_MAX), observer);
    };
    if (!follows_span_) return record(nullptr);
    story::Subjects subjects;
    absl::StatusOr<sim::Report> first =
        story::FindSubject([this](invariants::Monitor* observer) { return Rehearse(observer); }, question_, subjects);
    if (!first.ok() || !CheckViolated(*first).ok()) return first;
    told_.first_trace = subjects.example;
    const bool is_about_span = !question_.empty() || !first->violation || first->violation->details.span;
    absl::StatusOr<sim::Report> report = subjects.found && is_about_span
                                             ? story::NoteSpans(record, drawn_, *subjects.found, 0, notes_)
                                             : record(nullptr);
    if (report.ok()) KeepExplanation(*first, *report);
    return report;
  }

  // Only the first run has looked for likely causes, for the mistake, and for the name of a span.
  static void KeepExplanation(const sim::Report& first, sim::Report& report) {
    if (!report.violation || !first.violation || report.violation->monitor != first.violation->monitor) return;
    report.violation->explanation = first.violation->explanation;
    report.violation->details.cause_at = first.violation->details.cause_at;
    report.violation->details.nodes = first.violation->details.nodes;
  }

  // A first run finds the story's subject and its end. The timeline follows fields backwards from that end.
  absl::StatusOr<sim::Report> RehearseAndRecord() {
    const auto rehearse = [this](invariants::Monitor* observer) { return Rehearse(observer); };
    if (question_.is_about_spans() && !drawn_.traffic)
      return absl::NotFoundError(drawn_.scenario.plan.name + " has clients, and no spans or traces");
    story::Subjects subjects;
    absl::StatusOr<sim::Report> first =
        drawn_.traffic ? story::FindSubject(rehearse, question_, subjects) : rehearse(nullptr);
    if (!first.ok() || !CheckViolated(*first).ok()) return first;
    if (how_.tells_slowest && question_.empty() && !first->violation && !subjects.found) {
      subjects.found = subjects.slowest;
      told_.tells_wait = !drawn_.traffic;
    }
    told_.first_trace = subjects.example;
    if (first->violation && question_.empty()) FindCauseEvent(*first->violation);
    const std::uint64_t last = LastEventOf(*first);
    if (!question_.events.empty() && last > first->events)
      return absl::NotFoundError(
          absl::StrCat("there is no event ", last, ": the run has ", Count(first->events, "event")));
    const std::uint64_t limit = std::min(how_.max_events, (how_.timeline || cause_event_ ? first->events : last) + 1);
    sim::TimelineOptions timeline = FieldsFrom(UINT64_MAX);
    const bool tells_effects = how_.effects && (first->violation || !question_.empty());
    if ((how_.steps || tells_effects) && question_.events.size() < 2 && !question_.is_about_spans()) {
      timeline = FieldsFrom(how_.all ? 0 : last - std::min(last, kMostEventsWithChanges));
      timeline.differences = timeline.outputs = true;
      timeline.whole = how_.all;
    }
    const bool follows_span = subjects.found && subjects.found->is_alone;
    if (follows_span) told_span_ = subjects.found->content;
    if (follows_span && !way_) way_ = story::FindWay(Limited(limit), seed_, subjects.found->content, std::nullopt);
    if (follows_span && way_) timeline.span = way_->span;
    if (subjects.found) subjects.found->has_way = timeline.span.has_value();
    const tracing::SpanInFocus focus({follows_span ? subjects.found->span : 0});
    const auto record = [&](invariants::Monitor* observer) { return Record(limit, timeline, observer); };
    const std::string invariant = first->violation && question_.empty() ? first->violation->monitor : "";
    absl::StatusOr<sim::Report> report = subjects.found
                                             ? story::NoteSpans(record, drawn_, *subjects.found, last, notes_)
                                             : story::NoteFacts(record, drawn_, invariant, last, notes_);
    if (!report.ok()) return report;
    KeepExplanation(*first, *report);
    told_.tells_wait = (told_.tells_wait || follows_span) && story::IsAboutDelay(*report);
    if (!timeline.span || !report->timeline) return report;
    story::AddWay(*way_, *report, notes_);
    if (way_->loss) told_.losing_step = story::CauseWordsOf(*way_, *report->timeline);
    return report;
  }

  [[nodiscard]] sim::TimelineOptions FieldsFrom(std::uint64_t event) const {
    return {.fields_from_event = std::min(event, how_.timeline.value_or(story::kWithoutFields).fields_from_event),
            .lines = !how_.in_words};
  }

  absl::StatusOr<sim::Report> Record(std::uint64_t limit, const sim::TimelineOptions& timeline,
                                     invariants::Monitor* observer) {
    return Run(Limited(limit), {.seed = seed_,
                                .seeks_causes = false,
                                .record = true,
                                .timeline = timeline,
                                .fact_words = how_.in_words && tell_ == nullptr ? &PhraseFact : nullptr,
                                .trail = how_.steps,
                                .causes = true,
                                .told_span = told_span_,
                                .history = HasHistory(experiment_) ? &recorded_ : nullptr,
                                .span_observer = observer});
  }

  // Finds the events of the client requests and replies that show the violation, and the events that sent those
  // replies.
  void FindSeen() {
    std::set<std::pair<core::ClientId, std::int64_t>> moments;
    for (const std::uint32_t place : told_.seen->operations) {
      const consistency::Operation& operation = told_.history.operations[place];
      const core::ClientId client{operation.process};
      moments.insert({client, operation.called_ns});
      if (operation.returned != consistency::kNever) moments.insert({client, operation.returned_ns});
    }
    ForEachEntry(1, told_.report.causes.size() + 1, [&](std::uint64_t event, const sim::Entry& entry) {
      const sim::Cause& cause = told_.report.causes[event - 1];
      if (entry.kind != EntryKind::kAsks && entry.kind != EntryKind::kReply) return;
      if (!moments.contains({entry.request.client, cause.time.count()})) return;
      seen_.insert(event);
      if (cause.sent_by != 0) seen_.insert(cause.sent_by);  // a stale read changes nothing at the node that answers it
    });
  }

  // The causal past of the violation. An invariant compares the facts of several nodes, so this includes the causal
  // past of the last fact of each node that the violation names.
  [[nodiscard]] std::vector<std::uint64_t> Past() const {
    if (last_ == 0 || last_ > told_.report.causes.size()) return {};
    std::vector<std::uint64_t> ends(seen_.begin(), seen_.end());
    ends.push_back(last_);
    std::map<core::NodeId, std::uint64_t> last;  // announcement of each node
    ForEachEntry(1, explains_violation() ? last_ : 0, [&](std::uint64_t event, const sim::Entry& entry) {
      if (entry.kind == EntryKind::kFact && event < last_) last[entry.node] = event;
    });
    for (const auto& [node, event] : last) {
      if (std::ranges::count(NodesOf(violation()), node) > 0) ends.push_back(event);
    }
    return sim::Causality(told_.report.causes).PastOf(ends);
  }

  [[nodiscard]] Step StepOf(std::uint64_t event) const {
    Step step{event, told_.report.causes[event - 1].time, {}, {}, seen_.contains(event)};
    ForEachEntry(event, event + 1, [&](std::uint64_t /*event*/, const sim::Entry& entry) {
      step.entries.push_back(entry);
      step.lines.push_back(sim::WordsOf(entry));
      if (entry.kind == EntryKind::kFact) step.lines.back() = BallotNames(drawn_).In(step.lines.back());
    });
    return step;
  }

  void Compare(std::uint64_t a, std::uint64_t b) {
    using Kind = EventOrder::Kind;
    const sim::Causality causality(told_.report.causes);
    const clocks::Order order = causality.Compare(a, b);
    told_.order = {order == clocks::Order::kEqual    ? Kind::kSame
                   : order == clocks::Order::kBefore ? Kind::kBefore
                   : order == clocks::Order::kAfter  ? Kind::kAfter
                                                     : Kind::kConcurrent};
    if (order == clocks::Order::kConcurrent) return;
    for (const std::uint64_t event : causality.Chain(std::min(a, b), std::max(a, b)))
      told_.order->chain.push_back({StepOf(event), told_.report.causes[event - 1].sent_by});
  }

  void TellProtocols() {
    const bool is_asked_for = !question_.events.empty();
    // A story of spans needs no causal past.
    if ((explains_violation() || is_asked_for) && (how_.steps || how_.timeline || !notes_.trace))
      told_.past_events = Past();
    told_.past = told_.past_events.size();
    if (how_.steps) TellPast();
    if (!told_.report.timeline) return;
    const auto story = std::make_shared<story::Story>(
        story::Narrate(drawn_.scenario.plan, told_.report, std::move(notes_),
                       {last_, told_.past_events, is_asked_for, explains_violation(), how_.effects,
                        explains_violation() && (violation().node || cause_event_)},
                       told_.history, told_.seen));
    if (told_.tells_wait && drawn_.traffic) story::KeepFaultsOfWait(told_.report, *story);
    told_.story = story;
  }

  void TellPast() {
    std::map<std::uint64_t, Step> steps;
    for (const std::uint64_t event : told_.past_events) steps.emplace_hint(steps.end(), event, StepOf(event));
    if (told_.report.timeline) Annotate(*told_.report.timeline, steps);
    for (auto& [event, step] : steps) {
      if (how_.all || told_.past <= kFew || ChangesSomething(step) || step.seen || event == last_)
        told_.steps.push_back(std::move(step));
    }
    if (told_.report.timeline && !how_.all && explains_violation()) FoldConsensus(told_);
  }

  void TellPrograms() {
    const auto story = std::make_shared<story::Story>(
        asked_         ? *std::move(asked_)
        : notes_.trace ? experiment_.protocol->ways.tell_span(told_.report, std::move(notes_))
                       : tell_(told_.report, told_.history, told_.seen));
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
    told_.changes_from = timeline.changes_from;
    for (const sim::Timeline::Change& change : timeline.changes) {
      const auto at = steps.find(change.event);
      if (at != steps.end() && change.event > timeline.changes_from && change.event <= last_)
        Believe(change, timeline.fields[change.field], at->second);
    }
    for (const auto& [event, marks] : MarkDeliveries(timeline)) {
      if (const auto at = steps.find(event); at != steps.end()) at->second.marks = marks;
    }
    told_.states.resize(timeline.nodes);
    for (const sim::Timeline::State& state : timeline.states) {
      if (state.event <= last_) told_.states[state.node] = state.name;
    }
  }

  void Believe(const sim::Timeline::Change& change, const std::string& field, Step& step) {
    const std::string node = core::Text(core::NodeId{change.node});
    told_.beliefs[node][field] = change.value;
    // A field that shows only a summary of itself may change without a difference in its text.
    if (change.difference.empty() && !how_.all) return;
    step.changes.push_back(node + " " + field + ": " + (change.difference.empty() ? change.value : change.difference));
    step.fields.push_back(field);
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
        const sim::RunOptions request =
            after_event == 0 ? sim::RunOptions{.seed = kFar + number, .seeks_causes = false}
                             : sim::RunOptions{.seed = seed_, .fresh = sim::FreshChoices{after_event, kFar + number}};
        violated += Violates(Run(hurried, request), violation().monitor);
      }
    };
    Workers(how_.jobs).Do(std::max(1U, how_.jobs), work);
    return violated;
  }

  std::string WhatHappened(std::uint64_t event) const {
    if (told_.story && told_.story->is_whole) {
      const auto after = std::ranges::upper_bound(told_.story->lines, event, {}, &story::Line::event);
      return after == told_.story->lines.begin() ? "" : told_.story->Brief(*std::prev(after));
    }
    std::vector<std::string> lines;
    ForEachEntry(event, event + 1,
                 [&](std::uint64_t, const sim::Entry& entry) { lines.push_back(sim::WordsOf(entry)); });
    const std::size_t own = event == 1 ? told_.start_lines : 0;
    return event > 0 && own < lines.size() ? lines[own] : "";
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
  const Question& question_ = how_.question;
  // Questions about programs are answered like those about protocols, unless only the wire knows their spans.
  const bool asks_wire_ = question_.is_about_spans() && sim::programs::HasServices(experiment_.scenario.plan);
  const bool follows_span_ =
      (question_.empty() || question_.is_about_spans()) && sim::programs::StoresTraces(experiment_.scenario.plan);
  const decltype(Overrides::tell) tell_ =
      question_.empty() || asks_wire_ || follows_span_ ? experiment_.protocol->ways.tell : nullptr;
  std::optional<story::Story> asked_;
  Experiment drawn_;  // by a swarm
  RecordedHistory recorded_;
  story::Story notes_;
  std::optional<story::SpanWay> way_;
  std::optional<core::Fingerprint> told_span_;
  std::optional<std::uint64_t> cause_event_;
  std::uint64_t last_ = 0;        // the event at which the explanation ends
  std::set<std::uint64_t> seen_;  // events
  Explanation told_;
};

}  // namespace

std::string Explanation::Last() const {
  if (!report.violation || !report.violation->node || steps.empty() || steps.back().entries.empty()) return "";
  return CauseWordsOf(steps.back().entries.front());
}

absl::StatusOr<Explanation> Explain(const Experiment& experiment, std::uint64_t seed, const ExplainHow& how) {
  return Explainer(experiment, seed, how).Go();
}

std::uint64_t EventToDebug(const Experiment& experiment, const sim::Report& report) {
  if (const auto way = story::FindLoss(experiment, report.seed, *report.violation)) return way->loss->event;
  const std::optional<Mistake> mistake = FindMistake(experiment, report.seed, *report.violation);
  return mistake ? mistake->first_event : report.violation->event;
}

std::optional<consistency::Counterexample> SeenByClients(const std::string& monitor,
                                                         const consistency::History& history) {
  const bool sequential = invariants::HasTraits(monitor, invariants::kOfSequentialHistory);
  const bool has_cas = invariants::HasTraits(monitor, invariants::kOfCompareAndSet);
  if (!sequential && !invariants::HasTraits(monitor, invariants::kOfLinearizableHistory)) return std::nullopt;
  const auto consistency = sequential ? consistency::Consistency::kSequential : consistency::Consistency::kLinearizable;
  return consistency::Check(history, *consistency::FindModel(has_cas ? "cas-register" : "register"), consistency)
      .counterexample;
}

std::optional<consistency::Counterexample> SeenByClients(const std::string& monitor, const RecordedHistory& recorded) {
  return monitor == recorded.invariant ? recorded.counterexample : SeenByClients(monitor, recorded.history);
}

}  // namespace tools
