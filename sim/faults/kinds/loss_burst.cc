// Loss in bursts (the model of Gilbert and Elliott; see LossBurst). Each of the victims' links is in a good or a bad
// state, and may switch with each packet. In the bad state it loses most packets. Quick retries, which would get
// through independent loss, are lost together.
#include "sim/faults/fault.h"

namespace sim::faults::of_loss_burst {
namespace {

enum Parameters { kBegins, kEnds, kLoss, kDirection, kLinks };

void Edit(PacketScope& packet) {
  std::int64_t& bad = *packet.memory;
  if (packet.Happens(bad != 0 ? kEnds : kBegins)) bad = 1 - bad;
  if (bad != 0 && !packet.lost() && packet.Happens(kLoss)) packet.Lose();
}

void Begin(FaultScope& scope) {
  const std::int64_t begins = scope.Share(kBegins).parts_per_billion;
  const std::int64_t ends = scope.Share(kEnds).parts_per_billion;
  const std::int64_t loss = scope.Share(kLoss).parts_per_billion;
  scope.Interfere(Edit, LinksOfVictims(scope, kDirection, kLinks), {begins, ends, loss});
  scope.Remember();
}

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind loss_burst;
const FaultKind loss_burst{
    "loss_burst",
    "links of the victims lose packets in bursts; effects: packets lost",
    "any",
    {{"begins", Form::kShare, "5%", "probability per packet that a burst begins", "", "0.1%..10%"},
     {"ends", Form::kShare, "20%", "probability per packet that a burst ends; the inverse of its mean length", "",
      "5%..50%"},
     {"loss", Form::kShare, "90%", "probability that a packet in a burst is lost", "", "50%..100%"},
     kDirectionParameter,
     kLinksParameter,
     kWithParameter},
    Begin,
    StopInterfering};

}  // namespace sim::faults::of_loss_burst
