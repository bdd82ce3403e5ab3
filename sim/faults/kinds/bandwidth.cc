// Scarce bandwidth: each of the victims' links sends one packet at a time, at `rate` bytes per second. Large packets
// take long and delay the packets after them. The queue is unbounded; for a bounded queue, see LinkPlan. When the
// window ends, the packets that still wait leave immediately.
#include <algorithm>
#include "sim/faults/fault.h"

namespace sim::faults::of_bandwidth {
namespace {

enum Parameters { kRate, kDirection, kLinks };

// A link's memory holds the time at which it will have sent its queued packets.
void Edit(PacketScope& packet) {
  if (packet.lost()) return;
  const core::TrueTime free_at{core::Duration{*packet.memory}};
  const core::TrueTime end{core::Duration{packet.numbers[1]}};
  const core::TrueTime sent =
      std::min(std::max(free_at, packet.now) + TimeToSend(packet.size, static_cast<std::uint64_t>(packet.numbers[0])),
               std::max(end, packet.now));
  *packet.memory = sent.time_since_epoch().count();
  packet.Delay(sent - packet.now);
}

void Begin(FaultScope& scope) {
  const auto rate = static_cast<std::int64_t>(scope.Count(kRate));
  scope.Interfere(Edit, LinksOfVictims(scope, kDirection, kLinks), {rate, scope.active.window.end.count()});
  scope.Remember();
  scope.WantSizes();
}

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind bandwidth;
const FaultKind bandwidth{.name = "bandwidth",
                          .summary = "the victims' links have limited bandwidth; effects: packets delayed",
                          .targets = "any",
                          .parameters = {{"rate", Form::kCount, "10000", "bytes per second; drawn once per window",
                                          "1..1000000000000", "1000..1000000"},
                                         kDirectionParameter,
                                         kLinksParameter,
                                         kWithParameter},
                          .begin = Begin,
                          .end = StopInterfering,
                          .traits = {.holds_packets = true, .leaves_queues = true}};

}  // namespace sim::faults::of_bandwidth
