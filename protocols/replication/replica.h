// Replica: a state machine with its clients' sessions, and the index up to which the log has been applied (Schneider,
// "Implementing Fault-Tolerant Services Using the State Machine Approach", 1990).
//
// All replicas execute the same proposals in the same order, so all have the same state after the same entry.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <type_traits>
#include <utility>
#include <variant>

#include "protocols/core/check.h"
#include "protocols/core/facts.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/likely.h"
#include "protocols/core/membership.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"
#include "protocols/core/variants.h"
#include "protocols/machines/machine.h"
#include "protocols/machines/sessions.h"
#include "protocols/replication/client.h"
#include "protocols/replication/resends.h"
#include "protocols/replication/snapshot.h"
#include "protocols/replication/snapshot_sender.h"

namespace replication::inline shipped {

// --- the content of a log entry ---------------------------------------------------

struct Nothing {};      // a no-op: a new leader's first entry, or the filler of a gap
struct OpenSession {};  // for the client that asked; see machines::Sessions

template <machines::Machine M>
struct Proposal {
  RequestId request;  // the default: no client waits for it
  Index session;      // the session that the command belongs to
  std::variant<Nothing, typename M::Command, OpenSession, core::Membership> content;

  const typename M::Command* command() const { return std::get_if<1>(&content); }
  const core::Membership* membership() const { return std::get_if<3>(&content); }
};

namespace internal {
// Flattened, since it is called twice for each entry on each node.
template <class Content>
[[gnu::flatten, gnu::noinline]] core::Fingerprint Unfinished(const Content& content) {
  core::Fingerprint fingerprint;
  core::Visit(
      [&](const auto& alternative) {  // like Absorb, but here the index is a constant
        fingerprint.Mix(content.index());
        core::Absorb(fingerprint, alternative);
      },
      content);
  return fingerprint;
}
}  // namespace internal

// Covers the request and the session too. Two clients' proposals may have the same content, such as OpenSession, and
// still change the sessions differently. The result is only compared for equality, so the final mixing step is skipped.
template <machines::Machine M>
[[gnu::always_inline]] inline core::Fingerprint FingerprintOf(const Proposal<M>& proposal) {
  const auto with_origin = [&proposal](core::Fingerprint fingerprint) __attribute__((always_inline)) {
    if (proposal.request == RequestId{} && proposal.session == Index{}) return fingerprint;
    fingerprint.Mix(core::Number(proposal.request.client));
    fingerprint.Mix(proposal.request.sequence);
    fingerprint.Mix(proposal.session.value);
    return fingerprint;
  };
  if constexpr (sizeof(typename M::Command) <= 2 * sizeof(std::uint64_t)) {  // hashing it costs less than a call
    if (const auto* command = proposal.command(); core::Usually(command != nullptr)) {
      core::Fingerprint fingerprint;
      fingerprint.Mix(proposal.content.index());
      core::Absorb(fingerprint, *command);
      return with_origin(fingerprint);
    }
  }
  const auto [high, low] = internal::Unfinished(proposal.content);
  return with_origin({high, low});  // as two numbers, they stay in registers
}

// The proposal for a client's command. If the command needs a session and has none, the proposal opens one instead.
template <machines::Machine M>
Proposal<M> ProposalFor(RequestId id, const Request<M>& request, std::uint32_t sessions) {
  if constexpr (!machines::Idempotent<M>) {
    if (sessions > 0 && request.session == Index{}) return {id, {}, OpenSession{}};
  }
  return {id, request.session, request.command};
}

// Calls `f(command)` for each command in a message, for the invariants that check causality.
template <machines::Machine M, class F>
void ForEachCommand(const Proposal<M>& proposal, F&& f) {
  if (const auto* command = proposal.command()) f(*command);
}
template <machines::Divisible M, class F>
void ForEachCommand(const Chunk<M>& chunk, F&& f) {
  if constexpr (std::is_same_v<typename M::Part, typename M::Command>) {
    for (const auto& piece : chunk.pieces) {
      if (const auto* command = std::get_if<0>(&piece)) f(*command);
    }
  }
}

// --- the replica ----------------------------------------------------------------------

// The facts that a replica announces.
template <machines::Machine M>
using Facts = core::JoinVariants<
    std::variant<facts::EntryApplied, facts::RequestAcknowledged, facts::SnapshotTaken, facts::SnapshotRestored>,
    std::conditional_t<machines::Idempotent<M>, std::variant<>, std::variant<facts::CommandExecuted>>,
    typename M::Fact>;

template <machines::Divisible M>
struct Replica {
  Index applied;
  M machine;
  machines::Sessions<M> sessions;
  core::List<RequestId> waiting;    // requests that this node has received and must answer
  SnapshotSender<M> transfers{};    // of our state to other replicas
  core::Replacement replacement{};  // the default: the node has its first disk

  // Executes the next entry, and answers its client if it waits at this node.
  template <class Env>
  void Apply(const Proposal<M>& proposal, Epoch epoch, Env& env) {
    Apply(proposal, epoch, FingerprintOf(proposal), env);
  }
  // For callers that already have the proposal's fingerprint.
  template <class Env>
  void Apply(const Proposal<M>& proposal, Epoch epoch, const core::Fingerprint& content, Env& env) {
    ++applied;
    env.Announce(facts::EntryApplied{applied, epoch, content});
    if (const auto* command = proposal.command()) return Execute(proposal, *command, env);
    if (std::holds_alternative<OpenSession>(proposal.content)) {
      sessions.Open(proposal.request.client, applied, env.config().sessions.value_or(0));
      if (StopWaiting(proposal.request)) env.Reply(proposal.request, Reply<M>{std::nullopt, {}, applied});
    } else if (proposal.membership() != nullptr && StopWaiting(proposal.request)) {
      env.Reply(proposal.request, Reply<M>{typename M::Result{}, applied, {}});
    }
  }

  // Whether the command is read-only, so that the machine can answer it from its state.
  bool IsRead([[maybe_unused]] const typename M::Command& command) const {
    if constexpr (machines::Readable<M>) return machine.Read(command).has_value();
    return false;
  }
  Reply<M> Read([[maybe_unused]] const typename M::Command& command) const {
    if constexpr (machines::Readable<M>) return {machine.Read(command), applied, {}};
    return {};
  }

  // A snapshot of the state after the last applied entry, whose epoch is `epoch`.
  Snapshot<M> Take(Epoch epoch, core::Membership membership) const {
    Snapshot<M> snapshot{applied, epoch, std::move(membership), {}};
    machine.ForEachPart([&](const typename M::Part& part) {
      snapshot.pieces.push_back(typename Snapshot<M>::Piece(std::in_place_index<0>, part));
    });
    sessions.ForEachPart([&](const typename machines::Sessions<M>::Part& part) {
      snapshot.pieces.push_back(typename Snapshot<M>::Piece(std::in_place_index<1>, part));
    });
    return snapshot;
  }

  // Replaces the state with the snapshot's.
  template <class Env>
  void Restore(const Snapshot<M>& snapshot, Env& env) {
    applied = snapshot.index;
    const auto announce = [&env](auto fact) { env.Announce(std::move(fact)); };
    machine.Clear(announce);
    sessions = {};
    for (const auto& piece : snapshot.pieces) {
      if (const auto* part = std::get_if<0>(&piece)) {
        machine.Add(*part, announce);
      } else {
        sessions.Add(std::get<1>(piece));
      }
    }
    // The fingerprint is of the restored state, not of the received snapshot.
    env.Announce(facts::SnapshotRestored{applied, snapshot.epoch,
                                         core::FingerprintOf(Take(snapshot.epoch, snapshot.membership))});
  }

  // A client's new request replaces its previous one, which it has abandoned. So lost requests do not pile up.
  void Wait(RequestId request) {
    for (RequestId& other : waiting) {
      if (other.client == request.client) {
        if (request.sequence > other.sequence) other = request;  // otherwise a late copy of an older request
        return;
      }
    }
    waiting.push_back(request);
  }
  bool StopWaiting(RequestId request) {
    const auto found = std::ranges::find(waiting, request);
    if (found == waiting.end()) return false;
    waiting.erase(found);
    return true;
  }
  // Replies "unavailable" to all waiting requests: each may be lost, or may still take effect.
  template <class Env>
  void GiveUpWaiting(Env& env) {
    for (const RequestId request : waiting) env.Reply(request, Reply<M>{});
    waiting.clear();
  }

 private:
  template <class Env>
  void Execute(const Proposal<M>& proposal, const typename M::Command& command, Env& env) {
    const machines::Outcome<M> outcome =
        sessions.Apply(proposal.request, proposal.session, env.config().sessions.value_or(0), applied, command, machine,
                       [&env](auto fact) { env.Announce(std::move(fact)); });
    if constexpr (!machines::Idempotent<M>) {
      if (outcome.fresh) env.Announce(facts::CommandExecuted{proposal.request, applied});
    }
    if (!StopWaiting(proposal.request)) return;
    if (outcome.over) return env.Reply(proposal.request, Reply<M>{std::nullopt, {}, Index{}});
    if (outcome.done == nullptr) return;
    // A duplicate is acknowledged with the index at which the command took effect.
    env.Announce(facts::RequestAcknowledged{proposal.request, outcome.done->index});
    env.Reply(proposal.request, Reply<M>{outcome.done->result, outcome.done->index, {}});
  }
};

}  // namespace replication::inline shipped
