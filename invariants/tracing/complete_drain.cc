// Complete drain: a collector that finishes its shutdown before the deadline has passed on the spans in its memory.
// hop-conservation accepts any loss that is counted, and only a durable tier promises delivery.
//
// A shutdown ends all retries, so it may drop spans while an export is failing. A collector that has declared itself
// drained has no excuse.
#include <cstddef>
#include <cstdint>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/tier_facts.h"

namespace invariants::complete_drain {
namespace {

struct CompleteDrain {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no collector finished a graceful shutdown";
  // Abandoned requests stay in `failing`. At this size it stops changing, and excuses the rest of the incarnation.
  static constexpr std::size_t kMostFailing = 256;

  struct Collector {
    core::Set<std::uint64_t> failing;  // requests whose last attempt may be retried
    std::uint64_t dropped{};           // spans, by the shutdown and without an excuse
    bool drained{};
  };
  ByNode<Collector> collectors;

  Ruling On(core::NodeId node, const facts::CollectorStarted&) {
    collectors[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::AttemptEnded& f) {
    core::Set<std::uint64_t>& failing = collectors[node].failing;
    if (failing.size() == kMostFailing) return Ruling::Noted();
    if (f.outcome == facts::ExportOutcome::kSuccess || f.outcome == facts::ExportOutcome::kPermanentError) {
      failing.erase(f.request);
    } else {
      failing.insert(f.request);
    }
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanDiscarded& f) {
    if (f.reason != facts::DiscardReason::kShutdown) return Ruling::Noted();
    Collector& collector = collectors[node];
    if (collector.drained) return Ruling::Broken(node, " declared itself drained, but still held spans and drops them");
    if (collector.failing.empty()) ++collector.dropped;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::CollectorDrained& f) {
    Collector& collector = collectors[node];
    collector.drained = true;
    if (!f.flushes || collector.dropped == 0) return Ruling::Fine();
    return Ruling::Broken(node, " finished its shutdown in time and no export was failing, but it dropped ",
                          collector.dropped, " of its spans");
  }
};

void DropAfter(Story& story, facts::ExportOutcome outcome) {
  story(3, facts::AttemptEnded{.request = 1, .outcome = outcome});
  story(3, facts::SpanDiscarded{{1, 1}, facts::kBackend, facts::DiscardReason::kShutdown});
  story(3, facts::CollectorDrained{true});
}
void Accepted(Story& story) { DropAfter(story, facts::ExportOutcome::kTimeout); }
void Rejected(Story& story) { DropAfter(story, facts::ExportOutcome::kSuccess); }
REGISTER_INVARIANT(
    "complete-drain", CompleteDrain,
    "a shutdown that ends before its deadline drops no span, unless an export fails or a setting says so",
    "OpenTelemetry Collector, batch processor and exporterhelper (Shutdown)", facts::CollectorDrained,
    facts::CollectorStarted, facts::AttemptEnded, facts::SpanDiscarded);

}  // namespace
}  // namespace invariants::complete_drain
