// Breakpoint: stops a debugger before the handlers of one event.
//
// Many violations show at an event without a handler, such as the sync that releases a fact. So a first run finds the
// nearest event that has one, and a second run stops there.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "protocols/core/handler.h"

namespace sim {

struct Breakpoint {
  std::uint64_t event = 0;  // 0: the start of the nodes
  bool traps = false;
  // Once `event` has happened: the latest event with a handler, at the same node if `event` has only one.
  std::optional<std::uint64_t> nearest{};
  std::map<std::uint32_t, std::uint64_t> latest_by_node{};
  std::uint64_t latest = 0;

  static constexpr std::uint32_t kNoNode = UINT32_MAX;

  void Before(std::uint64_t next) const {
    core::crashes::running.traps = traps && next == event;
    core::crashes::running.node = kNoNode;
  }
  // `touched` is Engine::touched.
  void After(std::uint64_t last, std::pair<std::uint32_t, std::uint32_t> touched) {
    if (const std::uint32_t node = core::crashes::running.node; node != kNoNode) latest_by_node[node] = latest = last;
    if (last == event) nearest = touched.second == touched.first + 1 ? latest_by_node[touched.first] : latest;
  }
};

}  // namespace sim
