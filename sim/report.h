// Report: the result of one run, in plain values. The command line prints it. Nothing in it depends on wall time, the
// host or memory addresses.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/core/details.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/params.h"
#include "protocols/core/types.h"
#include "sim/liveness/not_judged.h"
#include "sim/plan.h"
#include "sim/results/assertion_counts.h"
#include "sim/results/counts.h"
#include "sim/results/demand.h"
#include "sim/results/usage.h"

namespace sim {

namespace programs {
struct ProgramsReport;
}  // namespace programs

struct Measures;
struct PromiseCounts;
struct ServiceLevels;

enum class Outcome : std::uint8_t { kHolds, kViolated, kInconclusive };

// The explanation for a monitor that was active but made no check.
inline constexpr std::string_view kJudgedNothing = "it made no check";

struct MonitorReport {
  std::string name;
  Outcome outcome = Outcome::kInconclusive;
  std::uint64_t judged = 0;
  std::string explanation;  // why it is violated or inconclusive
  // It made no check because the situation it checks never arose, as a correct run allows. See `explanation`.
  bool no_occasion = false;
  // It had something to check and could not finish, as when work is still pending. `explanation` says what is missing.
  bool undecided = false;
  core::Duration settle_needed{};  // for a decision; 0: unknown
  core::Details::Work work{};      // kNone: more time would not change the outcome
  bool is_hopeless = false;        // it is undecided, and stays so with any time; see invariants::Ruling::Hopeless
};

// A way in which the run differs from its scenario.
struct Note {
  std::string field;  // as --set names it
  std::string text;
  bool is_on_fault = false;  // a typed fault did less than it says
  auto operator<=>(const Note&) const = default;
};

// Something that a run needed in order to hold, and did not show.
struct Shortfall {
  std::string monitor;  // empty: the run as a whole
  std::string text;
  bool unfinished = false;  // work or a check was left unfinished; false: there was nothing to check
  core::Duration settle_needed{};
  bool untested = false;     // of Demand::Scope::kTestedRun
  bool is_hopeless = false;  // more time cannot remove it
};

// The longest period in which a running node stayed behind the others; see lag.h.
struct LagReport {
  core::NodeId node{};
  core::Duration from{};
  core::Duration length{};
};

struct FaultReport {
  std::string kind;
  std::uint64_t windows = 0;
  std::uint64_t effects = 0;                       // packets cut, crashes made, clocks stepped …
  std::uint64_t spared = 0;                        // victims left alone to keep a quorum
  std::map<std::string, std::uint64_t> reasons{};  // effects by reason, if the kind distinguishes reasons
};

// One of the faults that the scenario itself states; see fault_effects.h.
struct TypedFaultReport {
  std::uint64_t windows = 0;
  std::uint64_t effects = 0;
  bool is_withheld = false;  // under any seed, the disk budget keeps it from all of its victims
};

// The number of victims that a kind of fault hit in this role and phase.
struct CoverageCell {
  std::string kind;
  std::string_view role;   // of kRoleNames, or see own_states.h
  std::string_view phase;  // of kPhaseNames
  std::uint64_t victims = 0;
};

struct MessageCounts {
  std::uint64_t sent = 0;
  std::uint64_t delivered = 0;
  std::uint64_t lost = 0;  // by the links' own loss
  std::uint64_t duplicated = 0;
  std::uint64_t cut = 0;            // by a partition
  std::uint64_t dead = 0;           // arrived at a node that was down
  std::uint64_t corrupted = 0;      // rejected for a wrong checksum
  std::uint64_t overflowed = 0;     // dropped by a full queue
  std::uint64_t held_back = 0;      // waited at their sender because the queue was full
  std::uint64_t retransmitted = 0;  // of those sent, the ones that TCP repeated
};

struct DiskCounts {
  std::uint64_t syncs = 0;
  std::uint64_t lost = 0;     // records lost in crashes
  std::uint64_t torn = 0;     // of those, torn and detected by their checksum
  std::uint64_t failed = 0;   // syncs that failed; each stopped its process
  std::uint64_t damaged = 0;  // durable records damaged on the medium
  std::uint64_t found = 0;    // of those, found by recovery
  std::uint64_t spared = 0;   // attempts to damage disks that the budget protects
};

struct RequestCounts {
  std::uint64_t sent = 0;
  std::uint64_t answered = 0;
  std::uint64_t refused = 0;  // answered "unavailable"
  std::uint64_t timed_out = 0;
};

// When the callers of the first hop were served, for the worst group; see observers/wait_ledger.h.
struct ServiceReport {
  core::Duration waited{};             // total time in which at least one caller waited for an answer
  core::Duration longest{};            // the longest outage; 0: there was none
  core::Duration longest_from{};       // when that outage began
  core::Duration unserved{};           // the time of all outages within the storm
  core::Duration answer{};             // the longest fault-free round trip between nodes: two packets and two syncs
  core::Duration storm{};              // as far as the run got
  core::Duration threshold{};          // a period up to this long is no outage
  std::uint64_t excused_failures = 0;  // of clients
  core::Duration slow_start{};         // the time of the first answer, if callers had to wait for it before any fault

  // The share of the storm without an outage, rounded down.
  [[nodiscard]] std::uint32_t available_per_billion() const {
    if (storm <= core::Duration{}) return Ratio::kBillion;
    return static_cast<std::uint32_t>(__int128{Ratio::kBillion} * (storm - unserved).count() / storm.count());
  }
};

// The work that the cluster completed, and its cost; see meter.h.
struct Effort {
  std::uint64_t commits = 0;   // entries, each counted once for the whole cluster; without consensus, updates
  std::uint64_t messages = 0;  // sent between members of the cluster, delivered or not
  std::uint64_t bytes = 0;     // of those messages, including IP and TCP headers
  core::Duration patience{};   // the protocol's longest timeout
  core::Duration storm{};
  core::Duration unavailable{};    // as ServiceReport::unserved
  core::Duration longest_lapse{};  // as ServiceReport::longest
  std::uint32_t waiting = 0;       // clients and applications, at the end
  // Two times from the end of the storm: until a node acknowledges (and so has committed) a request sent after the
  // storm, and until every core node has applied it. Unset: this did not happen before the run ended.
  std::optional<core::Duration> healed_after;
  std::optional<core::Duration> healed_everywhere_after;
};

struct Violation {
  std::string monitor;
  std::uint64_t event = 0;
  core::Duration time{};
  std::optional<core::NodeId> node;
  std::string explanation;
  std::vector<std::string> stack{};  // of a crashed handler, from the innermost function; depends on inlining
  std::uint32_t kind = 0;  // tells the invariant's checks apart (invariants::ViolationKind); differs between versions
  core::Details details{};
};

// The digest after `event` events, at `time`.
struct Checkpoint {
  std::uint64_t event = 0;
  core::Duration time{};
  core::Fingerprint digest;
};

// The direct causes of an event; causes.h records them.
struct Cause {
  core::Duration time{};
  std::vector<std::uint32_t> places;  // where it happened: nodes, and clients numbered after them
  std::uint64_t sent_by = 0;          // the event that sent the delivered packet; 0: not a delivery
};

// A record of a run, event by event; trail.h writes it.
struct Trail {
  static constexpr std::size_t kMostMarks = 20'000;
  static constexpr std::size_t kMostChangeBytes = std::size_t{128} << 10;

  std::vector<std::uint16_t> marks;  // after event 1, 2, 3 …
  // Lines like "204 1.230000s n3 term=t7", in order. Event 0 has the changes that starting made to a fresh node.
  std::vector<std::string> changes;
  std::uint64_t changes_until = 0;  // `changes` is complete up to this event

  bool operator==(const Trail&) const = default;
};

// Defined in timeline.h and recorded by timeline_recorder.h.
struct Timeline;
struct TimelineOptions {
  std::uint64_t fields_from_event = 0;      // the fields of nodes are not recorded before this event
  bool differences = false;                 // fill Timeline::Change::difference
  bool whole = false;                       // follow fields of any size, and cut no difference
  bool lines = true;                        // false: fill neither Report::recording nor Timeline::Event::lines
  bool outputs = false;                     // fill Timeline::writes and Timeline::timers, from `fields_from_event` on
  std::optional<core::Fingerprint> span{};  // fill Timeline::Packet::with_span
};

struct Report {
  // --- which run this is ---
  std::string scenario;
  std::uint64_t seed = 0;
  bool is_typed_seed = false;                      // see Plan::is_typed_seed
  std::optional<core::Fingerprint> configuration;  // of the variant of the scenario that a swarm drew
  std::vector<core::Parameter> drawn;              // that variant's parameters for the protocol and its clients
  std::vector<std::string> node_names{};  // by number: "gateway/0"; empty, or an empty name: "n3" is the only name
  std::vector<Note> notes{};

  // --- the verdict ---
  Outcome outcome = Outcome::kInconclusive;
  bool as_expected = false;
  std::optional<Violation> violation;   // the first, or that of Plan::until
  std::string known_gap;                // why the violation is tolerated; empty: it fails the run, or there is none
  bool missed = false;                  // the invariant that the scenario expects to be violated holds
  std::vector<Shortfall> shortfalls{};  // why the outcome is inconclusive
  std::vector<Demand> demands{};        // each with the evidence of this run

  // --- the invariants ---
  std::vector<MonitorReport> monitors;  // by name
  std::vector<NotJudged> not_judged{};  // the entries of an invariant are side by side
  std::string excused;  // why progress is not required ("no majority has an intact disk: n1 n3 n4"); empty: it is
  // Of simulated collectors. Null: spans had to reach each healthy node in time. Otherwise the assumption that the run
  // broke, so that they were due only at its end.
  std::optional<const Assumption*> spread_broken{};
  std::optional<core::Duration> beyond_promise{};  // since then; see liveness/promise_watch.h
  AssertionCounts assertions{};                    // of simulated nodes, by Env::Sometimes

  // --- the course ---
  core::Fingerprint digest;
  std::vector<Checkpoint> ladder;  // by event; the last one is the end of the run
  std::uint64_t events = 0;
  core::Duration simulated{};
  std::string cut_short;               // why the run ended early ("budget of 20000000 events"); empty: it did not
  bool exhausted_events = false;       // Plan::max_events cut it short
  bool needed_lossless_phase = false;  // its work stalled on links that lose packets; see more_time.h

  // --- the faults ---
  std::vector<FaultReport> faults;               // by kind
  std::vector<TypedFaultReport> typed_faults{};  // in the scenario's order; empty for a seed file
  std::vector<CoverageCell> coverage;            // by kind, role, phase; without the empty ones
  std::vector<FaultWindow> windows;              // the fault windows that actually occurred
  // Windows that never began, and that a seed file needs because the digest counts them. Each with its index there.
  std::vector<std::pair<std::uint32_t, FaultWindow>> awaited{};

  // --- the nodes ---
  MessageCounts messages;
  DiskCounts disk;
  std::uint64_t halted = 0;  // nodes that will not run again: they cannot trust their disks
  // How often nodes announced each of the protocol's fact types, in the order of their declaration.
  std::vector<std::pair<std::string, std::uint64_t>> announced;
  std::vector<ProtocolPart> parts{};  // empty for programs and wrapped libraries
  std::optional<LagReport> behind{};
  std::shared_ptr<programs::ProgramsReport> programs{};  // only if the nodes are programs

  // --- the service to clients and applications ---
  std::optional<RequestCounts> requests;            // only if there are clients
  std::optional<ServiceReport> service;             // likewise
  std::shared_ptr<ServiceLevels> levels{};          // set whenever `service` is; see service_levels.h
  std::shared_ptr<const PromiseCounts> promises{};  // only if faults struck a built-in workload; see promise_counts.h
  std::optional<TransactionCounts> transactions{};
  std::optional<SpanCounts> spans;
  std::optional<TierCounts> tiers{};

  // --- only if the RunOptions ask for them ---
  std::optional<Effort> effort;
  std::shared_ptr<const Measures> measures{};
  std::vector<std::string> recording;  // one line per event
  std::shared_ptr<Timeline> timeline{};
  Trail trail;
  std::vector<SentRequest> sent;  // the clients' requests during the storm
  std::vector<Cause> causes;      // of event 1, 2, 3 …
};

}  // namespace sim
