// Partial traces: the share of traces of which the backend gets only a part is at most the scenario's limit.
//
// A partial trace misleads its reader, whether a loss or two samplers that disagree have caused it. A trace of which
// nothing arrives is not partial: expect.max_dropped limits those.
#include <cstdint>

#include "invariants/invariant.h"
#include "protocols/core/facts/account_facts.h"
#include "protocols/core/params.h"

namespace invariants::partial_traces {
namespace {

struct PartialTraces {
  static constexpr Traits kTraits = kOfLosses;

  static Ruling On(core::NodeId /*nobody*/, const facts::PartialTracesCounted& f) {
    const std::uint64_t most = f.allowed_per_billion * f.traces / 1'000'000'000;
    if (f.partial > most) {
      return Ruling::Broken(core::Texts(f.partial, " of ", f.traces,
                                        " traces are stored only in part; expect.max_partial_traces allows ",
                                        core::FormatPartsPerBillion(f.allowed_per_billion)));
    }
    if (f.partial + f.in_flight > most)
      return Ruling::Undecided(core::Texts(f.in_flight, " traces are still in flight at the end"));
    if (f.partial + f.in_flight + f.unknown > most)
      return Ruling::Undecided(core::Texts(f.unknown, " traces were not audited, and may be partial"));
    return f.whole == 0 ? Ruling::Noted() : Ruling::Fine(static_cast<std::uint32_t>(f.whole));
  }
};

void Accepted(Story& story) { story(0, facts::PartialTracesCounted{10, 9, 1, 0, 100'000'000}); }
void Rejected(Story& story) { story(0, facts::PartialTracesCounted{10, 8, 2, 0, 100'000'000}); }
REGISTER_INVARIANT("partial-traces", PartialTraces,
                   "the share of traces that are stored only in part is at most expect.max_partial_traces",
                   "Sigelman et al., Dapper, §4.6 (a trace is kept or dropped whole), with the scenario's own limit",
                   facts::PartialTracesCounted);

}  // namespace
}  // namespace invariants::partial_traces
