// Operator: gives an order about each victim of a window in turn, and repeats it until it is carried out.
//
// The operator gives the order on the leader's machine, so no link is involved. It checks the nodes' announcements ten
// times a second. The window ends as soon as all orders are done. An order is not undone when the window ends.
//
// In a protocol without a leader, the operator only replaces the victims' lost disks, for as long as the window lasts.
#pragma once

#include "sim/faults/fault.h"

namespace sim {

// The `begin` and `tick` function, and the `end` function, of kinds that have an `order`. An effect is an order that
// was given and has been carried out.
void GiveOrders(FaultScope& scope);
void StopGivingOrders(FaultScope& scope);

// The reason why no swarm draws these kinds as recurring faults.
inline constexpr std::string_view kClientsGiveOrders =
    "it is an operator's order, and in a swarm the clients give orders (workload.changes and workload.transfers)";

}  // namespace sim
