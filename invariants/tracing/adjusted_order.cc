// Adjusted order: correcting a trace for clock skew preserves each span's duration, and no child starts before its
// parent afterwards.
#include <algorithm>

#include "invariants/invariant.h"

namespace invariants::adjusted_order {
namespace {

struct AdjustedOrder {
  core::List<facts::SpanAdjusted> trace;  // the spans of the current trace, sorted by id
  static constexpr std::string_view kNoOccasion = "no trace was complete";

  Ruling On(core::NodeId node, const facts::SpanAdjusted& f) {
    if (f.span == 0) return JudgeOrder(node, std::exchange(trace, {}));
    trace.push_back(f);
    if (f.recorded_end == 0 ? f.end == 0 : f.end - f.start == f.recorded_end - f.recorded_start) return Ruling::Fine();
    return Ruling::Broken(core::Texts(node, " changed the duration of a span: ", f));
  }

 private:
  static Ruling JudgeOrder(core::NodeId node, const core::List<facts::SpanAdjusted>& spans) {
    for (const facts::SpanAdjusted& child : spans) {
      const auto parent =
          std::partition_point(spans.begin(), spans.end(), [&](const auto& s) { return s.span < child.parent; });
      if (parent == spans.end() || parent->span != child.parent || child.recorded_start == 0) continue;
      if (child.start < parent->start) {
        return Ruling::Broken(
            core::Texts(node, " left a span ", parent->start - child.start, " ns before its parent: ", child));
      }
    }
    return Ruling::Fine();
  }
};

void Tell(Story& story, std::uint64_t start) {
  story(3, facts::SpanAdjusted{1, 0, 100, 200, 100, 200});
  story(3, facts::SpanAdjusted{2, 1, 50, 60, start, start + 10});
  story(3, facts::SpanAdjusted{});
  story(3, facts::SpanAdjusted{3, 1, 10, 20, 10, 20});  // of another trace
}
void Accepted(Story& story) { Tell(story, 100); }
void Rejected(Story& story) { Tell(story, 99); }
REGISTER_INVARIANT("adjusted-order", AdjustedOrder,
                   "correcting clock skew preserves durations, and no child span then starts before its parent",
                   "Lamport, Time, Clocks, and the Ordering of Events (clock condition); Jaeger, issue 8167",
                   facts::SpanAdjusted);

}  // namespace
}  // namespace invariants::adjusted_order
