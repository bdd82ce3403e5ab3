// The story of a run of protocols or tiers, which takes two runs.
//
// The first finds the span or trace that is its subject, if it has one. In the second, an observer turns the facts
// about that subject into lines, while the engine records the timeline. Narrate then joins both.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "protocols/core/check.h"
#include "protocols/core/facts/span_facts.h"
#include "tools/reports/explaining/question.h"
#include "tools/reports/explaining/story.h"
#include "tools/running/experiment.h"

namespace tools::story {

// Makes the run, with this observer.
using ObservedRun = absl::FunctionRef<absl::StatusOr<sim::Report>(invariants::Monitor* observer)>;

// For an observer: the number of the event that announces the current fact.
inline std::uint64_t CurrentEvent() { return core::ThisThreadsCheckContext().event + 1; }

// A story has the messages and timers of this many last events.
inline constexpr std::uint64_t kEventsWithSteps = 5'000;

struct SpanSubject {
  facts::TraceId trace;
  std::uint64_t span = 0;       // the id; 0: the whole trace is the subject
  bool is_alone = false;        // only that span is followed; otherwise it is marked among the others
  core::Fingerprint content{};  // of a span that is alone
  bool has_way = false;         // AddWay tells its way within the backend

  [[nodiscard]] bool Follows(std::uint64_t id) const { return !is_alone || id == span; }
};

struct Subjects {
  std::optional<SpanSubject> found;
  std::optional<facts::TraceId> example;  // the run's first trace
  std::optional<SpanSubject> slowest{};   // until it was stored
};

// A question names the subject. Otherwise it is that of the violation, or else the first lost span.
// NotFound: the run has no such span or trace.
absl::StatusOr<sim::Report> FindSubject(ObservedRun run, const Question& question, Subjects& subjects);

// These two give `notes` their lines, for a story that ends at the event `last`. The first also names the subject, and
// draws its trace.
absl::StatusOr<sim::Report> NoteSpans(ObservedRun run, const Experiment& experiment, const SpanSubject& subject,
                                      std::uint64_t last, Story& notes);
// `invariant` is the violated one, or empty.
absl::StatusOr<sim::Report> NoteFacts(ObservedRun run, const Experiment& experiment, std::string_view invariant,
                                      std::uint64_t last, Story& notes);
// Whether NoteFacts has words for this type of fact.
bool IsNoted(std::string_view type);

struct Ending {
  std::uint64_t event = 0;
  std::span<const std::uint64_t> past{};  // the causal past of that event, if it is a violation or was asked for
  bool is_asked_for = false;
  bool is_violation = false;
  bool tells_effects = false;
  bool is_at_node = false;   // a step of a node has violated the invariant, not a check of the whole cluster
  bool is_of_limit = false;  // on outages or delays, which the last steps of the run do not explain
  bool is_stall = false;     // the cluster has not finished its work, so the state of each node matters
};

// `report` must have a timeline.
Story Narrate(const sim::Plan& plan, const sim::Report& report, Story notes, const Ending& ending,
              const consistency::History& history, const std::optional<consistency::Counterexample>& seen);
// The last step of Narrate. `blamed` are the nodes at which the story ends.
void RankFacts(Story& story, const std::vector<Lane>& blamed, const Ending& ending);

}  // namespace tools::story
