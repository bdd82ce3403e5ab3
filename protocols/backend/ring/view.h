// View: one member's copy of the ring, and the members that it selects for a write or a read. The rules are those of
// Grafana's dskit (ring/ring.go, ring/replication_strategy.go and ring/model.go).
//
// Suppose that the tokens after a trace's key belong to n2, n2, n0, n3 and n1. With three replicas, n2, n0 and n3 own
// the trace, and a write needs two of them. A read asks all four members, and needs any three.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <limits>
#include <span>
#include <string>

#include "protocols/backend/backend.h"
#include "protocols/backend/ring/config.h"
#include "protocols/backend/ring/tokens.h"
#include "protocols/core/check.h"
#include "protocols/core/text.h"

namespace ring::inline shipped {

enum class State : std::uint8_t { kActive, kLeaving, kLeft };

struct Entry {
  static constexpr std::int64_t kUnheard = std::numeric_limits<std::int64_t>::min();

  std::int64_t stamp = kUnheard;  // the member's wall clock in whole seconds, or its counter
  State state = State::kActive;

  void AppendTo(std::string& text) const { text += stamp == kUnheard ? "unheard" : core::Texts(state, "@", stamp); }
  // The later stamp wins, and LEFT wins a tie (Desc.mergeWithTime).
  [[nodiscard]] bool Replaces(const Entry& other) const {
    return stamp > other.stamp || (stamp == other.stamp && state == State::kLeft && other.state != State::kLeft);
  }
};

// The healthy members to ask, and how many must succeed.
struct WriteSet {
  core::List<core::NodeId> owners;
  std::uint32_t quorum{};
};
// A zone has answered when all of its members have.
struct ReadSet {
  core::List<core::NodeId> members;
  core::List<std::uint32_t> sizes;  // by zone, with the unhealthy members
  std::uint32_t zones_needed{};
  bool is_possible{};
};

// The observer's two clocks.
struct Now {
  core::LocalTime local{};
  core::WallTime wall{};
};

struct View {
  core::List<Entry> entries;            // by member
  core::List<core::LocalTime> arrived;  // when each last changed

  void Put(core::NodeId member, const Entry& entry, const Now& now) {
    if (!entry.Replaces(entries[core::Number(member)])) return;
    entries[core::Number(member)] = entry;
    arrived[core::Number(member)] = now.local;
  }
  [[nodiscard]] State StateOf(core::NodeId member) const { return entries[core::Number(member)].state; }

  // Of the member's heartbeat. By the wall clock, a fast observer finds all others old
  // (InstanceDesc.IsHeartbeatHealthy).
  [[nodiscard]] core::Duration Age(core::NodeId member, const Now& now, const Config& config) const {
    const Entry& entry = entries[core::Number(member)];
    if (entry.stamp == Entry::kUnheard) return {};
    if (config.heartbeats == Heartbeats::kCounter) return now.local - arrived[core::Number(member)];
    return now.wall.time_since_epoch() - std::chrono::seconds(entry.stamp);
  }

  // An unhealthy owner is skipped, but not replaced (Ring.Get, defaultReplicationStrategy.Filter).
  [[nodiscard]] WriteSet WritersOf(backend::TraceId trace, const Now& now, const Config& config) const {
    const std::span<const Token> tokens = TokensOf(config.nodes, config.tokens);
    const std::size_t first = FirstAfter(KeyOf(trace), tokens);
    core::List<core::NodeId> owners;
    core::List<std::uint32_t> zones;  // that have their owner
    for (std::size_t step = 0; step < tokens.size() && zones.size() < config.Replication(); ++step) {
      const core::NodeId member = tokens[(first + step) % tokens.size()].member;
      const bool is_taken = std::ranges::count(owners, member) + std::ranges::count(zones, config.ZoneOf(member)) > 0;
      if (is_taken || StateOf(member) == State::kLeft) continue;
      owners.push_back(member);
      if (StateOf(member) == State::kActive || config.extend_writes == Switch::kOff)
        zones.push_back(config.ZoneOf(member));
    }
    const std::uint32_t quorum = (std::max(config.Replication(), static_cast<std::uint32_t>(owners.size())) / 2) + 1;
    CHECK(2 * quorum > config.Replication());  // so that every read meets one of them
    core::EraseIf(owners, [&](core::NodeId member) {
      return StateOf(member) != State::kActive || Age(member, now, config) > config.heartbeat_timeout;
    });
    return {std::move(owners), quorum};
  }

  // Tokens move when members come and go, so a read asks them all (Ring.GetReplicationSetForOperation).
  [[nodiscard]] ReadSet Readers(const Now& now, const Config& config) const {
    ReadSet set;
    set.sizes.resize(config.nodes);
    core::List<std::uint32_t> healthy(config.nodes);  // by zone
    for (std::uint32_t number = 0; number < config.nodes; ++number) {
      const core::NodeId member{number};
      if (StateOf(member) == State::kLeft) continue;
      ++set.sizes[config.ZoneOf(member)];
      if (Age(member, now, config) > config.heartbeat_timeout) continue;
      ++healthy[config.ZoneOf(member)];
      set.members.push_back(member);
    }
    std::uint32_t zones = 0, whole = 0;
    for (std::uint32_t zone = 0; zone < config.nodes; ++zone) {
      zones += set.sizes[zone] > 0 ? 1 : 0;
      whole += set.sizes[zone] > 0 && healthy[zone] == set.sizes[zone] ? 1 : 0;
    }
    const std::uint32_t replication = config.zones ? std::clamp(zones, 1U, config.Replication()) : config.Replication();
    set.zones_needed = std::max(zones, replication) - (replication / 2);
    set.is_possible = whole >= set.zones_needed;
    return set;
  }
};

}  // namespace ring::inline shipped
