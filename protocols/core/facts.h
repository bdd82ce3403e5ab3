// Facts: the events that invariants receive. Several protocols announce the same facts, so that one invariant checks
// them all.
//
// A node's facts are released with its messages, after its earlier writes are durable. A monitor therefore sees a
// node's durable log. Engine facts come from the engine itself, which sees every packet, and never from the node that
// they describe.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "protocols/core/clients.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/membership.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"

namespace facts {

using core::Epoch;
using core::Fingerprint;
using core::Index;
using core::NodeId;
using core::RequestId;

// --- elections -------------------------------------------------------------

// This node has entered the epoch. Its epoch decreases only if its disk loses data.
struct EpochEntered {
  Epoch epoch;
};
struct VoteCast {
  Epoch epoch;
  NodeId candidate;
};
struct LeaderElected {
  Epoch epoch;
};
// This node regards `leader` as the leader of the epoch.
struct LeaderFollowed {
  Epoch epoch;
  NodeId leader;
};
// This node now waits for an outcome that it does not know yet (`entered`), or has learnt the outcome. Examples: a
// prepared transaction, a coordinator before its decision.
struct InDoubt {
  bool entered{};
};

// --- a replicated log --------------------------------------------------------

// The entry is now the last in this node's log. `command` is the fingerprint of its content.
struct EntryAppended {
  Index index;
  Epoch epoch;
  Fingerprint command;
};
// Entries from `from` on are removed.
struct LogTruncated {
  Index from;
};
// Resets this node's log. Up to `base` it is the committed log, covered by a snapshot. The EntryAppended facts that
// follow give the rest. Announced when the node starts, and when it installs a snapshot in place of a log that differs.
struct LogRecovered {
  Index base;
};
// A leader knows that this follower's log agrees with its own up to `match`.
struct MatchAdvanced {
  NodeId follower;
  Index match;
  Epoch epoch;  // the leader's
  Index next;   // the next entry that the leader will send
};
// This node knows that everything up to `index` is committed.
struct Committed {
  Index index;
  Epoch epoch;  // the node's own
};
struct EntryApplied {
  Index index;
  Epoch epoch;
  Fingerprint command;
};
// A client was told that its request took effect at this entry.
struct RequestAcknowledged {
  RequestId request;
  Index index;
};
// This node's state machine executed the request for the first time, at this entry.
struct CommandExecuted {
  RequestId request;
  Index index;
};

// --- Paxos -----------------------------------------------------------------------

// In this section `ballot` is a number that preserves the order of ballots. A slot is a log entry that is decided
// independently of earlier slots.

// 1b: this acceptor no longer takes part in any lower ballot. Announced again when the node starts.
struct BallotPromised {
  Epoch ballot;
};
// Resets this acceptor's votes when it starts. A snapshot covers the chosen values up to `base`. The ValueRecovered
// facts that follow list the votes on its disk.
struct VotesRecovered {
  Index base;
};
struct ValueRecovered {
  Epoch ballot;  // 0: the node did not accept the value, but learnt that it is chosen
  Index slot;
  Fingerprint value;
};
// 2a: the ballot's leader proposes this value in this slot.
struct ValueProposed {
  Epoch ballot;
  Index slot;
  Fingerprint value;
};
// 2b. It may be announced before its 2a, since a leader need not wait for its own disk.
struct ValueAccepted {
  Epoch ballot;
  Index slot;
  Fingerprint value;
};
// The ballot's leader has counted a majority of acceptances.
struct ValueChosen {
  Epoch ballot;
  Index slot;
  Fingerprint value;
};

// --- snapshots -----------------------------------------------------------------

// This node has taken a snapshot of its state machine, sessions and membership after `index`. On its disk, the snapshot
// covers the log up to that index.
struct SnapshotTaken {
  Index index;
  Epoch epoch;  // of the entry `index`
  Fingerprint state;
};
// This node has loaded a snapshot into its state machine: one that it received, or its own after a crash.
struct SnapshotRestored {
  Index index;
  Epoch epoch;
  Fingerprint state;
};

// --- membership ------------------------------------------------------------------

// This node now uses this membership for the entries from `index` on. It comes from the node's log or snapshot or, with
// index 0, from its configuration.
struct MembershipAdopted {
  Index index;
  core::Membership membership;
};
// The leader has told this node to take over.
struct LeadershipTransferred {
  Epoch epoch;  // the leader's
  NodeId to;
};

// --- failure detection -------------------------------------------------------------

// One node's belief about a member. Within an incarnation, a later enumerator overrides an earlier one.
enum class MemberStatus : std::uint8_t { kAlive, kSuspect, kDead, kLeft };

// This node has started or restarted. It believes that members 0 to members-1 are alive in incarnation 0. It declares a
// member dead only after suspecting it for `least_suspicion`, on its own clock.
struct ViewRecovered {
  std::uint32_t members{};
  core::Duration least_suspicion{};
};
// This node has stored this incarnation number on its disk, and uses it from now on.
struct IncarnationTaken {
  core::Incarnation incarnation;
};
// This node has probed the member and got an answer, directly or through another node.
struct MemberAnswered {
  NodeId member{};
};
// This node has probed the member, and got no answer.
struct MemberAccused {
  NodeId member{};
  core::Incarnation incarnation;
};
// This node's suspicion of the member has timed out, and it declares the member dead.
struct MemberDeclaredDead {
  NodeId member{};
  core::Incarnation incarnation;
  core::LocalTime at{};
};
// This node's new belief about the member. About itself, it announces only that it leaves.
struct MemberSeen {
  NodeId member{};
  core::Incarnation incarnation;
  MemberStatus status{};
  core::LocalTime at{};
};

// --- views of a group ----------------------------------------------------------------

// This node now uses this view. All nodes begin with view number 1. Announced again when the node starts.
struct ViewInstalled {
  Index view;
  core::List<NodeId> members;  // in their order
};

// --- clock synchronisation -------------------------------------------------------------

// This node has started or restarted. Nodes 0 to servers-1 are the time servers. The node assumes that its monotonic
// clock drifts by at most `drift` parts per million. The time that it reports gains or loses at most `slew` parts per
// million against that clock.
struct ClockStarted {
  std::uint32_t servers{};
  std::uint32_t drift{};
  std::uint32_t slew{};
};
// This node polls all servers, and ignores answers to earlier polls from now on.
struct ServersPolled {
  std::uint64_t question{};  // unique
  core::LocalTime at{};
};
// A server answers that the true time is now within this interval.
struct TimeStated {
  NodeId to{};
  std::uint64_t question{};
  core::WallInterval time;
};
// This node has received the server's first answer to its latest poll.
struct TimeHeard {
  NodeId server{};
  std::uint64_t question{};
  core::LocalTime at{};
};
// This node concludes from the answers that the true time is now within this interval.
struct TimeClaimed {
  core::LocalTime at{};
  core::WallInterval time;
};
// This node cannot determine the time.
struct ClockUnsynchronised {
  core::LocalTime at{};
};
// The time that this node reports to any reader now.
struct ClockRead {
  core::LocalTime at{};
  core::WallTime reading{};
};

// --- ZAB ---------------------------------------------------------------------------

// This node now has the history of the epoch's primary. EpochEntered comes earlier, and says that it has accepted the
// epoch.
struct CurrentEpochSet {
  Epoch epoch;
  std::optional<NodeId> leader;  // the epoch's leader; empty: the epoch was recovered from disk
};
// A primary broadcasts the `counter`th transaction of its epoch.
struct TransactionBroadcast {
  Epoch epoch;
  std::uint64_t counter{};
  Index index;
  Fingerprint command;
};
// This node delivers the transaction to its state machine.
struct TransactionDelivered {
  Epoch epoch;
  std::uint64_t counter{};
  Index index;
  Fingerprint command;
};

// --- a replicated store -------------------------------------------------------

// This node's copy of the store now holds this value for the key, in place of any older one. A node that rebuilds its
// copy announces it again.
struct ValueStored {
  std::uint64_t key{};
  std::uint64_t value{};
};

// --- updates that spread without agreement -----------------------------------------

// Identifies an update: the node that issued it, and its number at that node.
struct UpdateName {
  NodeId node{};
  std::uint64_t number{};
  auto operator<=>(const UpdateName&) const = default;
};
// A client has requested the update from this node, which gives it its name.
struct UpdateIssued {
  UpdateName name;
  Fingerprint subject;
};
// This node now knows the update. It stores that update, or a later one, for the update's subject.
struct UpdateKnown {
  UpdateName name;
};
// This update wins among all that this node knows for the subject. It is the last by `at`, then `count`, then name.
struct UpdateStands {
  UpdateName name;
  Fingerprint subject;
  core::WallTime at{};
  std::uint32_t count{};
};
// This node has started or restarted. It announces its known and winning updates again from the beginning.
struct UpdatesRecovered {};
// For stores that keep concurrent writes as siblings: this node keeps this update, beside any concurrent updates of its
// subject. A removal is kept like a value.
struct SiblingStands {
  UpdateName name;
  Fingerprint subject;
  bool removal{};
};
// This node drops the sibling: a kept update supersedes it, or it is a removal that is no longer needed.
struct SiblingFalls {
  UpdateName name;
};
// Ends the list of the siblings and known updates that this node recovered at its start.
struct SiblingsRecovered {};
// This node executes the update now, in causal order.
struct UpdateDelivered {
  UpdateName name;
};
// This node has started, and has already executed the updates of node `of` up to this number.
struct DeliveryRecovered {
  NodeId of{};
  std::uint64_t number{};
};
// This node has received from `from` an update that it already knew.
struct UpdateRepeated {
  UpdateName name;
  NodeId from{};
};
// A client is told that the update is durable on `holders` nodes.
struct UpdateAcknowledged {
  UpdateName name;
  std::uint32_t holders{};
};

// --- spans ---------------------------------------------------------------------

// In this section `content` is the fingerprint of resource, scope and span together. Two spans are the same if and only
// if their `content` is equal.
struct TraceId {
  std::uint64_t high{};
  std::uint64_t low{};
  auto operator<=>(const TraceId&) const = default;
  void AppendTo(std::string& text) const { text += core::ToHex({high, low}); }
};
struct SpanEmitted {
  Fingerprint content;
  TraceId trace;
  std::uint64_t span;
  std::uint64_t parent;  // 0: none
};
enum class DropReason : std::uint8_t {
  kQueueFull,
  kGaveUp,
  kRejected,  // a partial success: this span is invalid
  kShutdown,
  kRefused,  // the whole export was refused, and must not be sent again
};
struct SpanDropped {
  Fingerprint content;
  DropReason reason;
};
// How many spans the application believes it holds, queued or in an unanswered export. Announced after every change.
struct ExporterLevel {
  std::uint64_t held;
  bool waits{};  // for the answer to an export
};
// The application has received the acknowledgement of this span.
struct SpanConfirmed {
  Fingerprint content;
};
// This node's copy of the store is empty, and will be rebuilt.
struct StoreEmptied {};
// A collector acknowledges this span, and so guarantees that it is safe.
struct SpanAcknowledged {
  Fingerprint content;
};
struct SpanStored {
  Fingerprint content;
  TraceId trace;
  std::uint64_t span;
  std::uint64_t parent;
};
// An application starts a span whose parent is in another application.
struct ChildStarted {
  TraceId trace;
  std::uint64_t span;
  std::uint64_t parent;
};

// --- announced by the engine ----------------------------------------------------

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
// This node's disk lost durable data, and the node will not restart.
struct Halted {};
// The storm is over; this member of the cluster is in the healed core.
struct InCore {};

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
};
// An abandoned request may still take effect, once, at any later time.
enum class AbandonReason : std::uint8_t {
  kTimedOut,
  kRefused,        // the answer was "unavailable"
  kClientCrashed,  // the engine's clients never crash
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
};
// How long clients or exporters may need after the storm because of their own timeouts, and how long the scenario gives
// them. Announced once, at the start of the run.
struct TimeToSettle {
  core::Duration needed{};  // 0: unknown
  core::Duration given{};
};
// Applications export to tiers of collectors, not to the cluster. Announced once, at the start of the run.
struct BehindTiers {};

// The run ends soon. Any state that some node of the core has reached by now must reach the whole core by the end.
struct Closing {};
// The health of the whole run, announced periodically and at its end. It describes no particular node.
struct Vitals {
  std::uint64_t pending{};        // packets, timers, syncs and outputs that wait somewhere
  std::uint64_t most_pending{};   // the limit; more means unbounded growth
  std::uint64_t owed{};           // clients that wait for an answer, spans that wait to be stored
  bool still{};                   // no node has a pending message, timer or sync, and none is held up
  core::Duration stalled{};       // fault-free time with work pending but no commit or reply
  core::Duration patience{};      // the limit for `stalled`
  core::Duration unserved{};      // the longest time so far that a majority could serve waiting clients and did not
  core::Duration serve_within{};  // the limit for `unserved`; 0: unknown
};
inline constexpr NodeId kNobody{0xFFFFFFFF};

using Engine =
    std::variant<SpanCarried, ContextCarried, Crashed, Restarted, Halted, InCore, ProbeSent, ProbeAnswered, Vitals,
                 Closing, Invoked, Returned, Abandoned, LinearizabilityPromised, SequentialConsistencyPromised,
                 SessionGuaranteesPromised, LossesAllowed, TimeToSettle, BehindTiers>;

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
