// A crash: the victims lose all state that is not on disk, and restart from their journals when the window ends.
//
// A process crash and a power failure differ in which unsynced records survive; `keeps` selects between them.
#include <array>

#include "sim/faults/fault.h"

namespace sim::faults::of_crash {
namespace {

enum Parameters { kKeeps, kMail };
constexpr std::array kKept{Keeps::kRandom, Keeps::kSynced, Keeps::kAll};

void Begin(FaultScope& scope) {
  for (const core::NodeId victim : scope.victims()) scope.Crash(core::Number(victim), kKept[scope.Word(kKeeps)]);
}

void End(FaultScope& scope) { scope.RestartAll(static_cast<Mail>(scope.Word(kMail))); }

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind crash;
const FaultKind crash{
    .name = "crash",
    .summary = "the victims lose their volatile state and restart when the window ends; effects: crashes",
    .targets = "any",
    .parameters = {{"keeps", Form::kWord, "random",
                    "which unsynced records survive: random (power failure, as set in cluster.disk), synced (power "
                    "failure, none survives), all (process crash, such as an OOM kill)",
                    "random|synced|all", "random|synced|all"},
                   kMailParameter},
    .begin = Begin,
    .end = End,
    .traits = {.stop = FaultTraits::Stop::kPowerFailure}};

}  // namespace sim::faults::of_crash
