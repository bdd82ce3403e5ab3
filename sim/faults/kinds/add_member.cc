// An operator gives the victims a vote, whether they were removed before or never had one. A victim that has lost its
// disk first gets an empty one, if its protocol is core::Replaceable. Where members do not vote, the new disk is all.
#include "sim/faults/operator.h"

namespace sim::faults::of_add_member {

extern const FaultKind add_member;
const FaultKind add_member{
    .name = "add_member",
    .summary =
        "an operator adds the victims to the members, with a new disk if theirs is lost, retrying until the window "
        "ends; effects: members added",
    .targets = "any",
    .parameters = {},
    .begin = GiveOrders,
    .end = StopGivingOrders,
    .tick = GiveOrders,
    .beyond = kClientsGiveOrders,
    .order = core::Order::Kind::kAdd,
    .traits = {.not_for_programs = kNoOrdersToPrograms}};

}  // namespace sim::faults::of_add_member
