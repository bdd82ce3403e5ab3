// Facts of clock synchronisation.
#pragma once

#include <cstdint>

#include "protocols/core/types.h"

namespace facts {

// This node has started or restarted. Nodes 0 to servers-1 are the time servers. The node assumes that its monotonic
// clock drifts by at most `drift` parts per million. The time that it reports gains or loses at most `slew` parts per
// million against that clock.
struct ClockStarted {
  std::uint32_t servers{};
  std::uint32_t drift{};
  std::uint32_t slew{};
};
// This node polls all servers, and ignores answers to earlier polls from now on.
struct ServersPolled {
  std::uint64_t question{};  // unique
  core::LocalTime at{};
};
// A server answers that the true time is now within this interval.
struct TimeStated {
  core::NodeId to{};
  std::uint64_t question{};
  core::WallInterval time;
};
// This node has received the server's first answer to its latest poll.
struct TimeHeard {
  core::NodeId server{};
  std::uint64_t question{};
  core::LocalTime at{};
};
// This node concludes from the answers that the true time is now within this interval.
struct TimeClaimed {
  core::LocalTime at{};
  core::WallInterval time;
};
// This node cannot determine the time.
struct ClockUnsynchronised {
  core::LocalTime at{};
};
// The time that this node reports to any reader now.
struct ClockRead {
  core::LocalTime at{};
  core::WallTime reading{};
};

}  // namespace facts
