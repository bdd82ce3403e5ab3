// Check: decides whether a model and a consistency allow a history. This is the entry point of the folder;
// docs/guides/histories.md has the definitions.
//
// The check is a pure function without clocks, threads or randomness: equal histories get equal results, including the
// text. Limits are therefore counted in steps and bytes, not in seconds.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "invariants/consistency/history.h"
#include "invariants/consistency/judgement.h"
#include "invariants/consistency/model.h"

namespace consistency {

enum class Consistency : std::uint8_t {
  kLinearizable,
  kSequential,
  kCausalConvergence,
  kCausalMemory,
  kCausal,
  kReadYourWrites,
  kMonotonicReads,
  kMonotonicWrites,    // includes monotonic reads: clients cannot refute it alone
  kWritesFollowReads,  // likewise
  kPram,
  kConvergence,
  // The coordination guarantees. Each belongs to one model.
  kMutualExclusion,
  kAtomicity,
  kSagaGuarantee,
  kNoEarlyRelease,
  kStreamOrder,
  // The isolation levels of transactions.
  kStrictSerializable,
  kStrongSessionSerializable,
  kSerializable,
  kRepeatableRead,
  kStrongSnapshotIsolation,
  kStrongSessionSnapshotIsolation,
  kSnapshotIsolation,
  kReadCommitted,
  kReadUncommitted,
};

struct ConsistencyName {
  Consistency consistency;
  std::string_view name;    // "causal-convergence"
  std::string_view column;  // "ccv"
  std::string_view summary;
};
// Strongest first.
const std::vector<ConsistencyName>& Consistencies();
// In the order of CoordinationModels().
const std::vector<ConsistencyName>& CoordinationGuarantees();
// Returns the guarantee of a coordination model, or null for any other model.
const ConsistencyName* GuaranteeOf(const Model& model);
// Strongest first.
const std::vector<ConsistencyName>& IsolationLevels();
bool HasTransactions(const Model& model);
// Searches all three lists, by name or column.
const ConsistencyName* FindConsistency(std::string_view name);
const ConsistencyName& Describe(Consistency consistency);

// Whether every history that satisfies `stronger` also satisfies `weaker`.
bool Implies(Consistency stronger, Consistency weaker);

// Checks that the model knows every function, that values have the right kind, and that they are unique if the
// consistency requires it. The error names the line and the field.
absl::Status Validate(const History& history, const Model& model, Consistency consistency);

// `history` must be valid.
Judgement Check(const History& history, const Model& model, Consistency consistency, const Options& options = {});

}  // namespace consistency
