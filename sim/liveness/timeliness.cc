#include "sim/liveness/timeliness.h"

#include "sim/liveness/assumptions.h"

namespace sim {

bool IsTimely(const Plan& plan) {
  const bool knows_delays = plan.peer.bandwidth == 0 || !plan.provisional.empty();  // the run then watches its queues
  return plan.answer_within && knows_delays && MeetsAll(plan, {&kSmallDrift, &kLosslessMembers, &kLongestAnswerInTime});
}

}  // namespace sim
