// Handovers: a chain of pauses, partitions and crashes among the victims. sim/faults/handovers.h has the rules.
#include "sim/faults/fault.h"

namespace sim::faults::of_handover {
namespace {

void DoNothing(FaultScope& /*scope*/) {}  // the engine opens windows of other kinds instead

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): a kind is named like its file
extern const FaultKind handover;
const FaultKind handover{
    .name = "handover",
    .summary =
        "a changing minority of the victims is absent, and the node that two quorums share restarts; effects: those of "
        "its pauses, partitions and crashes",
    .targets = "all",
    .parameters = {{"pace", FaultParameter::Form::kDuration, "1s",
                    "the mean time between two steps, which should allow for an election. It grows while no request is "
                    "served",
                    "1ms..1h"}},
    .begin = DoNothing,
    .end = DoNothing,
    .traits = {.stop = FaultTraits::Stop::kPowerFailure, .stops_in_window = true, .pauses = true, .is_chain = true}};

}  // namespace sim::faults::of_handover
