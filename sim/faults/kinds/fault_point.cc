// A fault point: the victims may take a rare branch that their own code offers with Env::FaultPoint, such as a leader
// that steps down for no reason. This is FoundationDB's BUGGIFY (Zhou et al., "FoundationDB: A Distributed Unbundled
// Transactional Key Value Store", 2021, §4).
#include "sim/faults/fault.h"

namespace sim::faults::of_fault_point {
namespace {

enum Parameters : std::uint8_t { kName, kChance };

void Begin(FaultScope& scope) {
  const FaultWindow& window = scope.active.window;
  const Ratio chance = scope.Share(kChance);
  for (const core::NodeId victim : scope.victims()) {
    scope.physics.fault_points.TurnOn(
        {std::string(scope.Text(kName)), core::Number(victim), window.fault, window.ordinal, chance},
        scope.active.kind);
  }
}

void End(FaultScope& scope) {
  scope.physics.fault_points.TurnOff(scope.active.window.fault, scope.active.window.ordinal);
}

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): a kind is named like its file
extern const FaultKind fault_point;
const FaultKind fault_point{
    .name = kFaultPointKind,
    .summary = "the victims may take a rare branch that their code names with env.FaultPoint; effects: branches taken",
    .targets = "all",
    .parameters = {{kFaultPointName, FaultParameter::Form::kText, "", "required: the name of the fault point"},
                   {"chance", FaultParameter::Form::kShare, "25%",
                    "probability that a node which gets there takes it"}},
    .begin = Begin,
    .end = End,
    .beyond = "a swarm draws it only for the fault points that the protocol has",
    .traits = {.not_for_programs = "only a node in C++ has fault points"}};

}  // namespace sim::faults::of_fault_point
