// The settings that the coordination protocols share, and the assignment of roles to nodes.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "protocols/core/needs.h"
#include "protocols/core/types.h"

namespace coordination::inline shipped {

using namespace std::chrono_literals;

// A range of consecutive nodes.
struct Nodes {
  std::uint32_t first = 0;
  std::uint32_t count = 0;

  bool Contains(core::NodeId node) const { return core::Number(node) - first < count; }
  core::NodeId operator[](std::uint64_t turn) const {
    return core::NodeId{first + static_cast<std::uint32_t>(turn % count)};
  }
};

// The last `wanted` nodes. At least one node is left over, unless the cluster has only one.
inline Nodes LastNodes(std::uint32_t nodes, std::uint32_t wanted) {
  const std::uint32_t count = std::min(wanted, std::max(nodes, 2u) - 1);
  return {nodes - count, count};
}
// The nodes before those. A single node has every role.
inline Nodes NodesBefore(const Nodes& last) { return {0, std::max(last.first, 1u)}; }
// Workers get their own nodes if at least two are left for them. Otherwise they share the replicas' nodes.
inline Nodes WorkersAmong(const Nodes& all, std::uint32_t replicas) {
  return all.count >= replicas + 2 ? Nodes{replicas, all.count - replicas} : all;
}

// `count` * `each`, capped at the longest run, so that huge parameters cannot overflow.
inline core::Duration Times(std::uint32_t count, core::Duration each) {
  constexpr core::Duration kLongest = 24h;
  return count > 0 && each > kLongest / count ? kLongest : each * std::int64_t{count};
}

// The retry timeout for a network in which an answer usually takes `round_trip`.
inline core::Duration RetryFor(core::Duration round_trip) {
  return std::chrono::floor<std::chrono::milliseconds>(4 * round_trip) + 20ms;
}
inline constexpr const char* kRetryHelp = "how long a node waits for an answer before it retries";

// Fires when the time `work` has passed.
struct WorkTimer {
  bool operator==(const WorkTimer&) const = default;
};

enum class Consensus : std::uint8_t { kRaft, kMultiPaxos, kZab };

// The configuration of a replica of the service.
struct ServiceConfig {
  std::uint32_t replicas = 0;  // the first nodes; 0: there is no service
  Consensus consensus{};
  core::Between election_timeout{};
  std::uint32_t snapshot_every = 0;
};

struct ServiceSettings {
  std::uint32_t nodes = 5;
  core::Duration retry = 100ms;
  core::Between election_timeout{150ms, 300ms};
  std::uint32_t snapshot_every = 1'000;

  template <class F>
  static void ForEachParameter(F&& f) {
    f("retry", &ServiceSettings::retry, kRetryHelp);
    f("election_timeout", &ServiceSettings::election_timeout,
      "the consensus protocol's election timeout; a third of its minimum is the heartbeat, or ZAB's tick");
    f("snapshot_every", &ServiceSettings::snapshot_every, "log entries between snapshots of the service");
  }

  // About how long ZAB, the slowest of the three protocols, needs to replace its leader.
  core::Duration Election() const { return 2 * election_timeout.max + 3 * election_timeout.min; }

  // `request`: how long a client's request may take.
  core::Needs NeedsFor(core::Duration request) const {
    core::Needs needs{.drift = {}, .clients = {}, .request = request};
    if (core::IsNarrow(election_timeout)) needs.obstacle = core::kNarrowElectionTimeout;
    return needs.AnswerWithin(election_timeout.min / 4, "election_timeout").AnswerWithin(retry / 2, "retry");
  }

  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    retry = RetryFor(round_trip);
    election_timeout.min = (retry + 30ms) * static_cast<std::int64_t>(1 + draw(2));
    election_timeout.max = 2 * election_timeout.min;
    if (draw(3) != 0) snapshot_every = 1 + static_cast<std::uint32_t>(draw(draw(2) == 0 ? 20 : 200));
  }
};

// Settings of the protocols whose nodes have sessions.
struct SessionSettings : ServiceSettings {
  Consensus consensus = Consensus::kRaft;
  std::uint32_t replicas = 3;
  core::Duration ttl = 1s;
  std::uint32_t max_drift = 1'000;

  template <class F>
  static void ForEachParameter(F&& f) {
    f("consensus", &SessionSettings::consensus, "the protocol that replicates the service");
    f("replicas", &SessionSettings::replicas, "number of nodes that run the service (the first nodes)");
    f("ttl", &SessionSettings::ttl,
      "time from a session's last renewal to its expiry; it is renewed after a third of this time");
    ServiceSettings::ForEachParameter(f);
  }

  // A session is renewed after a third of its time, through the leader and the log.
  [[nodiscard]] core::Needs NeedsFor(core::Duration request) const {
    core::Needs needs = ServiceSettings::NeedsFor(request);
    if (ttl < 2 * retry) needs.obstacle = "ttl is below twice `retry`, so a session may expire before it is renewed";
    return needs.AnswerWithin(ttl / 8, "ttl");
  }

  ServiceConfig ServiceAmong(const Nodes& all) const {
    return {std::min(replicas, all.count), consensus, election_timeout, snapshot_every};
  }

  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    ServiceSettings::Randomize(round_trip, draw);
    consensus = static_cast<Consensus>(draw(3));
    replicas = draw(4) == 0 ? 1 + static_cast<std::uint32_t>(draw(5)) : 3;
    ttl = retry * static_cast<std::int64_t>(4 + draw(6));
  }
};

}  // namespace coordination::inline shipped
