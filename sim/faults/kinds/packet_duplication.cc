// Packet duplication: some packets on the victims' links arrive twice. The copy has its own delay, so either may arrive
// first. With `after`, the copy may arrive when the protocol has long moved on.
#include "sim/faults/fault.h"

namespace sim::faults::of_packet_duplication {
namespace {

enum Parameters { kChance, kDirection, kLinks, kWith, kMessage, kAfter };

void Edit(PacketScope& packet) {
  if (packet.fate.copies != 1 || !packet.Happens(kChance)) return;
  packet.Duplicate();
  packet.fate.delay[1] += core::Duration{packet.DrawBetween(1, 2)};
}

void Begin(FaultScope& scope) {
  const std::int64_t chance = scope.Share(kChance).parts_per_billion;
  const core::Between after = scope.Between(kAfter);
  scope.Interfere(Edit, LinksOfVictims(scope, kDirection, kLinks), {chance, after.min.count(), after.max.count()});
}

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind packet_duplication;
const FaultKind packet_duplication{
    .name = "packet_duplication",
    .summary = "packets of the victims arrive twice; effects: packets repeated",
    .targets = "any",
    .parameters = {{"chance", Form::kShare, "10%", "probability that a packet arrives twice", "", "0.1%..50%"},
                   kDirectionParameter,
                   kLinksParameter,
                   kWithParameter,
                   kMessageParameter,
                   {"after", Form::kDuration, "0s", "delay added to the copy", "0s..1h", "1ms..2s"}},
    .begin = Begin,
    .end = StopInterfering,
    .traits = {.outlasts_by = "after", .delays_only_copies = true}};

}  // namespace sim::faults::of_packet_duplication
