#include "invariants/tracing/last_copies.h"

#include <algorithm>
#include <utility>

namespace invariants {

std::optional<std::uint32_t> LastCopies::FindLost(const SpanSet& acknowledged, const ByNode<SpanSet>& stores,
                                                  const LogViews& logs) {
  std::optional<std::uint32_t> lost;
  const auto suspect = [&](std::uint32_t span) {
    const auto has = [span](const SpanSet& set) { return set.Has(span); };
    if (!lost && std::ranges::none_of(stores.values, has) && std::ranges::none_of(on_disk.values, has)) lost = span;
  };
  for (const core::NodeId node : std::exchange(recovered, {})) {
    SpanSet forgotten = std::exchange(on_disk[node], {});
    forgotten.Intersect(acknowledged);
    if (core::Number(node) < stores.values.size()) forgotten.Subtract(stores.values[core::Number(node)]);
    forgotten.ForEach(suspect);
  }
  for (std::size_t place = entries.size(); place-- > 0;) {
    const Entry& entry = entries[place];
    if (!acknowledged.Has(entry.span)) continue;
    if (!IsOnDisk(entry, logs)) {
      suspect(entry.span);
    } else if (family != Family::kSlots) {
      break;  // a log has no holes
    }
  }
  return lost;
}

bool LastCopies::IsOnDisk(const Entry& entry, const LogViews& logs) const {
  if (family == Family::kSlots) {
    return std::ranges::any_of(acceptors.values, [&](const Acceptor& acceptor) {
      return entry.index <= acceptor.base || acceptor.slots.Has(static_cast<std::uint32_t>(entry.index.value));
    });
  }
  if (family != Family::kLog || entry.chain == 0) return true;
  for (std::uint32_t node = 0; node < logs.members(); ++node) {
    if (logs[core::NodeId{node}].Holds(entry.index, entry.chain)) return true;
  }
  return false;
}

}  // namespace invariants
