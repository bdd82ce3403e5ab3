// Session guarantees as clients can observe them (Terry et al., "Session Guarantees for Weakly
// Consistent Replicated Data", 1994; as formal models: Viotti & Vukolić, "Consistency in
// Non-Transactional Distributed Storage Systems", 2016). docs/reference/consistency.md has the definitions.
//
// Each guarantee defines the writes that a read must see, and an order on some writes. A read that sees more writes has
// more constraints, so the minimal sets are the easiest to satisfy. The checker takes those sets, orders every visible
// write before the returned one, and looks for a cycle.
#pragma once

#include "invariants/consistency/refutation.h"

namespace consistency {

std::optional<Refutation> RefuteReadYourWrites(const Relations& relations);
std::optional<Refutation> RefuteMonotonicReads(const Relations& relations);
std::optional<Refutation> RefuteMonotonicWrites(const Relations& relations);
std::optional<Refutation> RefuteWritesFollowReads(const Relations& relations);
std::optional<Refutation> RefutePram(const Relations& relations);

}  // namespace consistency
