// Epoch monotone: a node never goes back to an earlier epoch, restarts included.
//
// At startup a node announces the epoch on its disk. An earlier epoch there is harmless by itself. The violation comes
// when the running node enters an epoch that it had already left. If it re-enters exactly the epoch that it forgot,
// vote-once detects a second vote there.
#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/text.h"

namespace invariants::epoch_monotone {
namespace {

struct EpochMonotone {
  static constexpr Traits kTraits = kInCausalOrder;
  struct Past {
    core::Epoch latest;  // across restarts
    bool running{};      // the node has announced its starting epoch
  };
  ByNode<Past> nodes;

  Ruling On(core::NodeId node, const facts::EpochEntered& f) {
    Past& past = nodes[node];
    const bool starts = !past.running;
    past.running = true;
    if (f.epoch >= past.latest) {
      past.latest = f.epoch;
      return Ruling::Fine();
    }
    if (starts) return Ruling::Noted();
    return Ruling::Broken(core::Text(node) + " entered " + core::Text(f.epoch) + " after it had been in " +
                          core::Text(past.latest));
  }
  Ruling On(core::NodeId node, const facts::Crashed&) {
    nodes[node].running = false;
    return Ruling::Noted();
  }
};

void Accepted(Story& story) {
  for (std::uint64_t epoch : {0u, 1u, 3u}) story(1, facts::EpochEntered{{epoch}});
  story(1, facts::Crashed{});
  for (std::uint64_t epoch : {3u, 4u}) story(1, facts::EpochEntered{{epoch}});
}
void Rejected(Story& story) {
  for (std::uint64_t epoch : {0u, 3u}) story(1, facts::EpochEntered{{epoch}});
  story(1, facts::Crashed{});
  for (std::uint64_t epoch : {0u, 2u}) story(1, facts::EpochEntered{{epoch}});
}
REGISTER_INVARIANT("epoch-monotone", EpochMonotone, "a node never returns to an earlier epoch, even across restarts",
                   "Raft, §5.1 and Figure 2, currentTerm", facts::EpochEntered, facts::Crashed);

}  // namespace
}  // namespace invariants::epoch_monotone
