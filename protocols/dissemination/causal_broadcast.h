// Causal broadcast (Birman, Schiper & Stephenson, "Lightweight causal and atomic group multicast", 1991, §5, here
// "BSS91"): every node answers locally and broadcasts its writes. No node executes an update before all updates that
// its writer had executed earlier.
//
// Packets get lost and writers crash in mid-broadcast. So a node keeps each executed update until it knows that all
// nodes have executed it, and supplies it to any node that lacks it. A node that sees a gap requests the missing
// updates immediately. Other losses are found by periodic exchanges of progress.
//
// Concurrent updates of one subject are resolved as in convergence/store.h, so replicas also converge (causal+
// consistency; Lloyd et al., "Don't settle for eventual", 2011, §3).
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string_view>
#include <utility>
#include <variant>

#include "protocols/clocks/vector_clock.h"
#include "protocols/clocks/version_vector.h"
#include "protocols/convergence/causal_delivery.h"
#include "protocols/convergence/node_map.h"
#include "protocols/convergence/peer_shuffle.h"
#include "protocols/convergence/replica.h"
#include "protocols/convergence/stability.h"
#include "protocols/convergence/state_transfer.h"
#include "protocols/core/env.h"
#include "protocols/core/needs.h"
#include "protocols/core/pool.h"
#include "protocols/machines/key_value.h"
#include "protocols/machines/machine.h"
#include "protocols/replication/client.h"

namespace causal_broadcast::inline shipped {

using clocks::Dot;
using clocks::VectorClock;
using core::NodeId;
using core::RequestId;

inline constexpr std::string_view kSummary =
    "causal broadcast: every node answers locally, and effects never overtake their causes";

// Which events increment a node's own entry of its vector clock.
enum class Ticks : std::uint8_t { kBroadcasts, kDeliveries };

struct Config {
  std::uint32_t nodes = 5;
  core::Between pause{std::chrono::milliseconds(50), std::chrono::milliseconds(100)};
  std::uint32_t max_batch = 64;
  std::uint32_t max_pending = 1'000;
  std::uint32_t acks = 1;
  core::Duration max_offset = std::chrono::milliseconds(500);
  std::uint32_t checkpoint_every = 1'000;
  convergence::Conflicts conflicts = convergence::Conflicts::kLastWriter;
  Ticks ticks = Ticks::kBroadcasts;

  template <class F>
  static void ForEachParameter(F&& f) {
    f("pause", &Config::pause, "interval between progress exchanges, each with the next peer");
    f("max_batch", &Config::max_batch, "maximum number of updates in one repair message");
    f("max_pending", &Config::max_pending,
      "maximum number of updates that wait for their causes; others are dropped and requested again");
    convergence::ForEachReplicaParameter<Config>(f);
    f("ticks", &Config::ticks, "the events that a node's own clock entry counts; deliveries is a known mistake");
  }

  [[nodiscard]] core::Needs Needs() const {
    core::Needs needs;
    needs.every_member_serves = true;
    needs.minority_serves = convergence::AcksOf(*this) == 1;
    needs.write_quorum.nodes = convergence::AcksOf(*this);
    needs.exchanges_updates = needs.reads_own_copy = needs.is_prompt = true;
    return needs;
  }
  std::uint32_t Electorate() const { return convergence::ElectorateOf(*this); }
  core::Duration RecoveryTimeout() const { return pause.max * (2 * nodes + 4); }

  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    const auto least = std::chrono::floor<std::chrono::milliseconds>(round_trip) + std::chrono::milliseconds(10);
    pause.min = least * static_cast<std::int64_t>(1 + draw(4));
    pause.max = pause.min * static_cast<std::int64_t>(1 + draw(3));
    max_batch = std::uint32_t{1} << draw(8);
    max_pending = std::uint32_t{1} << draw(11);
    convergence::RandomizeReplica(*this, draw);
  }
};

template <machines::Convergent Machine>
struct NodeOf {
  using Config = causal_broadcast::Config;
  using Env = core::Env<NodeOf>;
  using Update = convergence::Update<Machine>;
  using Replica = convergence::Replica<Machine>;
  using Clients = replication::Clients<Machine>;
  using Request = replication::Request<Machine>;
  using Reply = replication::Reply<Machine>;

  using Data = convergence::Data<Machine>;
  // The sender's progress.
  struct Delivered {
    VectorClock delivered;
  };
  // Requests the updates after `delivered`.
  struct Ask {
    VectorClock delivered;
  };
  // The last batch of the answer to Ask, and the sender's progress.
  struct Missing {
    core::List<Data> data;
    VectorClock delivered;
  };
  // Further updates that the receiver lacks.
  struct Rest {
    core::List<Data> data;
  };
  using Message = std::variant<Data, Delivered, Ask, Missing, Rest>;

  // An update from a client of this node.
  struct Written {
    convergence::Write<Machine> write;
    VectorClock causes;
  };
  // An update from another node, executed here.
  struct Executed {
    Data data;
  };
  // All nodes have executed the updates in `everywhere`.
  struct Stable {
    VectorClock everywhere;
  };
  struct Checkpoint {
    static constexpr bool kCheckpoint = true;
    convergence::Durable<Machine> durable;
    convergence::DataByDot<Machine> kept;
  };
  using Record = std::variant<Written, Executed, Stable, Checkpoint>;

  using Fact =
      core::JoinVariants<convergence::Facts<Machine>, std::variant<facts::UpdateDelivered, facts::DeliveryRecovered>,
                         convergence::RangeFacts<Machine>>;
  enum class Timer : std::uint8_t { kTell };

  // Durable, and changed only by Replay: `local.durable` and `kept`.
  Replica local;
  convergence::DataByDot<Machine> kept;  // executed here, and not yet known to be stable
  // Volatile.
  convergence::DataByDot<Machine> pending;    // arrived before their causes
  convergence::NodeMap<VectorClock> reached;  // the progress that each peer has reported
  convergence::PeerShuffle turn;
  convergence::OpenFetches inquiries;
  std::uint32_t records{};  // since the last checkpoint
  convergence::Stability stability{};
  convergence::TransferBackoff transfers{};

  const Replica& replica() const { return local; }

  void Start(Env& env) {
    Recover(env);
    env.Arm(Timer::kTell, env.config().pause);
  }
  void OnReplaced(const core::Replacement& replacement) { local.OnReplaced(replacement); }

  void Replay(const Written& record) {
    local.durable.Take(record.write);
    kept.emplace(record.write.update.dot, Data{record.write.update, record.causes});
  }
  void Replay(const Executed& record) {
    local.durable.store.Take(record.data.update);
    kept.emplace(record.data.update.dot, record.data);
  }
  void Replay(const Stable& record) {
    core::EraseIf(kept, [&](const auto& item) { return convergence::IsIn(item.first, record.everywhere); });
  }
  void Replay(const Checkpoint& record) {
    local.durable = record.durable;
    kept = record.kept;
  }

  // The durable fields, for the check that recovery restores them.
  core::Fingerprint DurableFingerprint() const {
    core::Fingerprint fingerprint;
    core::Absorb(fingerprint, local.durable);
    core::Absorb(fingerprint, kept);
    return fingerprint.Finished();
  }

  // --- broadcast (BSS91, §5.1) -----------------------------------------------------------------

  // The writer delivers its own update immediately.
  void On(RequestId id, const Request& request, Env& env) {
    if (local.Answers(id, request, env)) return;
    const VectorClock causes = Causes(env);
    const convergence::Write<Machine> write = local.Execute(id, request, env);
    env.Announce(facts::UpdateDelivered{{write.update.dot.node, write.update.dot.number}});
    Persist(Written{write, causes}, env);
    convergence::ForEachOther(env, [&](NodeId other) { env.Send(other, Data{write.update, causes}); });
    local.Wait(write, env);
    CheckpointIfDue(env);
  }

  void On(NodeId from, const Data& m, Env& env) {
    Take(from, m, env);
    Deliver(env);
    if (pending.count(m.update.dot) > 0) AskForCauses(from, env);
    // The writer may be counting acknowledgements.
    if (from == core::NodeOfWriter(m.update.dot.node) && convergence::AcksOf(env.config()) > 1) {
      env.Send(from, Delivered{Progress()});
    }
  }
  void On(NodeId from, const Delivered& m, Env& env) {
    inquiries.Answered(from);
    Hear(from, m.delivered, env);
    AskForStateIfBehind(from, m.delivered, env);
  }

  // --- repair of losses ---------------------------------------------------------------------------

  void On(Timer, Env& env) {
    env.Arm(Timer::kTell, env.config().pause);
    inquiries.OnTimer();
    transfers.OnTimer();
    if (!env.FaultPoint("stable updates are kept"_name)) DropStable(env);
    if (env.config().nodes > 1) AskFor(turn.Next(env), env);
    for (const auto& client : local.waiting) AskToKeep(client, env);
  }

  void On(NodeId from, const Ask& m, Env& env) {
    if (convergence::IsMarked(m.delivered)) return SendStateIfNeeded(from, convergence::Unmarked(m.delivered), env);
    Hear(from, m.delivered, env);
    core::List<Data> missing =
        convergence::LastWithin(inquiries.budgets[from], from, kept, Progress(), m.delivered, env.config().max_batch,
                                [&](core::List<Data> data) { env.Send(from, Rest{std::move(data)}); });
    if (missing.empty() && Progress().Covers(m.delivered)) return env.Send(from, Delivered{Progress()});
    env.Send(from, Missing{std::move(missing), Progress()});
  }

  void On(NodeId from, const Missing& m, Env& env) {
    if (convergence::IsMarked(m.delivered)) return TakeState(m, env);
    inquiries.Answered(from);
    TakeAll(from, m.data, env);
    if (m.data.empty()) AskForStateIfBehind(from, m.delivered, env);
    Hear(from, m.delivered, env);
    core::List<Data> missing =
        convergence::Within(inquiries.budgets[from], from, kept, Progress(), m.delivered, env.config().max_batch);
    if (!missing.empty()) env.Send(from, Rest{std::move(missing)});
  }
  void On(NodeId from, const Rest& m, Env& env) { TakeAll(from, m.data, env); }

  // --- commands in messages --------------------------------------------------------------------

  // Calls `f` for each command in a message between nodes.
  template <class M, class F>
  static void ForEachCommand(const M& message, F&& f) {
    if constexpr (requires { message.data; }) {
      for (const Data& data : message.data) f(data.update.command);
    } else if constexpr (requires { message.update; }) {
      f(message.update.command);
    }
  }

 private:
  void Recover(Env& env) {
    for (const auto& count : Progress().counts) {
      env.Announce(facts::DeliveryRecovered{count.process, count.events});
    }
    local.Recover(env);
  }

  // A peer that is ahead and sends nothing may have dropped updates that our old disk had confirmed.
  void AskForStateIfBehind(NodeId whom, const VectorClock& theirs, Env& env) {
    if (local.new_disks == 0) return;
    if (Progress().Covers(theirs)) return transfers.Answered();
    if (transfers.MayAsk()) env.Send(whom, Ask{convergence::Marked(Progress())});
  }
  // Sends the live updates, with a mark in place of their causes, and then the kept ones. The receiver must keep those
  // too, since it may become their last holder.
  void SendStateIfNeeded(NodeId to, const VectorClock& theirs, Env& env) {
    const auto lacks_dropped = [&](const auto& count) {
      const Dot next{count.process, theirs[count.process] + 1};
      return next.number <= count.events && kept.count(next) == 0;
    };
    if (std::ranges::none_of(Progress().counts, lacks_dropped)) return;
    Missing whole{{}, convergence::Marked(Progress())};
    for (const auto& [dot, update] : local.store().standing) whole.data.push_back({update, convergence::Marked()});
    for (const auto& [dot, data] : kept) whole.data.push_back(data);
    env.Send(to, std::move(whole));
  }
  // Both states contain the causes of all their updates, and so does their union.
  void TakeState(const Missing& whole, Env& env) {
    transfers.Answered();
    const VectorClock progress = convergence::Unmarked(whole.delivered);
    env.Sometimes(!Progress().Covers(progress), "a causal broadcast member takes another's whole state"_name);
    if (Progress().Covers(progress)) return;
    convergence::Store<Machine> theirs;
    convergence::DataByDot<Machine> both = kept;
    for (const Data& data : whole.data) {
      if (convergence::IsMarked(data.causes)) {
        theirs.Take(data.update);
      } else if (!convergence::IsIn(data.update.dot, Progress())) {
        both.emplace(data.update.dot, data);
      }
    }
    theirs.TakeContext({progress, {}});
    Persist(Checkpoint{local.JoinedWith(theirs), std::move(both)}, env);
    records = 0;
    Recover(env);
    core::EraseIf(pending, [&](const auto& item) { return convergence::IsIn(item.first, Progress()); });
    Deliver(env);
  }

  template <class R>
  void Persist(R record, Env& env) {
    Replay(record);
    env.Write(std::move(record));
    ++records;
  }

  // The journal grows with every update, while a checkpoint holds only the live and the kept ones.
  void CheckpointIfDue(Env& env) {
    const std::uint64_t size = local.store().standing.size() + kept.size();
    if (records < std::max<std::uint64_t>(env.config().checkpoint_every, size)) return;
    Persist(Checkpoint{local.WithoutOldRemovals(env), kept}, env);
    records = 0;
  }

  // How many of each node's updates we have executed. Execution is in order, so this identifies them.
  const VectorClock& Progress() const { return local.store().context.all; }

  // BSS91, §5.1: a node's own entry counts only its broadcasts. Otherwise peers wait for broadcasts that it never made.
  VectorClock Causes(const Env& env) const {
    VectorClock causes = Progress();
    if (env.config().ticks == Ticks::kBroadcasts) return causes;
    std::uint64_t deliveries = 0;
    for (const auto& count : causes.counts) deliveries += count.events;
    causes.Raise(local.Writer(env), deliveries);
    return causes;
  }

  void TakeAll(NodeId from, const core::List<Data>& all, Env& env) {
    for (const Data& data : all) {
      if (pending.size() >= env.config().max_pending) Deliver(env);  // or the rest of the batch would be dropped
      Take(from, data, env);
    }
    Deliver(env);
    if (all.size() == env.config().max_batch && inquiries.MayAsk(from, Progress())) AskFor(from, env);
  }

  void Take(NodeId from, const Data& data, Env& env) {
    if (convergence::IsIn(data.update.dot, Progress())) {
      return Replica::AnnounceRepeated(data.update.dot, from, env);
    }
    convergence::TakePending(data, Progress(), env.config().max_pending, pending);
  }
  void Deliver(Env& env) {
    convergence::DeliverPending(Progress(), pending, [&](const Data& data) { Execute(data, env); });
  }
  void Execute(const Data& data, Env& env) {
    env.Announce(facts::UpdateDelivered{{data.update.dot.node, data.update.dot.number}});
    local.Learn(data.update, env);
    Persist(Executed{data}, env);
    CheckpointIfDue(env);
  }

  // At most once per peer and timer period, since the causes may already be in flight.
  void AskForCauses(NodeId from, Env& env) {
    if (inquiries.BeginLately(from)) AskFor(from, env);
  }
  void AskFor(NodeId whom, Env& env) {
    inquiries.Ask(whom, Progress());
    env.Send(whom, Ask{Progress()});
  }
  // Resends the client's write to the nodes that are not known to have it.
  void AskToKeep(const convergence::Waiting<Machine>& client, Env& env) {
    const auto data = kept.find(client.dot);
    if (data == kept.end()) return;
    convergence::ForEachMissing(client, env, [&](NodeId other) { env.Send(other, data->second); });
  }

  void Hear(NodeId from, const VectorClock& delivered, Env& env) {
    stability.Note(from, delivered, reached);
    local.Hear(from, {delivered, {}}, env);
  }

  // Drops the updates that all nodes have executed, since no node will request them again.
  void DropStable(Env& env) {
    if (kept.empty() || reached.size() + 1 < env.config().nodes) return;
    if (stability.Advance(kept, Progress(), reached)) Persist(Stable{stability.everywhere}, env);
  }
};

using Node = NodeOf<machines::KeyValue>;
static_assert(core::Node<Node>);

}  // namespace causal_broadcast::inline shipped
