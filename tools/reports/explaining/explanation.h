// Explanation: how a violation came about, as a story (story.h) and as its causal past. It also answers questions.
//
// The run is repeated with everything recorded. Events outside the causal past of the violation are left out, as are
// events that changed nothing. A missed write is not in the causal past of a stale read. So the client operations that
// show the violation are included too, with their causal past.
//
// The odds come from many runs that are identical up to some event and re-randomised after it. The share with the same
// violation shows when it became likely, and when it became inevitable.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "invariants/consistency/check.h"
#include "sim/observers/entry.h"
#include "sim/report.h"
#include "tools/inputs/histories/history_recorder.h"
#include "tools/reports/explaining/delivery_marks.h"
#include "tools/reports/explaining/question.h"
#include "tools/running/experiment.h"

namespace tools {

namespace story {
struct Story;
}

// One event, with the changes that it made to a node's state.
struct Step {
  std::uint64_t event = 0;
  core::Duration time{};
  std::vector<std::string> lines;    // "n2 hears from n1: Vote{t3 yes}", "n2 announces LeaderElected{t3}"
  std::vector<std::string> changes;  // "n2 term: t3"
  bool seen = false;                 // a client's request or reply that shows the violation
  std::optional<DeliveryMarks> marks{};
  bool folded = false;                // it belongs to Explanation::folded_layer
  std::vector<sim::Entry> entries{};  // one for each line, except of programs
  std::vector<std::string> fields{};  // the field of each change: "service.log"
};

// How many runs, identical up to this event and re-randomised after it, have the same violation.
struct Odds {
  std::uint64_t after_event = 0;
  std::uint64_t violated = 0;
  std::string what{};  // the event's description
};

// How the first of two events is related to the second.
struct EventOrder {
  enum class Kind : std::uint8_t { kSame, kBefore, kAfter, kConcurrent };
  // A delivery, or an event that happens at several nodes at once.
  struct Link {
    Step step;
    std::uint64_t sent = 0;  // the event that sent the delivered packet
  };
  Kind kind{};
  std::vector<Link> chain{};  // from the earlier event to the later; empty: they happen at one node, or are concurrent
};

struct Explanation {
  sim::Report report;
  std::size_t past = 0;     // number of events in the violation's causal past
  std::vector<Step> steps;  // those of them that changed anything
  // By node, the last value of each field that changed.
  std::map<std::string, std::map<std::string, std::string>> beliefs;
  consistency::History history;                     // empty if clients record no history
  std::optional<consistency::Counterexample> seen;  // client operations that show the violation, if any
  std::uint64_t runs = 0;                           // for each entry of `odds`
  std::vector<Odds> odds;                           // by event
  std::vector<std::uint64_t> past_events{};         // the numbers of those `past` events, sorted
  std::shared_ptr<const story::Story> story{};      // for programs, `steps` has its chosen lines
  std::string folded_layer{};                       // the field of a consensus layer that is not to blame (folding.h)
  std::vector<std::string> states{};                // by node, at the violation: "leader", "down"
  std::size_t start_lines = 0;                      // the first lines of event 1 that belong to the start of the run
  std::uint64_t changes_from = 0;                   // steps up to this event lack their changes
  Question question{};
  std::vector<Step> asked{};          // its events
  std::optional<EventOrder> order{};  // of two of them; there is no story then
  std::optional<facts::TraceId> first_trace{};
  std::uint64_t event_to_debug = 0;  // as EventToDebug gives it
  std::uint64_t last_event = 0;  // of the story: the one that broke the rule, even if the violation is reported later
  std::string losing_step{};     // of a backend's span, as in lost_span.h; empty: the violation has none
  bool tells_wait = false;       // the report's told wait is that of the story's subject

  // The violating event without node names, such as "hears from RequestVote" (cause_words.h). Empty if the violation
  // was found by the final check, since the last event is then arbitrary.
  std::string Last() const;
};

struct ExplainHow {
  std::uint64_t runs = 100;  // for the odds; 0: without
  std::uint32_t jobs = 1;
  const std::atomic<bool>* stop = nullptr;
  bool all = false;              // include every event of the causal past, and every state change
  std::uint64_t even_steps = 6;  // sample the odds at this many even intervals, then where they rise most
  std::optional<sim::TimelineOptions> timeline{};  // for Report::timeline; none: as the steps need it
  // Gets a line of progress between the runs for the odds, in the calling thread.
  std::function<void(const std::string&)> progress{};
  std::uint64_t max_events = UINT64_MAX;  // of the recorded run; a timeline has large fields only near this limit
  Question question{};
  bool any_run = false;      // also tell a run that violates nothing, as a question does
  bool steps = true;         // false: only the story is wanted, which takes less time and memory
  bool in_words = false;     // steps and timeline have the facts of collectors in words (fact_phrases.h)
  bool seeks_causes = true;  // as in sim::RunOptions
  bool effects = true;       // the story tells the effects of its steps, for which the nodes' fields are followed
  std::uint64_t odds_up_to_events = UINT64_MAX;  // a later violation gets no odds
  // Gets the explanation as soon as it lacks only the odds, which take much longer than the rest.
  std::function<void(const Explanation&)> before_odds{};
  bool tells_slowest = false;  // of a run that holds and has lost no span: its slowest span or request
};

// FailedPrecondition: the run violates nothing. NotFound: it lacks the span, trace or event of the question.
absl::StatusOr<Explanation> Explain(const Experiment& experiment, std::uint64_t seed, const ExplainHow& how);

// The event of the report's violation, or that of its cause if the invariant reports that only at the end of the run.
std::uint64_t EventToDebug(const Experiment& experiment, const sim::Report& report);

// The smallest counterexample in a run's history for a violation of `monitor`. Nothing if the monitor does not check
// histories or the violation was invisible to clients.
std::optional<consistency::Counterexample> SeenByClients(const std::string& monitor,
                                                         const consistency::History& history);
// The same, also for the invariant of a workload.
std::optional<consistency::Counterexample> SeenByClients(const std::string& monitor, const RecordedHistory& recorded);

}  // namespace tools
