#include "tools/fuzzing/changes.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "absl/numeric/int128.h"
#include "protocols/core/check.h"

namespace tools {
namespace build_changes {
namespace {

constexpr std::uint64_t kFalseAlarmsIn = 1000;
constexpr std::int64_t kMillion = 1'000'000, kLeastEffectPpm = 20'000;

// How one counter of one target has moved in each run.
class Moves {
 public:
  void Add(std::uint64_t seed, std::uint64_t before, std::uint64_t now) {
    CHECK(before != now);
    const std::uint64_t larger = std::max(before, now), step = larger - std::min(before, now);
    const auto share = static_cast<std::int64_t>(absl::uint128(step) * kMillion / larger);
    effects_.push_back(now > before ? share : -share);
    // From 0 to 1 is a large share, and from 1,000,000 to 1,000,100 a large step. A good example has both.
    Way& way = now > before ? up_ : down_;
    const absl::uint128 weight = absl::uint128(step) * step / larger;
    if (way.runs++ == 0 || weight > way.weight) way = {way.runs, weight, seed, before, now};
  }

  // Returns false if the counter has not changed.
  bool Judge(std::uint64_t tests, CounterChange& change) {
    if (!IsBeyondChance(up_.runs, down_.runs, tests)) return false;
    const bool rises = up_.runs > down_.runs;
    std::ranges::sort(effects_);
    const std::int64_t median = (effects_[(effects_.size() - 1) / 2] + effects_[effects_.size() / 2]) / 2;
    const std::int64_t effect = rises ? median : -median;
    CHECK(effect >= 0);
    const Way& best = rises ? up_ : down_;
    change.rose = up_.runs;
    change.fell = down_.runs;
    change.effect_ppm = static_cast<std::uint64_t>(effect);
    change.seed = best.seed;
    change.before = best.before;
    change.now = best.now;
    return effect >= kLeastEffectPpm;
  }

 private:
  struct Way {
    std::uint64_t runs = 0;
    // The remaining fields describe the run that shows the change best.
    absl::uint128 weight = 0;
    std::uint64_t seed = 0, before = 0, now = 0;
  };

  Way up_, down_;
  std::vector<std::int64_t> effects_;
};

bool IsActivity(const std::string& counter) {
  return counter == "events" || counter.starts_with("messages.") || counter.starts_with("disk.");
}

// The square of the sign test's z is (rose - fell)^2 / (rose + fell).
bool IsClearer(const CounterChange& one, const CounterChange& other) {
  const auto scaled = [](const CounterChange& own, const CounterChange& by) {
    const std::uint64_t lead = std::max(own.rose, own.fell) - std::min(own.rose, own.fell);
    return lead * lead * (by.rose + by.fell);
  };
  return scaled(one, other) > scaled(other, one);
}

// Equally clear figures keep the order of their list, in which a whole precedes its scopes.
bool Precedes(const CounterChange& one, const CounterChange& other) {
  const auto rank = [](const CounterChange& change) {
    return std::tuple(change.verdict(), !change.reading,
                      change.reading ? change.reading->figure->impact : Figure::Impact{});
  };
  if (rank(one) != rank(other)) return rank(one) < rank(other);
  if (IsClearer(one, other) || IsClearer(other, one) || !one.reading) return IsClearer(one, other);
  return std::tie(one.reading->figure, one.reading->scope) < std::tie(other.reading->figure, other.reading->scope);
}

bool HasFigures(const CampaignCounters& counters) {
  return std::ranges::any_of(counters.names, [](const std::string& name) { return name.starts_with(kFigureCounters); });
}

// The fewest runs in which a counter can pass the test. Fewer than 20 are never enough, since few counters move in all.
std::uint64_t PairsNeeded(std::uint64_t tests) {
  constexpr std::uint64_t kFewestPairs = 20;
  std::uint64_t pairs = kFewestPairs;
  while (!IsBeyondChance(pairs, 0, std::max<std::uint64_t>(tests, 1))) ++pairs;
  return pairs;
}

struct PairsOfTarget {
  std::uint64_t all = 0, with_other_digests = 0;
};

void ListUncompared(const CampaignCounters& campaign, const std::vector<PairsOfTarget>& pairs, BuildChanges& found) {
  for (std::size_t i = 0; i < pairs.size(); ++i) {
    const CampaignCounters::Target& target = campaign.targets[i];
    const bool are_too_few = pairs[i].all < found.pairs_needed && pairs[i].with_other_digests > 0 &&
                             std::ranges::count(found.changes, target, &CounterChange::target) == 0;
    if (pairs[i].all == 0 || are_too_few) found.uncompared.push_back({target.name, pairs[i].all});
  }
}

}  // namespace
}  // namespace build_changes

CounterChange::Verdict CounterChange::verdict() const {
  if (!reading || reading->figure->worse == Figure::Worse::kNeither) return Verdict::kChanged;
  return Rises() == (reading->figure->worse == Figure::Worse::kHigher) ? Verdict::kWorse : Verdict::kBetter;
}

// The binomial coefficients are scaled so that the middle one is 2^100. Those that round to 0 are far too small to
// count.
bool IsBeyondChance(std::uint64_t rose, std::uint64_t fell, std::uint64_t tests) {
  constexpr int kBits = 100;
  const std::uint64_t runs = rose + fell, fewer = std::min(rose, fell);
  CHECK(runs <= kRunsWithCounters);
  CHECK(tests > 0);
  absl::uint128 term = absl::uint128(1) << kBits, all = 0, tails = 0;
  for (std::uint64_t heads = runs / 2; term > 0; --heads) {
    const absl::uint128 both_sides = 2 * heads == runs ? term : 2 * term;
    all += both_sides;
    if (heads <= fewer) tails += both_sides;
    term = term * heads / (runs - heads + 1);
  }
  return tails < all / build_changes::kFalseAlarmsIn / tests;
}

BuildChanges ChangesBetween(const CampaignCounters& baseline, const CampaignCounters& campaign) {
  return ChangesBetween(std::vector{&baseline}, campaign);
}

BuildChanges ChangesBetween(const std::vector<const CampaignCounters*>& baselines, const CampaignCounters& campaign) {
  BuildChanges found{.campaign_has_counters = !campaign.targets.empty()};
  using Twin = std::pair<const CampaignCounters*, const CampaignCounters::Run*>;
  std::map<std::pair<std::string_view, std::uint64_t>, Twin> earlier;
  bool has_figures = false;
  for (const CampaignCounters* baseline : baselines) {
    found.baseline_has_counters |= !baseline->targets.empty();
    has_figures |= build_changes::HasFigures(*baseline);
    for (const auto& [number, run] : baseline->runs)
      earlier.try_emplace({baseline->TargetOf(number).name, run.seed}, baseline, &run);
  }
  found.baseline_lacks_figures = !has_figures && build_changes::HasFigures(campaign);

  std::vector<build_changes::PairsOfTarget> pairs(campaign.targets.size());
  std::map<std::pair<std::uint64_t, std::string_view>, build_changes::Moves> moves;  // by target and counter
  for (const auto& [number, run] : campaign.runs) {
    const auto twin = earlier.find({campaign.TargetOf(number).name, run.seed});
    if (twin == earlier.end()) continue;
    const CampaignCounters& baseline = *twin->second.first;
    const CampaignCounters::Run& earlier_run = *twin->second.second;
    ++found.pairs;
    ++pairs[number % pairs.size()].all;
    pairs[number % pairs.size()].with_other_digests += earlier_run.digest != run.digest ? 1 : 0;
    const CampaignCounters::Target& target = campaign.TargetOf(number);
    found.has_other_settings |= std::ranges::count(baseline.targets, target) == 0;
    found.other_digests += earlier_run.digest != run.digest ? 1 : 0;
    found.other_parameters += earlier_run.drawn != run.drawn ? 1 : 0;
    using Value = std::optional<std::uint64_t>;
    std::map<std::string_view, std::pair<Value, Value>> values;  // before, and now
    for (const auto& [name, value] : earlier_run.values) values[baseline.names[name]].first = value;
    for (const auto& [name, value] : run.values) values[campaign.names[name]].second = value;
    for (const auto& [name, value] : values) {
      if (name.starts_with(kFigureCounters) && !(value.first && value.second)) continue;  // see counters.h
      const std::uint64_t before = value.first.value_or(0), now = value.second.value_or(0);
      if (before != now) moves[{number % campaign.targets.size(), name}].Add(run.seed, before, now);
    }
  }
  for (auto& [key, moved] : moves) {
    CounterChange change{campaign.targets[key.first], std::string(key.second)};
    if (!moved.Judge(moves.size(), change)) continue;
    change.reading = ReadingOfCounter(change.counter);
    (build_changes::IsActivity(change.counter) ? found.activity : found.changes).push_back(std::move(change));
  }
  found.pairs_needed = build_changes::PairsNeeded(moves.size());
  build_changes::ListUncompared(campaign, pairs, found);
  std::ranges::stable_sort(found.changes, build_changes::Precedes);
  std::ranges::stable_sort(found.activity, build_changes::IsClearer);
  return found;
}

}  // namespace tools
