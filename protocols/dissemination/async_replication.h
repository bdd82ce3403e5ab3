// Asynchronous replication: every node answers locally and streams its writes to each other node, one batch at a time.
// It retries with exponential backoff until the batch is acknowledged (hinted hand-off, with the hints in the store
// itself; DeCandia et al., "Dynamo", 2007, §4.6).
//
// A write is on disk before its client gets the reply. A stream reads from the store and has no queue, so it cannot
// lose writes, overflow or block another stream. Duplicates are recognised by their dots. If a writer is gone
// permanently, the nodes that have its writes pass them on by anti-entropy.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string_view>
#include <utility>
#include <variant>

#include "protocols/clocks/version_vector.h"
#include "protocols/convergence/anti_entropy.h"
#include "protocols/convergence/peer_shuffle.h"
#include "protocols/convergence/replica.h"
#include "protocols/core/env.h"
#include "protocols/core/needs.h"
#include "protocols/core/pool.h"
#include "protocols/machines/key_value.h"
#include "protocols/machines/machine.h"
#include "protocols/replication/client.h"

namespace async_replication::inline shipped {

using clocks::CausalContext;
using clocks::Dot;
using core::NodeId;
using core::RequestId;

inline constexpr std::string_view kSummary =
    "asynchronous replication: every node answers locally and streams its writes to the others";

struct Config {
  std::uint32_t nodes = 5;
  core::Duration tick = std::chrono::milliseconds(50);
  std::uint32_t max_batch = 64;
  std::uint32_t max_backoff = 16;
  std::uint32_t repair_every = 4;
  std::uint32_t acks = 1;
  std::uint32_t digest_above = 64;
  core::Duration max_offset = std::chrono::milliseconds(500);
  std::uint32_t checkpoint_every = 1'000;
  convergence::Conflicts conflicts = convergence::Conflicts::kLastWriter;

  template <class F>
  static void ForEachParameter(F&& f) {
    f("tick", &Config::tick, "time before the first retry of a batch; should exceed a round trip");
    f("max_batch", &Config::max_batch, "maximum number of updates in one message");
    f("max_backoff", &Config::max_backoff, "maximum ticks between retries; the wait doubles with each retry");
    f("repair_every", &Config::repair_every, "ticks between anti-entropy exchanges");
    convergence::ForEachAntiEntropyParameter<Config>(f);
    convergence::ForEachReplicaParameter<Config>(f);
  }

  std::uint32_t Electorate() const { return convergence::ElectorateOf(*this); }
  // How long a healthy cluster may take to spread a write: the longest backoff, then repairs with each peer in turn.
  core::Duration RecoveryTimeout() const { return tick * (max_backoff + repair_every * (2 * nodes + 4)); }
  [[nodiscard]] core::Needs Needs() const {
    core::Needs needs;
    needs.minority_serves = convergence::AcksOf(*this) == 1;
    needs.write_quorum.nodes = convergence::AcksOf(*this);
    needs.exchanges_updates = needs.reads_own_copy = true;
    return needs;
  }

  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    const auto least = std::chrono::floor<std::chrono::milliseconds>(round_trip) + std::chrono::milliseconds(10);
    tick = least * static_cast<std::int64_t>(1 + draw(3));
    max_batch = std::uint32_t{1} << draw(8);
    max_backoff = std::uint32_t{1} << draw(5);
    repair_every = 1 + static_cast<std::uint32_t>(draw(6));
    convergence::RandomizeAntiEntropy(*this, draw);
    convergence::RandomizeReplica(*this, draw);
  }
};

template <machines::Convergent Machine>
struct NodeOf {
  using Config = async_replication::Config;
  using Env = core::Env<NodeOf>;
  using Update = convergence::Update<Machine>;
  using Clients = replication::Clients<Machine>;
  using Request = replication::Request<Machine>;
  using Reply = replication::Reply<Machine>;
  using Probe = convergence::Probe;
  using Syn = convergence::Syn;
  using Ack = convergence::Ack<Machine>;
  using Ack2 = convergence::Ack2<Machine>;

  // The sender's own writes, in order.
  struct Batch {
    core::List<Update> updates;
  };
  // Acknowledges a Batch: all of `context` is on the sender's disk.
  struct Took {
    CausalContext context;
  };
  using Message = std::variant<Batch, Took, Probe, Syn, Ack, Ack2>;
  using Record = convergence::Records<Machine>;
  using Fact = core::JoinVariants<convergence::Facts<Machine>, convergence::RangeFacts<Machine>>;
  enum class Timer : std::uint8_t { kTick };

  // The stream to one peer.
  struct Stream {
    CausalContext known;      // the context that the peer has reported
    std::uint32_t wait{};     // ticks until the batch in flight is resent; 0: none in flight
    Dot last;                 // the last dot of that batch
    std::uint32_t backoff{};  // the previous wait, in ticks
  };

  convergence::AntiEntropy<Machine> anti_entropy;
  // Volatile.
  core::List<Stream> streams;  // by node
  std::uint32_t ticks{};       // since the last repair

  const convergence::Replica<Machine>& replica() const { return anti_entropy.replica; }

  void Start(Env& env) {
    anti_entropy.replica.Recover(env);
    streams.resize(env.config().nodes);
    // The peers' contexts were lost in the restart; their replies will report them.
    convergence::ForEachOther(env, [&](NodeId other) { SendBatch(other, env); });
    env.Arm(Timer::kTick, OneTick(env));
  }

  template <class R>
  void Replay(const R& record) {
    anti_entropy.Replay(record);
  }

  // The durable fields, for the check that recovery restores them.
  core::Fingerprint DurableFingerprint() const { return core::FingerprintOf(replica().durable); }

  // --- streams ----------------------------------------------------------------------------------

  void On(RequestId id, const Request& request, Env& env) {
    if (anti_entropy.replica.Answers(id, request, env)) return;
    const convergence::Write<Machine> write = anti_entropy.Execute(id, request, env);
    // A peer with a batch in flight gets this write in the next batch.
    convergence::ForEachOther(env, [&](NodeId other) {
      if (StreamTo(other).wait == 0) SendBatch(other, env);
    });
    anti_entropy.replica.Wait(write, env);
  }

  void On(NodeId from, const Batch& m, Env& env) {
    for (const Update& update : m.updates) anti_entropy.Learn(from, update, env);
    if (!convergence::IsLarge(anti_entropy.context())) return env.Send(from, Took{anti_entropy.context()});
    // The writer joins our reports, so the dots of this batch are enough.
    Took took{{anti_entropy.context().all, {}}};
    for (const Update& update : m.updates) took.context.Add(update.dot);
    env.Send(from, std::move(took));
  }

  void On(NodeId from, const Took& m, Env& env) {
    Stream& stream = StreamTo(from);
    stream.known.Join(m.context);
    anti_entropy.replica.Hear(from, m.context, env);
    // Only the acknowledgement of the batch in flight sends the next. Otherwise each duplicate would start another
    // exchange.
    if (stream.wait > 0 && !m.context.Contains(stream.last)) return;
    stream.wait = stream.backoff = 0;
    SendBatch(from, env);
  }

  void On(Timer, Env& env) {
    env.Arm(Timer::kTick, OneTick(env));
    convergence::ForEachOther(env, [&](NodeId other) {
      Stream& stream = StreamTo(other);
      if (stream.wait > 0 && --stream.wait == 0) SendBatch(other, env);
    });
    if (++ticks < env.config().repair_every) return anti_entropy.Tick();
    ticks = 0;
    anti_entropy.Tell(env);
  }

  // --- repair ---------------------------------------------------------------------------------------

  void On(NodeId from, const Probe& m, Env& env) { anti_entropy.On(from, m, env); }
  void On(NodeId from, const Syn& m, Env& env) { anti_entropy.On(from, m, env); }
  void On(NodeId from, const Ack& m, Env& env) { anti_entropy.On(from, m, env); }
  void On(NodeId from, const Ack2& m, Env& env) { anti_entropy.On(from, m, env); }

  // --- commands in messages --------------------------------------------------------------------

  // Calls `f` for each command in a message between nodes.
  template <class M, class F>
  static void ForEachCommand(const M& message, F&& f) {
    if constexpr (requires { message.updates; }) {
      for (const Update& update : message.updates) f(update.command);
    }
  }

 private:
  static core::Between OneTick(const Env& env) { return {env.config().tick, env.config().tick}; }
  Stream& StreamTo(NodeId node) { return streams[core::Number(node)]; }

  // Sends our oldest writes that the peer is not known to have. Superseded writes are skipped. Each retry waits twice
  // as long as the last, however that attempt failed.
  void SendBatch(NodeId to, Env& env) {
    Stream& stream = StreamTo(to);
    Batch batch;
    const auto& standing = replica().store().standing;
    auto at = standing.lower_bound(Dot{env.self(), stream.known.all[env.self()] + 1});
    for (; at != standing.end() && at->first.node == env.self() && batch.updates.size() < env.config().max_batch;
         ++at) {
      if (!stream.known.Contains(at->first)) batch.updates.push_back(at->second);
    }
    if (batch.updates.empty()) return;
    stream.backoff = std::clamp(2 * stream.backoff, std::uint32_t{1}, env.config().max_backoff);
    stream.wait = stream.backoff;
    stream.last = batch.updates.back().dot;
    env.Send(to, std::move(batch));
  }
};

using Node = NodeOf<machines::KeyValue>;
static_assert(core::Node<Node>);

}  // namespace async_replication::inline shipped
