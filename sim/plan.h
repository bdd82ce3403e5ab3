// Plan: the engine's input for one experiment, with every quantity resolved to integers. scenarios/ builds plans from
// files; tests build them by hand.
//
// A plan is plain data: the same plan and seed give the same run. A seed file is a plan with fixed fault windows.
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/core/client_call.h"
#include "protocols/core/healthy.h"
#include "protocols/core/needs.h"
#include "protocols/core/params.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"
#include "sim/faults/trigger.h"
#include "sim/liveness/assumptions.h"
#include "sim/model/distribution.h"
#include "sim/quirks.h"

namespace sim {

namespace programs {
struct ProgramsPlan;
}

// Loss in bursts, as on radio links and overloaded routers (Gilbert, "Capacity of a Burst-Noise Channel", 1960; Elliott
// 1963). A link is in a good or a bad state and may switch with each packet. The fraction of packets sent in the bad
// state is begins / (begins + ends). A burst lasts 1 / ends packets on average.
struct LossBurst {
  Ratio begins{};  // per packet, while good
  Ratio ends{};    // per packet, while bad
  Ratio loss{};    // per packet, while bad; in the good state only LinkPlan::loss applies

  bool operator==(const LossBurst&) const = default;
};

// How a link treats a packet when its queue is full.
enum class Overflow : std::uint8_t {
  kTail,  // the packet is dropped
  // Like kTail, but the drop probability already rises from 0 at half full to 1 at full (Floyd and Jacobson, "Random
  // Early Detection Gateways for Congestion Avoidance", 1993).
  kRandom,
  kBackpressure,  // the packet waits at its sender and is never lost
};

// The behaviour of one class of links in the absence of faults.
struct LinkPlan {
  Latency latency{};
  core::Duration jitter{};  // uniform extra delay in [0, jitter]
  Ratio loss{};             // per packet
  Ratio duplicate{};        // per packet; the copy has a delay of its own
  Ratio reorder{};          // per packet: held back by up to `reorder_delay`
  core::Duration reorder_delay{};
  bool fifo = false;             // a packet never overtakes an earlier one of its link
  core::Between base_latency{};  // always added: drawn once for each pair of endpoints, the same both ways
  // Between successive delays of a link: the weight of the previous delay against a fresh draw. Keeps the mean.
  Ratio correlation{};
  LossBurst loss_burst{};
  Ratio corrupt{};              // per copy: one bit flips
  std::uint64_t bandwidth = 0;  // bytes per second; 0: a packet takes no time to send
  std::uint32_t queue = 0;      // with a bandwidth: the most packets waiting or being sent; 0: no limit
  Overflow overflow = Overflow::kTail;
  bool tcp = false;  // a lost packet is sent again; see model/network_tcp.cc

  bool operator==(const LinkPlan&) const = default;
};

// A group of cluster members that are close to one another.
struct RegionPlan {
  std::string name;
  std::uint32_t nodes = 0;  // members; they are assigned to the regions in order
};
// The latency that a packet between two regions has in addition to that of its link.
struct RegionLink {
  std::uint32_t from = 0;  // indices in Plan::regions
  std::uint32_t to = 0;
  Latency latency{};
};

// Collectors outside the cluster that faults can target. They are numbered after the members, before the applications.
struct TierPlan {
  std::string name;
  std::uint32_t first = 0;
  std::uint32_t nodes = 0;
  bool disk_faults = false;            // faults may destroy synced records on its disks
  std::vector<std::string> regions{};  // by collector, as Network assigns them; empty: the cluster has none
  bool write_back = false;             // its processes do not sync their writes
};

// Packets between a tier and the receivers of one of its exporters take this much longer, in each direction.
struct FarLink {
  std::uint32_t first_sender = 0, senders = 0;
  std::uint32_t first_receiver = 0, receivers = 0;
  core::Duration delay{};

  [[nodiscard]] bool Leads(std::uint32_t from, std::uint32_t to) const {
    return from - first_sender < senders && to - first_receiver < receivers;
  }
};

// These senders keep one connection to each of these receivers for all their exports, as gRPC does.
struct KeptLink {
  std::uint32_t first_sender = 0, senders = 0;
  std::uint32_t first_receiver = 0, receivers = 0;

  [[nodiscard]] bool Leads(std::uint32_t from, std::uint32_t to) const {
    return from - first_sender < senders && to - first_receiver < receivers;
  }
};

// One step of the way of exports: the nodes that receive them, and those that send to them.
struct HopPlan {
  struct Senders {
    std::uint32_t first = 0, nodes = 0;
    std::uint32_t exporter = 0;  // of their tier, as in facts::QueueChanged
    std::uint32_t queues = 0;    // that exporter's queues from this one on send nothing themselves
    bool balances = false;       // each queue has its own receiver
  };

  std::string name;  // "backend", or a tier's
  std::uint32_t first = 0, nodes = 0;
  core::NeededNodes quorum{};
  bool is_regional = false;        // a sender uses only the receivers in its own region
  std::vector<Senders> senders{};  // empty for the first hop, whose senders are the applications
  bool pins_callers = false;       // some senders cannot turn to another receiver
};

// The order in which records reach the medium. It decides which of them survive a power failure.
enum class DiskOrder : std::uint8_t {
  kPrefix,     // as written: a random prefix survives, of which the last record may be torn
  kBarrier,    // in any order within a sync; a sync's records only after all those of the previous sync
  kArbitrary,  // in any order
};

// Which disks may lose durable records. Protocols rely on a majority of intact disks.
enum class DiskBudget : std::uint8_t {
  kQuorum,        // those of a minority chosen by the seed; all other disks are spared
  kUnrestricted,  // any disk: a node that cannot trust its disk must halt, so progress may end
};

struct DiskPlan {
  Latency sync_latency{};  // of a sync, including the writes that it covers
  Latency read_latency{};  // of a recovery: how long a restart takes
  bool sync = true;        // false: outputs do not wait for the disk (a misconfiguration)
  DiskOrder order = DiskOrder::kPrefix;
  Ratio persist{500'000'000};  // not kPrefix: chance that a record which was not durable survives
  Ratio torn{};                // fraction of the survivors that are torn (kPrefix: chance that the last is)
  DiskBudget budget = DiskBudget::kQuorum;
  core::Duration write_back{};  // without `sync`: the longest time that a record is only in memory; 0: that of a sync
};

// The most that offsets and steps together may move a wall clock. A run begins in 2026, so a span's timestamp stays
// after 1970, and the sum of two differences between clocks fits in a Duration.
inline constexpr core::Duration kMostClockError = std::chrono::hours(50 * 365 * 24);

// Offset and drift are drawn once per node.
struct ClockPlan {
  core::Duration max_offset{};      // wall clock: uniform in [-max_offset, max_offset]
  std::uint32_t max_drift_ppb = 0;  // both clocks: uniform in [-max_drift, max_drift]
  core::Duration uncertainty{};     // of WallBounds: half the width, unless the clock is off by more
  Latency timer_slack{};            // how late timers fire, drawn for each timer
};

// The mix of requests that clients send to a store.
struct OperationMix {
  std::uint32_t keys = 16;   // the number of distinct keys
  Ratio reads{500'000'000};  // of operations; the others write
  Ratio hot{};               // of operations that go to key 0; the others choose a key uniformly
  // The fractions of requests that are administrative orders: membership changes, and leadership transfers.
  Ratio changes{};
  Ratio transfers{};
};

// A request as a client sent it during the storm. Seed files store these, so that removing one request leaves the
// others unchanged.
struct SentRequest {
  std::uint32_t client = 0;
  std::uint64_t sequence = 0;  // per client, from 1
  core::Duration at{};
  std::uint64_t draws = 0;  // the client's count of earlier draws; it identifies the draws that generate the content
  std::uint32_t node = 0;   // the receiver
  // For client programs: replaces the drawn content, which changes with the seed.
  enum class Operation : std::uint8_t { kDrawn, kRead, kWrite };
  Operation operation = Operation::kDrawn;
  std::uint32_t key = 0;
  std::optional<core::ClientCall> call{};  // likewise for a workload with a model, which fills in the values
  bool operator==(const SentRequest&) const = default;
};

struct WorkloadPlan {
  std::uint32_t clients = 0;
  core::Between think{};       // between a reply and the next request
  core::Duration timeout{};    // after it the outcome is unknown and the client continues
  std::uint64_t requests = 0;  // per client; 0: until the storm ends
  bool sticky = false;         // during the storm, an unserved client does not switch to another node
  OperationMix mix{};
  // If set, clients replay these requests in time order during the storm and generate none. A request is delayed while
  // its client still waits for the previous answer.
  std::optional<std::vector<SentRequest>> sent{};
  // Shrinking removes requests from `sent`. A client whose retries are gone no longer waits for service.
  bool idle_in_gaps = true;
  std::string model{};        // of invariants/workloads; empty: the node type or the program defines the requests
  std::string consistency{};  // that the model checks; empty: its default
  bool roaming = false;       // a served client picks a random node for its next request
  core::Duration lease{};     // a lock lasts at least this long; 0: not stated
};

// A fault as the scenario specifies it. Its windows are drawn from this.
struct FaultPlan {
  std::string kind;                  // a file stem of sim/faults/
  std::optional<core::Duration> at;  // one window, at this time
  std::optional<Latency> every;      // or windows, this far apart
  Latency lasts{};
  std::vector<std::string> targets;     // "n2", "leader", "any", "minority", …; empty: the kind's default
  std::vector<core::Parameter> params;  // the kind's own
  std::optional<Trigger>
      when{};  // instead of `at`: one window, when this happens. With `every`, each window waits for it
};

// Short calm periods within a storm. They exercise recovery that happens only in the absence of faults.
struct QuietPlan {
  Latency every{};
  Latency lasts{};
};

// A fault as it happened: a window with its victims. Seed files hold these.
struct FaultWindow {
  std::string kind;
  // The numbers of the fault and of its window identify the random decisions made within the window. A fault's number
  // is derived from its kind, times and targets, so removing another fault from the plan does not affect it.
  std::uint32_t fault = 0;
  std::uint32_t ordinal = 0;
  core::Duration begin{};
  core::Duration end{};
  core::List<core::NodeId> nodes;  // in the order the kind chose them
  std::vector<core::Parameter> params;
  // If set, the window begins at this trigger and not at `begin`. Its length stays the same.
  std::optional<Trigger> when{};
  // If not empty, the fault follows the leader: these targets are resolved again whenever another node is elected.
  // `nodes` then lists every node that the fault affected.
  std::vector<std::string> targets{};
};

// The order of events that are due at the same instant; see schedule.h.
enum class TieOrder : std::uint8_t { kFifo, kRandom, kPct };
struct SchedulePlan {
  TieOrder order = TieOrder::kFifo;
  std::uint32_t depth = 0;   // kPct: 1 is a fixed order of the nodes
  core::Duration quantum{};  // packets arrive at multiples of it; 0: at any time
};

enum class Core : std::uint8_t {
  kAll,     // settle heals everything
  kQuorum,  // settle heals a random quorum and permanently cuts off the other nodes, whether up or down
};

// After this event, choices are re-randomised with another seed, to explore other continuations of the run.
struct FreshChoices {
  std::uint64_t after_event = 0;
  std::uint64_t seed = 0;
};

// A monitor whose violation is counted as a known gap and does not fail the run.
struct KnownGap {
  std::string monitor;
  std::string reason;
};

// A setting's consequence for some invariants. It is known before the run, and touches no other invariant.
struct Caveat {
  enum class Kind : std::uint8_t {
    kExcuse,      // a correct protocol may fail them, so a failed check leaves them undecided
    kHint,        // the likely cause if they do not hold
    kNoOccasion,  // they may have nothing to check
  };
  Kind kind{};
  std::vector<std::string_view> monitors;
  std::string text;  // names the setting
};

// The waits of the applications and tiers that export spans to the cluster.
struct ExportTimes {
  core::Duration batching{};     // until an application exports a span
  core::Duration first_retry{};  // a timeout and the shortest back-off
  core::Duration pipeline{};     // a request's own work, and the way through all tiers
  core::Duration timeout{};      // of one attempt
  std::uint32_t applications = 0;
};

// The queries for traces; see protocols/collector/reader.h.
struct ReadersPlan {
  std::uint32_t traces = 200;
  core::Duration first_pause = std::chrono::milliseconds(250);
  core::Duration timeout = std::chrono::seconds(10);
  // Each replaces a field of the backend's core::AnswerPromise.
  std::optional<core::Duration> whole_within{}, horizon{};
  std::optional<std::uint32_t> most_crashes{}, most_lost_nodes{};
  Ratio unread{Ratio::kBillion / 4};  // at least this share of the traces is left to the audit
  std::uint32_t audited_traces = 0;   // the audit's budget; 0: it has none
};

// A protocol's `Config::OwesService`. Empty: a majority owes service.
using ServiceRule = std::function<bool(const core::Healthy&)>;

struct Plan {
  std::string name;
  std::string summary;
  bool is_typed_seed = false;  // the scenario is explored, and this seed runs it as typed
  Quirks quirks{};

  // --- the cluster ---
  std::string protocol;
  std::vector<core::Parameter> config;                       // the protocol's own
  std::shared_ptr<const programs::ProgramsPlan> programs{};  // null: the nodes run a protocol
  std::uint32_t nodes = 0;                                   // collectors or replicas: n0 … n(nodes-1)
  std::uint32_t unreplicated = 0;  // the last N nodes hold unreplicated state, so every quorum includes them
  DiskPlan disk;
  ClockPlan clock;
  SchedulePlan schedule;

  // --- the network ---
  LinkPlan peer, client, exporter;
  std::vector<RegionPlan> regions;  // empty: one
  std::vector<RegionLink> region_links;
  std::vector<FarLink> far_links{};
  std::vector<KeptLink> kept_links{};

  // --- the protocol's declarations, which its binding fills in ---
  core::Needs needs{};
  std::uint32_t electorate = 0;  // the smallest number of voters at any time; 0: all nodes always vote
  core::Duration patience{};     // the protocol's longest timeout; 0: unknown
  // The protocol keeps its leader while every answer takes at most this long. Empty: it does not promise that.
  std::optional<core::Duration> answer_within{};
  bool elects = false;  // the protocol's recovery includes an election, which may fail
  // The protocol may need every node. Without `serve_within`, it must serve only while all nodes are undisturbed.
  bool may_block = false;
  ServiceRule owes_service{};
  bool knows_convergence = true;  // time_bounds.h can tell how soon the nodes must agree

  // --- clients ---
  WorkloadPlan workload;
  struct Servers {
    std::uint32_t first = 0;
    std::uint32_t nodes = 0;
  };
  std::optional<Servers> servers{};  // the nodes that clients ask; unset: all members

  // --- applications and collectors ---
  // By node number, if a fault names a service: the applications' names, and empty names for all other nodes.
  std::vector<std::string> services{};
  std::vector<TierPlan> tiers{};
  std::vector<HopPlan> hops{};  // the applications export to the first; empty: callers ask the cluster
  ExportTimes exports{};
  core::Duration ask_again{};     // an exporter without an answer tries the next collector within this time
  bool regional_exports = false;  // each application exports only to the nodes of its own region
  std::optional<ReadersPlan> readers{};

  // --- faults ---
  std::vector<FaultPlan> faults;
  // The user wrote this many of `faults`, and a swarm drew the rest.
  std::uint32_t typed_faults = std::numeric_limits<std::uint32_t>::max();
  std::optional<std::vector<FaultWindow>> windows;  // if set, replayed instead of drawing from `faults`
  // Removing a window changes neither the draws of the others nor their numbers in the digest.
  bool independent_windows = false;
  bool keep_quorum = false;  // faults that take nodes down leave a majority of the cluster up

  // --- the phases and the end of the run ---
  core::Duration warm_up{};        // the first part of the storm, in which no periodic (`every`) window begins
  std::optional<QuietPlan> quiet;  // no periodic window is open during these periods
  core::Duration storm{};
  bool has_default_storm = false;  // the scenario has no `run.duration`
  core::Duration settle{};
  core::Duration settle_needed{};  // see time_bounds.h; 0: unknown
  // While work is pending, the run gets more time than `settle`; see more_time.h.
  bool settles_until_done = false;
  Core core = Core::kAll;
  std::uint64_t max_events = 100'000'000;  // a run that needs more is inconclusive
  std::string until;                       // the monitor whose violation ends the run; empty: any does
  bool keep_going = false;                 // no violation ends the run; the first that is not a known gap is reported

  // --- the expected verdict ---
  std::vector<std::string> holds;      // empty: every applicable monitor must hold
  std::vector<std::string> without{};  // invariants that are not judged
  std::string violates;                // expected violation; empty: none
  bool violates_in_some_run = false;   // a campaign must show `violates`, and a single run need not
  bool pooled = false;                 // a monitor may make no check in this run if it makes some in another
  // Some fault must have an effect. A protocol's seed file needs that only if its run was inconclusive for that reason.
  bool needs_effect = true;
  std::vector<KnownGap> known_gaps;
  std::vector<Caveat> caveats{};
  std::vector<Exclusion>
      exclusions{};  // the facts that its settings turn off; see tools/binding/applicability/exclusions.h
  std::vector<Exclusion> provisional{};  // those that the run turns off if it shows their assumption to be broken

  // --- limits on the service, from the scenario's `expect`; unset or 0: none ---
  core::Duration serve_within{};               // a majority must serve within this time; 0: derived from the timeouts
  std::optional<core::Duration> normal_gap{};  // a longer wait of clients is an outage; unset: see wait_ledger.cc
  std::optional<Ratio> availability{};
  std::optional<Ratio> downstream_availability{};  // of each hop after the first
  std::uint64_t max_pending = 0;                   // 0: derived from the number of endpoints
  std::uint32_t max_messages_per_operation = 0;
  std::optional<core::Duration> max_median_spread{}, max_spread{};

  // --- limits on spans, likewise ---
  std::optional<Ratio> max_dropped;  // a fraction of all spans
  std::optional<Ratio> max_partial_traces{}, max_duplicated{};
  std::optional<core::Duration> max_clock_skew{};  // how long before its parent a span may be stamped
  // `delay_share` of the spans must reach the stage `delay_until` within `max_delay`.
  std::optional<core::Duration> max_delay{};
  std::string delay_until = "stored";
  Ratio delay_share{Ratio::kBillion};
};

// The parameter changes that operators make in the plan, not sorted by time.
std::vector<core::Parameter> Revisions(const Plan& plan);

}  // namespace sim
