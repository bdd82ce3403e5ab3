// SpanArrivals: the progress of a node that receives a snapshot of spans.
//
// Such a node stores and applies nothing until the last chunk has arrived. But each chunk brings spans that the node
// has not received since the core healed. A transfer that starts over brings none, so a livelock is no progress.
#pragma once

#include <cstdint>

#include "invariants/by_node.h"
#include "invariants/log_view.h"
#include "invariants/span_ledger.h"
#include "invariants/span_set.h"
#include "protocols/core/types.h"

namespace invariants {

struct SpanArrivals {
  ByNode<SpanSet> arrived;       // since the core healed, or since the node's store was last replaced
  ByNode<std::uint64_t> lately;  // how many of them have arrived in the closing phase
  bool has_healed = false;

  // For facts::SpanCarried.
  void Carry(core::NodeId node, const LogViews& logs) {
    if (has_healed && arrived[node].Mark(logs.ledger().span())) ++lately[node];
  }
  // The next snapshot contains the same spans again.
  void Restore(core::NodeId node) { arrived[node] = {}; }
  void Close() { lately = {}; }
};

}  // namespace invariants
