// More time: how long a run with `run.settle: "auto"` settles while work is pending.
//
// No formula predicts that time, since a backlog may be large, and a lossy link may lose any number of retries. So the
// run is watched, in phases:
//
// 1. The time doubles, up to the time that the settings need (time_bounds.h). Nearly all runs are done by then.
// 2. Further phases each last at least that long. One follows another for as long as some pending work shrinks.
// 3. If none shrinks, the next phase loses no packet. Work that stalls for this whole phase too is a violation.
//
// Suppose that the settings need 30 s, and a link loses a sender's retries by chance. The phases end 10, 20 and 30 s
// after the storm. The fourth has no loss, and ends at 60 s with the work done.
#pragma once

#include <optional>

#include "protocols/core/details.h"
#include "protocols/core/facts.h"
#include "protocols/core/types.h"

namespace sim {

struct SettlePhase {
  core::Duration ends{};     // counted from the end of the storm
  bool is_watched = false;   // by rules 2 and 3: all of it is the closing phase, and not only its last fifth
  bool is_lossless = false;  // no link loses packets
};

// The state of a run's work at the end of a phase.
struct PendingWork {
  core::Details::Work work{};
  bool is_overdue = false;  // it would be a violation if the run ended now
};

// The phase after `last`, which has just ended at `settle.given`. None: the run ends.
std::optional<SettlePhase> NextPhase(const SettlePhase& last, const facts::TimeToSettle& settle, PendingWork pending);

}  // namespace sim
