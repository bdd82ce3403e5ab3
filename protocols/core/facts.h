// Facts: the events that invariants receive. Several protocols announce the same facts, so that one invariant checks
// them all.
//
// A node's facts are released with its messages, after its earlier writes are durable. A monitor therefore sees a
// node's durable log. Engine facts come from the engine itself, which sees every packet, and never from the node that
// they describe.
//
// This header defines the engine's facts, and includes the subjects that the engine reads. Every other subject has a
// header that only its protocols and invariants include, so a new fact there recompiles only those.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <variant>

#include "protocols/core/clients.h"
#include "protocols/core/facts/election_facts.h"
#include "protocols/core/facts/log_facts.h"
#include "protocols/core/facts/span_facts.h"
#include "protocols/core/facts/update_facts.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/types.h"

namespace facts {

using core::Epoch;
using core::Fingerprint;
using core::Index;
using core::NodeId;
using core::RequestId;

// A message that carried this span was delivered to this node.
struct SpanCarried {
  Fingerprint content;
};
// A message that carried this parent's context was delivered to this node.
struct ContextCarried {
  TraceId trace;
  std::uint64_t parent;
};
struct Crashed {};
struct Restarted {};
// This node's disk lost durable data, and the node will not restart with it.
struct Halted {};
// An operator gave this node an empty disk while it had no vote. Its old disk held no log entry after `index`.
struct DiskReplaced {
  Index index;
};
// The storm is over; this member of the cluster is in the healed core.
struct InCore {};
// From now on the core loses no packet, and its members answer soon enough to keep a leader (`core::Needs`).
// Announced after InCore, and only if the scenario's links, disks and clocks guarantee that.
struct Timely {};
// A client's request reached this node after the storm.
struct LateRequest {};
// The storm goes on, but no fault is open, every disk is intact and the network is timely (sim/liveness/calm.h).
struct Calm {
  core::TrueTime from{};      // by then the nodes have had time to recover from earlier faults
  core::Duration recovery{};  // the protocol's recovery timeout
  std::uint32_t nodes{};
  bool patient_clients{};  // their links, timeouts and number let every request succeed
};
// A fault begins, or the storm ends.
struct CalmEnded {
  // Since the start of the run. All are 0 after an earlier fault, and if the protocol states no heartbeat.
  std::uint64_t messages{};  // of nodes and clients
  std::uint64_t requests{};
  std::uint64_t heartbeats{};
};

// After the storm each client must get one more answer.
struct ProbeSent {};
struct ProbeAnswered {};

// The client history, for the consistency checkers. Announced for protocols that say which requests read and which
// write (DescribesRequests). The fact's node is the client's endpoint. A client has one request at a time, which ends
// in Returned or Abandoned unless the run ends first. A reply that arrives after the client timed out is ignored: the
// outcome stays unknown.
enum class Operation : std::uint8_t { kRead, kWrite };
struct Invoked {
  RequestId request;
  Operation function{};
  std::uint64_t key{};
  std::uint64_t value{};  // kWrite: to store
  NodeId target{};        // the node that the client sends the request to
  core::TrueTime at{};
};
struct Returned {
  RequestId request;
  std::optional<std::uint64_t> value;  // of a read; none: the key has none
  NodeId replica{};                    // that answered
  Index version;                       // the log index of the state that was read or written
  core::TrueTime at{};
  bool per_key{};  // `version` instead counts the writes of this key, from 1
};
// An abandoned request may still take effect, once, at any later time.
enum class AbandonReason : std::uint8_t {
  kTimedOut,
  kRefused,        // the answer was "unavailable"
  kClientCrashed,  // the engine's clients never crash
  kFailed,         // the exception: a client program knows that the request has no effect
};
struct Abandoned {
  RequestId request;
  AbandonReason reason{};
  core::TrueTime at{};
};

// The consistency that the configured protocol promises its clients (`Config::Promises`). Announced once, at the start
// of the run. A monitor that listens for a promise checks only the runs that make it.
enum class Promise : std::uint8_t { kNothing, kSessionGuarantees, kSequentialConsistency, kLinearizability };
struct LinearizabilityPromised {};
struct SequentialConsistencyPromised {};  // and nothing stronger
struct SessionGuaranteesPromised {};      // or something stronger

// The largest share of all spans that may be dropped. Announced once, at the start of the run, and only if the scenario
// states a share.
struct LossesAllowed {
  std::uint32_t parts_per_billion{};
  bool awaits_late_spans{};  // a span that its application gave up may yet arrive, so only the end shows its loss
};
// How long a correct run may need after the storm (sim/liveness/time_bounds.h), and how long the scenario gives it.
// Announced at the start of the run. Announced again when a core has healed, since faults may have effects that outlast
// the storm, and whenever a run without `run.settle` gets more time.
struct TimeToSettle {
  core::Duration needed{};  // until every client or exporter is served; 0: unknown
  core::Duration given{};
  core::Duration to_converge{};  // until the nodes of the core agree; at most `needed`
  std::uint32_t clients{};       // that the healed core must answer
  bool follows_progress{};       // the run gets more time for as long as its pending work shrinks
};
// Applications export to tiers of collectors, not to the cluster. Announced once, at the start of the run.
struct BehindTiers {};

// The run ends soon. Any state that some node of the core has reached by now must reach the whole core by the end.
// If the run then gets more time, it has another closing phase, which replaces this one.
struct Closing {};
// The health of the whole run, announced periodically and at its end. It describes no particular node.
struct Vitals {
  std::uint64_t pending{};        // packets, running timers and outputs that wait somewhere
  std::uint64_t most_pending{};   // the limit; more means unbounded growth
  std::uint64_t owed{};           // clients that wait for an answer, spans that wait to be stored
  bool still{};                   // no node has a pending message, timer or sync, and none is held up
  core::Duration stalled{};       // fault-free time with work pending but no commit or reply
  core::Duration patience{};      // the limit for `stalled`
  core::Duration unserved{};      // the longest time so far that a majority could serve waiting clients and did not
  core::Duration serve_within{};  // the limit for `unserved`; 0: unknown
};
// The items, such as unacknowledged messages, that this node keeps for one peer. Sampled with Vitals (HasBacklogs).
struct Backlog {
  NodeId peer{};
  std::uint64_t items{};
  std::uint64_t limit{};  // from the node's configuration
};
// How long before its parent a span may be stamped. Announced once, at the start, and only if the scenario limits that.
struct SkewAllowed {
  core::Duration skew{};
};
// A fault has paused this node's process, or it runs again.
struct PauseChanged {
  bool is_paused{};
};
inline constexpr NodeId kNobody{0xFFFFFFFF};

using Engine =
    std::variant<SpanCarried, ContextCarried, Crashed, Restarted, Halted, InCore, ProbeSent, ProbeAnswered, Vitals,
                 Closing, Invoked, Returned, Abandoned, LinearizabilityPromised, SequentialConsistencyPromised,
                 SessionGuaranteesPromised, LossesAllowed, TimeToSettle, BehindTiers, Backlog, Timely, LateRequest,
                 DiskReplaced, Calm, CalmEnded, SkewAllowed, PauseChanged>;

// A node that reports its backlogs.
template <class N>
concept HasBacklogs = requires(const N& node, const typename N::Config& config, void (*f)(const Backlog&)) {
  node.ForEachBacklog(config, f);
};

// A protocol that describes its clients' requests and replies as reads and writes. The engine fills in the client, the
// time and the node.
template <class N>
concept DescribesRequests = requires(const typename N::Request& request, const typename N::Reply& reply) {
  { core::ClientsOf<N>::Describe(request) } -> std::same_as<std::optional<Invoked>>;
  { core::ClientsOf<N>::Describe(reply) } -> std::same_as<Returned>;
};

// Calls `f(fact)` for each fact that the promise implies.
template <class F>
constexpr void ForEachPromised(Promise promise, F&& f) {
  if (promise == Promise::kLinearizability) f(LinearizabilityPromised{});
  if (promise == Promise::kSequentialConsistency) f(SequentialConsistencyPromised{});
  if (promise >= Promise::kSessionGuarantees) f(SessionGuaranteesPromised{});
}

template <class Config>
constexpr Promise PromiseOf(const Config& config) {
  if constexpr (requires { config.Promises(); }) {
    return config.Promises();
  } else {
    return Promise::kNothing;
  }
}

}  // namespace facts
