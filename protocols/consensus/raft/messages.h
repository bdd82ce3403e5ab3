// The messages and the configuration of Raft.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

#include "protocols/core/facts.h"
#include "protocols/core/facts/read_facts.h"
#include "protocols/core/types.h"
#include "protocols/machines/machine.h"
#include "protocols/replication/reads.h"
#include "protocols/replication/settings.h"

namespace raft::inline shipped {

using core::Index;
using core::LocalTime;
using core::NodeId;
using core::RequestId;
using replication::Round;
using replication::Switch;
using Term = core::Epoch;

// How a read is served. kLeader is the mistake of early etcd and Consul (Kingsbury, "Jepsen: etcd and Consul", 2014).
enum class Reads : std::uint8_t {
  kStrong,    // through the log, as an entry like a write (§8)
  kIndex,     // by the leader, after a majority confirms that it still led when the read arrived (thesis, §6.4)
  kLease,     // by the leader, while its clock shows that no other can have been elected (thesis, §6.4.1)
  kLeader,    // immediately, by a node that believes it leads but may be deposed
  kFollower,  // by any node, from the state that it has applied
};

struct Config {
  std::uint32_t nodes = 5;
  core::Between election_timeout{std::chrono::milliseconds(150), std::chrono::milliseconds(300)};
  core::Duration heartbeat = std::chrono::milliseconds(50);
  std::uint32_t max_batch = 64;    // entries in one AppendEntries
  std::uint32_t max_inflight = 4;  // AppendEntries in flight to one follower
  Switch pre_vote = Switch::kOn;
  Switch check_quorum = Switch::kOn;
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
    f("election_timeout", &Config::election_timeout, "re-randomised for each election; §9.3 advises 150ms..300ms");
    f("heartbeat", &Config::heartbeat, "interval between a leader's heartbeats");
    f("max_batch", &Config::max_batch, "maximum entries in one AppendEntries");
    f("max_inflight", &Config::max_inflight,
      "maximum AppendEntries in flight to one follower; fewer make larger batches");
    f("pre_vote", &Config::pre_vote, "on: a node asks whether it could win before it enters a new term");
    f("check_quorum", &Config::check_quorum,
      "on: a leader that does not hear from a majority steps down, and a node that hears from a leader refuses to "
      "vote");
    f("reads", &Config::reads,
      "strong: through the log; index: by the leader, confirmed by a majority; lease: by the leader, while its lease "
      "lasts. These are linearizable, lease only if no clock drifts by more than max_drift. May be stale: leader: "
      "immediately, by a node that believes it leads; follower: by any node, from its own state");
    f("max_drift", &Config::max_drift, "bound on clock drift that lease reads assume, in parts per million");
    replication::ForEachVoterParameter<Config>(f);
    replication::ForEachSnapshotParameter<Config>(f);
    replication::ForEachSessionParameter<Config>(f);
  }

  std::uint32_t InitialVoters() const { return replication::InitialVoters(*this); }
  std::uint32_t Electorate() const { return replication::Electorate(*this); }

  facts::Promise Promises() const {
    return reads <= Reads::kLease ? facts::Promise::kLinearizability : facts::Promise::kSequentialConsistency;
  }
  template <class F>
  void ForEachSilentFact(F&& f) const {
    if (reads != Reads::kIndex && reads != Reads::kLease) f(facts::ReadPermitted{});
  }
  static bool SteadyUnderLoad() { return true; }

  // The recovery timeout: how long a healthy cluster may take to resume work. One election.
  core::Duration RecoveryTimeout() const { return election_timeout.max; }

  // How long, on the leader's clock, no other node can be elected after a majority has heard from the leader. Allows
  // for fast clocks on the voters and a slow clock on the leader (thesis, §6.4.1).
  core::Duration Lease() const { return replication::LeaseFor(election_timeout.min, max_drift); }

  core::Needs Needs() const {
    core::Needs needs = replication::NeedsOf(*this, reads == Reads::kLease ? std::optional(max_drift) : std::nullopt);
    needs.every_member_serves = true;
    needs.catch_up_batch = max_batch;
    needs.is_prompt = true;
    needs.resists_disruption = pre_vote == Switch::kOn;
    return needs;
  }

  // Draws a configuration for a network with this typical `round_trip`. Weaker read modes are drawn less often.
  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    replication::RandomizeElections(*this, round_trip, draw);
    replication::RandomizeBatches(*this, draw);
    pre_vote = static_cast<Switch>(draw(4) != 0);
    check_quorum = static_cast<Switch>(draw(4) != 0);
    constexpr Reads kReads[] = {Reads::kStrong, Reads::kStrong, Reads::kStrong, Reads::kIndex,  Reads::kIndex,
                                Reads::kIndex,  Reads::kLease,  Reads::kLease,  Reads::kLeader, Reads::kFollower};
    reads = kReads[draw(std::size(kReads))];
    max_drift = replication::RandomDrift(draw);
    replication::RandomizeSnapshots(*this, draw);
    replication::RandomizeVoters(*this, draw);
    replication::RandomizeSessions(*this, draw);
  }
};

// --- elections ------------------------------------------------------------------------

struct RequestVote {
  Term term;  // the term that the candidate campaigns in
  Index last_index;
  Term last_term;
  bool pre{};       // a pre-vote: only asks whether it could win (thesis, §9.6)
  bool transfer{};  // the leader told the candidate to campaign (thesis, §3.10)
};
struct Vote {
  Term term;  // the term of the grant; in a refusal, the voter's own term
  bool granted{};
  bool pre{};
};
struct TimeoutNow {  // campaign immediately
  Term term;
};

// --- replication ------------------------------------------------------------------------

struct Heartbeat {
  Term term;
  Round round;
  Index commit;  // the commit index, capped at this follower's match index
};
struct HeartbeatReply {
  Term term;
  Round round;  // of the heartbeat
};
// Answers Append. On success, `index` is the last entry now known to match. On rejection, it is the follower's last
// entry with a term of at most prev_term, and `hint_term` is that entry's term.
struct AppendReply {
  Term term;
  bool success{};
  Index prev;  // of the request, to recognise stale replies
  Index index;
  Term hint_term;
};
// Answers InstallSnapshot.
struct SnapshotReply {
  Term term;
  Index index;             // of the snapshot
  std::uint64_t offset{};  // the number of pieces that the follower has
  bool done{};             // installed or not needed: the follower has everything up to `index`
};

}  // namespace raft::inline shipped
