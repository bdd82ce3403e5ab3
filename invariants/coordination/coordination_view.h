// Helpers of the coordination invariants: revisions of replicated tables, and activities that must finish.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "invariants/invariant.h"
#include "invariants/liveness/linked.h"
#include "invariants/settle_time.h"
#include "protocols/core/facts/coordination_facts.h"
#include "protocols/core/facts/promise_facts.h"
#include "protocols/core/pool.h"

namespace invariants {

// Recognises the first announcement of each event. Every replica announces each event, and first announcements arrive
// in revision order.
struct Revisions {
  std::uint64_t seen{};

  bool IsNew(std::uint64_t revision) {
    if (revision <= seen) return false;
    seen = revision;
    return true;
  }
};

// Sessions, transactions or sagas that have begun and not ended, each with the node at which it is open.
struct Unfinished {
  core::Map<std::pair<core::NodeId, facts::UniqueId>, core::TrueTime> since;
  facts::TimeToSettle settle;
  std::optional<core::TrueTime> storm_end;  // empty if no core was healed, in which case no progress is required

  void Open(core::NodeId node, const facts::UniqueId& id, core::TrueTime now) { since.try_emplace({node, id}, now); }
  Ruling End(core::NodeId node, const facts::UniqueId& id) {
    return since.erase({node, id}) > 0 ? Ruling::Fine() : Ruling::Noted();
  }
  void EndAllAt(core::NodeId node) {
    core::EraseIf(since, [&](const auto& open) { return open.first.first == node; });
  }

  // During the storm, an activity is due once all members have been healthy for long enough.
  [[nodiscard]] Ruling Look(std::string_view what, const facts::Health& health, core::Duration within,
                            core::TrueTime now) const {
    if (storm_end || !health.is_calm || health.MayAffectAnyNode()) return Ruling::Noted();
    for (const auto& [open, begun] : since) {
      const core::Duration waited = now - std::max(begun, health.since);
      if (waited <= within) continue;
      return Ruling::Broken(core::Texts(what, " ", open.second, " is still open at ", open.first, " after ",
                                        InMilliseconds(waited), " without any fault; the bound is ",
                                        InMilliseconds(within)))
          .With({.nodes = {open.first}});
    }
    return Ruling::Noted();
  }

  // An activity that began after the storm is checked only if it has had as much time as a client's request needs.
  std::vector<Ruling> AtEnd(const std::string& what) const {
    std::vector<Ruling> rulings;
    if (!storm_end) return rulings;
    for (const auto& [open, begun] : since) {
      if (begun > *storm_end && *storm_end + settle.given - begun < settle.needed) continue;
      rulings.push_back(
          JudgeWaiting(settle, "clients", core::Texts(what, " ", open.second, " is still open at ", open.first)));
    }
    return rulings;
  }
};

// An id for examples.
constexpr facts::UniqueId StoryId(std::uint32_t node, std::uint64_t number = 1, std::uint64_t term = 1) {
  return {core::Epoch{term}, number, core::NodeId{node}};
}

}  // namespace invariants
