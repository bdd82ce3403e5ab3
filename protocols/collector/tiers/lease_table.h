// Locks on traces that expire and have no fencing token: the known-bad way to one decider.
//
// A holder that is slow or paused decides after its lease has gone to another collector (Kleppmann, "How to do
// distributed locking", 2016). The first member of the tier keeps the table.
#pragma once

#include "protocols/collector/tiers/context.h"
#include "protocols/core/pool.h"

namespace collector::tiers {

struct LeaseTable {
  core::Map<TraceId, core::LocalTime> expires;

  void On(core::NodeId from, const Acquire& m, const Context& context) {
    core::EraseIf(expires, [&](const auto& lease) { return lease.second <= context.now; });
    Granted granted{m.round, {}};
    for (const TraceId trace : m.traces) {
      if (expires.try_emplace(trace, context.now + context.tier.assemble->lease).second)
        granted.traces.push_back(trace);
    }
    context.Send(from, {granted});
  }
};

}  // namespace collector::tiers
