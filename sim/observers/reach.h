// Reach: whether the faults leave a hop any way to serve, judged from the processes and links alone.
//
// A request needs a receiver that its caller reaches, and then the nodes that the protocol names (core::NeededNodes).
// Receivers may pass a request on, so those nodes may lie anywhere in that receiver's connected component. The answer
// errs only one way: a hop that "can serve" may still fail its callers, and their attempts then show that.
//
// For example, n0 to n2 vote, and n3 and n4 learn. With n0 and n1 alone the hop can serve, and with n2 to n4 it cannot.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/core/needs.h"
#include "sim/model/physics.h"
#include "sim/plan.h"

namespace sim {

class Reach {
 public:
  // For the hop's senders in this region, or for all. If none of them runs, any receiver counts as reached.
  bool CanServe(const Physics& physics, const HopPlan& hop, core::NeededNodes needed,
                std::optional<std::uint32_t> region);

 private:
  bool HasQuorumAround(std::uint32_t entry, const Physics& physics, core::NeededNodes needed);

  // They are members only to keep their memory.
  std::vector<std::uint32_t> unvisited_, component_;
};

}  // namespace sim
