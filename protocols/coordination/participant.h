// Participant: a shard of a key-value store that takes part in two-phase commit.
//
// A yes vote and its locks are on disk before the vote is sent. From then on the participant may not decide alone: it
// inquires until it learns the outcome (Bernstein, Hadzilacos & Goodman, "Concurrency Control and Recovery in Database
// Systems", §7.4). A transaction that conflicts with a lock is refused immediately, so there are no deadlocks.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <utility>
#include <variant>

#include "protocols/coordination/commit_messages.h"
#include "protocols/coordination/settings.h"

namespace coordination::inline shipped {

// A participant's reaction to a silent coordinator. kCommit and kAbort break atomicity (XA's heuristic decisions).
enum class OnSilence : std::uint8_t { kWait, kCommit, kAbort };

struct Prepared {
  TransactionId id;
  core::List<Change> changes;
};
struct Finished {
  TransactionId id;
  bool committed{};
};
// `record` names a decision record: the coordinator's node, or n0 for a replicated one.
struct FloorRaised {
  core::NodeId record{};
  bool replicated{};
  TransactionId floor;
};
struct TermSeen {
  core::NodeId record{};
  core::Epoch term;
};

// The durable state of a participant.
struct Shard {
  using Record = std::variant<Prepared, Finished, FloorRaised, TermSeen>;
  // The fencing state for the coordinators of one decision record.
  struct Fence {
    core::Epoch term;     // the highest seen
    TransactionId floor;  // earlier transactions get no vote
  };

  core::Map<std::uint64_t, std::int64_t> values;  // an absent key has the value 0
  core::Map<TransactionId, core::List<Change>> prepared;
  core::Map<TransactionId, bool> tombstones;  // whether it committed
  core::Map<core::NodeId, Fence> fences;

  void Replay(const Prepared& record) { prepared.emplace(record.id, record.changes); }
  void Replay(const Finished& record) {
    tombstones.emplace(record.id, record.committed);
    const auto found = prepared.find(record.id);
    if (found == prepared.end()) return;
    for (const Change& change : found->second) {
      if (record.committed && change.amount != 0) values[change.key] += change.amount;
    }
    prepared.erase(found);
  }
  void Replay(const FloorRaised& record) {
    fences[record.record].floor = record.floor;
    for (auto at = tombstones.begin(); at != tombstones.end() && at->first < record.floor;)
      at = record.replicated || at->first.node == record.record ? tombstones.erase(at) : std::next(at);
  }
  void Replay(const TermSeen& record) { fences[record.record].term = record.term; }

  std::int64_t ValueOf(std::uint64_t key) const {
    const auto found = values.find(key);
    return found == values.end() ? 0 : found->second;
  }
  bool IsLocked(const core::List<Change>& changes) const {
    const auto writes = [](const core::List<Change>& all) {
      return std::ranges::any_of(all, [](const Change& one) { return one.amount != 0; });
    };
    for (const auto& [id, held] : prepared) {
      if (!writes(changes) && !writes(held)) continue;  // two audits would compare every key with every key
      for (const Change& change : changes) {
        if (std::ranges::any_of(held, [&](const Change& other) { return Conflict(change, other); })) return true;
      }
    }
    return false;
  }
};

struct InquiryTimer {
  bool operator==(const InquiryTimer&) const = default;
};

// Its `Config` has `retry`, `on_silence` and `Service()`, which has replicas if the decision record is replicated.
struct Participant {
  core::Map<TransactionId, std::uint32_t> silence;  // of each prepared transaction's coordinator, in periods of `retry`

  void Start(const Shard& shard, auto& env) {
    facts::ParticipantRecovered recovered;
    for (const auto& [id, changes] : shard.prepared) {
      recovered.prepared.push_back({id, changes});
      AwaitDecision(id, env);
    }
    for (const auto& [id, committed] : shard.tombstones) {
      if (committed) recovered.committed.push_back(id);
    }
    env.Announce(std::move(recovered));
  }

  // False: this shard has seen a later term, so the coordinator of `id` is deposed.
  static bool Obeys(const facts::UniqueId& id, Shard& shard, auto& env) {
    const core::NodeId record = RecordOf(id, env);
    const auto fence = shard.fences.find(record);
    const core::Epoch highest = fence == shard.fences.end() ? core::Epoch{} : fence->second.term;
    if (id.term > highest) Persist(TermSeen{record, id.term}, shard, env);
    if (id.term < highest) env.Announce(facts::TermRefused{id});
    return id.term >= highest;
  }

  // `willing`: the changes satisfy the store's own constraints.
  void On(core::NodeId from, const Prepare& m, bool willing, Shard& shard, auto& env) {
    if (!shard.prepared.contains(m.id)) {
      if (!Obeys(m.id, shard, env) || IsOver(m.id, shard, env)) return env.Send(from, Vote{m.id, false, {}});
      const core::NodeId record = RecordOf(m.id, env);
      if (m.oldest > shard.fences[record].floor) Persist(FloorRaised{record, IsReplicated(env), m.oldest}, shard, env);
      if (!willing || shard.IsLocked(m.changes)) {
        Finish(m.id, false, shard, env);
        return env.Send(from, Vote{m.id, false, {}});
      }
      Persist(Prepared{m.id, m.changes}, shard, env);
      env.Announce(facts::TransactionPrepared{m.id, m.changes});
      AwaitDecision(m.id, env);
    }
    Vote vote{m.id, true, {}};
    for (const Change& change : m.changes) {
      if (change.amount == 0) vote.values.push_back({change.key, shard.ValueOf(change.key)});
    }
    env.Send(from, std::move(vote));
  }

  void On(core::NodeId from, const Decision& m, Shard& shard, auto& env) {
    const bool prepared = shard.prepared.contains(m.id);
    switch (m.outcome) {
      case Outcome::kPending:
        if (prepared) silence[m.id] = 1;
        return;
      case Outcome::kCommit:  // if it is not prepared here, it has already committed (R*, §2.2)
        if (prepared) Finish(m.id, true, shard, env);
        return env.Send(from, Ack{m.id});
      case Outcome::kAbort:  // it may have overtaken its Prepare, which the tombstone then refuses
        if (prepared || !IsOver(m.id, shard, env)) Finish(m.id, false, shard, env);
        return;
    }
  }

  // Waits one period for the decision, then inquires. After another period without an answer, it is blocked.
  void On(InquiryTimer, Shard& shard, auto& env) {
    constexpr std::uint32_t kAsk = 2, kBlocked = 3;
    core::List<TransactionId> blocked;
    for (auto& [id, periods] : silence) {
      if (++periods >= kAsk) Inquire(id, env);
      if (periods == kBlocked) blocked.push_back(id);
    }
    for (const TransactionId& id : blocked) {
      env.Announce(facts::ParticipantBlocked{id});
      const OnSilence reaction = env.config().on_silence;
      if (reaction != OnSilence::kWait) Finish(id, reaction == OnSilence::kCommit, shard, env);
    }
    if (!silence.empty()) env.Arm(InquiryTimer{}, {env.config().retry, env.config().retry});
  }

 private:
  static bool IsReplicated(auto& env) { return env.config().Service().replicas > 0; }
  static core::NodeId RecordOf(const TransactionId& id, auto& env) {
    return IsReplicated(env) ? core::NodeId{} : id.node;
  }
  static bool IsOver(const TransactionId& id, const Shard& shard, auto& env) {
    const auto fence = shard.fences.find(RecordOf(id, env));
    return shard.tombstones.contains(id) || (fence != shard.fences.end() && id < fence->second.floor);
  }
  template <class Record>
  static void Persist(Record record, Shard& shard, auto& env) {
    shard.Replay(record);
    env.Write(std::move(record));
  }

  void AwaitDecision(const TransactionId& id, auto& env) {
    if (silence.empty()) {
      env.Arm(InquiryTimer{}, {env.config().retry, env.config().retry});
      env.Announce(facts::InDoubt{true});
    }
    silence.emplace(id, 0);
  }

  void Finish(const TransactionId& id, bool committed, Shard& shard, auto& env) {
    Persist(Finished{id, committed}, shard, env);
    env.Announce(facts::TransactionFinished{id, committed});
    if (silence.erase(id) > 0 && silence.empty()) env.Announce(facts::InDoubt{false});
  }

  // With a replicated record, any replica may be the coordinator by now.
  static void Inquire(const TransactionId& id, auto& env) {
    const std::uint32_t replicas = env.config().Service().replicas;
    if (replicas == 0) env.Send(id.node, Inquiry{id});
    for (std::uint32_t replica = 0; replica < replicas; ++replica) env.Send(core::NodeId{replica}, Inquiry{id});
  }
};

}  // namespace coordination::inline shipped
