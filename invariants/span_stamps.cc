#include "invariants/span_stamps.h"

#include <algorithm>
#include <utility>

namespace invariants {

void SpanStamps::Enter(core::NodeId node, const facts::ChildStarted& f, core::TrueTime now) {
  latest.clear();
  const Stamp stamp{node, f.start.time_since_epoch(), f.start.time_since_epoch() - now.time_since_epoch()};
  if (f.parent != 0) {
    const Stamp* parent = recent.Find(KeyOfSpan(f.trace, f.parent));
    if (parent == nullptr) parent = older.Find(KeyOfSpan(f.trace, f.parent));
    if (parent != nullptr) Count({*parent, stamp});
  }
  if (recent.size() >= kRemembered) {
    std::swap(recent, older);
    recent.Clear();
  }
  recent.TryEmplace(KeyOfSpan(f.trace, f.span), stamp);
}

// Of several spans with one id, such as repeats and the two halves of a Zipkin call, the first counts.
void SpanStamps::Enter(core::NodeId node, const facts::SpanEmitted& f) {
  latest.clear();
  if (f.recorded_start == 0 || f.recorded_start > INT64_MAX) return;
  const Stamp stamp{node, core::Duration{static_cast<std::int64_t>(f.recorded_start)}};
  Recorded& own = recorded[KeyOfSpan(f.trace, f.span)];
  if (std::exchange(own.is_known, true)) return;
  own.stamp = stamp;
  for (const Stamp& child : std::exchange(own.orphans, {})) Count({stamp, child});
  if (f.parent == 0 || f.parent == f.span) return;
  Recorded& parent = recorded[KeyOfSpan(f.trace, f.parent)];
  parent.is_known ? Count({parent.stamp, stamp}) : parent.orphans.push_back(stamp);
}

void SpanStamps::Count(const Pair& pair) {
  latest.push_back(pair);
  ++counts.children;
  counts.early += pair.early() > core::Duration{} ? 1 : 0;
  counts.most_early = std::max(counts.most_early, pair.early());
}

}  // namespace invariants
