// The messages and the configuration of ZAB.
#pragma once

#include <algorithm>
#include <chrono>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>

#include "protocols/core/facts.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"
#include "protocols/replication/fifo_session.h"
#include "protocols/replication/settings.h"

namespace zab::inline shipped {

using core::Epoch;
using core::Index;
using core::NodeId;
using core::RequestId;
using replication::Connection;
using replication::Stamp;

// Identifies a transaction: the epoch of the primary that broadcast it, and its number in that epoch, from 1. ZooKeeper
// packs both into 64 bits, 32 each.
struct Zxid {
  Epoch epoch;
  std::uint64_t counter{};
  auto operator<=>(const Zxid&) const = default;
  void AppendTo(std::string& out) const {  // "t2.17"
    out += 't' + std::to_string(epoch.value) + '.' + std::to_string(counter);
  }
};

// How a read is served.
enum class Reads : std::uint8_t {
  kStrong,  // as a transaction, like a write
  kSync,    // by the contacted server, once it has applied the commit index that the leader gave it
  kLocal,   // by the contacted server, immediately: ZooKeeper's reads
};

struct Config {
  std::uint32_t nodes = 5;
  core::Duration tick = std::chrono::milliseconds(50);
  std::uint32_t init_limit = 10;
  std::uint32_t sync_limit = 5;
  core::Between settle{std::chrono::milliseconds(50), std::chrono::milliseconds(100)};
  std::uint32_t max_batch = 64;
  std::uint32_t max_inflight = 4;
  std::optional<std::uint32_t> observers;
  std::optional<std::uint32_t> counter_limit;
  Reads reads = Reads::kStrong;
  std::uint32_t snapshot_every = 1'000;
  std::uint32_t snapshot_keep = 200;
  std::uint32_t snapshot_chunk = 64;
  std::optional<std::uint32_t> sessions;

  static constexpr std::string_view kComparedParameter = "reads";

  template <class F>
  static void ForEachParameter(F&& f) {
    f("tick", &Config::tick, "interval of the leader's pings and of retransmissions; must exceed a round trip");
    f("init_limit", &Config::init_limit,
      "timeout in ticks for a new leader to gather a quorum, and for a follower to join it");
    f("sync_limit", &Config::sync_limit, "ticks of silence after which a leader or a follower is considered lost");
    f("settle", &Config::settle, "how long a node waits for a better vote before it ends an election");
    f("max_batch", &Config::max_batch, "maximum transactions in one PROPOSAL");
    f("max_inflight", &Config::max_inflight, "maximum PROPOSALs in flight to one server; fewer make larger batches");
    f("observers", &Config::observers, "number of non-voting nodes, the last ones; none: all vote");
    f("counter_limit", &Config::counter_limit,
      "maximum transactions in one epoch, after which a new epoch begins; none: 2^32-1");
    f("reads", &Config::reads,
      "strong: through the log; sync: by any server, after it catches up with the leader's commit index; local: by any "
      "server, from its own state. The first two are linearizable");
    replication::ForEachSnapshotParameter<Config>(f);
    replication::ForEachSessionParameter<Config>(f);
  }

  // The first nodes are voters; the rest are observers.
  std::uint32_t Voters() const { return nodes - std::min(observers.value_or(0), nodes - 1); }
  std::uint32_t Electorate() const { return Voters(); }
  std::uint64_t CounterLimit() const { return counter_limit.value_or(0xFFFFFFFF); }
  bool SteadyUnderLoad() const { return !counter_limit; }  // an exhausted counter ends the epoch

  facts::Promise Promises() const {
    return reads <= Reads::kSync ? facts::Promise::kLinearizability : facts::Promise::kSequentialConsistency;
  }

  // The recovery timeout: how long a healthy cluster may take to resume work. It must time out on lost peers, elect a
  // leader and synchronise a quorum.
  core::Duration RecoveryTimeout() const { return tick * (init_limit + sync_limit) + 5 * settle.max; }

  core::Needs Needs() const {
    core::Needs needs = replication::NeedsOf(*this, std::nullopt);
    needs.answer = tick;
    needs.heartbeat = tick;
    needs.timeout = "tick";
    needs.every_member_serves = needs.resists_disruption = SteadyUnderLoad();
    needs.catch_up_batch = max_batch;
    needs.is_prompt = true;
    needs.keeps_leader = std::min(init_limit, sync_limit) > 2;  // two ticks may pass between two pings
    if (counter_limit.value_or(2) < 2) needs.obstacle = "counter_limit ends an epoch with its first transaction";
    if (sync_limit <= 2) needs.obstacle = "sync_limit is below 3, and two ticks may pass between two pings";
    if (init_limit <= 4) needs.obstacle = "init_limit is below 5, and joining a leader takes several round trips";
    return needs;
  }

  // Draws a configuration whose tick is longer than the network's typical `round_trip`.
  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    const auto least = std::chrono::floor<std::chrono::milliseconds>(round_trip) + std::chrono::milliseconds(10);
    tick = least * static_cast<std::int64_t>(1 + draw(3));
    init_limit = 8 + static_cast<std::uint32_t>(draw(8));
    sync_limit = 3 + static_cast<std::uint32_t>(draw(5));
    settle.min = least * static_cast<std::int64_t>(1 + draw(2));
    settle.max = settle.min * static_cast<std::int64_t>(1 + draw(3));
    replication::RandomizeBatches(*this, draw);
    if (draw(3) == 0) observers = 1 + static_cast<std::uint32_t>(draw(4));
    if (draw(2) == 0) counter_limit = 10 + static_cast<std::uint32_t>(draw(300));
    reads = static_cast<Reads>(draw(3));
    replication::RandomizeSnapshots(*this, draw);
    replication::RandomizeSessions(*this, draw);
  }
};

// --- phase 0: election ------------------------------------------------------------------

// A proposed leader, and how recent its history is. Ordered like ZooKeeper's totalOrderPredicate.
struct Vote {
  NodeId leader{};
  Zxid zxid;         // the last in its history
  Epoch peer_epoch;  // its currentEpoch
  bool operator==(const Vote&) const = default;
  bool operator<(const Vote& other) const {
    return std::tie(peer_epoch, zxid, leader) < std::tie(other.peer_epoch, other.zxid, other.leader);
  }
};
enum class State : std::uint8_t { kLooking, kFollowing, kLeading };
struct Notification {
  static constexpr bool kBroadcast = true;
  std::uint64_t round{};
  State state{};
  Vote vote;
  bool operator==(const Notification&) const = default;
};

// --- sessions -----------------------------------------------------------------------------

// The connection is closed, or the sender never knew it.
struct Closed {
  Connection connection;
};
// Ping and Pong have no sequence numbers: the next one replaces a lost one.
struct Ping {
  Connection connection;
  std::uint64_t ack{};
  std::uint64_t round{};
};
struct Pong {
  Connection connection;
  std::uint64_t ack{};
  std::uint64_t round{};  // of the ping
};

// --- phase 1: discovery -----------------------------------------------------------------------

struct FollowerInfo {  // CEPOCH
  Stamp stamp;
  Epoch accepted_epoch;
};
struct LeaderInfo {  // NEWEPOCH
  Stamp stamp;
  Epoch epoch;
};
// A history is summarised as runs of transactions of one epoch. Any two histories hold the same transactions of an
// epoch from the same index on, so the runs determine the whole history.
struct Run {
  Epoch epoch;
  Index last;
};
struct Outline {
  Index base;            // up to here the history is committed and compacted, and its epochs are unknown
  core::List<Run> runs;  // the history after `base`

  Index last() const { return runs.empty() ? base : runs.back().last; }
};
struct AckEpoch {
  Stamp stamp;
  bool promised{};      // it had not accepted this epoch before
  Epoch current_epoch;  // with `last`, how recent its history is
  Zxid last;
  Outline outline;  // the contents of its history
};

// --- phase 2: synchronisation --------------------------------------------------------------------

struct Diff {  // the follower's history is a prefix of the leader's and ends at `index`
  Stamp stamp;
  Index index;
  Zxid zxid;
};
struct Trunc {  // the histories agree up to `index`; the follower truncates the rest
  Stamp stamp;
  Index index;
  Zxid zxid;
};
struct NewLeader {
  Stamp stamp;
  Epoch epoch;
};
struct AckNewLeader {
  Stamp stamp;
  Index index;  // where its history ends
};
struct UpToDate {
  Stamp stamp;
  Index commit;
};

// --- phase 3: broadcast -----------------------------------------------------------------------------

struct Ack {
  Stamp stamp;
  Index index;  // the history up to here is durable on the sender
};
struct Commit {
  Stamp stamp;
  Index index;  // the history up to here is committed
};
// Sent by a leader to itself. Arrives once its history up to `index` is durable.
struct Logged {
  replication::EndName reign;
  Index index;
};
// The leader takes no requests now.
struct Refused {
  Stamp stamp;
  RequestId request;
};
// Asks the leader for the index that a read starting now must see.
struct Sync {
  Stamp stamp;
  RequestId request;
};
struct Synced {
  Stamp stamp;
  RequestId request;
  Index index;
};

}  // namespace zab::inline shipped
