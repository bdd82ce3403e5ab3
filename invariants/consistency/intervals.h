// Intervals: linearizability of a register whose written values are unique, without a search
// (Gibbons & Korach, "Testing Shared Memories", 1997, §4).
//
// A cluster is the write of one value and its reads. In a linearization, a cluster's operations are adjacent. Cluster A
// cannot precede cluster B if an operation of B returned before an operation of A was called. If neither of two
// clusters can precede the other, the register is not linearizable. If there is no such pair, it is.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "invariants/consistency/history.h"
#include "invariants/consistency/judgement.h"

namespace consistency {

// Why a register is not linearizable: at most six operations, and a sentence.
struct Clash {
  std::vector<std::uint32_t> operations;  // empty if the register is linearizable
  std::string sentence;
  std::optional<ValueId> unwritten = {};  // see Counterexample::unwritten
};

// `operations` are the non-void reads and writes of one register. Written values must be unique and not null.
Clash FindClash(const History& history, const std::vector<std::uint32_t>& operations);

}  // namespace consistency
