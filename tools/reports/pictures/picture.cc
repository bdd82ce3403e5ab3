#include "tools/reports/pictures/picture.h"

#include <algorithm>
#include <map>
#include <utility>

#include "invariants/consistency/check.h"
#include "protocols/core/text.h"
#include "scenarios/format/printable.h"
#include "tools/binding/registries.h"
#include "tools/findings/shrinking/reduce.h"
#include "tools/reports/explaining/fact_phrases.h"
#include "tools/reports/explaining/protocol_story.h"
#include "tools/reports/explaining/story.h"
#include "tools/reports/explaining/twin.h"
#include "tools/reports/pictures/pipeline.h"
#include "tools/reports/pictures/run_service.h"
#include "tools/reports/pictures/story_picture.h"
#include "tools/reports/text/debug_text.h"
#include "tools/reports/text/report_text.h"
#include "tools/running/confirmation.h"
#include "tools/running/names.h"

namespace tools {
namespace {

using sim::Timeline;

// Fields of nodes are most of a page's size, so a long run has them only for its last events.
constexpr std::uint64_t kMostEventsWithFields = 50'000;
constexpr std::uint64_t kMostEventsWithTwin = 50'000;

constexpr std::size_t kLongestText = 400;

bool IsDisplayable(std::string_view text) {
  return text.size() <= kLongestText && std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
}

void MakeDisplayable(Timeline& timeline) {
  for (Timeline::Event& event : timeline.events) {
    event.lines.resize(event.entries.size());
    for (std::size_t i = 0; i < event.entries.size(); ++i) {
      sim::Entry& entry = event.entries[i];
      event.lines[i] = sim::WordsOf(entry);
      if (IsDisplayable(event.lines[i])) continue;
      event.lines[i] = Displayable(std::move(event.lines[i]));
      entry.content = Displayable(std::move(entry.content));
    }
  }
  for (Timeline::Packet& packet : timeline.packets) packet.text = Displayable(std::move(packet.text));
  for (Timeline::State& state : timeline.states) state.name = Displayable(state.name);
  for (Timeline::Change& change : timeline.changes) change.value = Displayable(std::move(change.value));
}

std::string ResultOf(const sim::Report& report) {
  if (const auto& violation = report.violation)
    return violation->monitor + " is violated at " + Seconds(violation->time) + EarlierCauseText(*violation);
  const std::string length = Seconds(report.simulated) + " and " + Count(report.events, "event");
  return "nothing is violated in " + length + (report.cut_short.empty() ? "" : ", cut short: " + report.cut_short);
}

std::string SummaryOfRule(const std::string& name) {
  for (const auto& invariant : Invariants()) {
    if (invariant.name == name) return invariant.statement;
  }
  return "";
}

std::vector<std::string> SettingsOf(const Experiment& experiment) {
  scenarios::SeedFile file;
  *file.mutable_scenario() = experiment.scenario.proto;
  std::vector<std::string> settings(scenarios::CountParts(file, scenarios::Part::kSetting));
  for (std::size_t i = 0; i < settings.size(); ++i) {
    settings[i] = Displayable(scenarios::DescribePart(file, scenarios::Part::kSetting, i));
  }
  return settings;
}

// --- clients ---------------------------------------------------------------------------

using RequestPlaces = std::map<std::pair<std::uint32_t, std::int64_t>, std::size_t>;  // by client and time

RequestPlaces PlacesOfRequests(const Timeline& timeline) {
  RequestPlaces places;
  for (std::size_t i = 0; i < timeline.requests.size(); ++i) {
    const Timeline::Event& asked = timeline.events[timeline.requests[i].during.begin];
    places[{asked.places.front() - timeline.nodes, asked.time.count()}] = i;
  }
  return places;
}

// The text from the history, such as "read x gave 3", or else the text of the request.
std::vector<std::string> TextsOfRequests(const Timeline& timeline, const consistency::History& history) {
  std::vector<std::string> texts;
  for (const Timeline::Request& request : timeline.requests) {
    const sim::Entry& asked = timeline.events[request.during.begin].entries.front();
    texts.push_back(core::Texts("asks ", asked.node, " ") + asked.content);
  }
  const RequestPlaces places = PlacesOfRequests(timeline);
  for (const consistency::Operation& operation : history.operations) {
    const auto found = places.find({operation.process, operation.called_ns});
    if (found != places.end()) texts[found->second] = Displayable(consistency::Text(history, operation));
  }
  return texts;
}

// For an invariant that is named after a consistency. Nothing if the violation was invisible to clients.
std::optional<consistency::Counterexample> CounterexampleOf(const Explanation& told) {
  if (told.seen) return told.seen;
  const consistency::Model& model = *consistency::FindModel("register");
  const consistency::ConsistencyName* named = consistency::FindConsistency(told.report.violation->monitor);
  if (named == nullptr || !consistency::Validate(told.history, model, named->consistency).ok()) return std::nullopt;
  return consistency::Check(told.history, model, named->consistency).counterexample;
}

Proof ProofOf(const consistency::Counterexample& shown, const consistency::History& history, const Timeline& timeline) {
  constexpr std::size_t kMostOperations = 40;
  const RequestPlaces places = PlacesOfRequests(timeline);
  Proof proof;
  for (const std::string& sentence : shown.sentences) proof.sentences.push_back(scenarios::Printable(sentence));
  for (const std::uint32_t place : shown.operations) {
    if (proof.operations.size() == kMostOperations) break;
    const consistency::Operation& operation = history.operations[place];
    const auto request = places.find({operation.process, operation.called_ns});
    proof.operations.push_back(
        {core::Text(core::ClientId{operation.process}), Displayable(consistency::Text(history, operation)),
         operation.called, operation.returned == consistency::kNever ? std::nullopt : std::optional(operation.returned),
         request == places.end() ? 0 : timeline.requests[request->second].during.begin});
  }
  return proof;
}

// --- one run ---------------------------------------------------------------------------

absl::Status CheckNotStopped(const PictureOptions& options) {
  return options.stop != nullptr && options.stop->load() ? absl::CancelledError("interrupted") : absl::OkStatus();
}

// A first run without recording, to learn its length and outcome.
struct Rehearsal {
  sim::Report report{};
  std::shared_ptr<const PipelinePicture> pipeline{};
  std::shared_ptr<const RunService> service{};
};

// The pipeline's run continues after a violation. The service is that of the same run, so that both tabs agree.
absl::StatusOr<Rehearsal> Rehearse(const Experiment& experiment, std::uint64_t seed, const PictureOptions& options) {
  Rehearsal rehearsal;
  ServiceRecorder recorder(experiment);
  sim::RunOptions request{.seed = seed, .stop = options.stop};
  if (options.service) request.service_observer = &recorder;
  if (options.pipeline && experiment.traffic) {
    absl::StatusOr<PipelinePicture> pipeline =
        DepictPipeline(experiment, seed, options, std::exchange(request.service_observer, nullptr));
    if (!pipeline.ok()) return pipeline.status();
    rehearsal.pipeline = std::make_shared<PipelinePicture>(*std::move(pipeline));
    rehearsal.report = rehearsal.pipeline->report;
  }
  if (!rehearsal.pipeline || rehearsal.report.violation) {
    absl::StatusOr<sim::Report> report = Run(experiment, request);
    if (absl::Status stopped = CheckNotStopped(options); !stopped.ok()) return stopped;
    if (!report.ok()) return report.status();
    rehearsal.report = *std::move(report);
  }
  const sim::Report& whole = rehearsal.pipeline ? rehearsal.pipeline->report : rehearsal.report;
  if (options.service) rehearsal.service = std::make_shared<RunService>(recorder.Finish(whole));
  return rehearsal;
}

sim::TimelineOptions TimelineOptionsFor(const sim::Report& report, const PictureOptions& options) {
  const std::uint64_t from = report.events - std::min(report.events, kMostEventsWithFields);
  return {.fields_from_event = options.fields ? from : UINT64_MAX, .lines = false};
}

PicturedRun WithoutTimeline(const sim::Report& rehearsed) {
  PicturedRun run;
  run.name = "seed " + std::to_string(rehearsed.seed);
  run.result = ResultOf(rehearsed);
  run.outcome = rehearsed.outcome;
  run.digest = core::ToHex(rehearsed.digest);
  run.node_names = rehearsed.node_names;
  return run;
}

PicturedRun Pictured(const sim::Report& rehearsed, sim::Report& recorded, const consistency::History& history) {
  PicturedRun run = WithoutTimeline(rehearsed);
  run.end = recorded.simulated;
  run.timeline = std::move(*recorded.timeline);
  MakeDisplayable(run.timeline);
  run.request_texts = TextsOfRequests(run.timeline, history);
  return run;
}

// `rehearsed` may be longer than this experiment's run.
absl::StatusOr<PicturedRun> DepictHolding(Experiment experiment, sim::RunOptions request,
                                          const sim::Report& rehearsed) {
  // The limit tells the timeline's recorder where the run ends.
  std::uint64_t& limit = experiment.scenario.plan.max_events;
  limit = std::min(limit, rehearsed.events + 1);
  RecordedHistory recorded;
  request.record = true;
  request.history = HasHistory(experiment) ? &recorded : nullptr;
  const auto tell = experiment.protocol->ways.tell;
  request.seeks_causes = false;
  if (tell == nullptr) request.fact_words = &PhraseFact;
  absl::StatusOr<sim::Report> report = Run(experiment, request);
  if (!report.ok()) return report.status();
  const auto story = tell != nullptr ? std::make_shared<story::Story>(tell(*report, {}, std::nullopt)) : nullptr;
  PicturedRun run = Pictured(rehearsed, *report, recorded.history);
  if (story) Retell(story, run);
  if (report->events == rehearsed.events) run.digest = core::ToHex(report->digest);
  return run;
}

std::uint64_t OddsRunsFor(const DefaultBudgets& efforts, const sim::Report& report, const PictureOptions& options) {
  constexpr std::uint64_t kRuns = 100;
  return options.odds.value_or(efforts.spare_runs && report.violation->event <= options.odds_up_to_events ? kRuns : 0);
}

// A picture marks the event that broke the rule, although the invariant has reported that later. A node may have
// several events at that time, and the story knows which has the fact.
void MoveToMistake(std::uint64_t event, PicturedRun& run) {
  for (const story::Line& line : run.story->lines) {
    if (line.proves && line.time == run.violation->details.cause_at) event = line.event;
  }
  run.violation->event = event;
  run.violation->time = run.TimeOf(event);
  run.violation->node = run.violation->details.nodes.front();
}

absl::StatusOr<PicturedRun> DepictExplained(const Experiment& experiment, const sim::Report& rehearsed,
                                            const PictureOptions& options) {
  constexpr std::uint64_t kSmallCause = 60;  // events: the odds are counted after each of them
  ExplainHow how{.runs = rehearsed.violation ? OddsRunsFor(experiment.protocol->efforts, rehearsed, options) : 0,
                 .jobs = options.jobs,
                 .stop = options.stop,
                 .timeline = TimelineOptionsFor(rehearsed, options),
                 .progress = options.progress,
                 .max_events = rehearsed.events + 1,
                 .question = options.question,
                 .any_run = true,
                 .steps = false,
                 .in_words = true,
                 .effects = options.fields && rehearsed.events <= story::kEventsWithSteps};
  if (rehearsed.violation && rehearsed.violation->event <= kSmallCause) how.even_steps = kSmallCause;
  absl::StatusOr<Explanation> told = Explain(experiment, rehearsed.seed, how);
  if (!told.ok()) return told.status();
  PicturedRun run = Pictured(rehearsed, told->report, told->history);
  run.digest = core::ToHex(told->report.digest);
  run.story = told->story;
  run.opens_at_story = true;
  for (const story::Line* line : run.story->Choose(run.story->most_explained)) run.steps.push_back(line->event);
  run.violation = told->report.violation;
  if (run.violation) {
    run.violation->explanation = scenarios::Printable(SentenceOf(*run.violation));
    const bool is_earlier = told->last_event != run.violation->event || !told->losing_step.empty();
    if (options.question.empty() && is_earlier) MoveToMistake(told->event_to_debug, run);
    run.rule_summary = scenarios::Printable(SummaryOfRule(run.violation->monitor));
    run.steps.insert(std::ranges::upper_bound(run.steps, run.violation->event), run.violation->event);
    if (const auto shown = CounterexampleOf(*told)) run.proof = ProofOf(*shown, told->history, run.timeline);
  }
  run.steps.erase(std::unique(run.steps.begin(), run.steps.end()), run.steps.end());
  run.past = std::move(told->past_events);
  run.odds_runs = told->runs;
  run.odds = std::move(told->odds);
  if (run.story->is_whole) Retell(run.story, run);
  return run;
}

absl::StatusOr<PicturedRun> DepictRun(const Experiment& experiment, const sim::Report& rehearsed,
                                      const PictureOptions& options) {
  if (options.progress) options.progress("  recording " + Count(rehearsed.events, "event"));
  const bool has_story = rehearsed.violation || options.story || !options.question.empty();
  absl::StatusOr<PicturedRun> run =
      has_story
          ? DepictExplained(experiment, rehearsed, options)
          : DepictHolding(
                experiment,
                {.seed = rehearsed.seed, .stop = options.stop, .timeline = TimelineOptionsFor(rehearsed, options)},
                rehearsed);
  if (absl::Status stopped = CheckNotStopped(options); !stopped.ok()) return stopped;
  if (!run.ok() || run->digest == core::ToHex(rehearsed.digest)) return run;
  return TwoDigestsError(rehearsed.seed);
}

// A timeline grows with the spans too. It may be larger if it explains a violation, or answers a question.
bool FitsTimeline(const Rehearsal& rehearsal, const PictureOptions& options) {
  const sim::Report& report = rehearsal.report;
  if (report.events > kMostPicturedEvents) return false;
  if (!rehearsal.pipeline || (report.violation && !report.tiers)) return true;
  return !options.question.empty() || report.spans->emitted <= (report.violation ? 500'000U : 100'000U);
}

absl::StatusOr<PicturedRun> DepictBeginning(Experiment experiment, const sim::Report& rehearsed,
                                            const PictureOptions& options) {
  constexpr std::uint64_t kSpans = 10'000, kEvents = 20'000;
  const std::uint64_t spans = rehearsed.spans ? rehearsed.spans->emitted : 0;
  experiment.scenario.plan.max_events = std::min(rehearsed.events / (spans / kSpans + 1) + 1, kEvents);
  return DepictHolding(std::move(experiment),
                       {.seed = rehearsed.seed, .stop = options.stop, .timeline = sim::TimelineOptions{.lines = false}},
                       rehearsed);
}

// A run that is too large is cut only if another tab tells what it is about.
absl::StatusOr<PicturedRun> DepictEvents(const Experiment& experiment, const Rehearsal& rehearsal,
                                         const PictureOptions& options, Picture& picture) {
  using Timelines = PictureOptions::Timelines;
  const sim::Report& report = rehearsal.report;
  const bool service_tells_all = rehearsal.service && rehearsal.service->has_load() && !report.violation;
  if (options.timelines == Timelines::kNone || (options.timelines != Timelines::kAll && service_tells_all))
    return WithoutTimeline(report);
  if (FitsTimeline(rehearsal, options)) return DepictRun(experiment, report, options);
  if (!rehearsal.pipeline && !service_tells_all) {
    return absl::InvalidArgumentError(scenarios::Printable(report.scenario) + ": the run has " +
                                      Count(report.events, "event") + ", and a picture holds " +
                                      Grouped(kMostPicturedEvents) + "; shrink it, or lower run.max_events");
  }
  absl::StatusOr<PicturedRun> run = DepictBeginning(experiment, report, options);
  if (!run.ok()) return run;
  picture.has_cut_timeline = true;
  if (!options.question.empty())
    picture.notes.emplace_back("The run is too large for the story of a span or a trace; `explain` tells it.");
  picture.notes.push_back("The run is large, so Events shows only its first " + Seconds(run->end) +
                          ". The rest of the page covers the whole run.");
  return run;
}

// --- several runs ----------------------------------------------------------------------

std::optional<std::uint64_t> PartingOf(const Timeline& first, const Timeline& other) {
  const auto same = [](const Timeline::Event& a, const Timeline::Event& b) {
    return a.time == b.time && a.places == b.places && a.lines == b.lines;
  };
  const auto parted = std::ranges::mismatch(first.events, other.events, same).in1;
  if (parted == first.events.end()) return std::nullopt;
  return parted - first.events.begin();
}

// The twin is pictured a little beyond the violation.
absl::StatusOr<PicturedRun> DepictTwin(Twin twin, const sim::Report& violated, const PictureOptions& options) {
  constexpr std::uint64_t kMoreEvents = 4;
  sim::RunOptions request{.seed = violated.seed, .fresh = twin.fresh, .stop = options.stop};
  const absl::StatusOr<sim::Report> whole = Run(twin.experiment, request);
  if (!whole.ok()) return whole.status();
  twin.experiment.scenario.plan.max_events = violated.events + violated.events / 8 + kMoreEvents;
  request.timeline = TimelineOptionsFor(violated, options);
  absl::StatusOr<PicturedRun> run = DepictHolding(twin.experiment, request, *whole);
  if (run.ok()) run->name = "twin, " + Displayable(WithNodeNames(twin.difference, run->node_names));
  return run;
}

absl::Status AddTwin(const Experiment& experiment, const sim::Report& violated, const PictureOptions& options,
                     Picture& picture) {
  if (violated.events > kMostEventsWithTwin) {
    picture.notes.push_back("A run of more than " + Count(kMostEventsWithTwin, "event") + " has no twin. Shrink it.");
    return absl::OkStatus();
  }
  std::optional<Twin> twin = FindTwin(experiment, violated, options.stop);
  if (!twin) {
    picture.notes.emplace_back("No twin: every nearby run that was tried violates too.");
    return CheckNotStopped(options);
  }
  absl::StatusOr<PicturedRun> run = DepictTwin(*std::move(twin), violated, options);
  if (!run.ok()) return run.status();
  run->parting = PartingOf(picture.runs.front().timeline, run->timeline);
  picture.runs.push_back(*std::move(run));
  picture.twin = true;
  return CheckNotStopped(options);
}

}  // namespace

std::string Displayable(std::string text) {
  if (IsDisplayable(text)) return text;
  if (text.size() <= kLongestText) return scenarios::Printable(text);
  std::size_t end = kLongestText;
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xC0U) == 0x80U) --end;  // inside a character
  return scenarios::Printable(text.substr(0, end)) + "…";
}

absl::Status TwoDigestsError(std::uint64_t seed) {
  return NotDeterministicError("seed " + std::to_string(seed) +
                               " gave two digests; `run` names the first event that differs");
}

std::string PicturedRun::NameOf(Timeline::Endpoint endpoint) const {
  return endpoint < timeline.nodes ? core::Text(core::NodeId{endpoint})
                                   : core::Text(core::ClientId{endpoint - timeline.nodes});
}

std::string PicturedRun::TextOf(const Timeline::Fault& fault) const {
  std::string text = fault.kind;
  for (const Timeline::Endpoint victim : fault.victims) text += " " + NameOf(victim);
  for (const core::Parameter& parameter : fault.params) text += " " + parameter.key + "=" + parameter.value;
  return Displayable(text);
}

std::string PicturedRun::TextOf(const Timeline::Packet& packet) const { return ContentOf(timeline, packet); }

absl::StatusOr<Picture> Depict(const Experiment& experiment, std::uint64_t seed, const PictureOptions& options) {
  const absl::StatusOr<Experiment> drawn = ForSeed(experiment, seed);
  if (!drawn.ok()) return drawn.status();
  const absl::StatusOr<Rehearsal> rehearsal = Rehearse(*drawn, seed, options);
  if (!rehearsal.ok()) return rehearsal.status();
  const sim::Report& report = rehearsal->report;
  Picture picture;
  absl::StatusOr<PicturedRun> run = DepictEvents(*drawn, *rehearsal, options, picture);
  if (!run.ok()) return run.status();
  run->service = rehearsal->service;
  picture.pipeline = rehearsal->pipeline;
  picture.opens_at_service = !report.violation && !run->opens_at_story;
  picture.about = Displayable(report.scenario + " · " + drawn->protocol->name + " · " + run->name);
  picture.settings = SettingsOf(*drawn);
  picture.runs.push_back(*std::move(run));
  if (!picture.runs.front().violation) return picture;
  const DefaultBudgets& efforts = experiment.protocol->efforts;
  if (!options.odds && efforts.spare_runs && OddsRunsFor(efforts, report, options) == 0) {
    picture.notes.emplace_back("The odds of so long a run take time: `view --odds 100` counts them.");
  }
  if (!options.twin) return picture;
  if (absl::Status added = AddTwin(*drawn, report, options, picture); !added.ok()) return added;
  return picture;
}

absl::StatusOr<Picture> DepictSideBySide(const std::vector<NamedExperiment>& experiments, std::uint64_t seed,
                                         const PictureOptions& options) {
  Picture picture;
  PictureOptions each = options;
  each.twin = false;
  each.service = true;
  for (const auto& [name, experiment] : experiments) {
    absl::StatusOr<Picture> one = Depict(experiment, seed, each);
    if (!one.ok()) return one.status();
    if (picture.runs.empty()) picture.opens_at_service = one->opens_at_service;
    if (one->has_cut_timeline) {
      picture.has_cut_timeline = true;
      for (const std::string& note : one->notes) picture.notes.push_back(Displayable(name) + ": " + note);
    }
    PicturedRun& run = picture.runs.emplace_back(std::move(one->runs.front()));
    run.name = Displayable(name);
    run.parting = PartingOf(picture.runs.front().timeline, run.timeline);
    picture.about = Displayable(experiment.scenario.plan.name + " · seed " + std::to_string(seed));
    each.odds = 0;
  }
  return picture;
}

}  // namespace tools
