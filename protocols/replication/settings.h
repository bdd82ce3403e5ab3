// The settings that all replicated logs share. Each protocol's Config declares its own fields, and these functions
// describe and randomise them.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <optional>

#include "protocols/core/needs.h"
#include "protocols/core/types.h"

namespace replication::inline shipped {

enum class Switch : std::uint8_t { kOff, kOn };

// --- snapshots and sessions ---------------------------------------------------------------

template <class Config, class F>
void ForEachSnapshotParameter(F&& f) {
  f("snapshot_every", &Config::snapshot_every, "log entries between snapshots");
  f("snapshot_keep", &Config::snapshot_keep,
    "entries kept in the log for slow followers, although a snapshot covers them");
  f("snapshot_chunk", &Config::snapshot_chunk, "maximum number of snapshot pieces in one message");
}
template <class Config, class F>
void ForEachSessionParameter(F&& f) {
  f("sessions", &Config::sessions,
    "maximum number of client sessions, which clients must open first; none: all clients are remembered forever");
}

template <class Config, class Draw>
void RandomizeSnapshots(Config& config, Draw&& draw) {
  if (draw(3) == 0) return;  // no snapshots in a short run, so old entries stay available
  config.snapshot_every = 1 + static_cast<std::uint32_t>(draw(draw(2) == 0 ? 20 : 500));
  if (draw(2) == 0) config.snapshot_keep = 1 + static_cast<std::uint32_t>(draw(config.snapshot_every));
  config.snapshot_chunk = std::uint32_t{1} << draw(6);
}
template <class Config, class Draw>
void RandomizeSessions(Config& config, Draw&& draw) {
  if (draw(2) == 0) config.sessions = 1 + static_cast<std::uint32_t>(draw(16));
}

// --- voters, for protocols with membership changes --------------------------------------------

template <class Config, class F>
void ForEachVoterParameter(F&& f) {
  f("voters", &Config::voters, "initial number of voters; the other nodes are learners; none: all vote");
  f("least_voters", &Config::least_voters,
    "minimum number of voters after a membership change; none: the initial number");
}
template <class Config, class Draw>
void RandomizeVoters(Config& config, Draw&& draw) {
  if (draw(2) == 0) config.least_voters = 1 + static_cast<std::uint32_t>(draw(4));
  if (draw(4) == 0) config.voters = 1 + static_cast<std::uint32_t>(draw(6));
}
template <class Config>
std::uint32_t InitialVoters(const Config& config) {
  return std::min(config.voters.value_or(config.nodes), config.nodes);
}
// The minimum number of voters at any time.
template <class Config>
std::uint32_t Electorate(const Config& config) {
  return std::min(config.least_voters.value_or(config.nodes), InitialVoters(config));
}

// --- time ---------------------------------------------------------------------------------------

// How long a leader may trust a lease on its own clock, if voters wait at least `wait` on theirs. Their clocks may be
// fast and the leader's slow, each by `max_drift` parts per million (Ongaro's thesis, §6.4.1).
inline core::Duration LeaseFor(core::Duration wait, std::uint32_t max_drift) {
  constexpr std::int64_t kMillion = 1'000'000;
  const __int128 count = wait.count();
  return core::Duration{static_cast<std::int64_t>(count * (kMillion - max_drift) / (kMillion + max_drift))};
}

// Broadcast time << election timeout (Raft, §5.6): the timeout is at least this many round trips, plus the slack.
inline constexpr std::int64_t kAnswersPerElection = 4;
inline constexpr core::Duration kElectionSlack = std::chrono::milliseconds(50);

// Draws election timeouts for nodes that usually answer within `round_trip`.
template <class Config, class Draw>
void RandomizeElections(Config& config, core::Duration round_trip, Draw&& draw) {
  const auto least = std::chrono::floor<std::chrono::milliseconds>(kAnswersPerElection * round_trip) + kElectionSlack;
  constexpr std::int64_t kTimes[] = {1, 1, 2, 3};
  config.election_timeout.min = least * kTimes[draw(std::size(kTimes))];
  config.election_timeout.max = config.election_timeout.min * static_cast<std::int64_t>(2 + draw(2));
  config.heartbeat = config.election_timeout.min / static_cast<std::int64_t>(3 + draw(5));
}
template <class Config, class Draw>
void RandomizeBatches(Config& config, Draw&& draw) {
  if (draw(3) == 0) return;
  config.max_batch = std::uint32_t{1} << draw(9);
  config.max_inflight = std::uint32_t{1} << draw(6);
}
// The clock drift that leases assume: from that of a quartz to that of a bad virtual machine.
template <class Draw>
std::uint32_t RandomDrift(Draw&& draw) {
  constexpr std::uint32_t kDrifts[] = {1'000, 5'000, 20'000, 50'000};
  return kDrifts[draw(std::size(kDrifts))];
}

// The assumptions of a replicated log about its environment. If there are more clients than sessions, the clients evict
// each other's sessions.
template <class Config>
core::Needs NeedsOf(const Config& config, std::optional<std::uint32_t> drift) {
  core::Needs needs{drift, config.sessions,
                    std::uint64_t{std::max(config.max_batch, 1u)} * std::max(config.max_inflight, 1u)};
  if constexpr (requires { config.election_timeout; }) {
    needs.answer = std::max(config.election_timeout.min - kElectionSlack, core::Duration{}) / kAnswersPerElection;
    // A heartbeat takes half of the timeout at most, so a fifth for its answer leaves room for drift and a further
    // sync.
    needs.slowest_answer = std::max(*needs.answer, config.election_timeout.min / (kAnswersPerElection + 1));
    needs.timeout = "election_timeout";
    if (core::IsNarrow(config.election_timeout)) needs.obstacle = core::kNarrowElectionTimeout;
    if constexpr (requires { config.heartbeat; }) {
      needs.keeps_leader = 2 * config.heartbeat <= config.election_timeout.min;  // the rest is for delay and drift
      needs.heartbeat = config.heartbeat;
      if (!needs.keeps_leader) needs.obstacle = "heartbeat is longer than half of the shortest election_timeout";
    }
  }
  if constexpr (requires { config.snapshot_chunk; }) needs.chunk = config.snapshot_chunk;
  if constexpr (requires { config.snapshot_keep; }) {
    needs.kept_entries = config.snapshot_keep;
    needs.keeps = "snapshot_keep";
  }
  needs.write_quorum.majority_of_voters = true;
  if constexpr (requires { config.Promises(); })
    needs.read_quorum.majority_of_voters = config.Promises() == decltype(config.Promises())::kLinearizability;
  return needs;
}

}  // namespace replication::inline shipped
