// Budgets that keep repairs from filling a slow link.
//
// A peer keeps reporting that it lacks updates while they are still in flight. If each report got a full answer, the
// answers would delay each other and cause more such reports. The budgets allow bursts, so a fast link rarely meets
// them.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "protocols/clocks/vector_clock.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"

namespace convergence::inline shipped {

// The number of updates in a node's clock that other nodes wrote.
inline std::uint64_t LearnedBy(core::NodeId node, const clocks::VectorClock& clock) {
  std::uint64_t learned = 0;
  for (const auto& count : clock.counts) learned += count.process == node ? 0 : count.events;
  return learned;
}

// For answers of any size to one peer. Each update that the peer learns pays for two more, so after losses the answers
// double with each exchange.
struct RepairBudget {
  static constexpr std::uint64_t kBurst = 512;  // updates

  std::uint64_t learned{};  // the highest number of updates that the peer has reported
  std::uint64_t unpaid{};   // the caller adds the updates that it sends

  // How many of `most` updates may be sent to the peer, which has now learned `reported`. At least one.
  std::size_t Grant(std::uint64_t reported, std::uint64_t most) {
    const std::uint64_t progress = reported - std::min(reported, learned);
    const std::uint64_t burst = std::max(kBurst, most);
    learned += progress;
    unpaid = std::min(unpaid - std::min(unpaid, 2 * progress + 1), burst - 1);
    return std::min(most, burst - unpaid);
  }
};

// For one kind of large message to one peer, if the message cannot be made smaller. Time pays for its repetitions.
struct RepeatBudget {
  static constexpr std::uint64_t kBurst = 256;  // updates
  static constexpr std::uint64_t kPerTick = 4;

  std::uint64_t subject{};  // identifies the last message
  std::uint64_t paid_at{};  // when all messages will be paid for, in ticks times kPerTick

  // Whether to send a message with this number of updates. A new subject is always sent.
  bool Admit(std::uint64_t about, std::uint64_t updates, std::uint64_t tick) {
    const std::uint64_t now = tick * kPerTick;
    const bool repeats = std::exchange(subject, about) == about;
    if (updates <= kPerTick) return true;
    if (repeats && paid_at > now + kBurst) return false;
    // The debt is limited, because it also delays the repetition of a message that was really lost.
    const std::uint64_t debt = std::clamp(kBurst, updates / 2, updates);
    paid_at = std::min(std::max(paid_at, now) + updates, now + kBurst + debt);
    return true;
  }
};

}  // namespace convergence::inline shipped
