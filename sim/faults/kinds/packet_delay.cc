// Packet delay: each packet on the victims' links gets its own extra delay, so packets also overtake each other.
#include "sim/faults/fault.h"

namespace sim::faults::of_packet_delay {
namespace {

enum Parameters { kBy, kDirection, kLinks };

void Edit(PacketScope& packet) { packet.Delay(core::Duration{packet.DrawBetween(0, 1)}); }

void Begin(FaultScope& scope) {
  const core::Between by = scope.Between(kBy);
  scope.Interfere(Edit, LinksOfVictims(scope, kDirection, kLinks), {by.min.count(), by.max.count()});
}

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind packet_delay;
const FaultKind packet_delay{
    .name = "packet_delay",
    .summary = "packets of the victims take longer; effects: packets delayed",
    .targets = "any",
    .parameters = {{"by", Form::kDuration, "0ms..50ms", "delay added to each packet", "0s..1h", "100us..500ms"},
                   kDirectionParameter,
                   kLinksParameter,
                   kWithParameter,
                   kMessageParameter},
    .begin = Begin,
    .end = StopInterfering,
    .traits = {.outlasts_by = "by"}};

}  // namespace sim::faults::of_packet_delay
