// Bounded memory: no sending queue is longer than configured. A collector that has been at its memory limit for a whole
// check interval acknowledges nothing more. One without spans counts nothing against either limit: a leak would fill it
// only after a long time.
#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/tier_facts.h"

namespace invariants::bounded_memory {
namespace {

struct BoundedMemory {
  struct Collector {
    facts::CollectorStarted limits;
    std::optional<core::LocalTime> full_since;
    std::uint64_t acknowledged{};  // new spans, in the current step
  };
  ByNode<Collector> collectors;

  Ruling On(core::NodeId node, const facts::CollectorStarted& f) {
    collectors[node] = {f, std::nullopt, 0};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanAccepted& f) {
    if (f.acknowledged) ++collectors[node].acknowledged;
    return Ruling::Noted();
  }
  // A late answer acknowledges spans that the collector admitted earlier.
  Ruling On(core::NodeId node, const facts::SpanDiscarded& f) {
    if (f.reason == facts::DiscardReason::kDuplicate && collectors[node].acknowledged > 0)
      --collectors[node].acknowledged;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::CollectorLevel& f) {
    if (f.queue_room < 0)
      return Ruling::Broken(core::Texts("a queue of ", node, " exceeds its size by ", -f.queue_room));
    if (f.owed == 0 && f.in_memory == 0 && (f.queue_used > 0 || f.memory > 0)) {
      return Ruling::Broken(node, " holds no span, but counts ", f.queue_used, " units in a queue and ", f.memory,
                            " bytes in memory");
    }
    auto& [limits, full_since, acknowledged] = collectors[node];
    if (std::exchange(acknowledged, 0) > 0 && full_since && f.at - *full_since >= limits.check_interval) {
      return Ruling::Broken(
          core::Texts(node, " acknowledged an export at or above its memory limit of ", limits.memory_limit, " spans"));
    }
    const bool full = limits.memory_limit > 0 && f.in_memory >= limits.memory_limit;
    full_since = full ? std::optional(full_since.value_or(f.at)) : std::nullopt;
    return Ruling::Fine();
  }
};

void Tell(Story& story, std::uint64_t before) {
  story(3, facts::CollectorStarted{.memory_limit = 10});
  story(3, facts::CollectorLevel{.in_memory = before});
  story(3, facts::SpanAccepted{{1, 1}, facts::kBackend, true});
  story(3, facts::CollectorLevel{.in_memory = before + 1});
}
void Accepted(Story& story) { Tell(story, 9); }
void Rejected(Story& story) { Tell(story, 10); }
REGISTER_INVARIANT("bounded-memory", BoundedMemory,
                   "no queue exceeds its configured size, and a collector at its memory limit acknowledges nothing",
                   "OpenTelemetry Collector, memory limiter and exporterhelper", facts::CollectorStarted,
                   facts::SpanAccepted, facts::SpanDiscarded, facts::CollectorLevel);

}  // namespace
}  // namespace invariants::bounded_memory
