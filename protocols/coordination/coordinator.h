// Coordinator of two-phase commit with presumed abort (Mohan, Lindsay & Obermarck, "Transaction Management in the R*
// Distributed Database Management System", §3).
//
// It keeps nothing durable itself. It leaves commands for the decision record in `to_record`, and acts when it sees
// their effect. So the same code runs over one node's journal and over a replicated log.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "protocols/coordination/commit_messages.h"
#include "protocols/coordination/decision_record.h"

namespace coordination::inline shipped {

struct CoordinatorTimer {
  bool operator==(const CoordinatorTimer&) const = default;
};

// A transaction's changes, by participant.
using Parts = core::Map<core::NodeId, core::List<Change>>;

// The outcome to report to a transaction's client.
struct Verdict {
  TransactionId id;
  core::RequestId request;
  std::optional<bool> committed;  // none: unavailable
  core::List<Change> values;
};

// Its `Config` has `retry` and `vote_timeout`.
struct Coordinator {
  enum class Phase : std::uint8_t { kVoting, kRecording, kCommitted, kForgetting };
  struct Transaction {
    core::RequestId request;
    Parts parts;
    Phase phase{};
    core::List<core::NodeId> awaited;  // for a vote, or an Ack
    core::List<Change> values;
    core::LocalTime begun{};
    bool overdue{};  // it was in this phase at the last timer already
  };

  core::Epoch wanted;  // the term in which this node may coordinate
  core::Epoch term;    // the term in which it coordinates; 0: none
  core::Epoch latest;  // the decision record's term, as last seen
  std::uint64_t number{};
  core::Map<TransactionId, Transaction> open;
  bool timer_armed{};
  // Outputs, which the node must process after each call.
  core::List<RecordCommand> to_record;
  core::List<Verdict> verdicts;

  bool in_office() const { return term != core::Epoch{} && term == wanted; }
  bool undecided() const {
    return std::ranges::any_of(open, [](const auto& entry) { return entry.second.phase <= Phase::kRecording; });
  }
  // A term is on disk or in the log before it is used, so no restart repeats an id.
  TransactionId NewId(core::NodeId self) { return {term, ++number, self}; }

  // Call it when this node has restarted or has been elected, or with 0 when it learns that it no longer leads.
  void Claim(core::Epoch claimed, auto& env) {
    if (std::exchange(wanted, claimed) == claimed || wanted <= latest) return;
    to_record.emplace_back(Lead{wanted});
    ArmTimer(env);
  }

  // Requires in_office().
  void Begin(const TransactionId& id, core::RequestId request, Parts parts, auto& env) {
    Transaction& transaction = open[id];
    transaction = {request, std::move(parts), Phase::kVoting, {}, {}, env.now(), false};
    transaction.awaited = ParticipantsOf(transaction);
    env.Announce(facts::TransactionBegun{id, request, transaction.awaited});
    Drive(id, transaction, env);
    ArmTimer(env);
  }

  void On(core::NodeId from, const Vote& m, auto& env) {
    const auto found = open.find(m.id);
    if (found == open.end() || found->second.phase != Phase::kVoting) return;
    Transaction& transaction = found->second;
    if (!StopAwaiting(from, transaction)) return;
    if (!m.yes) return Abort(found, facts::AbortReason::kVotedNo, env);
    transaction.values.insert(transaction.values.end(), m.values.begin(), m.values.end());
    if (!transaction.awaited.empty()) return;
    env.Announce(facts::VotesCollected{m.id});
    Enter(Phase::kRecording, m.id, transaction, env);
  }

  // R*, §3: a commit is forgotten only when no participant can ask about it any more.
  void On(core::NodeId from, const Ack& m, auto& env) {
    const auto found = open.find(m.id);
    if (found == open.end() || found->second.phase != Phase::kCommitted) return;
    if (StopAwaiting(from, found->second) && found->second.awaited.empty())
      Enter(Phase::kForgetting, m.id, found->second, env);
  }

  // A coordinator knows the outcomes of its own and all earlier terms, even after it is deposed.
  void On(core::NodeId from, const Inquiry& m, auto& env) {
    if (m.id.term > term) return;
    const auto found = open.find(m.id);
    if (found == open.end()) return env.Send(from, Decision{m.id, Outcome::kAbort});
    env.Send(from, Decision{m.id, found->second.phase >= Phase::kCommitted ? Outcome::kCommit : Outcome::kPending});
  }

  void On(CoordinatorTimer, auto& env) {
    timer_armed = false;
    if (wanted > latest) to_record.emplace_back(Lead{wanted});
    for (auto at = open.begin(); at != open.end();) {
      const auto here = at++;
      Transaction& transaction = here->second;
      if (transaction.phase == Phase::kVoting && env.now() - transaction.begun >= env.config().vote_timeout) {
        Abort(here, facts::AbortReason::kTimedOut, env);
      } else if (std::exchange(transaction.overdue, true)) {
        Drive(here->first, transaction, env);
      }
    }
    if (wanted > latest || !open.empty()) ArmTimer(env);
  }

  // Call it whenever the record may have changed.
  void Observe(const DecisionRecord& record, auto& env) {
    if (term != core::Epoch{} && record.term > term) Resign();
    latest = record.term;
    if (wanted > term && record.term == wanted) TakeOffice(record, env);
    for (auto at = open.begin(); at != open.end();) {
      const auto here = at++;
      const Phase phase = here->second.phase;
      if (phase == Phase::kForgetting && !record.committed.contains(here->first)) {
        open.erase(here);
      } else if (phase == Phase::kRecording && record.committed.contains(here->first)) {
        Committed(here->first, here->second, env);
      } else if (phase == Phase::kRecording && record.Supersedes(here->second.request)) {
        Abort(here, facts::AbortReason::kSuperseded, env);
      }
    }
  }

 private:
  using Place = core::Map<TransactionId, Transaction>::iterator;

  static core::List<core::NodeId> ParticipantsOf(const Transaction& transaction) {
    core::List<core::NodeId> participants;
    for (const auto& [participant, changes] : transaction.parts) participants.push_back(participant);
    return participants;
  }
  static bool StopAwaiting(core::NodeId participant, Transaction& transaction) {
    return core::EraseIf(transaction.awaited, [&](core::NodeId awaited) { return awaited == participant; }) > 0;
  }

  void Enter(Phase phase, const TransactionId& id, Transaction& transaction, auto& env) {
    transaction.phase = phase;
    transaction.overdue = false;
    Drive(id, transaction, env);
  }

  // Sends or resends the requests of the current phase.
  void Drive(const TransactionId& id, const Transaction& transaction, auto& env) {
    switch (transaction.phase) {
      case Phase::kVoting:
        for (const core::NodeId to : transaction.awaited)
          env.Send(to, Prepare{id, open.begin()->first, transaction.parts.at(to)});
        return;
      case Phase::kRecording:
        to_record.emplace_back(Commit{id, transaction.request, ParticipantsOf(transaction)});
        return;
      case Phase::kCommitted:
        for (const core::NodeId to : transaction.awaited) env.Send(to, Decision{id, Outcome::kCommit});
        return;
      case Phase::kForgetting:
        to_record.emplace_back(Forget{id});
        return;
    }
  }

  // The decision is durable, so the client is answered now, without waiting for the participants.
  void Committed(const TransactionId& id, Transaction& transaction, auto& env) {
    env.Announce(facts::CommitAnswered{id});
    verdicts.push_back({id, transaction.request, true, std::move(transaction.values)});
    transaction.awaited = ParticipantsOf(transaction);
    Enter(Phase::kCommitted, id, transaction, env);
  }

  // An abort is neither recorded nor resent: a participant that misses it sends an inquiry.
  void Abort(Place place, facts::AbortReason reason, auto& env) {
    const auto& [id, transaction] = *place;
    env.Announce(facts::TransactionAborted{id, reason});
    for (const auto& [to, changes] : transaction.parts) env.Send(to, Decision{id, Outcome::kAbort});
    const bool refused = reason == facts::AbortReason::kVotedNo;
    verdicts.push_back({id, transaction.request, refused ? std::optional(false) : std::nullopt, {}});
    open.erase(place);
  }

  // R*, §2.2: recovery resends every recorded commit. All other transactions of earlier terms have aborted.
  void TakeOffice(const DecisionRecord& record, auto& env) {
    term = wanted;
    number = 0;
    for (const auto& [id, commit] : record.committed) {
      env.Announce(facts::CommitRecorded{id, id.term});
      Transaction& transaction = open[id];
      transaction.awaited = commit.participants;
      Enter(Phase::kCommitted, id, transaction, env);
    }
    ArmTimer(env);
  }

  void Resign() {
    for (const auto& [id, transaction] : open) {
      if (transaction.phase <= Phase::kRecording) verdicts.push_back({id, transaction.request, std::nullopt, {}});
    }
    open.clear();
    term = {};
  }

  void ArmTimer(auto& env) {
    if (!std::exchange(timer_armed, true)) env.Arm(CoordinatorTimer{}, {env.config().retry, env.config().retry});
  }
};

}  // namespace coordination::inline shipped
