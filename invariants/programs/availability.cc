// Availability: a share of all operations succeeds, whatever the faults. With 100 %, it is total availability.
#include "invariants/invariant.h"
#include "protocols/core/facts/workload_facts.h"

namespace invariants::availability {
namespace {

struct Availability {
  static constexpr Traits kTraits = kOfPace;

  static Ruling On(core::NodeId /*nobody*/, const facts::SuccessesCounted& f) {
    constexpr std::uint64_t kBillion = 1'000'000'000;
    if (f.ended == 0) return Ruling::Undecided("no operation has ended");
    if (f.succeeded * kBillion >= f.required_per_billion * f.ended)
      return Ruling::Fine(static_cast<std::uint32_t>(f.ended));
    return Ruling::Broken(
        core::Texts(f.ended - f.succeeded, " of ", f.ended,
                    " operations failed or timed out, which is more than expect.availability allows"));
  }
};

void Accepted(Story& story) { story(0, facts::SuccessesCounted{9, 10, 900'000'000}); }
void Rejected(Story& story) { story(0, facts::SuccessesCounted{8, 10, 900'000'000}); }
REGISTER_INVARIANT("availability", Availability, "the share expect.availability of all operations succeeds",
                   "Bailis et al., Highly Available Transactions, §4.1; Maelstrom, --availability",
                   facts::SuccessesCounted);

}  // namespace
}  // namespace invariants::availability
