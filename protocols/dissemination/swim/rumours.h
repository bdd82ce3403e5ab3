// Rumours: the members whose state this node is still spreading, and how often it has sent each. The least-sent rumour
// goes first, so that new updates get out under load. A rumour is dropped after enough transmissions (SWIM, §4.1).
//
// A transmission carries the current view of the member, so there is at most one rumour per member.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "protocols/core/pool.h"
#include "protocols/core/types.h"

namespace swim::inline shipped {

struct Rumours {
  core::Map<core::NodeId, std::uint32_t> told;  // transmissions so far, by member

  bool empty() const { return told.empty(); }
  bool Contains(core::NodeId member) const { return told.count(member) > 0; }
  // The member's state has changed.
  void Add(core::NodeId member) { told[member] = 0; }
  void Clear() { told.clear(); }

  // Up to `most` members to report to `to` now, excluding `to` itself. Each rumour is sent `limit` times in total.
  core::List<core::NodeId> Take(core::NodeId to, std::size_t most, std::uint32_t limit) {
    core::List<std::pair<std::uint32_t, core::NodeId>> next;
    for (const auto& [member, times] : told) {
      if (member != to) next.emplace_back(times, member);
    }
    most = std::min(most, next.size());
    std::partial_sort(next.begin(), next.begin() + static_cast<std::ptrdiff_t>(most), next.end());
    core::List<core::NodeId> taken;
    for (std::size_t place = 0; place < most; ++place) {
      const core::NodeId member = next[place].second;
      taken.push_back(member);
      if (++told[member] >= limit) told.erase(member);
    }
    return taken;
  }
};

}  // namespace swim::inline shipped
