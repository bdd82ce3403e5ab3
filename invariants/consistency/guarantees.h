// Guarantees: checks for histories of locks, transfers, sagas and barriers (docs/guides/histories.md).
//
// None needs a search. Each reports only certain violations: overlapping operations may have happened in either order,
// and an operation with an unknown outcome may or may not have happened.
#pragma once

#include <string>

#include "invariants/consistency/history.h"
#include "invariants/consistency/judgement.h"

namespace consistency {

// Validates the value of a coordination operation. Returns the problem, or an empty string.
std::string CheckCoordinationValue(const Values& values, const Operation& operation);

// The history must be valid for the model: resource, bank, saga and barrier, respectively.
Judgement CheckMutualExclusion(const History& history);
Judgement CheckAtomicity(const History& history);
Judgement CheckSagaGuarantee(const History& history);
Judgement CheckNoEarlyRelease(const History& history);

}  // namespace consistency
