// Comparison: the effects of one fault schedule on several protocols, summed over seeds.
//
// The questions are those of Gilbert and Lynch ("Brewer's Conjecture and the Feasibility of Consistent, Available,
// Partition-Tolerant Web Services", 2002). Which consistency did clients get? Which requests were answered during a
// partition? Did the replicas agree in the end?
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "invariants/consistency/check.h"
#include "sim/plan.h"
#include "sim/report.h"
#include "tools/inputs/histories/history_recorder.h"
#include "tools/running/seeds.h"
#include "tools/running/summary.h"

namespace tools {

// A distribution of durations, to the microsecond.
class Spread {
 public:
  void Add(core::Duration duration) { ++counts_[duration / std::chrono::microseconds(1)]; }
  void Add(const Spread& other);
  std::uint64_t count() const;
  core::Duration Median() const;  // the lower median; 0 if empty
  core::Duration Longest() const;

 private:
  std::map<std::int64_t, std::uint64_t> counts_;
};

// ---- availability ------------------------------------------------------------------------------

// The situation of the node that a client asked, at the time of the request.
enum class Place : std::uint8_t {
  kWhole,     // no partition is open
  kMajority,  // the node is on a side with a majority of the cluster
  kMinority,  // the node is on a side without a majority
};
inline constexpr std::size_t kPlaces = 3;

struct AnswerCounts {
  std::uint64_t answered = 0;  // before the client timed out
  std::uint64_t asked = 0;
  // Whether the answer rate is at least half that of `usual`.
  bool NearlyAsGoodAs(const AnswerCounts& usual) const { return answered * usual.asked * 2 >= usual.answered * asked; }
};

struct Availability {
  std::array<AnswerCounts, kPlaces> reads, writes;  // by place
  std::uint64_t windows = 0;                        // two-sided partitions, which were counted
  std::uint64_t left_out = 0;                       // other partitions
};

// The partitions of a run that divide the cluster in two: the victims form one side, nothing passes either way, and
// clients still reach both sides. During any other partition, a node's side is undefined.
class Partitions {
 public:
  Partitions(const std::vector<sim::FaultWindow>& windows, std::uint32_t members);

  // Nothing: a partition without two clear sides is open.
  std::optional<Place> PlaceOf(core::NodeId node, core::Duration at) const;
  std::uint64_t windows() const { return sided_.size(); }
  std::uint64_t left_out() const { return odd_.size(); }

 private:
  std::uint32_t members_;
  std::vector<sim::FaultWindow> sided_, odd_;
};

// ---- convergence -------------------------------------------------------------------------------

// The outcomes of acknowledged writes.
struct Fates {
  std::uint64_t acknowledged = 0;
  Spread visible;             // time from the acknowledgement until the whole core had the write
  std::uint64_t nowhere = 0;  // never seen to reach the whole core
  std::uint64_t stale = 0;    // missed by a later read
  core::Duration stalest{};   // the longest time for which a write was missed
  std::uint64_t lost = 0;
  std::uint64_t resurrected = 0;  // missed by a replica that had returned it before
  // Writes in runs without audits, whose final outcome is unknown.
  std::uint64_t unjudged = 0;
};

Fates FatesIn(const consistency::History& history);

// ---- progress and cost ---------------------------------------------------------------------------

// sim::Effort defines these fields.
struct Lapses {
  std::optional<core::Duration> least_patience, most_patience;  // range of the configured recovery timeout
  core::Duration storm{};                                       // summed over runs
  core::Duration unavailable{};
  core::Duration longest{};
};
struct Costs {
  std::uint64_t commits = 0;
  std::uint64_t messages = 0;  // between nodes of the cluster
  std::uint64_t bytes = 0;     // of those
  std::uint64_t syncs = 0;
};
// Counts only runs that reached their end and had a core. Other runs need not make progress.
struct Healing {
  Spread committed;           // time to commit a request made after the storm
  Spread everywhere;          // time until every node of the core has applied it
  std::uint64_t not_yet = 0;  // runs that ended before that commit, with a request pending
  std::uint64_t not_everywhere = 0;
  std::uint64_t not_needed = 0;  // runs that ended with no request pending, and had at most reads after the storm
};

// ---- one run -----------------------------------------------------------------------------------

struct Measures {
  std::uint64_t with_clients = 0;  // runs with a checked history; the next three fields cover only these
  Availability availability;
  Spread latency;  // of answers
  Fates fates;
  std::uint64_t with_spans = 0;  // runs with collectors
  sim::SpanCounts spans;
  Lapses lapses;
  Costs costs;
  Healing healing;
  void Add(const Measures& other);
};

// `plan` is the plan that was run, with effort measured. Availability counts only requests made during the storm:
// afterwards a node is either healthy or permanently cut off. `recorded` is null if clients record no history.
Measures Measure(const sim::Plan& plan, const sim::Report& report, const RecordedHistory* recorded);

struct Play {
  sim::Report report;
  Measures measures;
  std::vector<consistency::Judgement> judgements;       // by consistency, strongest first; none: no history
  std::shared_ptr<const consistency::History> history;  // only if one of them is a violation
  std::optional<core::Fingerprint> repeated;            // digest of a repetition of the run
  std::optional<consistency::Judgement> guarantee{};    // replaces `judgements` for coordination protocols
};

// ---- all runs ----------------------------------------------------------------------------------

struct Example {
  std::uint64_t seed = 0;
  std::shared_ptr<const consistency::History> history;
  consistency::Counterexample counterexample;
  std::size_t size() const { return counterexample.operations.size() + counterexample.audits.size(); }
};

struct Cell {
  std::uint64_t holds = 0, violated = 0, inconclusive = 0;  // seeds
  std::uint64_t judged = 0;                                 // operations
  std::string reason;                                       // of the first inconclusive seed
  std::optional<Example> example;                           // the smallest; on a tie, the first seed's
  std::uint64_t seeds() const { return holds + violated + inconclusive; }
};

struct ProtocolResult {
  std::string protocol;     // as typed
  std::vector<Cell> cells;  // in the order of consistency::Consistencies()
  Summary summary;
  std::uint64_t cut_short = 0;  // runs
  Measures measures;
  std::vector<std::uint64_t> not_deterministic;  // seeds
  const consistency::Model* workload = nullptr;  // the model of a coordination protocol
  Cell guarantee{};                              // results for that model's guarantee
  std::set<std::string> unexpected{};            // the invariants violated in runs that were not as expected
  std::uint64_t doubtful = 0;                    // inconclusive runs that were not as expected
  std::string first_doubt{};
  std::uint64_t diverged = 0;             // runs that violated convergence or lost a write
  std::vector<core::Parameter> timers{};  // that replace its defaults; see fair_timers.h

  void Add(Play play);
};

struct Comparison {
  std::string scenario;
  std::string violates;            // the invariant that the scenario expects to be violated; empty: none
  std::vector<std::string> holds;  // invariants that must make checks; none: all
  SeedRange seeds;
  std::uint64_t finished = 0;  // seeds
  std::vector<ProtocolResult> standings;
};

// Which operations were available in a place: answered at least half as often as without a partition.
enum class Served : std::uint8_t { kUntested, kNothing, kReads, kWrites, kAll };
Served ServedAt(const Availability& availability, Place place);

// The strongest consistency that no seed refuted and at least one confirmed; null: none.
const consistency::ConsistencyName* Kept(const ProtocolResult& standing);
// The invariants that were violated in runs that were not as expected, sorted.
std::vector<std::string> Broken(const Comparison& comparison, const ProtocolResult& standing);
// The reasons why the verdict is incomplete, in words; empty if everything was checked.
std::vector<std::string> Doubts(const Comparison& comparison, const ProtocolResult& standing);
// Whether any run of any protocol had a checked history, or had collectors.
bool HasHistories(const Comparison& comparison);
bool HasSpans(const Comparison& comparison);

// A counterexample of one protocol, with all consistencies that the same operations refute.
struct Exhibit {
  const ProtocolResult* standing = nullptr;
  std::vector<consistency::Consistency> refuted;  // strongest first
  const Example* example = nullptr;               // for the first of `refuted`
  std::string keep{}, judge{};                    // commands that reproduce it; set by the caller
};
std::vector<Exhibit> Exhibits(const Comparison& comparison);

// The exit code of `faultline compare`. Never kCouldNotRun. A protocol that lacks the scenario's expected violation is
// a result of the comparison, and no failure.
int ExitCodeOf(const Comparison& comparison);

}  // namespace tools
