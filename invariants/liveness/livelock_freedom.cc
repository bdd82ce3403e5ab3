// Livelock freedom: while no fault is active and a request is pending, something commits within the time that the
// scenario allows for recovery (`patience`). A cluster that spends longer on elections or retransmissions is
// livelocked.
#include <algorithm>

#include "invariants/invariant.h"
#include "protocols/core/params.h"
#include "protocols/core/text.h"

namespace invariants::livelock_freedom {
namespace {

struct LivelockFreedom {
  static constexpr Traits kTraits = kOfService | kOfStandstill;
  core::Duration longest{};  // the longest stall so far

  Ruling On(core::NodeId, const facts::Vitals& f) {
    longest = std::max(longest, f.stalled);
    if (f.stalled <= f.patience) return Ruling::Fine();
    const auto stalled = std::chrono::ceil<std::chrono::milliseconds>(f.stalled);
    return Ruling::Broken("nothing was committed for " + core::FormatDuration(stalled) +
                          " although no fault was active and " + std::to_string(f.owed) +
                          " requests or spans were pending; the bound is " + core::FormatDuration(f.patience));
  }
};

facts::Vitals After(core::Duration stalled) {
  return {.owed = 1, .stalled = stalled, .patience = std::chrono::seconds(10)};
}

void Accepted(Story& story) { story(0, After(std::chrono::seconds(10))); }
void Rejected(Story& story) { story(0, After(std::chrono::seconds(11))); }
REGISTER_INVARIANT("livelock-freedom", LivelockFreedom,
                   "while no fault is active and a request is pending, something commits within a time bound",
                   "Raft, §5.6 (availability); Alpern & Schneider, Defining liveness, with a time bound",
                   facts::Vitals);

}  // namespace
}  // namespace invariants::livelock_freedom
