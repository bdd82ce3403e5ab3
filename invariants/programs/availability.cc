// Availability: a share of all operations succeeds, whatever the faults. With 100 %, it is total availability.
//
// The same share of the storm must be free of outages. A client that waits for its timeouts makes few operations, so
// those alone would hide a long outage. Each group of callers is measured apart, and the fact has the worst.
#include "invariants/invariant.h"
#include "invariants/outage_words.h"
#include "protocols/core/facts/workload_facts.h"

namespace invariants::availability {
namespace {

struct Availability {
  static constexpr Traits kTraits = kOfPace;

  static Ruling On(core::NodeId /*nobody*/, const facts::SuccessesCounted& f) {
    constexpr std::uint64_t kBillion = 1'000'000'000;
    if (f.available_per_billion < f.required_per_billion) {
      return Ruling::Broken(core::Texts(f.unavailable,
                                        TooLittleTimeWords(f.available_per_billion, "expect.availability"),
                                        LongestOutageWords(f.outage_from, f.outage_length)));
    }
    if (f.ended == 0) return Ruling::Undecided("no operation has ended");
    if (f.succeeded * kBillion < f.required_per_billion * f.ended) {
      return Ruling::Broken(core::Texts(
          f.ended - f.succeeded, " of ", f.ended, " ", f.operations,
          " failed or timed out, which is more than expect.availability allows",
          f.excused == 0 ? ""
                         : core::Texts("; the start, a lost packet or a stopped node excuses another ", f.excused)));
    }
    return Ruling::Fine(static_cast<std::uint32_t>(f.ended));
  }
};

void Accepted(Story& story) { story(0, facts::SuccessesCounted{9, 10, 900'000'000}); }
void Rejected(Story& story) { story(0, facts::SuccessesCounted{8, 10, 900'000'000}); }
REGISTER_INVARIANT("availability", Availability, "the share expect.availability of all operations succeeds",
                   "Bailis et al., Highly Available Transactions, §4.1; Maelstrom, --availability",
                   facts::SuccessesCounted);

}  // namespace
}  // namespace invariants::availability
