// Downstream availability: each hop after the first has no outage for the scenario's share of the storm, and
// serves that share of its exports.
//
// A gateway acknowledges spans for as long as its queue has room, so its applications cannot see that the backend is
// down. Its own exports can (sim/observers/wait_ledger.h).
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
    constexpr std::uint64_t kBillion = 1'000'000'000;
    if (f.answered * kBillion < f.required_per_billion * (f.answered + f.given_up)) {
      return Ruling::Broken(core::Texts(f.given_up, " of ", f.answered + f.given_up, " exports to ", f.hop,
                                        " were given up, which is more than expect.downstream_availability allows"));
    }
    if (f.answered == 0) return Ruling::Undecided(core::Texts("no export to ", f.hop, " succeeded"));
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
