// Connection reset: each packet on the victims' links may break its connection. That packet and all others in flight on
// the connection, in both directions, are lost. Later packets use a new connection. Messages are therefore lost in
// runs, and never in only one direction.
#include <utility>

#include "sim/faults/fault.h"

namespace sim::faults::of_connection_reset {
namespace {

enum Parameters { kChance, kLinks };

void Edit(PacketScope& packet) {
  if (packet.Happens(kChance)) packet.ResetConnection();
}

void Begin(FaultScope& scope) {
  const std::int64_t chance = scope.Share(kChance).parts_per_billion;
  Links links = LinksOfVictims(scope, Side::kBoth);
  RequireClass(scope.Word(kLinks), links);
  scope.Interfere(Edit, std::move(links), {chance});
}

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind connection_reset;
const FaultKind connection_reset{
    "connection_reset",
    "the victims' connections break and lose the packets in flight; effects: packets lost",
    "any",
    {{"chance", Form::kShare, "1%", "probability per packet that its connection breaks", "", "0.01%..5%"},
     kLinksParameter,
     kWithParameter},
    Begin,
    StopInterfering};

}  // namespace sim::faults::of_connection_reset
