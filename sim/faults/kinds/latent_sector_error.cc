// A latent sector error: a durable record of the victim can no longer be read (Bairavasundaram et al., "An Analysis of
// Latent Sector Errors in Disk Drives", SIGMETRICS 2007). The node notices only when it restarts and reads its disk.
// This is the most common media fault: its ratio to bit rot and misdirected writes is about 100 to 10 to 1.
#include "sim/model/media.h"

namespace sim::faults::of_latent_sector_error {
namespace {

enum Parameters { kRecords };

void Begin(FaultScope& scope) { DamageRecords(scope, kRecords, Flaw::kUnreadable); }

void End(FaultScope&) {}  // the damage is permanent

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind latent_sector_error;
const FaultKind latent_sector_error{
    .name = "latent_sector_error",
    .summary = "durable records become unreadable; detected at the next start; effects: records damaged",
    .targets = "any",
    .parameters = {{"records", Form::kCount, "1", "number per victim, applied when the window begins", "0..1000",
                    "1..10"}},
    .begin = Begin,
    .end = End,
    .traits = {.disk = FaultTraits::Disk::kDamaged, .not_for_programs = kNoDamageToFiles}};

}  // namespace sim::faults::of_latent_sector_error
