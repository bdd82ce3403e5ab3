// Bounded queues: the number of pending items stays below a bound that grows only with the number of nodes. Pending
// items are packets in flight, timers, events of a paused node, and outputs that wait for a disk. This catches a
// protocol that answers each message with two, long before memory runs out.
#include <algorithm>

#include "invariants/invariant.h"
#include "protocols/core/text.h"

namespace invariants::bounded_queues {
namespace {

struct BoundedQueues {
  static constexpr Traits kTraits = kOfPace;
  std::uint64_t most{};  // the peak number of pending items

  Ruling On(core::NodeId, const facts::Vitals& f) {
    most = std::max(most, f.pending);
    if (f.pending <= f.most_pending) return Ruling::Fine();
    return Ruling::Broken(std::to_string(f.pending) + " events are pending; the bound is " +
                          std::to_string(f.most_pending));
  }
};

void Accepted(Story& story) { story(0, facts::Vitals{.pending = 10, .most_pending = 10}); }
void Rejected(Story& story) { story(0, facts::Vitals{.pending = 11, .most_pending = 10}); }
REGISTER_INVARIANT("bounded-queues", BoundedQueues,
                   "the number of pending packets, timers and other events stays below a bound",
                   "Little's law: a stable system holds a bounded number of items", facts::Vitals);

}  // namespace
}  // namespace invariants::bounded_queues
