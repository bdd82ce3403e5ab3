#include "tools/running/verdicts/campaign_verdict.h"

#include <optional>

#include "tools/running/verdicts/demands.h"
#include "tools/support/exit_code.h"

namespace tools {
namespace campaign_verdict {
namespace {

bool AreTooMany(std::uint64_t undecided, std::uint64_t runs, sim::Ratio most) {
  const auto allowed = static_cast<unsigned __int128>(runs) * most.parts_per_billion / sim::Ratio::kBillion;
  return undecided > allowed || (undecided > 0 && undecided == runs);
}

std::optional<CampaignDoubt::Kind> DoubtOfUndecided(const TargetTotals& total, sim::Ratio most) {
  using Kind = CampaignDoubt::Kind;
  if (total.hopeless > 0 && total.undecided < total.runs) return Kind::kHopeless;
  if (AreTooMany(total.undecided, total.runs, most)) return Kind::kTooManyUndecided;
  if (AreTooMany(total.typed_undecided, total.typed, most)) return Kind::kTooManyAsTyped;
  return std::nullopt;
}

// Other faults may keep a single run from meeting a demand. But one run is enough to miss an expected violation,
// and a short campaign has only one run as typed.
bool IsLacking(const DemandName& demand, std::uint64_t missed_in, std::uint64_t runs) {
  return missed_in > 1 || demand.kind == sim::Demand::Kind::kViolation ||
         (demand.subject == verdicts::kAsTyped && runs > 1);
}

}  // namespace
}  // namespace campaign_verdict

CampaignVerdict JudgeCampaign(const DemandTotals& totals, sim::Ratio max_undecided) {
  using Kind = CampaignDoubt::Kind;
  CampaignVerdict verdict;
  for (const auto& [target, total] : totals) {
    if (total.exhausted > 0) verdict.doubts.push_back({Kind::kExhausted, target});
    if (const auto kind = campaign_verdict::DoubtOfUndecided(total, max_undecided))
      verdict.doubts.push_back({*kind, target});
    if (total.untested > 0 && total.tested == 0) verdict.doubts.push_back({Kind::kUntested, target});
    for (const auto& [demand, runs] : total.unmet) {
      if (campaign_verdict::IsLacking(demand, runs, total.runs))
        verdict.doubts.push_back({Kind::kUnmet, target, demand});
    }
  }
  if (SumOf(totals, &TargetTotals::runs) == 0) verdict.code_without_failures = kInconclusive;
  for (const CampaignDoubt& doubt : verdict.doubts) {
    if (doubt.kind == Kind::kUnmet && doubt.demand.kind == sim::Demand::Kind::kViolation) {
      verdict.lacks_violation = true;
    } else {
      verdict.code_without_failures = kInconclusive;
    }
  }
  const bool has_failed = SumOf(totals, &TargetTotals::failed) > 0 || verdict.lacks_violation;
  verdict.exit_code = has_failed ? kUnexpected : verdict.code_without_failures;
  return verdict;
}

}  // namespace tools
