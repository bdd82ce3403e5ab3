#include "tools/sizing/cure_search.h"

#include <algorithm>
#include <set>
#include <vector>

#include "tools/sizing/remedies.h"

namespace tools::sizing {
namespace {

constexpr int kMostAttempts = 14;
constexpr std::uint64_t kLaterGrowth = 2;
constexpr std::uint64_t kLeap = 8;

// A smaller gain may be chance.
bool ClearlyLess(std::uint64_t after, std::uint64_t before) { return 5 * after < 4 * before; }

class CureSearch {
 public:
  CureSearch(Trials& trials, const Sample& seen, const Stress& stress, const Settings& settings, std::uint64_t growth)
      : trials_(trials),
        seen_(seen[Worst(seen)]),
        causes_(CausesOf(seen)),
        stress_(stress),
        settings_(settings),
        growth_(growth),
        seed_(Worst(seen)) {}

  Diagnosis Run() {
    if (Damage(seen_) == 0) return {};
    Cure cure{.stress = stress_, .obstacle = WhyIncurable(Scenario({}), stress_, seen_)};
    bool cured = CuresAll(steps_);
    while (!cured && Advance()) cured = CuresAll(steps_);
    cured ? DropNeedless() : KeepBest();
    cure.complete = cured && cure.obstacle.empty();  // despite an obstacle, a few seeds can be lucky
    cure.changes = Changes(steps_);
    if (!steps_.empty()) cure.sample = TryAll(steps_);
    return {Blame(), cure};
  }

 private:
  using Steps = std::vector<Remedy>;

  // If a seed has damage, the search continues with that seed.
  bool CuresAll(const Steps& steps) {
    const auto is_cured = [&](const Trial& trial) { return trial.lossless() && Damage(trial) == 0; };
    if (!is_cured(Try(steps))) return false;
    const Sample sample = TryAll(steps);
    if (std::ranges::all_of(sample, is_cured)) return true;
    seed_ = Worst(sample);
    return false;
  }

  bool Advance() {
    const Trial before = Try(steps_);
    const scenarios::LoadedScenario scenario = Scenario(steps_);
    if (before.lost == 0) return seen_.lost == 0 && TakeFirst(RemediesForTraces(scenario, stress_), before, {});
    return std::ranges::any_of(CausesOf({before}), [&](const LossCause& cause) {
      const std::uint64_t growth = 4 * before.LostTo(cause) < Try({}).LostTo(cause) ? kLaterGrowth : growth_;
      // A buffer that is far too small loses nearly everything, even when it is a few times larger.
      const bool is_severe = 4 * before.LostTo(cause) > before.stored;
      const auto helps = [&](std::uint64_t factor) {
        return TakeFirst(ForLoss(scenario, cause, factor), before, cause);
      };
      return helps(growth) || helps(growth * kLeap) || (is_severe && helps(growth * kLeap * kLeap));
    });
  }

  [[nodiscard]] Steps ForLoss(const scenarios::LoadedScenario& scenario, const LossCause& cause,
                              std::uint64_t growth) const {
    Steps remedies = RemediesForLoss(scenario, stress_, cause, growth);
    std::erase_if(remedies,
                  [&](const Remedy& remedy) { return trials_.options().stand_ins.contains(remedy.limit.tier); });
    return remedies;
  }

  bool TakeFirst(const Steps& remedies, const Trial& before, const LossCause& cause) {
    for (const Remedy& remedy : remedies) {
      Steps longer = steps_;
      longer.push_back(remedy);
      const auto repeats = [&](const Remedy& step) { return step.limit.path() == remedy.limit.path(); };
      if (!remedy.repeatable && std::ranges::any_of(steps_, repeats)) continue;
      if (useless_.contains(remedy.changes) || !trials_.With(All(longer)).ok()) continue;
      if (++attempts_ > kMostAttempts) return false;
      const Trial after = Try(longer);
      // A loss may only move, as from a full queue to the end of the retries. The next step follows it.
      const bool moved = ClearlyLess(after.LostTo(cause), before.LostTo(cause));
      if (after.doubt.empty() && (moved || ClearlyLess(Damage(after), Damage(before)))) {
        steps_ = std::move(longer);
        return true;
      }
      useless_.insert(remedy.changes);
    }
    return false;
  }

  // The last step is known to be needed.
  void DropNeedless() {
    for (std::size_t i = 0; i + 1 < steps_.size();) {
      Steps fewer = steps_;
      fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(i));
      if (Changes(fewer) != Changes(steps_) && trials_.With(All(fewer)).ok() && CuresAll(fewer)) {
        steps_ = std::move(fewer);
      } else {
        ++i;
      }
    }
  }

  // Keeps the steps up to the last clear gain, if all seeds together confirm it.
  void KeepBest() {
    Steps best, prefix;
    for (const Remedy& step : steps_) {
      prefix.push_back(step);
      if (ClearlyLess(Damage(Try(prefix)), Damage(Try(best)))) best = prefix;
    }
    if (!best.empty() && !ClearlyLess(TotalDamage(best), TotalDamage({}))) best.clear();
    steps_ = std::move(best);
  }

  // Of the suspects for the damage that was seen, the first one that the cure changes.
  std::optional<Setting> Blame() {
    const Steps suspects =
        seen_.lost == 0 ? RemediesForTraces(Scenario({}), stress_) : ForLoss(Scenario({}), causes_.front(), growth_);
    for (const Remedy& suspect : suspects) {
      if (std::ranges::count(steps_, suspect.limit, &Remedy::limit) > 0) return suspect.limit;
    }
    return suspects.empty() ? std::nullopt : std::optional(suspects.front().limit);
  }

  [[nodiscard]] std::uint64_t Damage(const Trial& trial) const {
    if (seen_.lost > 0) return trial.lost + trial.in_flight;
    return trial.lost + trial.split + (stress_.question == Question::kSteady ? trial.partial : 0);
  }
  std::uint64_t TotalDamage(const Steps& steps) {
    std::uint64_t sum = 0;
    for (const Trial& trial : TryAll(steps)) sum += Damage(trial);
    return sum;
  }

  static Settings Changes(const Steps& steps) {
    Settings changes;
    for (const Remedy& step : steps) changes = Merged(std::move(changes), step.changes);
    return changes;
  }
  [[nodiscard]] Settings All(const Steps& steps) const { return Merged(settings_, Changes(steps)); }
  // The loader has accepted these steps before.
  [[nodiscard]] scenarios::LoadedScenario Scenario(const Steps& steps) const {
    return trials_.With(All(steps)).value();
  }
  Trial Try(const Steps& steps) { return trials_.Run(stress_, All(steps), seed_); }
  Sample TryAll(const Steps& steps) { return trials_.RunAll(stress_, All(steps)); }

  Trials& trials_;
  const Trial& seen_;  // the worst
  std::vector<LossCause> causes_;
  Stress stress_;
  const Settings& settings_;
  std::uint64_t growth_;
  std::size_t seed_;
  Steps steps_;
  std::set<Settings> useless_;
  int attempts_ = 0;
};

}  // namespace

Diagnosis Diagnose(Trials& trials, const Sample& seen, const Stress& stress, const Settings& settings,
                   std::uint64_t growth) {
  return CureSearch(trials, seen, stress, settings, growth).Run();
}

std::size_t Worst(const Sample& sample) {
  const auto damage = [](const Trial& t) { return std::tuple(t.lost, !t.doubt.empty(), t.split, t.partial); };
  return static_cast<std::size_t>(std::ranges::max_element(sample, {}, damage) - sample.begin());
}

}  // namespace tools::sizing
