// RaftConfig: the settings that every Raft library has, and how a swarm draws them.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>

#include "protocols/core/facts.h"
#include "protocols/core/membership.h"
#include "protocols/core/types.h"

namespace foreign {

struct RaftConfig {
  enum class Switch : std::uint8_t { kOff, kOn };

  std::uint32_t nodes = 3;
  core::Duration heartbeat = std::chrono::milliseconds(100);
  std::uint32_t election_heartbeats = 3;
  std::uint32_t snapshot_threshold = 16;
  std::uint32_t snapshot_trailing = 8;
  Switch pre_vote = Switch::kOff;
  std::optional<std::uint32_t> least_voters;

  template <class F>
  static void ForEachParameter(F&& f) {
    f("heartbeat", &RaftConfig::heartbeat, "interval between heartbeats");
    f("election_heartbeats", &RaftConfig::election_heartbeats, "minimum election timeout, in heartbeats");
    f("snapshot_threshold", &RaftConfig::snapshot_threshold, "entries between two snapshots");
    f("snapshot_trailing", &RaftConfig::snapshot_trailing, "entries kept in the log although a snapshot covers them");
    f("pre_vote", &RaftConfig::pre_vote, "a candidate first asks whether it could win");
    f("least_voters", &RaftConfig::least_voters,
      "minimum number of voters that operators leave; none: all nodes always vote");
  }
  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    heartbeat = std::chrono::ceil<std::chrono::milliseconds>(round_trip) + std::chrono::milliseconds(10 + draw(50));
    election_heartbeats = static_cast<std::uint32_t>(3 + draw(8));
    snapshot_threshold = static_cast<std::uint32_t>(1 + draw(64));
    snapshot_trailing = static_cast<std::uint32_t>(1 + draw(snapshot_threshold));
    pre_vote = static_cast<Switch>(draw(2));
    if (draw(2) == 1) least_voters = static_cast<std::uint32_t>(1 + draw(3));
  }
  std::string_view WhyInvalid() const {
    if (nodes > core::Membership::kChangeable) return "a wrapped Raft library runs on at most 64 nodes";
    // Libraries count milliseconds in an int.
    const core::Duration longest = core::Duration(std::chrono::hours(1)) / election_heartbeats;
    return heartbeat > longest ? "heartbeat times election_heartbeats: want at most 1h" : "";
  }
  core::Duration ElectionTimeout() const { return heartbeat * election_heartbeats; }
  core::Duration RecoveryTimeout() const { return 2 * (ElectionTimeout() + heartbeat); }
  std::uint32_t Electorate() const { return std::min(least_voters.value_or(nodes), nodes); }
  static facts::Promise Promises() { return facts::Promise::kLinearizability; }
};

}  // namespace foreign
