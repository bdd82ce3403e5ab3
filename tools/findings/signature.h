// Signature: tells the failures of programs, and the crashes of nodes, apart.
//
// All crashes violate one invariant, whatever their causes. Their messages differ, but so do the times, nodes and
// offsets within one message. So a signature has the message without its numbers.
#pragma once

#include <string>
#include <string_view>

#include "sim/report.h"

namespace tools {

// The invariant, and the message of a crash, failed restart or assertion: "restart: panic: entry * is missing".
std::string SignatureOf(const sim::Violation& violation);

// Whether the invariant judges the values that client programs read. The first read that misses a write decides which
// of these invariants reports the loss.
bool JudgesReads(std::string_view monitor);

// Whether the signatures are equal, or both violations are wrong reads.
bool IsSameFailure(const sim::Violation& one, const sim::Violation& other);

// How the graceful stops of a violated run with tiers went wrong. A tier's promises may depend on orderly stops, so a
// smaller version with a new flaw could fail even without the bug.
struct StopFlaws {
  bool cut_short = false;  // a node had not drained
  bool brief = false;      // a bug may skip work, for which the fixed code needs time
  bool overlap = false;

  [[nodiscard]] bool Exceeds(StopFlaws other) const {
    return (cut_short && !other.cut_short) || (brief && !other.brief) || (overlap && !other.overlap);
  }
};
StopFlaws StopFlawsOf(const sim::Report& report);

}  // namespace tools
