// Own states: the counterpart of roles.h for a protocol that declares `kStateNames`. Faults choose victims by those
// names. In the coverage table, a victim's role is its state, and its phase is the last fact that it announced.
//
// Every name has static storage, so a report may outlive its run.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <span>
#include <string_view>
#include <tuple>
#include <vector>

namespace sim {

struct OwnStates {
  static constexpr std::string_view kDown = "down";
  static constexpr std::string_view kUndeclared = "other";  // any state that `kStateNames` lacks
  static constexpr std::string_view kSilent = "silent";     // no fact since the last crash
  static constexpr std::string_view kWriting = "writing";   // its next facts wait for the disk

  struct OfNode {
    std::string_view state = kUndeclared;  // when the last fault began
    std::string_view last_fact = kSilent;
  };

  std::span<const std::string_view> declared;
  std::vector<OfNode> nodes;  // empty: the protocol declares no states
  // Victims by kind of fault, state and phase.
  std::map<std::tuple<std::uint32_t, std::string_view, std::string_view>, std::uint64_t> struck;

  [[nodiscard]] std::string_view Declared(std::string_view name) const {
    const auto found = std::find(declared.begin(), declared.end(), name);
    return found == declared.end() ? kUndeclared : *found;
  }
};

}  // namespace sim
