// Packet corruption: bits of some packets on the victims' links flip in flight. The receiver verifies the checksum
// (protocols/core/frame.h) and rejects damaged frames, so a protocol sees a loss. A damaged frame that passed the
// checksum would be delivered with its damaged content.
#include "sim/faults/fault.h"

namespace sim::faults::of_packet_corruption {
namespace {

enum Parameters { kChance, kBits, kDirection, kLinks };

void Edit(PacketScope& packet) {
  if (!packet.Happens(kChance)) return;
  packet.Corrupt(static_cast<std::uint8_t>(packet.DrawBetween(1, 2)));
}

void Begin(FaultScope& scope) {
  const std::int64_t chance = scope.Share(kChance).parts_per_billion;
  const ParameterValue bits = scope.active.values[kBits];
  scope.Interfere(Edit, LinksOfVictims(scope, kDirection, kLinks), {chance, bits.min, bits.max});
}

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind packet_corruption;
const FaultKind packet_corruption{
    "packet_corruption",
    "bits of some packets of the victims flip; effects: packets corrupted",
    "any",
    {{"chance", Form::kShare, "1%", "probability that a packet is corrupted", "", "0.01%..10%"},
     {"bits", Form::kCount, "1..4", "bits flipped per corrupted packet", "1..16", "1..16"},
     kDirectionParameter,
     kLinksParameter,
     kWithParameter},
    Begin,
    StopInterfering};

}  // namespace sim::faults::of_packet_corruption
