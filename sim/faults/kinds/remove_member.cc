// An operator removes the victims from the cluster: they keep running but no longer vote.
#include "sim/faults/operator.h"

namespace sim::faults::of_remove_member {

extern const FaultKind remove_member;
const FaultKind remove_member{
    .name = "remove_member",
    .summary =
        "an operator removes the victims from the cluster, retrying until the window ends; effects: members removed",
    .targets = "follower",
    .parameters = {},
    .begin = GiveOrders,
    .end = StopGivingOrders,
    .tick = GiveOrders,
    .beyond = kClientsGiveOrders,
    .order = core::Order::Kind::kRemove,
    .traits = {.not_for_programs = kNoOrdersToPrograms}};

}  // namespace sim::faults::of_remove_member
