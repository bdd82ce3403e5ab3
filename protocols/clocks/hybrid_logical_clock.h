// Hybrid logical clock (Kulkarni, Demirbas, Madappa, Avva & Leone, "Logical Physical Clocks", OPODIS 2014, here
// "HLC14"). Its timestamps stay near the wall clock and never contradict causality, whatever the wall clock does.
//
// A timestamp is the highest wall-clock reading in its event's causal past, plus a count of events since that reading.
// The count stays small as long as some node's clock advances. If the count overflows, one nanosecond is carried into
// the reading (HLC14 relies on the width of the field instead).
//
// A timestamp must not be issued again after a crash. So issued timestamps never exceed a durable upper bound, and a
// restarted node begins at that bound (CockroachDB #9733).
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>

#include "protocols/core/text.h"
#include "protocols/core/types.h"

namespace clocks::inline shipped {

// Totally ordered: the node breaks ties.
struct HybridTime {
  // The width that HLC14 §6 gives the count beside 48 bits of time.
  static constexpr std::uint64_t kHighestCount = 0xFFFF;

  core::WallTime wall{};  // "l"
  std::uint32_t count{};  // "c"
  core::NodeId node{};
  auto operator<=>(const HybridTime&) const = default;

  // The next timestamp after this one, issued by `self`.
  HybridTime Next(core::NodeId self) const {
    // The count may come from a message, so it can have any value.
    if (count >= kHighestCount) return {wall + core::Duration{1}, 0, self};
    return {wall, count + 1, self};
  }
};

struct HybridClock {
  HybridTime last;            // the last timestamp issued
  core::WallTime reserved{};  // durable: earlier incarnations may have issued timestamps up to this

  // A local event, such as sending a message (HLC14, Figure 5).
  HybridTime Tick(core::NodeId self, core::WallTime now) {
    return last = now > last.wall ? HybridTime{now, 0, self} : last.Next(self);
  }

  // Receives a message stamped `sent`. None: `sent` is more than `max_offset` ahead of our clock, so one of the clocks
  // is wrong. Following it would drag every node's clock ahead permanently.
  std::optional<HybridTime> Receive(core::NodeId self, const HybridTime& sent, core::WallTime now,
                                    core::Duration max_offset) {
    if (sent.wall > now + max_offset) return std::nullopt;
    // Continue from the later of the two timestamps. The counts are compared only if the readings are equal, and our
    // reading is the one from before the message.
    last = std::max(last, sent);
    return Tick(self, now);
  }

  // The new bound that must be durable before the last timestamp leaves the node, or none if the old bound suffices.
  // Call it after each Tick and Receive. A larger `ahead` means fewer writes. `ahead` counts from the wall clock, not
  // from the last timestamp: otherwise each restart would skip further ahead, without limit.
  std::optional<core::WallTime> Outgrown(core::WallTime now, core::Duration ahead) const {
    if (last.wall <= reserved) return std::nullopt;
    return std::max(last.wall, now + ahead);
  }
  void Reserve(core::WallTime until) { reserved = until; }

  // After a restart, only the durable bound on the issued timestamps is known.
  void Restart() { last = {std::max(last.wall, reserved), HybridTime::kHighestCount, {}}; }
};

}  // namespace clocks::inline shipped
