// Expiring locks on traces, without fencing tokens: a deliberately unsafe way to choose one decider.
//
// A slow or paused holder can decide after its lease has passed to another collector (Kleppmann, "How to do distributed
// locking", 2016). The first member of the tier keeps the table.
#pragma once

#include "protocols/collector/tiers/context.h"
#include "protocols/core/pool.h"

namespace collector::inline shipped::tiers {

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

}  // namespace collector::inline shipped::tiers
