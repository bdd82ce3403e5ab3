// Brute force: the oracle that the checkers are tested against. It applies the definitions of
// docs/reference/consistency.md directly.
//
// Each of those definitions says that some order of operations or of writes exists. The oracle tries all orders until
// one fits. It has no memoisation, inference or cycle search, so there is little to get wrong. It is meant for
// histories of about eight operations.
#pragma once

#include "invariants/consistency/check.h"
#include "invariants/consistency/history.h"
#include "invariants/consistency/model.h"

namespace consistency {

// Whether the history, which must be valid, is consistent. Not for kConvergence.
bool BruteForce(const History& history, ModelKind model, Consistency consistency);

// Session guarantees, as constraints on the set of writes that each read sees.
struct Guarantees {
  bool own_writes = false;      // vis(r) has the session's earlier writes
  bool growing = false;         // vis never shrinks along a session
  bool session_writes = false;  // a visible write brings its session's earlier writes, which precede it in ar
  bool causes = false;          // a visible write brings the writes that its session had read, which precede it in ar
};

// Whether some ar and vis satisfy all the guarantees and explain every read's result. Only the smallest vis sets that
// the guarantees allow are tried. A larger set only adds constraints, and gives a read more writes that could override
// its result.
bool HasVisibility(const History& history, const Guarantees& guarantees);

// The same, but tries all sets: 2^(reads × writes) times as slow.
bool HasVisibilityAmongAll(const History& history, const Guarantees& guarantees);

}  // namespace consistency
