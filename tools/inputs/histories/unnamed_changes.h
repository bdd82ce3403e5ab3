// Unnamed changes: an add or a remove of nil with an unknown outcome. Its client may have chosen any one element.
//
//   add 1, add 2, remove nil (unknown), read {2}     inconclusive: the remove may have taken 1
//   add 1, add 2, remove nil (unknown), read {}      violated: it cannot have taken both
//
// A violation stands if it precedes the unnamed changes of its key, or if the reads need more of them than were called.
#pragma once

#include "absl/functional/function_ref.h"
#include "invariants/consistency/history.h"
#include "invariants/consistency/judgement.h"

namespace tools {

// For a valid history of sets. `check` decides linearizability, and takes nil for an element.
consistency::Judgement JudgeWithUnnamedChanges(
    const consistency::History& history, absl::FunctionRef<consistency::Judgement(const consistency::History&)> check);

}  // namespace tools
