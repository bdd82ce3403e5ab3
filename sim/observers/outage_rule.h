// OutageRule: how long a wait must be to count as an outage (outages.h). The threshold depends on the scenario's links
// and disks, and on no timer of the protocol.
#pragma once

#include "protocols/core/types.h"
#include "sim/plan.h"

namespace sim {

struct OutageRule {
  core::Duration threshold{};  // a period up to this long is no outage
  bool loses_inside = false;   // links between members lose packets, so a member may lose a request that it passes on
  core::Duration start{};      // the protocol may need this long before its first answer; no outage depends on it

  static OutageRule Of(const Plan& plan);
};

}  // namespace sim
