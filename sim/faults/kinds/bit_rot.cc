// Bit rot: the bits of a durable record change permanently on the medium (Bairavasundaram et al., "An Analysis of Data
// Corruption in the Storage Stack", FAST 2008). The record's checksum reveals this when the node restarts and reads its
// disk.
#include "sim/model/media.h"

namespace sim::faults::of_bit_rot {
namespace {

enum Parameters { kRecords };

void Begin(FaultScope& scope) { DamageRecords(scope, kRecords, Flaw::kRotten); }

void End(FaultScope&) {}  // the damage is permanent

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind bit_rot;
const FaultKind bit_rot{
    .name = "bit_rot",
    .summary = "bits of durable records flip; checksums detect it at the next start; effects: records damaged",
    .targets = "any",
    .parameters = {{"records", Form::kCount, "1", "number per victim, applied when the window begins", "0..1000",
                    "1..3"}},
    .begin = Begin,
    .end = End,
    .traits = {.disk = FaultTraits::Disk::kDamaged, .not_for_programs = kNoDamageToFiles}};

}  // namespace sim::faults::of_bit_rot
