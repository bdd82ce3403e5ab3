// A phantom write: the disk acknowledged a record but never wrote it (Krioukov et al., "Parity Lost and Parity
// Regained", FAST 2008, §3). An older record at that position has a valid checksum but the number of another sync. If
// the position is empty, the watermark shows that a record is missing.
#include "sim/model/media.h"

namespace sim::faults::of_phantom_write {
namespace {

enum Parameters { kRecords };

void Begin(FaultScope& scope) { DamageRecords(scope, kRecords, Flaw::kStale); }

void End(FaultScope&) {}  // the damage is permanent

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind phantom_write;
const FaultKind phantom_write{
    .name = "phantom_write",
    .summary =
        "acknowledged records were never written; the sync number or the watermark reveals it; effects: records lost",
    .targets = "any",
    .parameters = {{"records", Form::kCount, "1", "number per victim, applied when the window begins", "0..1000",
                    "1..3"}},
    .begin = Begin,
    .end = End,
    .traits = {.disk = FaultTraits::Disk::kDamaged, .not_for_programs = kNoDamageToFiles}};

}  // namespace sim::faults::of_phantom_write
