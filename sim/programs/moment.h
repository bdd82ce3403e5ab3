// Moment: an action of a program that can trigger a fault. The shrinker ties faults to moments instead of times.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/core/types.h"

namespace sim::programs {

// The comments give the action's text, which a trigger may match.
enum class Action : std::uint8_t {
  kStarted,        // none
  kWrote,          // the file, relative to the node's folder
  kSyncBegan,      // the file or folder
  kSynced,         // the file or folder
  kCreated,        // the file or folder
  kTruncated,      // the file
  kRenamed,        // the new name
  kRemoved,        // the file or folder
  kReplied,        // "read" or "write": a client has got "ok" from this node
  kLogged,         // the line
  kLoggedRarely,   // the line; few earlier lines of the run resemble it
  kRecovering,     // the file or folder that a restarted process changes in its first second
  kLeaderElected,  // the line that matches `roles.leader`
};
// As triggers name them.
inline constexpr std::array<std::string_view, 13> kActionNames{
    "Started", "Wrote",   "SyncBegan", "Synced",       "Created",    "Truncated",    "Renamed",
    "Removed", "Replied", "Logged",    "LoggedRarely", "Recovering", "LeaderElected"};

constexpr std::optional<Action> ActionNamed(std::string_view name) {
  for (std::size_t i = 0; i < kActionNames.size(); ++i) {
    if (kActionNames[i] == name) return static_cast<Action>(i);
  }
  return std::nullopt;
}

struct Moment {
  std::uint64_t event = 0;
  core::Duration time{};
  std::uint32_t node = 0;
  Action action{};
  std::string text{};
  std::uint64_t offset = 0;  // of a write
  std::uint64_t size = 0;    // of a write, or of a truncated file
};

}  // namespace sim::programs
