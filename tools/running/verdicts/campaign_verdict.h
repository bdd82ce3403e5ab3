// Campaign verdict: the one function that judges many runs, for `run`, `fuzz` and `merge`.
//
// A night has a million runs, and a few stay undecided by chance. So a campaign holds if, for each target:
//
// * no run has failed;
// * at most a stated share of the runs is undecided. That also applies to the runs as typed of an explored scenario,
//   since drawn runs must not thin them out;
// * more time could decide each of those runs, and none has used up its events, which may hide a livelock;
// * some run is tested, and each demand that several runs have made is met in one of them.
//
// With a share of 2 %, 1,000 runs may have 20 undecided ones, and 49 runs none.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/model/distribution.h"
#include "tools/running/verdicts/demand_totals.h"

namespace tools {

// The default share of a scenario's runs that may be undecided, in parts per billion.
inline constexpr std::uint32_t kUsualMaxUndecided = 20'000'000;

// One reason why a campaign does not hold, other than a failed run.
struct CampaignDoubt {
  enum class Kind : std::uint8_t { kExhausted, kTooManyUndecided, kUntested, kUnmet, kHopeless, kTooManyAsTyped };
  Kind kind{};
  std::string target{};
  DemandName demand{};  // for kUnmet
};

struct CampaignVerdict {
  int exit_code = 0;
  int code_without_failures = 0;  // as if no run had failed, and no expected violation were missing
  bool lacks_violation = false;   // a campaign had to show one, and did not
  std::vector<CampaignDoubt> doubts{};
};

CampaignVerdict JudgeCampaign(const DemandTotals& totals, sim::Ratio max_undecided);

}  // namespace tools
