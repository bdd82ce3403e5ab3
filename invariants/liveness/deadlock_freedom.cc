// Deadlock freedom: while a request is pending, some node has a future event: a message in flight, a running timer, or
// a pending sync. Without one, nothing will ever happen again.
#include <algorithm>

#include "invariants/invariant.h"
#include "protocols/core/text.h"

namespace invariants::deadlock_freedom {
namespace {

struct DeadlockFreedom {
  static constexpr Traits kTraits = kOfStandstill;
  std::uint64_t most{};  // the peak number of pending requests

  Ruling On(core::NodeId, const facts::Vitals& f) {
    most = std::max(most, f.owed);
    if (!f.still || f.owed == 0) return Ruling::Fine();
    return Ruling::Broken(std::to_string(f.owed) +
                          " requests or spans are pending, and no node has a message, a timer or a sync to wake it");
  }
};

void Accepted(Story& story) {
  story(0, facts::Vitals{.owed = 1, .still = false});
  story(0, facts::Vitals{.owed = 0, .still = true});
}
void Rejected(Story& story) { story(0, facts::Vitals{.owed = 1, .still = true}); }
REGISTER_INVARIANT("deadlock-freedom", DeadlockFreedom,
                   "while a request is pending, some node has a message, a timer or a sync to wake it",
                   "Coffman et al., System Deadlocks", facts::Vitals);

}  // namespace
}  // namespace invariants::deadlock_freedom
