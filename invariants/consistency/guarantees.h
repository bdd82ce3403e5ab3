// Guarantees: what a history of locking, transfers, sagas or barriers must show (README.md, "Coordination").
//
// None needs a search. Each reports only what is certain: operations that overlap may have happened in either order,
// and one whose outcome is unknown may have happened or not.
#pragma once

#include <string>

#include "invariants/consistency/history.h"
#include "invariants/consistency/judgement.h"

namespace consistency {

// What is wrong with the value of an operation of these models; empty: nothing.
std::string CheckCoordinationValue(const Values& values, const Operation& operation);

// The history must be valid for the model: resource, bank, saga and barrier, in this order.
Judgement CheckMutualExclusion(const History& history);
Judgement CheckAtomicity(const History& history);
Judgement CheckSagaGuarantee(const History& history);
Judgement CheckNoEarlyRelease(const History& history);

}  // namespace consistency
