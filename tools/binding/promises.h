// Decides which of a protocol's promises a run's settings allow for, and with which bounds.
#pragma once

#include <variant>
#include <vector>

#include "protocols/core/facts/promise_facts.h"
#include "sim/plan.h"

namespace tools {

using Promise = std::variant<facts::EveryMemberServes, facts::MinorityServes, facts::MinorityStops,
                             facts::CatchUpPromised, facts::LeaderKept, facts::AnswersPromised, facts::MessageBudget,
                             facts::SpreadPromised, facts::OwnCopyRead, facts::DetectionPromised,
                             facts::RecoveryPromised, facts::RefusalsPromised, facts::PromptnessPromised>;

// For a run with clients.
std::vector<Promise> PromisesOf(const sim::Plan& plan);

}  // namespace tools
