// Explanation: how a violation came about, from what is behind it alone.
//
// The run is made again with everything recorded. What is not in the causal past of the violation is left out, and so
// is what changed nothing. A stale read does not know of the write that it missed, so what clients saw of a violation
// is part of the story too, and what is behind that. Then the odds: the run as it was up to some event, and other
// choices from there on, many times; the share that violates the same tells when it became likely, and when it could
// not be helped any more.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "invariants/consistency/check.h"
#include "sim/report.h"
#include "tools/experiments/experiment.h"

namespace tools {

// What happened in one event, and what a node then believed that it had not before.
struct Step {
  std::uint64_t event = 0;
  core::Duration time{};
  std::vector<std::string> lines;    // "n2 hears from n1: Vote{t3 yes}", "n2 announces LeaderElected{t3}"
  std::vector<std::string> changes;  // "n2 term: t3"
  bool seen = false;                 // a client asks or is told what shows the violation
};

// Of so many runs that are the same up to this event and then chosen anew, so many violate the same.
struct Odds {
  std::uint64_t after_event = 0;
  std::uint64_t violated = 0;
  std::string what{};  // happened in that event
};

struct Explanation {
  sim::Report report;
  std::size_t past = 0;     // events behind the violation
  std::vector<Step> steps;  // of these, those in which anything changed
  // By node, what it believed last; of what changed at all.
  std::map<std::string, std::map<std::string, std::string>> beliefs;
  consistency::History history;                     // of the clients; empty if they do not say what they ask
  std::optional<consistency::Counterexample> seen;  // what they saw of it; nothing: nothing that shows it
  std::uint64_t runs = 0;                           // for each of the odds
  std::vector<Odds> odds;                           // by event
  std::vector<std::uint64_t> past_events{};         // the numbers of those `past` events, sorted

  // What happened when a node broke the rule, whoever it was: "hears from RequestVote". Empty if it was judged at the
  // end, when anything may have happened last.
  std::string Last() const;
};

struct ExplainHow {
  std::uint64_t runs = 100;  // for the odds; 0: without
  std::uint32_t jobs = 1;
  const std::atomic<bool>* stop = nullptr;
  bool all = false;              // tell every event behind the violation, and all that nodes believed
  std::uint64_t even_steps = 6;  // the odds are counted at the ends of so many, and then where they rise most
  std::optional<sim::TimelineOptions> timeline{};  // fill that of the report
};

// A line of a recording as a step tells it: "n1->n2 Vote{t3 yes}" is "n2 hears from n1: Vote{t3 yes}".
std::string InWords(const std::string& text);

// FailedPrecondition: the run violates nothing.
absl::StatusOr<Explanation> Explain(const Experiment& experiment, std::uint64_t seed, const ExplainHow& how);

}  // namespace tools
