#include "sim/timeliness.h"

#include "sim/liveness/assumptions.h"

namespace sim {

bool IsTimely(const Plan& plan) {
  return plan.answer_within && MeetsAll(plan, {&kSmallDrift, &kLosslessMembers, &kNoBandwidth, &kLongestAnswerInTime});
}

}  // namespace sim
