// Histories of transactions for tests and benchmarks, and an oracle that shares no code with the isolation checker.
#pragma once

#include <cstdint>

#include "invariants/consistency/check.h"

namespace consistency {

// Up to seven transactions on a store that makes mistakes. With `final_read`, the last one reads all committed writes.
History RandomTransactions(ModelKind model, std::uint64_t seed, bool final_read);

// A strictly serializable history of ten processes, whose keys are retired after 32 appends.
History LongTransactions(std::uint32_t transactions);

// Tries every order of commits, and both fates of each transaction with an unknown outcome.
bool SomeOrderExplains(const History& history, ModelKind model, Consistency level);

}  // namespace consistency
