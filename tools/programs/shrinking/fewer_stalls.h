// Fewer stalls: reduces the stalls of a violated run to those that it needs, and each of them to the length that it
// needs.
//
// It removes ever smaller pieces of the list (pieces.h). Then it bisects the lengths 10 µs, 20 µs, 50 µs, …:
// first a limit for all stalls, and then each one's own.
#pragma once

#include <optional>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/programs/stall.h"

namespace tools::stalls {

using List = std::vector<sim::programs::Stall>;

struct Trials {
  // Runs with only these stalls. If the run fails alike, returns those that occurred.
  absl::FunctionRef<std::optional<List>(const List&)> run;
  absl::FunctionRef<bool()> are_spent;
};

// Each returns its argument, or the result of the last trial that failed alike.
List Fewer(List list, Trials trials);
List Shorter(List list, Trials trials);
// Five stalls of 2 ms may exceed a timeout that one of 10 ms exceeds too. So it gives each stall the length of all, and
// removes stalls again. Returns its argument unless fewer remain.
List Merged(const List& list, Trials trials);

core::Duration TotalLength(const List& list);

}  // namespace tools::stalls
