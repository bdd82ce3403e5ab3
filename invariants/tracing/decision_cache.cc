// Decision cache: a sampler does not decide about a trace again while its cache must still hold the first decision.
//
// A second decision is a violation even if it agrees. A restart empties the cache. A sampler may adopt the decisions of
// its peers, so a cache counts as possibly full once the whole tier has made more decisions than it can hold.
#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/span_ledger.h"
#include "protocols/core/facts/tier_facts.h"

namespace invariants::decision_cache {
namespace {

struct DecisionCache {
  struct Cache {
    std::uint64_t size{};
    std::uint64_t decisions{};  // made by the whole tier
    bool MayHaveEvicted() const { return decisions > size; }
  };
  Cache sampled;
  Cache non_sampled;
  ByNode<Column> decided, kept;  // by trace, since the node's last start
  static constexpr std::string_view kNoOccasion = "no decision went into a cache";

  Ruling On(core::NodeId node, const facts::DecisionsCached& f) {
    sampled.size = f.sampled;
    non_sampled.size = f.non_sampled;
    decided[node] = {};
    kept[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::TraceDecided& f, const LogViews& logs) {
    const std::uint32_t trace = logs.ledger().index().trace();
    const bool first = decided[node].Mark(trace);
    if (first && f.keep) kept[node].Mark(trace);
    if (!first && !CacheOf(kept[node].Has(trace)).MayHaveEvicted()) {
      return Ruling::Broken(core::Texts(node, " decided about ", TraceText(f.trace),
                                        " again, though its cache had room for every decision"));
    }
    ++CacheOf(f.keep).decisions;
    return CacheOf(f.keep).MayHaveEvicted() ? Ruling::Noted() : Ruling::Fine();
  }

 private:
  Cache& CacheOf(bool keep) { return keep ? sampled : non_sampled; }
};

void Tell(Story& story, std::uint32_t size) {
  story(3, facts::DecisionsCached{0, size});
  story(3, facts::TraceDecided{{0, 1}, false, {core::NodeId{3}, 1}});
  story(3, facts::TraceDecided{{0, 2}, false, {core::NodeId{3}, 2}});
  story(3, facts::TraceDecided{{0, 1}, false, {core::NodeId{3}, 3}});
}
void Accepted(Story& story) { Tell(story, 1); }
void Rejected(Story& story) { Tell(story, 2); }
REGISTER_INVARIANT("decision-cache", DecisionCache,
                   "a sampler does not decide about a trace again while its cache must hold the first decision",
                   "OpenTelemetry Collector contrib, tail sampling (decision_cache)", facts::DecisionsCached,
                   facts::TraceDecided);

}  // namespace
}  // namespace invariants::decision_cache
