// Downstream availability: each hop after the first has no outage for the scenario's share of the storm.
//
// A gateway acknowledges spans for as long as its queue has room, so its applications cannot see that the backend is
// down. Its own exports can (sim/observers/service_meter.h).
#include <cstdint>

#include "invariants/invariant.h"
#include "invariants/outage_words.h"
#include "protocols/core/facts/account_facts.h"

namespace invariants::downstream_availability {
namespace {

struct DownstreamAvailability {
  static constexpr Traits kTraits = kOfPace;

  static Ruling On(core::NodeId /*nobody*/, const facts::HopMeasured& f) {
    if (f.available_per_billion < f.required_per_billion) {
      return Ruling::Broken(core::Texts("the hop to ", f.hop, " was",
                                        TooLittleTimeWords(f.available_per_billion, "expect.downstream_availability"),
                                        LongestOutageWords(f.outage_from, f.outage_length)));
    }
    if (f.answered == 0) return Ruling::Undecided(core::Texts("no export to ", f.hop, " succeeded"));
    if (f.available_per_billion < std::uint64_t{f.required_per_billion} + f.unknown_per_billion) {
      return Ruling::Undecided(core::Texts("collectors waited too long to show whether ", f.hop,
                                           " could serve; shorten their exporters' timeout and retry_on_failure"));
    }
    return Ruling::Fine(static_cast<std::uint32_t>(f.answered));
  }
};

void Accepted(Story& story) { story(0, facts::HopMeasured{"backend", 10, 900'000'000, 950'000'000}); }
void Rejected(Story& story) { story(0, facts::HopMeasured{"backend", 10, 900'000'000, 850'000'000}); }
REGISTER_INVARIANT("downstream-availability", DownstreamAvailability,
                   "each hop after the first is free of outages for the share expect.downstream_availability",
                   "Beyer et al., Site Reliability Engineering, ch. 3 (time-based availability)", facts::HopMeasured);

}  // namespace
}  // namespace invariants::downstream_availability
