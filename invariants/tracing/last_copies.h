// LastCopies: finds an acknowledged span of which no node has a copy left, in its store or on its disk.
//
// A store is volatile, so the facts of the protocol say what a disk holds. There are three families: a log, the slots
// of Paxos, and a store that a node rebuilds as it starts. For any other protocol, nothing is found. A node that is
// down counts as keeping its copies, because only its restart shows what has survived.
#pragma once

#include <cstdint>
#include <optional>

#include "invariants/by_node.h"
#include "invariants/log_view.h"
#include "invariants/span_set.h"

namespace invariants {

struct LastCopies {
  // An entry of the log, and one of the spans that it brought first.
  struct Entry {
    core::Index index;
    std::uint64_t chain{};
    std::uint32_t span{};
  };
  struct Acceptor {
    core::Index base;  // a snapshot covers the slots up to here
    SpanSet slots;     // that hold any value
  };
  enum class Family : std::uint8_t { kUnknown, kLog, kSlots, kStores };

  Family family{};
  bool is_excused{};                    // faults have destroyed more disks than the protocol tolerates
  SpanSet seen;                         // stored by some node at some time
  std::optional<core::Index> applying;  // the entry that the current step executes, until it brings a span
  core::List<Entry> entries;
  ByNode<Acceptor> acceptors;
  ByNode<SpanSet> on_disk;             // a node's store before it was emptied, until the node has rebuilt it
  core::List<core::NodeId> recovered;  // nodes that have rebuilt their store in this event

  void Stored(core::NodeId node, std::uint32_t span, const LogViews& logs) {
    if (!seen.Mark(span) || !applying) return;
    entries.push_back({*applying, applying->value <= logs[node].size() ? logs[node].ChainAt(*applying) : 0, span});
    applying.reset();
  }
  void Emptied(core::NodeId node, const SpanSet& store) {
    applying.reset();
    if (family == Family::kStores) on_disk[node].Add(store);
  }

  // A node may restart and stop within one event. Its emptied store then says nothing about its disk.
  void Crashed(core::NodeId node) {
    core::EraseIf(recovered, [node](core::NodeId other) { return other == node; });
  }

  // Call it between events, after a node has recovered or truncated its log.
  std::optional<std::uint32_t> FindLost(const SpanSet& acknowledged, const ByNode<SpanSet>& stores,
                                        const LogViews& logs);

 private:
  [[nodiscard]] bool IsOnDisk(const Entry& entry, const LogViews& logs) const;
};

}  // namespace invariants
