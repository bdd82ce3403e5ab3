// Majority serves: while a majority is up, connected and free of faults, a waiting client or exporter gets a reply
// within a bound. The bound is the scenario's `run.serve_within`, or is derived from the timeouts and the links.
// `progress` requires replies only after all faults have ended.
#include <algorithm>

#include "invariants/invariant.h"
#include "protocols/core/params.h"
#include "protocols/core/text.h"

namespace invariants::majority_serves {
namespace {

struct MajorityServes {
  static constexpr Traits kTraits = kOfService;
  core::Duration longest{};  // the longest time without a reply so far
  bool behind_tiers{};
  bool has_looked{};

  [[nodiscard]] std::string_view WhyNoOccasion() const {
    if (behind_tiers) return "applications export to a tier, and run.serve_within is not given";
    if (!has_looked) return "the run ended before the first look at its requests";
    return "no bound applies: workload.sticky or traces.exporter.regional is set without run.serve_within, or there "
           "are over 256 endpoints";
  }

  Ruling On(core::NodeId, const facts::BehindTiers&) {
    behind_tiers = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::Vitals& f) {
    has_looked = true;
    if (f.serve_within == core::Duration{}) return Ruling::Noted();
    longest = std::max(longest, f.unserved);
    if (f.unserved <= f.serve_within) return Ruling::Fine();
    const auto unserved = std::chrono::floor<std::chrono::milliseconds>(f.unserved);
    return Ruling::Broken("no request was answered for " + core::FormatDuration(unserved) +
                          " although enough nodes were up, connected and free of faults; the bound is " +
                          core::FormatDuration(f.serve_within));
  }
};

facts::Vitals After(core::Duration unserved) {
  return {.unserved = unserved, .serve_within = std::chrono::seconds(10)};
}

void Accepted(Story& story) { story(0, After(std::chrono::seconds(10))); }
void Rejected(Story& story) { story(0, After(std::chrono::seconds(11))); }
REGISTER_INVARIANT("majority-serves", MajorityServes,
                   "while a majority is up, connected and free of faults, requests and exports are answered in time",
                   "Raft, §2 (fully functional as long as any majority can communicate), with a time bound",
                   facts::Vitals, facts::BehindTiers);

}  // namespace
}  // namespace invariants::majority_serves
