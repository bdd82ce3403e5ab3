// Lets every monitor take facts::UpdatesKnown. One that handles only UpdateKnown gets each name of the range.
#pragma once

#include <cstdint>

#include "invariants/invariant.h"
#include "protocols/core/facts/range_facts.h"

namespace invariants {
namespace internal {

inline bool HandleEachKnown(Monitor& monitor, core::NodeId node, const void* fact, const LogViews& logs,
                            core::TrueTime now) {
  const auto& range = *static_cast<const facts::UpdatesKnown*>(fact);
  const Monitor::Handler handler = monitor.HandlerOf(TagOf<facts::UpdateKnown>());
  bool is_broken = false;
  for (std::uint32_t place = 0; place < range.count; ++place) {
    const facts::UpdateKnown known{range[place]};
    is_broken |= handler(monitor, node, &known, logs, now);
  }
  return is_broken;
}

}  // namespace internal

// Like Monitor::HandlerOf, for a fact that a node has announced.
inline Monitor::Handler HandlerOfAnnounced(const Monitor& monitor, FactTag tag) {
  if (const Monitor::Handler handler = monitor.HandlerOf(tag)) return handler;
  const bool needs_each =
      tag == TagOf<facts::UpdatesKnown>() && monitor.HandlerOf(TagOf<facts::UpdateKnown>()) != nullptr;
  return needs_each ? &internal::HandleEachKnown : nullptr;
}

}  // namespace invariants
