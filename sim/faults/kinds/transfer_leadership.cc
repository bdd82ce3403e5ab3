// An operator has the leader hand over to the victim (Ongaro, "Consensus: Bridging Theory and Practice", 2014, §3.10).
#include "sim/faults/operator.h"

namespace sim::faults::of_transfer_leadership {

extern const FaultKind transfer_leadership;
const FaultKind transfer_leadership{
    .name = "transfer_leadership",
    .summary = "an operator transfers the leadership to the victim, retrying until the window ends; effects: transfers",
    .targets = "follower",
    .parameters = {},
    .begin = GiveOrders,
    .end = StopGivingOrders,
    .tick = GiveOrders,
    .beyond = kClientsGiveOrders,
    .order = core::Order::Kind::kTransfer,
    .traits = {.not_for_programs = kNoOrdersToPrograms}};

}  // namespace sim::faults::of_transfer_leadership
