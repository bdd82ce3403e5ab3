// Refutation: the proof that no order of a history's writes satisfies a weak consistency. It is a cycle of operations
// with a reason for each edge, or a read that returned null although it had to see a write. The form follows Adya and
// Elle (Kingsbury & Alvaro, "Elle", VLDB 2020).
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "invariants/consistency/history.h"
#include "invariants/consistency/judgement.h"
#include "invariants/consistency/relations.h"

namespace consistency {

struct Refutation {
  std::vector<Edge> cycle;     // empty if the next two are set
  NodeId null_read = kNoNode;  // a read that returned null
  NodeId seen = kNoNode;       // a write to its key that it had to see
  // The edges of the paths that show why each read named above had to see its write.
  std::vector<Edge> ways;
};

// Checks one consistency. Returns nothing if it holds.
using Refute = std::optional<Refutation> (*)(const Relations& relations);

// Runs the whole check for the consistency that `refute` decides: looks for thin-air reads, calls `refute`, and
// minimises the counterexample. `refute` needs `matrices` matrices of vector clocks, each with 4 bytes per operation
// and session.
Judgement JudgeByRefutation(const History& history, Refute refute, std::uint32_t matrices, const Options& options);

// Returns a minimal subset of `operations` that still `fails`. It removes single reads, and values with their reads.
// Neither can create a violation, so the subset proves a violation of the whole history.
std::vector<std::uint32_t> SmallestPart(const History& history, std::vector<std::uint32_t> operations,
                                        const std::function<bool(const History& part, const Relations&)>& fails);

// The operations that the refutation mentions, and the writes that they read from.
std::vector<std::uint32_t> OperationsOf(const Relations& relations, const Refutation& refutation);

std::vector<std::string> Explain(const History& history, const Relations& relations, const Refutation& refutation);

}  // namespace consistency
