// Facts of locks, barriers, atomic commit and sagas (docs/protocols/protocols.md).
//
// A fact with a `revision` is an event of a replicated table. Every replica announces it, and does so again after a
// restart. Revisions grow with the log, so an invariant checks an event the first time that it sees its revision.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>

#include "protocols/core/facts.h"
#include "protocols/core/text.h"

namespace facts {

// An id that is unique across restarts. `term` is the node's incarnation or its term as leader; `number` counts within
// it.
struct UniqueId {
  Epoch term;
  std::uint64_t number{};
  NodeId node{};

  auto operator<=>(const UniqueId&) const = default;
  void AppendTo(std::string& text) const { text += core::Texts(node, ".", term, ".", number); }
};
using SessionId = UniqueId;
using TransactionId = UniqueId;
using SagaId = UniqueId;
using BatchId = UniqueId;

// --- sessions ------------------------------------------------------------------------

// This node asks the service to open or renew the session.
struct LeaseRequested {
  SessionId session;
  std::uint64_t attempt{};
  core::LocalTime at{};
  core::Duration ttl{};
  std::uint32_t max_drift{};  // the bound on clock drift that this node assumes, in parts per million
  bool closes{};              // it asks to end the session instead
};
struct SessionRenewed {
  std::uint64_t revision{};  // 0: the replica has it from a snapshot
  SessionId session;
  std::uint64_t attempt{};
  core::Duration ttl{};
  core::LocalTime at{};  // on this replica's clock
};
// This leader has seen no renewal after `attempt` for a whole lease.
struct ExpiryProposed {
  SessionId session;
  std::uint64_t attempt{};
  core::LocalTime at{};
};
struct SessionEnded {
  std::uint64_t revision{};
  SessionId session;
  std::optional<std::uint64_t> expired;  // the attempt whose lease ran out; none: its own node ended it
};

// --- locks ---------------------------------------------------------------------------

struct LockQueued {
  std::uint64_t revision{};
  std::uint32_t lock{};
  SessionId session;
};
struct LockGranted {
  std::uint64_t revision{};
  std::uint32_t lock{};
  SessionId session;
  std::uint64_t token{};
};
// This node has learnt that it holds the lock, and begins its critical section.
struct LockEntered {
  std::uint32_t lock{};
  SessionId holder;
};
// This node acts as the holder, and relies on its lease until `until`.
struct LeaseTrusted {
  SessionId session;
  core::LocalTime until{};
};
// This resource has served a read or a write. `holder` names one acquisition of the lock.
struct ResourceAccessed {
  std::uint32_t lock{};
  SessionId holder;
  std::optional<std::uint64_t> token;  // none: the resource checks no tokens
};
// This resource is a counter that starts at 0, and each write is meant to increment it.
struct CounterAccessed {
  SessionId holder;
  bool write{};
  std::uint64_t value{};  // after the access
};
// This resource has refused an access, because it has seen a higher token.
struct AccessRefused {
  std::uint32_t lock{};
  SessionId holder;
};

// --- barriers ------------------------------------------------------------------------

// This node waits until this number of parties have arrived.
struct PartyArrived {
  SessionId session;
  std::uint32_t parties{};
};
struct PartyCounted {
  std::uint64_t revision{};
  std::uint64_t generation{};
  SessionId session;
};
struct BarrierReleased {
  std::uint64_t revision{};
  std::uint64_t generation{};
};
struct PartyPassed {
  SessionId session;
  std::uint64_t generation{};
};
// This node has learnt that its wait ended without a release.
struct PartyGaveUp {
  SessionId session;
};

// --- atomic commit -------------------------------------------------------------------

// An amount of 0 reads the key.
struct Change {
  std::uint64_t key{};
  std::int64_t amount{};
};
// Two transactions that touch one key conflict, unless both only read it.
constexpr bool Conflict(const Change& a, const Change& b) { return a.key == b.key && (a.amount != 0 || b.amount != 0); }

struct TransactionBegun {
  TransactionId id;
  RequestId request;
  core::List<NodeId> participants;
};
// This participant votes yes, and holds the locks of these changes until it learns the outcome.
struct TransactionPrepared {
  TransactionId id;
  core::List<Change> changes;
};
// This participant's inquiry about a prepared transaction has got no answer.
struct ParticipantBlocked {
  TransactionId id;
};
// This coordinator has a yes from every participant, and is about to record the commit.
struct VotesCollected {
  TransactionId id;
};
// The decision is durable. Announced again by each replica and after a restart.
struct CommitRecorded {
  TransactionId id;
  Epoch term;  // of the decision record
};
struct CommitForgotten {
  TransactionId id;
};
enum class AbortReason : std::uint8_t {
  kVotedNo,
  kTimedOut,    // a vote is missing
  kSuperseded,  // this or a later request of the client has committed
};
struct TransactionAborted {
  TransactionId id;
  AbortReason reason{};
};
// This coordinator tells the client that its transaction has committed.
struct CommitAnswered {
  TransactionId id;
};
// This participant has committed or aborted, and released its locks.
struct TransactionFinished {
  TransactionId id;
  bool committed{};
};
// The transactions on this participant's disk at its start. A transaction that it had prepared and that is in neither
// list counts as aborted.
struct ParticipantRecovered {
  core::List<TransactionPrepared> prepared;
  core::List<TransactionId> committed;  // those that it still remembers
};

// The transaction moves money between two accounts.
struct TransferBegun {
  TransactionId id;
  std::uint32_t from{}, to{};
  std::uint32_t amount{};
};
// The transaction reads all accounts.
struct AuditBegun {
  TransactionId id;
  std::int64_t total{};  // the sum of the opening balances
};
struct BalancesRead {
  TransactionId id;
  core::List<std::int64_t> balances;
};

// This participant refuses the transaction or batch, because it has seen a later term.
struct TermRefused {
  UniqueId id;
};

// --- batches -------------------------------------------------------------------------

// This collector takes the batch from the leader of its term.
struct BatchAccepted {
  BatchId batch;
};
struct TraceProcessed {
  BatchId batch;
  std::uint64_t trace{};
};

// --- sagas ---------------------------------------------------------------------------

struct SagaBegun {
  SagaId saga;
  std::uint32_t steps{};
};
// `recovered`: this service found the step on its disk at its start, and may have announced it before.
struct StepApplied {
  SagaId saga;
  std::uint32_t step{};  // from 0
  bool recovered{};
};
struct StepCompensated {
  SagaId saga;
  std::uint32_t step{};
  bool undone{};  // false: the step had not taken effect
  bool recovered{};
};
struct SagaEnded {
  SagaId saga;
  bool completed{};  // false: compensated
};
// The sagas that this orchestrator resumes at its start. Its other sagas count as ended.
struct OrchestratorRecovered {
  core::List<SagaBegun> open;
};
// The scenario expects isolation, which sagas do not promise: no saga sees a step that is later compensated.
struct IsolationExpected {};

}  // namespace facts
