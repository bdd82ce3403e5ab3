// Replica: a state machine, the store of its updates, and the waiting clients. Shared by all protocols that spread
// updates without consensus.
//
// A client's write gets a dot and a timestamp. Both are on disk before they leave the node, so no later incarnation
// reuses them. The client gets its reply once `acks` nodes have the write on disk, as shown by the contexts that they
// report.
//
// If the machine keeps siblings, a removal is stored as a tombstone. Otherwise a node that missed the removal would
// bring the value back. The tombstone is dropped at the first checkpoint after all nodes are known to have it. These
// are the death certificates of Demers et al., "Epidemic algorithms for replicated database maintenance", 1987, §2.1.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <limits>
#include <type_traits>
#include <utility>
#include <variant>

#include "protocols/clocks/hybrid_logical_clock.h"
#include "protocols/clocks/version_vector.h"
#include "protocols/convergence/peer_shuffle.h"
#include "protocols/convergence/store.h"
#include "protocols/core/env.h"
#include "protocols/core/facts.h"
#include "protocols/core/facts/range_facts.h"
#include "protocols/core/order.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"
#include "protocols/core/variants.h"
#include "protocols/machines/machine.h"
#include "protocols/replication/client.h"

namespace convergence::inline shipped {

using core::NodeId;
using core::RequestId;

// --- settings that mean the same everywhere --------------------------------------------------

// How concurrent writes to one key are handled.
enum class Conflicts : std::uint8_t { kLastWriter, kSiblings };

template <class Config, class F>
void ForEachReplicaParameter(F&& f) {
  f("acks", &Config::acks, "number of nodes that must have a write on disk before it is acknowledged");
  f("max_offset", &Config::max_offset,
    "received timestamps that are further ahead than this do not advance the node's clock");
  f("checkpoint_every", &Config::checkpoint_every, "minimum number of journal records between checkpoints");
  f("conflicts", &Config::conflicts, "concurrent writes to one key: the last writer wins, or all are kept as siblings");
}
template <class Config, class Draw>
void RandomizeReplica(Config& config, Draw&& draw) {
  config.acks = 1 + static_cast<std::uint32_t>(draw(3));
  config.max_offset = std::chrono::milliseconds(1) * (std::int64_t{1} << draw(16));
  config.checkpoint_every = 1 + static_cast<std::uint32_t>(draw(draw(2) == 0 ? 20 : 500));
  if (draw(4) == 0) config.conflicts = Conflicts::kSiblings;
}
template <class Config>
std::uint32_t AcksOf(const Config& config) {
  return std::min(config.acks, config.nodes);
}
// Fewer than half of this number of nodes may be permanently unreachable. Otherwise an acknowledged write may be lost,
// or too few nodes may remain to acknowledge one.
template <class Config>
std::uint32_t ElectorateOf(const Config& config) {
  return 2 * std::min(AcksOf(config), config.nodes - AcksOf(config) + 1) - 1;
}

// --- the replica ---------------------------------------------------------------------------------

template <machines::Convergent M>
using StandingFacts =
    std::conditional_t<KeepsSiblings<M>,
                       std::variant<facts::SiblingStands, facts::SiblingFalls, facts::SiblingsRecovered>,
                       std::variant<facts::UpdateStands>>;
template <machines::Convergent M>
using Facts = core::JoinVariants<std::variant<facts::UpdatesRecovered, facts::UpdateIssued, facts::UpdateKnown,
                                              facts::UpdateRepeated, facts::UpdateAcknowledged>,
                                 core::JoinVariants<StandingFacts<M>, typename M::Fact>>;

// A node may end its facts with these. Only a store of keys has many superseded updates, and the invariant of siblings
// needs each of them.
template <machines::Convergent M>
using RangeFacts =
    std::conditional_t<machines::Readable<M> && !KeepsSiblings<M>, std::variant<facts::UpdatesKnown>, std::variant<>>;

namespace internal {
template <class Env>
inline constexpr bool kTakesRanges = false;
template <class N>
inline constexpr bool kTakesRanges<core::Env<N>> = core::AlternativeOf<facts::UpdatesKnown, typename N::Fact>;
}  // namespace internal

template <class M>
concept AnnouncesValues = requires(const typename M::Command& command) {
  M::AnnounceWrite(command, machines::internal::Ignore{});
};

// A client's last write at this node. The network may deliver the request again, even after a later one.
template <machines::Convergent M>
struct Served {
  std::uint64_t sequence{};
  Dot dot;
  typename M::Result result;
};

// A client's update, and its result.
template <machines::Convergent M>
struct Write {
  Update<M> update;
  RequestId request;
  typename M::Result result;
};

// The state that must survive a crash.
template <machines::Convergent M>
struct Durable {
  Store<M> store;
  HybridTime last_written;                      // the last timestamp issued here
  core::Map<core::ClientId, Served<M>> served;  // only if the machine is not idempotent

  void Take(const Write<M>& write) {
    last_written = write.update.time;
    store.Take(write.update);
    if constexpr (!machines::Idempotent<M>) {
      served[write.request.client] = {write.request.sequence, write.update.dot, write.result};
    }
  }
};

// A client that gets its reply once enough nodes have its write.
template <machines::Convergent M>
struct Waiting {
  RequestId request;
  Dot dot;
  core::List<NodeId> holders;  // other than this node
  typename M::Result result;

  bool IsHeldBy(NodeId node) const { return std::find(holders.begin(), holders.end(), node) != holders.end(); }
};

// A tombstone, kept until all nodes have it.
struct StandingRemoval {
  Dot dot;
  core::List<NodeId> holders;  // other than this node
};

// Records `node` as a holder if its context contains the dot. A node reports a context only once it is on disk.
template <class Held>
void NoteHolder(Held& held, NodeId node, const CausalContext& known) {
  const bool noted = std::find(held.holders.begin(), held.holders.end(), node) != held.holders.end();
  if (!noted && known.Contains(held.dot)) held.holders.push_back(node);
}

// Calls `f(node)` for each node that is not known to have this client's write.
template <class M, class Env, class F>
void ForEachMissing(const Waiting<M>& client, const Env& env, F&& f) {
  ForEachOther(env, [&](NodeId other) {
    if (!client.IsHeldBy(other)) f(other);
  });
}

template <machines::Convergent M>
struct Replica {
  using Request = replication::Request<M>;
  using Reply = replication::Reply<M>;

  Durable<M> durable;  // its owner changes it in Replay only
  M machine;           // the result of all live updates
  clocks::HybridClock clock;
  core::List<Waiting<M>> waiting;
  core::List<StandingRemoval> removals;  // the live tombstones seen since this node started
  std::uint32_t new_disks{};             // how often this node has returned with an empty disk

  const Store<M>& store() const { return durable.store; }
  // The name in this node's dots and timestamps.
  template <class Env>
  NodeId Writer(const Env& env) const {
    return core::WriterOf(env.self(), new_disks);
  }
  void OnReplaced(const core::Replacement& replacement) {
    new_disks = static_cast<std::uint32_t>(replacement.fence.value);
  }

  // Announces the recovered state from scratch. Live updates come first, so that the facts describe a valid store at
  // every moment.
  template <class Env>
  void Recover(Env& env) {
    clock.last = std::max(clock.last, durable.last_written);
    removals.clear();
    env.Announce(facts::UpdatesRecovered{});
    machine.Clear([&env](const auto& fact) { env.Announce(fact); });
    for (const auto& [dot, update] : store().standing) {
      Stand(update, env);
      AnnounceKnown(dot, env);
    }
    AnnounceSuperseded(env);
    if constexpr (KeepsSiblings<M>) env.Announce(facts::SiblingsRecovered{});
  }

  // Handles a request that needs no new write, from local state. False: it is a new write.
  template <class Env>
  bool Answers(RequestId id, const Request& request, Env& env) {
    if (request.ordered()) return Refuse(id, env);  // there is no membership to change and no leader
    if constexpr (machines::Readable<M>) {
      if (auto result = machine.Read(request.command)) {
        if constexpr (AnnouncesValues<M>)
          M::AnnounceRead(request.command, *result, [&env](const auto& fact) { env.Announce(fact); });
        env.Reply(id, Reply{std::move(result), {}, {}});
        return true;
      }
    }
    const auto before = durable.served.find(id.client);
    if (before == durable.served.end() || id.sequence > before->second.sequence) return false;
    if (id.sequence == before->second.sequence) Wait({id, before->second.dot, {}, before->second.result}, env);
    return true;
  }

  // Executes a client's update. The owner makes it durable, and then calls Wait.
  template <class Env>
  Write<M> Execute(RequestId id, const Request& request, Env& env) {
    const Dot dot{Writer(env), store().context.all[Writer(env)] + 1};
    Update<M> update{dot, TimeFor(request.command, env), request.command};
    if constexpr (KeepsSiblings<M>) update.past = store().SeenOf(M::Subject(request.command));
    env.Announce(facts::UpdateIssued{NameOf(dot), M::Subject(request.command)});
    if constexpr (AnnouncesValues<M>)
      M::AnnounceWrite(request.command, [&env](const auto& fact) { env.Announce(fact); });
    AnnounceStanding(update, env);
    auto result = machine.Apply(request.command, [&env](const auto& fact) { env.Announce(fact); });
    if constexpr (KeepsSiblings<M>) machine.Stand(update.AsSibling());
    AnnounceKnown(dot, env);
    return {std::move(update), id, std::move(result)};
  }

  // Applies and announces a new update from another node. The owner then makes it durable.
  template <class Env>
  void Learn(const Update<M>& update, Env& env) {
    clock.Receive(Writer(env), update.time, env.wall(), env.config().max_offset);
    if (!store().IsSuperseded(update)) Stand(update, env);
    AnnounceKnown(update.dot, env);
  }

  // The state for a checkpoint: without the tombstones that are no longer needed.
  template <class Env>
  Durable<M> WithoutOldRemovals(Env& env) {
    Durable<M> rest = durable;
    if constexpr (KeepsSiblings<M>) {
      core::EraseIf(removals, [&](const StandingRemoval& removal) {
        if (removal.holders.size() + 1 < env.config().nodes) return false;
        if (!store().context.Covers(store().standing.at(removal.dot).past)) return false;
        env.Announce(facts::SiblingFalls{NameOf(removal.dot)});
        rest.store.Forget(removal.dot);
        return true;
      });
    }
    return rest;
  }

  // The state for a checkpoint after a transfer (state_transfer.h). The owner makes it durable, and then calls Recover.
  Durable<M> JoinedWith(const Store<M>& theirs) const {
    Durable<M> joined = durable;
    joined.store.JoinAndPrune(theirs);
    return joined;
  }

  template <class Env>
  static void AnnounceKnown(const Dot& dot, Env& env) {
    env.Announce(facts::UpdateKnown{NameOf(dot)});
  }
  template <class Env>
  static void AnnounceRepeated(const Dot& dot, NodeId from, Env& env) {
    env.Announce(facts::UpdateRepeated{NameOf(dot), from});
  }

  // --- replies to clients ----------------------------------------------------------------------

  // Notes a peer's context, which is on that peer's disk.
  template <class Env>
  void Hear(NodeId from, const CausalContext& theirs, Env& env) {
    for (Waiting<M>& client : waiting) NoteHolder(client, from, theirs);
    for (StandingRemoval& removal : removals) NoteHolder(removal, from, theirs);
    AnswerThoseWhoCanBe(env);
  }
  // Null: the client has already been answered.
  template <class Env>
  const Waiting<M>* Wait(const Write<M>& write, Env& env) {
    Wait({write.request, write.update.dot, {}, write.result}, env);
    return waiting.empty() || waiting.back().dot != write.update.dot ? nullptr : &waiting.back();
  }

 private:
  static facts::UpdateName NameOf(const Dot& dot) { return {dot.node, dot.number}; }

  // Announces the known updates that are not live. They are the gaps between the live ones.
  template <class Env>
  void AnnounceSuperseded(Env& env) const {
    const auto& standing = store().standing;
    for (const auto& count : store().context.all.counts) {
      Dot next{count.process, 1};
      const auto end = standing.upper_bound({count.process, count.events});
      for (auto live = standing.upper_bound({count.process, 0}); live != end; ++live) {
        AnnounceKnownBefore(live->first.number, next, env);
        next.number = live->first.number + 1;
      }
      AnnounceKnownBefore(count.events + 1, next, env);
    }
    for (const Dot& dot : store().context.exceptions) {
      if (standing.count(dot) == 0) AnnounceKnown(dot, env);
    }
  }
  // Announces the dots of one writer, from `next` to before the number `end`.
  template <class Env>
  static void AnnounceKnownBefore(std::uint64_t end, Dot next, Env& env) {
    if constexpr (internal::kTakesRanges<Env>) {
      constexpr std::uint64_t kShortest = 8, kLongest = std::numeric_limits<std::uint16_t>::max();
      while (end - next.number >= kShortest) {
        const auto count = static_cast<std::uint16_t>(std::min(end - next.number, kLongest));
        env.Announce(facts::UpdatesKnown{NameOf(next), count});
        next.number += count;
      }
    }
    for (; next.number < end; ++next.number) AnnounceKnown(next, env);
  }

  template <class Env>
  static bool Refuse(RequestId id, Env& env) {
    env.Reply(id, Reply{});
    return true;
  }

  // A timestamp above every local update of the same subject, which the client may have read. Otherwise it is as close
  // to the wall clock as possible.
  template <class Env>
  HybridTime TimeFor(const typename M::Command& command, Env& env) {
    HybridTime time = clock.Tick(Writer(env), env.wall());
    store().ForEachAbout(M::Subject(command), [&](const Update<M>& held) {
      if (!(held.time < time)) time = held.time.Next(Writer(env));
    });
    return time;
  }

  // Makes the update live. No local update may supersede it.
  template <class Env>
  void Stand(const Update<M>& update, Env& env) {
    AnnounceStanding(update, env);
    if constexpr (KeepsSiblings<M>) {
      machine.Stand(update.AsSibling());
    } else {
      machine.Apply(update.command, [&env](const auto& fact) { env.Announce(fact); });
    }
  }

  // Announces that the update is live, and that the updates it supersedes no longer are.
  template <class Env>
  void AnnounceStanding(const Update<M>& update, Env& env) {
    const core::Fingerprint subject = M::Subject(update.command);
    if constexpr (KeepsSiblings<M>) {
      env.Announce(facts::SiblingStands{NameOf(update.dot), subject, M::Removes(update.command)});
      store().ForEachAbout(subject, [&](const Update<M>& held) {
        if (update.Supersedes(held)) Fall(held.dot, env);
      });
      if (M::Removes(update.command)) removals.push_back({update.dot, {}});
    } else {
      env.Announce(facts::UpdateStands{NameOf(update.dot), subject, update.time.wall, update.time.count});
    }
  }
  template <class Env>
  void Fall(const Dot& dot, Env& env) {
    env.Announce(facts::SiblingFalls{NameOf(dot)});
    core::EraseIf(removals, [&dot](const StandingRemoval& removal) { return removal.dot == dot; });
  }

  // A client's new request replaces its previous one, which it has abandoned.
  template <class Env>
  void Wait(Waiting<M> client, Env& env) {
    core::EraseIf(waiting, [&](const Waiting<M>& other) { return other.request.client == client.request.client; });
    waiting.push_back(std::move(client));
    AnswerThoseWhoCanBe(env);
  }
  template <class Env>
  void AnswerThoseWhoCanBe(Env& env) {
    const std::uint32_t acks = AcksOf(env.config());
    core::EraseIf(waiting, [&](Waiting<M>& client) {
      if (client.holders.size() + 1 < acks) return false;
      env.Announce(facts::UpdateAcknowledged{NameOf(client.dot), acks});
      env.Reply(client.request, Reply{std::move(client.result), {}, {}});
      return true;
    });
  }
};

}  // namespace convergence::inline shipped
