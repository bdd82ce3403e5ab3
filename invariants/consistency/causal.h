// Causal convergence, causal memory and weak causal consistency, checked by the patterns that refute them (Bouajjani,
// Enea, Guerraoui & Hamza, "On Verifying Causal Consistency", POPL 2017). Written values must be unique.
// docs/reference/consistency.md has the definitions.
//
// For every read, all three need the writes to its key in its causal past. The last such write of each chain is enough,
// because the chain's earlier writes precede it in every order considered.
#pragma once

#include "invariants/consistency/refutation.h"

namespace consistency {

std::optional<Refutation> RefuteCausal(const Relations& relations);
std::optional<Refutation> RefuteCausalConvergence(const Relations& relations);
std::optional<Refutation> RefuteCausalMemory(const Relations& relations);

}  // namespace consistency
