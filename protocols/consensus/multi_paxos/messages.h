// The messages and the configuration of Multi-Paxos.
#pragma once

#include <algorithm>
#include <chrono>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/core/facts.h"
#include "protocols/core/facts/read_facts.h"
#include "protocols/core/types.h"
#include "protocols/replication/reads.h"
#include "protocols/replication/settings.h"

namespace multi_paxos::inline shipped {

using core::Index;  // of a slot
using core::LocalTime;
using core::NodeId;
using core::RequestId;
using replication::Round;
using replication::Switch;

// Only `node` proposes in a ballot, and it uses each round once: it durably promises the ballot to itself before any
// message carries it. The zero ballot belongs to no node.
struct Ballot {
  std::uint64_t round{};
  NodeId node{};
  auto operator<=>(const Ballot&) const = default;
  void AppendTo(std::string& out) const {
    out += 'b' + std::to_string(round) + ".n" + std::to_string(core::Number(node));
  }
};

// How a read is served.
enum class Reads : std::uint8_t {
  kStrong,  // through the log, in a slot like a write
  kIndex,   // by the leader, after a majority confirms that it still led when the read arrived
  kLease,   // by the leader, while its clock shows that no other can have been elected (PML §5.2)
};

struct Config {
  std::uint32_t nodes = 5;
  core::Between election_timeout{std::chrono::milliseconds(150), std::chrono::milliseconds(300)};
  core::Duration heartbeat = std::chrono::milliseconds(50);
  std::uint32_t alpha = 128;       // slots that may be proposed but not yet chosen
  std::uint32_t max_batch = 64;    // slots in one Accept
  std::uint32_t max_inflight = 4;  // Accepts in flight to one acceptor
  Switch leases = Switch::kOn;
  Reads reads = Reads::kStrong;
  std::uint32_t max_drift = 1'000;  // the bound on clock drift that leases assume, in parts per million
  std::optional<std::uint32_t> voters;
  std::optional<std::uint32_t> least_voters;
  std::uint32_t snapshot_every = 1'000;
  std::uint32_t snapshot_keep = 200;
  std::uint32_t snapshot_chunk = 64;
  std::optional<std::uint32_t> sessions;

  static constexpr std::string_view kComparedParameter = "reads";

  template <class F>
  static void ForEachParameter(F&& f) {
    f("election_timeout", &Config::election_timeout,
      "time without a leader before a node asks the others whether they hear from one; re-randomised each time");
    f("heartbeat", &Config::heartbeat, "interval between a leader's heartbeats");
    f("alpha", &Config::alpha,
      "maximum slots proposed but not yet chosen; a membership change takes effect this number of slots later");
    f("max_batch", &Config::max_batch, "maximum slots in one Accept");
    f("max_inflight", &Config::max_inflight, "maximum Accepts in flight to one acceptor; fewer make larger batches");
    f("leases", &Config::leases, "on: an acceptor that hears from a leader promises nothing to another node");
    f("reads", &Config::reads,
      "strong: through the log; index: by the leader, confirmed by a majority; lease: by the leader, while its lease "
      "lasts. All are linearizable, lease only if no clock drifts by more than max_drift");
    f("max_drift", &Config::max_drift, "bound on clock drift that lease reads assume, in parts per million");
    replication::ForEachVoterParameter<Config>(f);
    replication::ForEachSnapshotParameter<Config>(f);
    replication::ForEachSessionParameter<Config>(f);
  }

  std::uint32_t InitialVoters() const { return replication::InitialVoters(*this); }
  std::uint32_t Electorate() const { return replication::Electorate(*this); }

  facts::Promise Promises() const { return facts::Promise::kLinearizability; }
  template <class F>
  void ForEachSilentFact(F&& f) const {
    if (reads != Reads::kIndex && reads != Reads::kLease) f(facts::ReadPermitted{});
  }
  static bool SteadyUnderLoad() { return true; }

  // The recovery timeout: how long a healthy cluster may take to resume work. One election.
  core::Duration RecoveryTimeout() const { return election_timeout.max; }

  // How long, on the leader's clock, no other node gets a promise from a majority that has heard from the leader.
  // Allows for fast clocks on the acceptors and a slow clock on the leader.
  core::Duration Lease() const { return replication::LeaseFor(election_timeout.min, max_drift); }

  core::Needs Needs() const {
    core::Needs needs = replication::NeedsOf(*this, reads == Reads::kLease ? std::optional(max_drift) : std::nullopt);
    needs.room = std::min<std::uint64_t>(needs.room, alpha);
    needs.every_member_serves = true;
    needs.catch_up_batch = max_batch;
    needs.is_prompt = true;
    needs.resists_disruption = true;
    return needs;
  }

  // Draws a configuration for a network with this typical `round_trip`.
  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    replication::RandomizeElections(*this, round_trip, draw);
    if (draw(3) != 0) alpha = std::uint32_t{1} << draw(9);
    replication::RandomizeBatches(*this, draw);
    // A membership change fills alpha slots with no-ops, and requests wait for that many round trips.
    constexpr std::uint32_t kMostRoundTrips = 32;
    alpha = std::min(alpha, kMostRoundTrips * max_batch * max_inflight);
    leases = static_cast<Switch>(draw(4) != 0);
    reads = static_cast<Reads>(draw(3));
    max_drift = replication::RandomDrift(draw);
    replication::RandomizeSnapshots(*this, draw);
    replication::RandomizeVoters(*this, draw);
    replication::RandomizeSessions(*this, draw);
  }
};

// --- leader election --------------------------------------------------------------------

// The leader probe: asks whether the receiver still hears from a leader. A node campaigns only if a majority replies
// (SuspectReply) that it does not, so one node's timeout disrupts nothing.
struct Suspect {
  Ballot promised;  // the sender's promised ballot
};
struct SuspectReply {
  static constexpr std::string_view kStoredName = "Opinion";
  Ballot asked;  // echoes Suspect
  bool agrees{};
  Ballot promised;
  Index chosen;  // the sender knows that all slots up to here are chosen
};

// 1a: for all slots from `first` on.
struct Prepare {
  Ballot ballot;
  Index first;
  std::optional<Ballot> appointed;  // the ballot of the leader that told the sender to take over
};
// Refuses a message of the ballot `refused`.
struct Nack {
  Ballot refused;
  Ballot promised;
};
struct TakeOver {  // run phase 1 immediately
  Ballot ballot;   // the leader's
};

// --- replication --------------------------------------------------------------------------

// 2b: the sender accepted each slot from `first` to `last` in exactly this ballot.
struct Accepted {
  Ballot ballot;
  Index first;
  Index last;
};

struct Heartbeat {
  Ballot ballot;
  Round round;
  Index chosen;  // all slots up to here are chosen
};
struct HeartbeatReply {
  Ballot ballot;
  Round round;    // of the heartbeat
  Index applied;  // by this follower
};

// Requests the chosen values from slot `first` on. Any node that knows them may answer, with Learn or InstallSnapshot.
struct CatchUp {
  Index first;
  Index snapshot;          // the index of the snapshot being received; 0: none
  std::uint64_t offset{};  // the number of its pieces received so far
};

}  // namespace multi_paxos::inline shipped
