// Span batches: `batch_collectors` under a `traces` block, where a trace is its spans and not only an id.
//
// 1. The spans of a trace reach different collectors. Each collector passes its exports on to the leader.
// 2. The leader assigns them to all collectors as a batch. Each finds the batch's traces and arrives at its barrier.
// 3. One transaction finalises these traces. A collector writes their spans before it votes, and stores them on commit.
// 4. The collector that received an export acknowledges it only now. After any failure, the exporter retries.
//
// Not promised: that one batch holds a whole trace. OTLP has no end marker, so a later batch amends the trace, again on
// all collectors or on none.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <type_traits>
#include <utility>
#include <variant>

#include "protocols/coordination/coordinator.h"
#include "protocols/coordination/participant.h"
#include "protocols/coordination/party.h"
#include "protocols/machines/span_store.h"

namespace coordination::inline shipped::span_batches {

using machines::SpanStore;

// One export, on its way to the leader.
struct Submit {
  core::RequestId id;
  NodeId receiver{};  // the collector that owes the exporter an answer
  SpanStore::Command spans;
  bool by_replica{};  // forwarded by a replica, so it is not forwarded again
};
// To the receiver of an export that may not be finalised.
struct Unavailable {
  core::RequestId id;
};
struct Assign {
  facts::BatchId batch;  // also the id of its transaction
  core::List<Submit> exports;
};
// Spans are large, so the leader resends a batch only until it gets this answer.
struct Assigned {
  facts::BatchId batch;
};

struct AssignTimer {
  bool operator==(const AssignTimer&) const = default;
};

struct Staged {
  Assign assign;
};

struct Durable {
  core::Epoch life;
  Shard shard;    // a trace's value is the number of committed batches with spans of it
  Assign staged;  // the last batch that this collector was ready to vote for, until it commits
  core::List<SpanStore::Command> finalised;

  void Replay(const Booted& record) { life = record.life; }
  void Replay(const Staged& record) { staged = record.assign; }
  void Replay(const core::AlternativeOf<Shard::Record> auto& written) {
    shard.Replay(written);
    FinaliseIfCommitted();
  }

  // Returns the exports that became final. The shard's commit record implies this step, so no crash separates the two.
  core::List<Submit> FinaliseIfCommitted() {
    const auto outcome = shard.tombstones.find(staged.batch);
    if (outcome == shard.tombstones.end() || !outcome->second) return {};
    for (const Submit& submit : staged.exports) finalised.push_back(submit.spans);
    return std::exchange(staged, {}).exports;
  }
};

// The keys of a batch's traces, sorted. Two traces with the same key only share a lock.
inline core::Set<std::uint64_t> TracesOf(const Assign& assign) {
  core::Set<std::uint64_t> traces;
  for (const Submit& submit : assign.exports) {
    for (const auto& span : submit.spans.spans()) {
      if (span.valid) traces.insert(span.trace.low);
    }
  }
  return traces;
}

template <class Settings>
struct Recipe {
  using Config = Settings;
  using Message = core::JoinVariants<CommitMessage, std::variant<Submit, Unavailable, Assign, Assigned>>;
  using Record = core::JoinVariants<Shard::Record, std::variant<Booted, Staged>>;
  using Fact = core::JoinVariants<
      CommitFact, PartyFact, SpanStore::Fact,
      std::variant<facts::EpochEntered, facts::LeaderElected, facts::BatchAccepted, facts::TraceProcessed>>;
  struct Request {
    SpanStore::Command command;
  };
  struct Reply {
    std::optional<SpanStore::Result> result;  // none: unavailable
  };
  using Timer = std::variant<CoordinatorTimer, InquiryTimer, RenewTimer, GiveUpTimer, WorkTimer, AssignTimer>;

  // The batch that the leader has assigned, kept until its transaction is decided.
  struct Running {
    Assign assign;
    core::Set<NodeId> assigned;
  };

  Durable durable;
  // Leader only.
  Coordinator coordinator;
  core::List<Submit> submitted;
  std::optional<Running> running;
  std::uint32_t transactions{};  // begun since this node started
  // Every collector.
  std::optional<NodeId> leader;
  Assign latest;
  bool processed{};
  Party party;
  Participant participant;
  SpanStore store;  // has the spans of durable.finalised

  void Start(auto& env) {
    Persist(Booted{durable.life + 1}, env);
    participant.Start(durable.shard, env);
    for (const SpanStore::Command& spans : durable.finalised) Store(spans, env);
  }

  // --- the leader ------------------------------------------------------------------

  void On(core::RequestId id, const Request& request, auto& env) {
    On(env.self(), Submit{id, env.self(), request.command}, env);
  }
  void On(NodeId, const Submit& m, auto& env) {
    const Nodes replicas{0, env.config().Service().replicas};
    if (coordinator.in_office()) {
      core::EraseIf(submitted, [&](const Submit& other) {
        return other.id.client == m.id.client && other.id.sequence <= m.id.sequence;
      });
      submitted.push_back(m);
      CarryOut(env);
    } else if (!replicas.Contains(env.self())) {
      env.Send(replicas[core::Number(m.id.client) + m.id.sequence], m);
    } else if (leader && *leader != env.self() && !m.by_replica) {
      env.Send(*leader, Submit{m.id, m.receiver, m.spans, true});
    } else {
      env.Send(m.receiver, Unavailable{m.id});
    }
  }

  void OnService(const Service& service, auto& env) {
    leader = service.leader;
    coordinator.Claim(service.leads, env);
    coordinator.Observe(service.tables().decisions, env);
    CarryOut(env);
  }

  void On(AssignTimer, auto& env) {
    if (!running) return;
    for (std::uint32_t node = 0; node < env.config().nodes; ++node) {
      if (!running->assigned.contains(NodeId{node})) env.Send(NodeId{node}, running->assign);
    }
    const core::Duration retry = party.session.Retry(env.config());
    env.Arm(AssignTimer{}, {retry, retry});
  }
  void On(NodeId from, const Assigned& m, auto& /*env*/) {
    if (IsRunning(m.batch)) running->assigned.insert(from);
  }

  template <core::AlternativeOf<ToCoordinator> M>
  void On(NodeId from, const M& m, auto& env) {
    coordinator.On(from, m, env);
    CarryOut(env);
  }
  void On(CoordinatorTimer timer, auto& env) {
    coordinator.On(timer, env);
    CarryOut(env);
  }

  // --- every collector ---------------------------------------------------------------

  void On(NodeId from, const Assign& m, auto& env) {
    if (!Participant::Obeys(m.batch, durable.shard, env)) return;
    env.Send(from, Assigned{m.batch});
    if (m.batch <= latest.batch) return;
    latest = m;
    processed = false;
    party.Abandon(env);
    env.Announce(facts::BatchAccepted{m.batch});
    env.Arm(WorkTimer{}, env.config().work);
  }

  void On(WorkTimer, auto& env) {
    processed = true;
    for (const std::uint64_t trace : TracesOf(latest)) env.Announce(facts::TraceProcessed{latest.batch, trace});
    party.Await(durable.life, {latest.batch, env.config().nodes}, env);
  }

  void On(NodeId from, const SessionStatus& m, auto& env) {
    const Party::News news = party.Hear(from, m, env);
    if (news < Party::News::kPassed || !IsRunning(latest.batch)) return;
    news == Party::News::kPassed ? BeginTransaction(env) : AbandonBatch(env);
    CarryOut(env);
  }
  void On(RenewTimer timer, auto& env) { party.session.On(timer, env); }
  void On(GiveUpTimer timer, auto& env) { party.On(timer, env); }

  // A yes vote promises a commit even after a crash, so the spans go to disk first (Bernstein, Hadzilacos & Goodman,
  // "Concurrency Control and Recovery in Database Systems", §7.4). They must not replace those of a batch in doubt.
  void On(NodeId from, const Prepare& m, auto& env) {
    const bool is_new = processed && m.id == latest.batch && !durable.shard.tombstones.contains(m.id);
    const bool ready = is_new && durable.shard.prepared.empty();
    if (ready) Persist(Staged{latest}, env);
    participant.On(from, m, ready, durable.shard, env);
  }
  void On(NodeId from, const Decision& m, auto& env) {
    participant.On(from, m, durable.shard, env);
    StoreIfCommitted(env);
  }
  void On(InquiryTimer timer, auto& env) {
    participant.On(timer, durable.shard, env);
    StoreIfCommitted(env);
  }
  void On(NodeId, const Unavailable& m, auto& env) { env.Reply(m.id, Reply{}); }

  template <class M, class F>
  static void ForEachCommand([[maybe_unused]] const M& m, [[maybe_unused]] F&& f) {
    if constexpr (std::is_same_v<M, Submit>) f(m.spans);
    if constexpr (std::is_same_v<M, Assign>) {
      for (const Submit& submit : m.exports) f(submit.spans);
    }
  }

 private:
  bool IsRunning(const facts::BatchId& batch) const { return running && running->assign.batch == batch; }

  void Persist(auto record, auto& env) {
    durable.Replay(record);
    env.Write(std::move(record));
  }

  SpanStore::Result Store(const SpanStore::Command& spans, auto& env) {
    return store.Apply(spans, [&](const auto& fact) { env.Announce(fact); });
  }
  void StoreIfCommitted(auto& env) {
    for (const Submit& submit : durable.FinaliseIfCommitted()) {
      Reply reply{Store(submit.spans, env)};
      if (submit.receiver == env.self()) env.Reply(submit.id, std::move(reply));
    }
  }

  // The leader is the transaction's client. The decision record needs its sequence numbers to rise across restarts.
  void BeginTransaction(auto& env) {
    const core::RequestId request{core::ClientId{core::Number(env.self())},
                                  (durable.life.value << 32) + ++transactions};
    core::List<Change> changes;
    for (const std::uint64_t trace : TracesOf(latest)) changes.push_back({trace, 1});
    Parts parts;
    for (std::uint32_t node = 0; node < env.config().nodes; ++node) parts[NodeId{node}] = changes;
    coordinator.Begin(latest.batch, request, std::move(parts), env);
  }

  static void Refuse(core::List<Submit>& exports, auto& env) {
    for (const Submit& submit : exports) env.Send(submit.receiver, Unavailable{submit.id});
    exports.clear();
  }
  void AbandonBatch(auto& env) {
    Refuse(running->assign.exports, env);
    running.reset();
  }

  [[gnu::noinline]] void CarryOut(auto& env) {
    for (const RecordCommand& command : coordinator.to_record)
      env.Send(env.self(), Propose{core::Widen<Tables::Command>(command)});
    coordinator.to_record.clear();
    for (const Verdict& verdict : coordinator.verdicts) {
      if (IsRunning(verdict.id)) verdict.committed.value_or(false) ? running.reset() : AbandonBatch(env);
    }
    coordinator.verdicts.clear();
    if (running && running->assign.batch.term != coordinator.term) AbandonBatch(env);
    if (!coordinator.in_office()) return Refuse(submitted, env);
    if (running || submitted.empty()) return;
    running = Running{{coordinator.NewId(env.self()), std::exchange(submitted, {})}, {}};
    On(AssignTimer{}, env);
  }
};

}  // namespace coordination::inline shipped::span_batches
