// OversizedRetries: a request that is larger than a whole queue never gets a place, and its sender rightly retries it
// until it gives up (opentelemetry-collector, exporterhelper: errSizeTooLarge is not permanent). No time to settle
// allows for that, so work that waits behind such a request is undecided.
#pragma once

#include <optional>
#include <string>

#include "invariants/invariant.h"
#include "invariants/span_ledger.h"
#include "protocols/core/facts/tier_facts.h"

namespace invariants {

struct OversizedRetries {
  SpanSet turned_away;                    // after the storm
  std::optional<core::NodeId> collector;  // that turned a span away again

  void On(core::NodeId node, const facts::SpanDiscarded& f, const facts::TimeToSettle& settle, const LogViews& logs) {
    if (f.reason != facts::DiscardReason::kTooLarge || settle.given == core::Duration{}) return;
    if (!turned_away.Mark(logs.ledger().span())) collector = node;
  }

  [[nodiscard]] Ruling Excuse(Ruling waiting, const std::string& problem) const {
    if (!collector || !waiting.broken()) return waiting;
    return Ruling::Undecided(
        problem + core::Texts(", since ", *collector, " keeps getting a request that is larger than its queue_size"));
  }
};

}  // namespace invariants
