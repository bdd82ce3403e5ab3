// Span delay: the scenario's share of each region's spans arrives within its limit, in true time from each span's end.
//
// A lost span is late, so dropping the slow spans cannot meet the limit.
#include <chrono>
#include <cstdint>
#include <string>

#include "invariants/invariant.h"
#include "invariants/outage_words.h"
#include "protocols/core/facts/account_facts.h"
#include "protocols/core/params.h"

namespace invariants::span_delay {
namespace {

std::string Worst(const facts::DelaysCounted& f) {
  if (f.never > 0) return core::Texts(f.never, f.never == 1 ? " was" : " were", " never ", f.stage);
  return "the slowest took " + SecondsWords(f.longest);
}

struct SpanDelay {
  static constexpr Traits kTraits = kOfPace;

  static Ruling On(core::NodeId /*nobody*/, const facts::DelaysCounted& f) {
    constexpr std::uint64_t kBillion = 1'000'000'000;
    if (f.spans == 0) return Ruling::Noted();
    const std::uint64_t allowed = (kBillion - f.required_per_billion) * f.spans / kBillion;
    if (f.late > allowed) {
      return Ruling::Broken(
          core::Texts(f.late, " of ", f.spans, " spans", f.region.empty() ? "" : " from ", f.region, " were not ",
                      f.stage, " within ", core::FormatDuration(f.limit), " of their end (expect.max_delay), ",
                      allowed > 0 ? core::Texts("where ", allowed, " may be late; ") : "and ", Worst(f)));
    }
    if (f.late + f.pending > allowed)
      return Ruling::Undecided(core::Texts("the run ended before ", f.pending, " spans were known to be ", f.stage));
    return Ruling::Fine(static_cast<std::uint32_t>(f.spans));
  }
};

void Accepted(Story& story) { story(0, facts::DelaysCounted{100, 1, 0, 990'000'000, std::chrono::seconds(5)}); }
void Rejected(Story& story) { story(0, facts::DelaysCounted{100, 2, 0, 990'000'000, std::chrono::seconds(5)}); }
REGISTER_INVARIANT("span-delay", SpanDelay,
                   "the share expect.delay_share of each region's spans arrives within expect.max_delay of its end",
                   "Beyer et al., The Site Reliability Workbook, ch. 2 (freshness), with the scenario's own limit",
                   facts::DelaysCounted);

}  // namespace
}  // namespace invariants::span_delay
