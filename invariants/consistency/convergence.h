// Convergence: the fate of each write, and whether the replicas agree in the end.
//
// The evidence is audits, and reads that name the replica that served them. If the history has audits, a replica
// without one need not converge: it may have been partitioned permanently. A value is older than a write if the value's
// own write returned before that write was called. Null is older than every write. Of two overlapping writes, either
// may win.
#pragma once

#include <optional>
#include <vector>

#include "invariants/consistency/history.h"
#include "invariants/consistency/judgement.h"

namespace consistency {

// The observed fate of an acknowledged write. Durations are in nanoseconds of true time.
struct Fate {
  std::uint32_t operation{};
  // From its return until every replica had been seen with a value that is not older than the write.
  std::optional<std::int64_t> visible_after_ns;
  std::int64_t stale_for_ns = 0;  // from its return to the call of the last read of an older value
  bool stale = false;             // there was such a read
  bool lost = false;              // some replica ends with an older value
  bool resurrected = false;       // a replica returned a value that is not older, and later an older one
};
// The fates of all acknowledged writes, in call order. Written values must be unique.
std::vector<Fate> FatesOf(const History& history);

// Checks that all replicas end with the same value for each key, that some operation wrote it, and that it is not older
// than an acknowledged write. The end begins when every write to the key has returned or, if its outcome is unknown,
// has been called.
//
// Only audits can prove a disagreement or a loss, because the auditor knows that the replicas had time to converge.
// Without audits, the result is inconclusive if the reads differ, or if every key has a write with an unknown outcome.
Judgement CheckConvergence(const History& history, const Options& options);

}  // namespace consistency
