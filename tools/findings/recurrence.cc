#include "tools/findings/recurrence.h"

#include <algorithm>
#include <system_error>

#include "protocols/core/check.h"
#include "sim/engine/node_crash.h"
#include "sim/programs/report.h"
#include "tools/findings/seed_batches.h"
#include "tools/findings/trial_end.h"

namespace tools {
namespace {

// With these, the default budget of `shrink` lasts for five to ten processor minutes.
constexpr std::uint64_t kCostOfACall = 4, kCostOfAStart = 2'000, kCostOfMachines = 10'000;

// A large runtime, such as Java's, computes for long at each start and makes few calls meanwhile.
std::uint64_t CostOfLoading(const sim::programs::ProgramsReport& report) {
  constexpr std::uint64_t kBytesOfAnEvent = 3'000;
  std::uint64_t bytes = 0;
  for (const auto& [place, input] : report.inputs) bytes += input.is_code ? input.file.size : 0;
  return bytes / kBytesOfAnEvent;
}

}  // namespace

std::uint64_t ShareOf(const Rate& rate) {
  if (rate.runs() == 0) return kAssumedShare;
  constexpr std::uint64_t kRarerThanTried = 4;
  if (rate.violated() == 0) return std::min(kAllRuns / kRarerThanTried / rate.runs(), kAssumedShare);
  return kAllRuns * rate.violated() / rate.runs();
}

std::uint64_t RunsToRuleOut(std::uint64_t share) {
  constexpr std::uint64_t kCertain = 1'000'000'000'000, kAllowedMiss = kCertain / 100;
  CHECK(share > 0 && share <= kAllRuns);
  std::uint64_t runs = 0;
  for (std::uint64_t miss = kCertain; miss > kAllowedMiss; ++runs) miss -= miss * share / kAllRuns;
  return runs;
}

std::uint64_t ShareRuledOutBy(std::uint64_t runs) {
  std::uint64_t open = 0, ruled_out = kAllRuns;
  while (open + 1 < ruled_out) {
    const std::uint64_t middle = (open + ruled_out) / 2;
    (RunsToRuleOut(middle) <= runs ? ruled_out : open) = middle;
  }
  return ruled_out;
}

std::uint64_t CostOf(const sim::Report& report) {
  if (!report.programs) return kEventsToBegin + report.events + sim::ExtraCostOf(report);
  const std::uint64_t loading = CostOfLoading(*report.programs);
  std::uint64_t cost = kCostOfMachines + report.events;
  for (const sim::programs::NodeReport& node : report.programs->nodes) {
    cost += kCostOfACall * node.calls + kCostOfAStart * node.starts;
    if (node.name.starts_with('n')) cost += loading * node.starts;
  }
  return cost;
}

bool IsAmongOthers(const Rate& rate, const Failure& failure) {
  return std::ranges::count(rate.others(), failure.Key()) > 0;
}

Rate MeasureRate(const Experiment& experiment, std::uint64_t seed, const Failure& recorded, const RunBudget& budget,
                 std::optional<std::uint64_t> ends_early_from) {
  constexpr std::uint32_t kUsualRuns = 100, kMostRuns = 1'000, kEnoughViolated = 10;
  constexpr int kMostOthers = 16;
  Rate rate;
  std::uint64_t spent = 0, cost = kCostOfMachines;
  RunFollowingSeeds(
      seed, budget,
      [&](std::uint64_t other) {
        return Run(experiment, PlainRequest(other, budget, IsWhole(other) ? std::nullopt : ends_early_from));
      },
      [&](const absl::StatusOr<sim::Report>& report) {
        if (report.ok()) cost = CostOf(*report);  // an error costs as much as the run before it
        spent += cost;
        rate.set_runs(rate.runs() + 1);
        const std::optional<Failure> failure = report.ok() ? FailureOf(*report) : std::nullopt;
        if (RefutesFix(recorded, failure)) {
          rate.set_violated(rate.violated() + 1);
        } else if (failure && !IsAmongOthers(rate, *failure) && rate.others_size() < kMostOthers) {
          rate.add_others(failure->Key());
        }
        return spent < budget.events && rate.runs() < (rate.violated() < kEnoughViolated ? kMostRuns : kUsualRuns);
      });
  return rate;
}

}  // namespace tools
