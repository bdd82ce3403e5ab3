// Settings of virtual synchrony. Time is counted in periods of the timer `pause`. So a node that was frozen for a while
// does not mistake that time for the silence of others.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "protocols/convergence/replica.h"
#include "protocols/core/needs.h"
#include "protocols/core/types.h"

namespace virtual_synchrony::inline shipped {

struct Config {
  std::uint32_t nodes = 5;
  core::Between pause{std::chrono::milliseconds(50), std::chrono::milliseconds(100)};
  std::uint32_t silence = 6;
  std::uint32_t smallest = 3;
  std::uint32_t hold = 10;
  std::uint32_t max_batch = 64;
  std::uint32_t max_pending = 1'000;
  std::uint32_t acks = 1;
  core::Duration max_offset = std::chrono::milliseconds(500);
  std::uint32_t checkpoint_every = 1'000;
  convergence::Conflicts conflicts = convergence::Conflicts::kLastWriter;

  template <class F>
  static void ForEachParameter(F&& f) {
    f("pause", &Config::pause, "interval between heartbeats, which carry a member's progress");
    f("silence", &Config::silence, "pauses without a message from a member before it is excluded");
    f("smallest", &Config::smallest, "minimum number of members in a view, capped at the number of nodes");
    f("hold", &Config::hold, "pauses that a write waits for the next view before its client is refused");
    f("max_batch", &Config::max_batch, "maximum number of updates in one repair message");
    f("max_pending", &Config::max_pending,
      "maximum number of updates that wait for their causes; others are dropped and requested again");
    convergence::ForEachReplicaParameter<Config>(f);
  }

  std::uint32_t Smallest() const { return std::clamp(smallest, 1u, nodes); }
  // Fewer than half of this number of nodes may be permanently unreachable. Then a majority of even the smallest view
  // remains to decide the next view, and enough nodes remain to fill it. Acknowledged writes survive too.
  std::uint32_t Electorate() const {
    const std::uint32_t of_views = 2 * std::min((Smallest() + 1) / 2, nodes - Smallest() + 1) - 1;
    return std::min(of_views, convergence::ElectorateOf(*this));
  }
  // Time to detect a silent member, for another coordinator to take over, and for an excluded node to ask to rejoin.
  core::Duration RecoveryTimeout() const { return pause.max * (2 * nodes + 4 * silence + 8); }
  [[nodiscard]] core::Needs Needs() const {
    core::Needs needs;
    needs.every_member_serves = true;
    needs.minority_stops = true;
    needs.write_quorum = {.nodes = convergence::AcksOf(*this), .majority_of_voters = true};
    needs.heartbeat = pause.max;
    needs.chunk = max_batch;  // a joiner fetches the whole state before it executes any of it
    needs.exchanges_updates = needs.reads_own_copy = needs.is_prompt = true;
    if (silence <= 2) needs.obstacle = "silence is below 3, so live members are excluded";
    return needs.AnswerWithin(pause.min, "pause");
  }

  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    const auto least = std::chrono::floor<std::chrono::milliseconds>(round_trip) + std::chrono::milliseconds(10);
    pause.min = least * static_cast<std::int64_t>(1 + draw(2));
    pause.max = pause.min * static_cast<std::int64_t>(1 + draw(2));
    silence = 5 + static_cast<std::uint32_t>(draw(6));
    smallest = 1 + static_cast<std::uint32_t>(draw(4));
    hold = 1 + static_cast<std::uint32_t>(draw(20));
    max_batch = std::uint32_t{1} << draw(8);
    max_pending = std::uint32_t{1} << draw(11);
    convergence::RandomizeReplica(*this, draw);
  }
};

}  // namespace virtual_synchrony::inline shipped
