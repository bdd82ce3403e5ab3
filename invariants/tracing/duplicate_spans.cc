// Duplicate spans: the share of spans that reach the backend more than once is at most the scenario's limit.
//
// A sender that misses an answer sends its spans again, and many backends then store them twice.
#include <cstdint>

#include "invariants/invariant.h"
#include "protocols/core/facts/account_facts.h"
#include "protocols/core/params.h"

namespace invariants::duplicate_spans {
namespace {

struct DuplicateSpans {
  static constexpr Traits kTraits = kOfPace;

  static Ruling On(core::NodeId /*nobody*/, const facts::DuplicatesCounted& f) {
    if (f.arrived == 0) return Ruling::Noted();
    if (f.duplicated <= f.allowed_per_billion * f.arrived / 1'000'000'000)
      return Ruling::Fine(static_cast<std::uint32_t>(f.arrived));
    return Ruling::Broken(core::Texts(f.duplicated, " of ", f.arrived,
                                      " spans reached the backend more than once; expect.max_duplicated allows ",
                                      core::FormatPartsPerBillion(f.allowed_per_billion)));
  }
};

void Accepted(Story& story) { story(0, facts::DuplicatesCounted{10, 1, 100'000'000}); }
void Rejected(Story& story) { story(0, facts::DuplicatesCounted{10, 2, 100'000'000}); }
REGISTER_INVARIANT("duplicate-spans", DuplicateSpans,
                   "the share of spans that reach the backend more than once is at most expect.max_duplicated",
                   "OTLP specification, duplicate data, with the scenario's own limit", facts::DuplicatesCounted);

}  // namespace
}  // namespace invariants::duplicate_spans
