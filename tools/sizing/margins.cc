#include "tools/sizing/margins.h"

#include <algorithm>
#include <chrono>

#include "absl/strings/str_cat.h"

namespace tools::sizing {
namespace {

constexpr std::uint64_t kMostLatency = 10'000, kMostSpanSize = 50'000;
constexpr std::uint64_t kUnpaddedSpanSize = 100;
constexpr std::uint64_t kMarginResolution = 4;

// The fields that hold an assumption, without their values.
struct Assumption {
  Settings fields;
  const char* unit;
  std::uint64_t value = 0;
  LimitRange range{};
};

// The lower guesses stay clear of a limit, near which a run takes five times as long.

Assumption LatencyOfBackends(const scenarios::LoadedScenario& scenario, Trials& trials) {
  const collector::tiers::Topology& topology = *scenario.traces->topology;
  const std::set<std::string>& backends = trials.options().backends;
  Assumption latency{{}, "ms"};
  for (const collector::tiers::Tier& tier : topology.tiers) {
    for (std::size_t place = 0; place < tier.exporters.size() && !backends.contains(tier.name); ++place) {
      const collector::tiers::ExporterConfig& exporter = tier.exporters[place];
      const auto next = std::ranges::find(scenario.plan.tiers, exporter.receivers.first, &sim::TierPlan::first);
      if (!EndsPipeline(exporter, topology) && !backends.contains(next->name)) continue;
      latency.fields.push_back({tier.name, absl::StrCat("exporters[", place, "].latency"), ""});
      latency.value = std::max<std::uint64_t>(latency.value, exporter.latency / std::chrono::milliseconds(1));
    }
  }
  std::uint64_t guess = UINT32_MAX;
  for (const Trial& trial : trials.RunAll({Question::kSteady}, {}))
    guess = std::min<std::uint64_t>(guess, trial.readings.longest_latency / std::chrono::milliseconds(1));
  latency.range = {.most = kMostLatency, .guesses = {guess * 88 / 100, guess * 113 / 100}};
  return latency;
}

Assumption SizeOfSpans(const scenarios::LoadedScenario& scenario, const Budget& budget,
                       const std::vector<Stress>& stresses) {
  const std::uint64_t size = scenario.traces->generated.span_size;
  std::uint64_t fill = 1, cost = 0;
  for (const Stress& stress : stresses) {
    const Sample sample = budget.trials().RunAll(stress, {});
    for (const Trial& trial : sample) fill = std::max(fill, trial.readings.byte_fill);
    cost += sample.front().cost;
  }
  const std::uint64_t guess = std::max(size, kUnpaddedSpanSize) * kFull / fill;
  std::vector<std::uint64_t> guesses{guess * 65 / 100, guess * 112 / 100};
  // If the budget outlasts those two, the search would bisect them. Their middle then makes the lower one needless.
  if (budget.Covers(cost + cost / 2)) guesses.insert(guesses.begin(), guess * 88 / 100);
  return {{{"", "traces.generated.span_size", ""}}, "", size, {.most = kMostSpanSize, .guesses = std::move(guesses)}};
}

}  // namespace

Margin FindMargin(Budget& budget, Margin::Of of, const std::vector<Stress>& stresses) {
  Trials& trials = budget.trials();
  const scenarios::LoadedScenario scenario = trials.With({}).value();
  Assumption assumption =
      of == Margin::Of::kLatency ? LatencyOfBackends(scenario, trials) : SizeOfSpans(scenario, budget, stresses);
  Margin margin{of, assumption.value, {.holds = assumption.value}};
  if (margin.assumed >= assumption.range.most) return margin;
  assumption.range.least = std::min(margin.assumed + margin.assumed / 10 + 1, assumption.range.most);
  assumption.range.resolution = kMarginResolution;
  // The first failure ends a probe. A slow backend usually shows without a fault, and that is the shortest trial.
  std::vector<Stress> ordered = stresses;
  if (of == Margin::Of::kLatency) std::ranges::reverse(ordered);
  margin.limit = FindLimit(budget, assumption.range, [&](std::uint64_t amount, std::size_t seed) {
    Settings settings = assumption.fields;
    for (Setting& setting : settings) setting.value = absl::StrCat(amount, assumption.unit);
    Trial trial;
    for (const Stress& stress : ordered) {
      if (trial.fails()) break;
      if (Trial next = budget.Run({stress, settings, seed, Depth::kFirstLoss}); !next.lossless())
        trial = std::move(next);
    }
    return trial;
  });
  margin.limit.holds = std::max(margin.limit.holds, margin.assumed);
  return margin;
}

}  // namespace tools::sizing
