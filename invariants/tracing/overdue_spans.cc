#include "invariants/tracing/overdue_spans.h"

#include <algorithm>
#include <utility>

namespace invariants {

std::optional<OverdueSpans::Overdue> OverdueSpans::Look(const facts::Health& health, ByNode<SpanSet>& stores,
                                                        const LogViews& logs, core::TrueTime now) {
  constexpr int kLooksPerBound = 16;
  if (now < next_look) return std::nullopt;
  is_watching = health.spread_within > core::Duration{} && !logs.store_is_shared();
  next_look = is_watching ? now + health.spread_within / kLooksPerBound : core::TrueTime::max();
  if (!is_watching) return std::nullopt;
  Ripen(stores);
  for (const core::NodeId node : health.healthy) {
    Replica& replica = replicas[node];
    if (replica.stored == due_count || !logs.IsMember(node)) {  // a removed node receives no more spans
      replica.stalled_since.reset();
      continue;
    }
    replica.stalled_since = std::max(replica.stalled_since.value_or(now), health.since);
    const core::Duration waited = now - *replica.stalled_since;
    if (waited < health.spread_within) continue;
    if (const std::optional<std::uint32_t> span = FindOwed(node, health, stores)) return Overdue{node, *span, waited};
    replica.stalled_since = now;
  }
  return std::nullopt;
}

void OverdueSpans::Ripen(ByNode<SpanSet>& stores) {
  for (const std::uint32_t span : ripening) due.Mark(span);
  due_count += ripening.size();
  for (std::uint32_t node = 0; node < stores.values.size(); ++node) {
    const SpanSet& store = stores.values[node];
    replicas[core::NodeId{node}].stored += static_cast<std::uint64_t>(
        std::ranges::count_if(ripening, [&store](std::uint32_t span) { return store.Has(span); }));
  }
  ripening.swap(fresh);
  fresh.clear();
}

// While other members may return, only a span that a healthy node stores is owed.
std::optional<std::uint32_t> OverdueSpans::FindOwed(core::NodeId node, const facts::Health& health,
                                                    ByNode<SpanSet>& stores) const {
  SpanSet owed = due;
  owed.Subtract(stores[node]);
  if (!health.is_calm) {
    SpanSet within_reach;
    for (const core::NodeId other : health.healthy) within_reach.Add(stores[other]);
    owed.Intersect(within_reach);
  }
  std::optional<std::uint32_t> first;
  owed.ForEach([&first](std::uint32_t span) { first = first.value_or(span); });
  return first;
}

}  // namespace invariants
