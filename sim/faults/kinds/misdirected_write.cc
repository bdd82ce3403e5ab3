// A misdirected write: a record was written at the position of another (Krioukov et al., "Parity Lost and Parity
// Regained", FAST 2008, §3). Both are damaged. The first is missing from its position, and the second is replaced by an
// intact record that belongs elsewhere.
#include "sim/model/media.h"

namespace sim::faults::of_misdirected_write {
namespace {

enum Parameters { kWrites };

void Misdirect(FaultScope& scope, std::uint32_t node) {
  const Disk& disk = scope.physics.disks[node];
  const std::uint64_t durable = disk.durable() - disk.first();
  if (durable < 2) return;
  const std::uint64_t meant = scope.Draw(durable);
  const std::uint64_t other = scope.Draw(durable - 1);
  const std::uint64_t hit = other + (other >= meant);
  if (!scope.physics.Damage(node, disk.first() + hit, Flaw::kMisplaced)) return;
  scope.physics.Damage(node, disk.first() + meant, Flaw::kStale);
  scope.Effect();
}

void Begin(FaultScope& scope) {
  for (const core::NodeId victim : scope.victims()) {
    for (std::uint64_t count = scope.Count(kWrites); count > 0; --count) Misdirect(scope, core::Number(victim));
  }
}

void End(FaultScope&) {}  // the damage is permanent

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind misdirected_write;
const FaultKind misdirected_write{
    .name = "misdirected_write",
    .summary =
        "durable records overwrite others; their positions reveal it at the next start; effects: writes misdirected",
    .targets = "any",
    .parameters = {{"writes", Form::kCount, "1", "number per victim, applied when the window begins", "0..1000",
                    "1..3"}},
    .begin = Begin,
    .end = End,
    .traits = {.disk = FaultTraits::Disk::kDamaged, .not_for_programs = kNoDamageToFiles}};

}  // namespace sim::faults::of_misdirected_write
