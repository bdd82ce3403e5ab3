// OverdueSpans: finds a healthy node that has lacked an acknowledged span for longer than the time bound.
//
// It looks sixteen times per bound. A span becomes due at the second look after its acknowledgement, and each node's
// due spans are counted as they arrive, so a look reads one count per node. A node that still stores due spans is
// catching up, and its time starts again.
#pragma once

#include <cstdint>
#include <optional>

#include "invariants/by_node.h"
#include "invariants/log_view.h"
#include "invariants/span_set.h"
#include "protocols/core/facts/health_facts.h"

namespace invariants {

struct OverdueSpans {
  struct Replica {
    std::uint64_t stored{};                         // due spans
    std::optional<core::TrueTime> stalled_since{};  // the first look after its last progress, if it lacks any
  };
  struct Overdue {
    core::NodeId node{};
    std::uint32_t span{};
    core::Duration waited{};
  };

  // Acknowledged since the last look, and in the period before it. Empty until the first look, and without a bound.
  core::List<std::uint32_t> fresh, ripening;
  bool is_watching{};
  SpanSet due;
  std::uint64_t due_count{};
  ByNode<Replica> replicas;
  core::TrueTime next_look{};

  void Acknowledged(std::uint32_t span) {
    if (is_watching) fresh.push_back(span);
  }
  void Stored(core::NodeId node, std::uint32_t span) {
    if (due.Has(span)) replicas[node] = {replicas[node].stored + 1};
  }
  void StoredAll(core::NodeId node, SpanSet::Words spans) {
    if (const std::uint64_t count = due.CountOf(spans); count > 0) replicas[node] = {replicas[node].stored + count};
  }
  void Emptied(core::NodeId node) { replicas[node].stored = 0; }

  // Does nothing before `next_look`.
  std::optional<Overdue> Look(const facts::Health& health, ByNode<SpanSet>& stores, const LogViews& logs,
                              core::TrueTime now);

 private:
  void Ripen(ByNode<SpanSet>& stores);
  [[nodiscard]] std::optional<std::uint32_t> FindOwed(core::NodeId node, const facts::Health& health,
                                                      ByNode<SpanSet>& stores) const;
};

}  // namespace invariants
