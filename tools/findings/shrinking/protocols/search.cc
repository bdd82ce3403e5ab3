#include "tools/findings/shrinking/protocols/search.h"

#include <algorithm>
#include <chrono>
#include <deque>
#include <utility>

#include "protocols/core/check.h"
#include "scenarios/swarm/swarm.h"
#include "tools/findings/shrinking/candidates.h"
#include "tools/findings/shrinking/protocols/edits.h"
#include "tools/findings/shrinking/protocols/likely_edits.h"
#include "tools/findings/shrinking/protocols/plainest.h"
#include "tools/findings/shrinking/protocols/rate_search.h"
#include "tools/findings/shrinking/protocols/trials.h"
#include "tools/findings/shrinking/reduce_tiers.h"

namespace tools::trials {
namespace {

using scenarios::Part;
using Versions = std::vector<SeedFile>;

// With `more_if_large`, a run of more events than a small one gets a multiple of the budget, and so does a rare one.
constexpr std::uint64_t kSmallRun = 60, kTimesIfLarge = 5;
// This search leaves the rest of the budget to the rate search, which a small budget would not help.
constexpr std::uint64_t kPercentForSize = 50, kLeastForSize = 500'000;
// A small run is final once 1/kDivisorInVain of the budget, and at least kLeastInVain events, have not improved it.
constexpr std::uint64_t kDivisorInVain = 3, kLeastInVain = 1'500'000;
// A run is a local minimum if its cost has not fallen by 1/kLeastHeadway in the latter half of a descent.
constexpr std::uint64_t kLeastHeadway = 20;
// Polishing gets 1/N of the budget, and so does each check under other seeds.
constexpr std::uint64_t kDivisorForPolish = 25, kDivisorForOthers = 200;
// A reduction of the cost by 1/kHalvesDebt halves a pass's debt.
constexpr std::uint64_t kHalvesDebt = 20;

// A systematic pass tries each version with `effort` seeds. A turn without success doubles the effort.
constexpr std::uint64_t kMostEffort = 32, kMostOtherSeeds = 48, kPiecesPerEffort = 4, kRunsPerEffort = 16;
// A random pass spends about kEventsOfATurn at a time, and gives up after kRandomTurns turns without success.
constexpr std::uint64_t kEventsOfATurn = 30'000, kRandomTurns = 400;
// Mutations start from the latest versions that cost at most 1/kDetour more than the best one.
constexpr std::uint64_t kMostRelatives = 8, kDetour = 4;
// A generation has kChildren, and one in kBestIsParent descends from the best version.
constexpr std::uint64_t kChildren = 16, kBestIsParent = 8;

// Recent versions with the violation. Age decides which ones leave, so the family can drift out of a local minimum.
class Family {
 public:
  // Starts anew if another pass has found a far smaller version.
  void Follow(const Shrunk& best) {
    const std::uint64_t cost = Cost(best);
    std::erase_if(members_, [=](const Member& member) { return member.cost > cost + cost / 2; });
    if (members_.empty()) members_.push_back({best.file, best.events, cost});
  }

  // A child may cost a little more than the average member.
  void Offer(Shrunk child) {
    const std::uint64_t cost = Cost(child), mean = Mean(&Member::cost);
    if (cost > mean + mean / kTolerance) return;
    members_.push_back({std::move(child.file), child.events, cost});
    if (members_.size() > kMostMembers) members_.pop_front();
  }

  [[nodiscard]] const SeedFile& Parent(std::uint64_t number) const { return members_[number % members_.size()].file; }
  [[nodiscard]] std::uint64_t UsualEvents() const { return Mean(&Member::events); }

 private:
  static constexpr std::uint64_t kMostMembers = 8;
  static constexpr std::uint64_t kTolerance = 12;
  struct Member {
    SeedFile file;
    std::uint64_t events = 0, cost = 0;
  };

  [[nodiscard]] std::uint64_t Mean(std::uint64_t Member::*field) const {
    CHECK(!members_.empty());
    std::uint64_t sum = 0;
    for (const Member& member : members_) sum += member.*field;
    return sum / members_.size();
  }

  std::deque<Member> members_;
};

// One way down from the original run.
struct Descent {
  Shrunk best;
  std::uint64_t begun_at = 0, headway_at = 0;  // charges
  std::uint64_t cost_at_headway = UINT64_MAX;
  std::deque<Shrunk> relatives{};
  Family edited{}, bred{};
  bool lasts = false;           // the best also fails under other seeds; smaller versions must too
  std::uint64_t unchecked = 0;  // adoptions under the same seed until then
};

struct Pass {
  std::function<void()> turn;
  std::uint64_t share = 1;     // of the budget, while no pass succeeds
  std::uint64_t patience = 1;  // it rests after this many failures, until another pass succeeds
  std::uint64_t debt = 0, effort = 1;
  std::uint64_t failures = 0;  // turns at full effort since the last improvement
};

class Search {
 public:
  Search(const ShrinkOptions& options, std::vector<core::Parameter> least, ShrinkOutcome& outcome,
         const std::function<void(const ShrinkOutcome&)>& progress)
      : options_(options),
        trials_(options, outcome),
        least_(std::move(least)),
        outcome_(outcome),
        progress_(progress),
        origin_(outcome.first),
        likely_{outcome.first.file, outcome.monitor, {}},
        passes_(Passes()),
        descent_{outcome.first} {}

  void Go() {
    TryPlainest();
    originals_ = AlsoWithLeastCounts(origin_.file);
    if (!trials_.stopped() && trials_.charged() + origin_.events < Budget()) likely_.cues = CuesOf(origin_.file);
    const std::uint64_t reserve = options_.max_events / kDivisorForPolish;
    for (;;) {
      const std::uint64_t limit = Budget() - std::min(Budget(), reserve);
      trials_.set_limit(limit);
      Pass* const pass = Next();
      if (trials_.spent() || pass == nullptr) break;
      const std::uint64_t turn = EventsOfATurn() + kRunsPerEffort * pass->effort * (best().events + kEventsToBegin);
      trials_.set_limit(std::min(limit, trials_.charged() + turn));
      GiveTurn(*pass);
      if (IsStuck()) StartOver();
    }
    descent_ = {.best = outcome_.last, .lasts = result_lasts_};
    outcome_.finished = !trials_.spent();
    trials_.set_limit(std::min(trials_.charged() + reserve, WholeBudget()));
    Polish();
    SearchForLikelier(trials_, WholeBudget(), least_, outcome_, progress_);
  }

 private:
  // --- the schedule ---

  // If a plain version has the violation, the search starts from it, so no later pass brings a fault back.
  void TryPlainest() {
    constexpr std::uint64_t kDivisorForPlainest = 4, kSeeds = 2;
    trials_.set_limit(options_.max_events / kDivisorForPlainest);
    const Versions versions = scenarios::PlainestVersions(origin_.file);
    const auto make = [&](std::size_t place) {
      return WithSeed(versions[place / kSeeds], SeedOf(origin_.file) + place % kSeeds);
    };
    auto found = trials_.First(versions.size() * kSeeds, make, Longest() + 1, [&](const Shrunk& version) {
      return Cost(version) < Cost(origin_) || version.file.windows().empty();
    });
    if (!found) return;
    outcome_.last = origin_ = std::move(found->second);
    descent_ = {origin_};
    progress_(outcome_);
  }

  // In the order of their first turns.
  std::vector<Pass> Passes() {
    std::vector<Pass> passes{{.turn = [this] { Sketch(100); }, .share = 12, .patience = kRandomTurns / 4},
                             {.turn = [this] { Sketch(400); }, .share = 12, .patience = kRandomTurns / 4},
                             {.turn = [this] { EndSooner(); }, .share = 2},
                             {[this] { Repeat(scenarios::WithoutATime); }},
                             {[this] { Repeat(scenarios::WithFewerNodes); }},
                             {.turn = [this] { Repeat(scenarios::WithDefaultTiming); }, .share = 2},
                             {[this] { Repeat(scenarios::WithSimplerTiers); }},
                             {[this] { Repeat(scenarios::WithFewerSpans); }},
                             {.turn = [this] { Sketch(Longest()); }, .share = 2, .patience = kRandomTurns / 4}};
    for (const Part part : scenarios::kParts) passes.push_back({[this, part] { TakeOut(part); }});
    passes.push_back({[this] { Simplify(); }});
    passes.push_back({[this] { Repeat(scenarios::Sooner); }});
    passes.push_back({.turn = [this] { Mutate(); }, .share = 12, .patience = kRandomTurns / 4});
    passes.push_back({.turn = [this] { KeepEnding(); }, .share = 6, .patience = kRandomTurns / 4});
    passes.push_back({.turn = [this] { Aim(); }, .share = 24, .patience = kRandomTurns / 4});
    passes.push_back({.turn = [this] { Edit(); }, .share = 48, .patience = kRandomTurns});
    passes.push_back({.turn = [this] { Breed(); }, .share = 48, .patience = kRandomTurns});
    return passes;
  }

  [[nodiscard]] std::uint64_t Budget() const {
    if (options_.more_if_large && outcome_.last.events <= kSmallRun) return options_.max_events;
    return std::max(WholeBudget() / 100 * kPercentForSize, std::min(WholeBudget(), kLeastForSize));
  }
  [[nodiscard]] std::uint64_t WholeBudget() const {
    return options_.max_events * (options_.more_if_large ? kTimesIfLarge : 1);
  }

  // A small budget must reach the later passes too.
  [[nodiscard]] std::uint64_t EventsOfATurn() const {
    constexpr std::uint64_t kFewestTurns = 32;
    return std::min(kEventsOfATurn, options_.max_events / kFewestTurns);
  }

  // Null if the search is finished.
  Pass* Next() {
    const std::uint64_t enough = std::max(options_.max_events / kDivisorInVain, kLeastInVain);
    if (outcome_.last.events <= kSmallRun && trials_.charged() - improved_at_ > enough) return nullptr;
    Pass* next = nullptr;
    for (Pass& pass : passes_) {
      if (pass.failures < pass.patience && (next == nullptr || pass.debt < next->debt)) next = &pass;
    }
    return next;
  }

  // Another descent must be able to get as far with the rest of the budget.
  [[nodiscard]] bool IsStuck() const {
    constexpr std::uint64_t kFewestRuns = 4000;
    const std::uint64_t now = trials_.charged();
    CHECK(descent_.begun_at <= descent_.headway_at && descent_.headway_at <= now);
    const std::uint64_t useful =
        std::max(descent_.headway_at - descent_.begun_at, kFewestRuns * (best().events + kEventsToBegin));
    return now - descent_.headway_at > useful && now + useful < Budget();
  }

  void StartOver() {
    descent_ = {origin_, trials_.charged(), trials_.charged()};
    passes_ = Passes();
  }

  void GiveTurn(Pass& pass) {
    const std::uint64_t charged = trials_.charged(), cost = Cost(best());
    effort_ = pass.effort;
    pass.turn();
    CHECK(Cost(best()) <= cost);
    const std::uint64_t reduction = cost - Cost(best());
    pass.debt += (trials_.charged() - charged) / pass.share;
    if (reduction == 0) {
      if (pass.effort == kMostEffort) ++pass.failures;
      pass.effort = std::min(2 * pass.effort, kMostEffort);
      return;
    }
    pass.debt = pass.debt * cost / (cost + kHalvesDebt * reduction);
    // Failures on a larger run say less about this one.
    for (Pass& each : passes_) {
      each.debt -= each.debt * reduction / cost;
      each.effort = std::max<std::uint64_t>(each.effort / 2, 1);
      each.failures = 0;
    }
  }

  // The last improvement may have left needless parts, and its times are arbitrary.
  void Polish() {
    constexpr std::uint64_t kEffort = 4;
    effort_ = kEffort;
    EndAtViolation();
    TakeOut(Part::kWindow);
    TakeOut(Part::kRequest);
    Simplify();
    TakeOut(Part::kSetting);
    for (const int milliseconds : {100, 10, 1}) Round(std::chrono::milliseconds(milliseconds));
  }

  // --- random passes ---

  // Tries small storms of at most `most` events, drawn from the parts of the original and of the best version.
  void Sketch(std::uint64_t most) {
    const Versions latest = AlsoWithLeastCounts(best().file);
    const std::uint32_t nodes = best().file.scenario().cluster().nodes();
    Sample(std::min(most, Longest()), [&](std::uint64_t number) {
      const Versions& sources = number % 2 == 0 ? originals_ : latest;
      return scenarios::RandomCandidate(sources[number / 2 % sources.size()], nodes, number);
    });
  }

  // A violation that needs a fault in the right millisecond survives no removal, and no small storm meets it by chance.
  // So this pass keeps few faults, and ties them to the events that they followed in the original.
  void Aim() {
    constexpr std::uint64_t kMostEvents = 1'500, kMostEdits = 4;
    if (likely_.cues.empty() || best().events <= kSmallRun) return;
    Sample(std::min(kMostEvents, Longest()), [&](std::uint64_t number) {
      scenarios::Dice dice(~number);
      SeedFile file = WithSeed(best().file, number);
      const auto all = static_cast<std::size_t>(file.windows_size());
      if (dice.OneIn(3)) {
        file = scenarios::RandomCandidate(dice.ElementOf(originals_), file.scenario().cluster().nodes(), number);
      } else {
        file = WithoutParts(file, Part::kWindow, 0, all - std::min<std::size_t>(all, dice.OneOf({1, 1, 2, 3})));
        if (!dice.OneIn(4)) TakeOne(scenarios::WithFewerNodes(file), file, dice);
      }
      for (int i = 0; i < file.windows_size(); ++i) likely_.Tie(file, dice);
      if (all > kFewFaults || best().events > kMostEvents) likely_.PassOtherViolations(file);
      for (std::uint64_t edits = dice.Below(kMostEdits); edits > 0; --edits) likely_.Edit(file, dice);
      return file;
    });
    descent_.best = AsItHappened(best());  // the other passes go by the windows' times
  }

  // Versions that violate under many seeds leave more relatives, so the mutations drift towards such versions.
  void Mutate() {
    Versions sources = AlsoWithLeastCounts(best().file);
    for (const Shrunk& relative : descent_.relatives) {
      if (Cost(relative) <= WithDetour(Cost(best()))) sources.push_back(relative.file);
    }
    Sample(WithDetour(best().events), [&](std::uint64_t number) {
      return scenarios::MutatedCandidate(sources[number % 3 == 0 ? 0 : number / 3 % sources.size()], number);
    });
  }

  // The steps that lead to a violation are usually the last ones.
  void KeepEnding() {
    Sample(best().events, [&](std::uint64_t number) {
      return WithSeed(scenarios::EndingCandidate(best().file, best().time, number), number);
    });
  }

  // Under the same seed, the run is unchanged up to the edit.
  void Edit() {
    Evolve(descent_.edited, [&](const SeedFile& file, std::uint64_t number) {
      return scenarios::EditedCandidate(file, least_, number);
    });
  }

  // Under new seeds, only versions that need little luck have descendants. Those also survive larger removals.
  void Breed() {
    Evolve(descent_.bred, [&](const SeedFile& file, std::uint64_t number) {
      return WithSeed(scenarios::EditedCandidate(file, least_, number), number);
    });
  }

  void Evolve(Family& family, absl::FunctionRef<SeedFile(const SeedFile&, std::uint64_t)> child_of) {
    const std::uint64_t end = trials_.charged() + EventsOfATurn();
    while (!trials_.spent() && trials_.charged() < end) {
      const std::uint64_t cost = Cost(best());
      family.Follow(best());
      const auto make = [&](std::size_t place) {
        const std::uint64_t number = drawn_ + place;
        return child_of(number % kBestIsParent == 0 ? best().file : family.Parent(number / kBestIsParent + place),
                        number);
      };
      std::vector<Shrunk> children;
      trials_.First(kChildren, make, WithDetour(std::max(family.UsualEvents(), best().events)),
                    [&](const Shrunk& child) {
                      children.push_back(child);
                      return WithDetour(Cost(child)) < cost;
                    });
      drawn_ += kChildren;
      const auto smallest = std::ranges::min_element(children, {}, Cost);
      if (smallest != children.end() && Cost(*smallest) < cost && MayAdopt(*smallest)) Adopt(*smallest);
      for (Shrunk& child : children) family.Offer(std::move(child));
      progress_(outcome_);
    }
  }

  void Sample(std::uint64_t most, const Runner::Make& draw) {
    const std::uint64_t count = 1 + EventsOfATurn() / (most + kEventsToBegin);
    const auto make = [&](std::size_t place) { return draw(drawn_ + place); };
    TryAll(count, make, Cost(best()) - 1, most);
    drawn_ += count;
  }

  [[nodiscard]] Versions AlsoWithLeastCounts(const SeedFile& file) const {
    Versions versions = scenarios::WithLeastCounts(file, least_);
    versions.insert(versions.begin(), file);
    return versions;
  }

  // --- systematic passes ---

  // Removes parts of one kind: all, then halves, then quarters, as far as the effort allows.
  void TakeOut(Part part) {
    const std::size_t all = scenarios::CountParts(best().file, part);
    const std::size_t least = effort_ == kMostEffort ? 1 : std::max<std::size_t>(all / kPiecesPerEffort / effort_, 1);
    for (std::size_t size = all; size >= least; size = size == 1 ? 0 : (size + 1) / 2) {
      for (std::size_t begin = 0; begin < scenarios::CountParts(best().file, part);) {
        const std::size_t count = scenarios::CountParts(best().file, part);
        // A larger removal is worth more seeds.
        const std::uint64_t seeds = std::clamp<std::uint64_t>(kPiecesPerEffort * effort_ * size / count, 1, effort_);
        const auto taken = TrySeeds((count - begin + size - 1) / size, seeds, [&](std::size_t piece) {
          const std::size_t at = begin + piece * size;
          return scenarios::WithoutParts(best().file, part, at, at + size);
        });
        if (!taken) break;
        begin += *taken * size;
      }
    }
  }

  // Nothing after the violation can contribute to it, so the storm may end there.
  void EndAtViolation() {
    const auto end = std::chrono::ceil<std::chrono::milliseconds>(best().time) + std::chrono::milliseconds(1);
    if (const auto shorter = scenarios::EndingAt(best().file, end)) TakeFirst({*shorter});
  }

  // Shortens the storm and the settle phase, so that final checks happen sooner.
  void EndSooner() {
    if (const auto fixed = scenarios::AtFixedTimes(best().file)) TakeFirst({*fixed});
    EndAtViolation();
    TakeFirst(scenarios::AskingLess(best().file));
    std::optional<SeedFile> less = scenarios::SettlingLess(best().file);
    if (!less || TakeFirst({*less}) || best().file.scenario().run().settle().ends_with(" timeouts")) return;
    // On slow links, the shortest settle time may be too short to decide a liveness invariant.
    less->mutable_scenario()->mutable_run()->set_settle(std::to_string(scenarios::kFewestTimeouts) + " timeouts");
    TakeFirst({*less});
  }

  void Simplify() {
    TakeFirst(scenarios::WithFewerClients(best().file));
    TakeFirst(scenarios::WithLeastCounts(best().file, least_));
    while (TakeFirst(scenarios::Plainer(best().file, outcome_.first.file))) continue;
  }

  // Adopts one of the versions again and again, while that lowers the cost.
  void Repeat(Versions (*versions_of)(const SeedFile&)) {
    for (std::uint64_t before = UINT64_MAX; Cost(best()) < before;) {
      before = Cost(best());
      TakeFirst(versions_of(best().file));
    }
  }

  void Round(core::Duration unit) {
    constexpr std::size_t kMostTimes = 40;  // more are rounded all together or not at all
    while (!trials_.spent()) {
      Versions rounder = scenarios::Rounder(best().file, unit);
      if (rounder.size() > kMostTimes) rounder.resize(1);
      if (!TrySeeds(rounder.size(), 1, [&](std::size_t place) { return rounder[place]; })) return;
    }
  }

  // --- trials ---

  [[nodiscard]] const Shrunk& best() const { return descent_.best; }
  static std::uint64_t WithDetour(std::uint64_t events) { return events + events / kDetour + kDetour; }
  // A version with fewer parts may take somewhat longer to fail.
  [[nodiscard]] std::uint64_t Longest() const { return WithDetour(best().events) + kSmallRun; }

  bool TakeFirst(const Versions& versions) {
    return TrySeeds(versions.size(), effort_, [&](std::size_t place) { return versions[place]; }).has_value();
  }

  // Tries each version with the best one's seed and with new seeds, and adopts the first that costs no more.
  std::optional<std::size_t> TrySeeds(std::size_t count, std::uint64_t seeds, const Runner::Make& make) {
    CHECK(0 < seeds && seeds <= effort_);
    const std::uint64_t own = SeedOf(best().file), cost = Cost(best());
    const auto seeded = [&](std::size_t place) {
      return WithSeed(make(place / seeds), place % seeds == 0 ? own : drawn_ + place);
    };
    const auto found = TryAll(count * seeds, seeded, cost, std::min(cost, Longest()));
    drawn_ += count * seeds;
    return found ? std::optional(*found / seeds) : std::nullopt;
  }

  // Adopts the first version that has the violation within `most` events, and costs at most `cost`.
  std::optional<std::size_t> TryAll(std::size_t count, const Runner::Make& make, std::uint64_t cost,
                                    std::uint64_t most) {
    const auto accept = [&](const Shrunk& version) {
      const std::uint64_t own = Cost(version);
      if (own <= WithDetour(cost)) descent_.relatives.push_back(version);
      if (descent_.relatives.size() > kMostRelatives) descent_.relatives.pop_front();
      return own <= cost && MayAdopt(version);
    };
    // A run that exhausts its events skips the final checks, so the limit is one higher.
    auto found = trials_.First(count, make, most + 1, accept);
    if (found) Adopt(std::move(found->second));
    progress_(outcome_);
    return found ? std::optional(found->first) : std::nullopt;
  }

  void Adopt(Shrunk version) {
    const std::uint64_t cost = Cost(version);
    if (cost + cost / kLeastHeadway < descent_.cost_at_headway) {
      descent_.cost_at_headway = cost;
      descent_.headway_at = trials_.charged();
    }
    // A result that needs its own seed must make up for that.
    const std::uint64_t handicap = result_lasts_ && !descent_.lasts ? 2 : 1;
    if (handicap * cost <= Cost(outcome_.last)) {
      if (cost < Cost(outcome_.last)) improved_at_ = trials_.charged();
      outcome_.last = version;
      result_lasts_ = descent_.lasts;
    }
    descent_.best = std::move(version);
  }

  bool MayAdopt(const Shrunk& version) {
    constexpr std::uint64_t kCheckedOneIn = 8;
    if (version.events > std::max(outcome_.first.events, origin_.events)) return false;
    // Under the same seed, a lucky version rarely stops being one.
    if (!descent_.lasts && version.file.seed() == best().file.seed() && ++descent_.unchecked % kCheckedOneIn != 1)
      return true;
    if (!HappensUnderOthers(version)) return !descent_.lasts;
    descent_.lasts = true;
    return true;
  }

  // Whether one of the following seeds, which `replay` also tries, shows the violation too. A violation under a single
  // seed may vanish with the next code change, however unrelated.
  bool HappensUnderOthers(const Shrunk& version) {
    const auto another = [&](std::size_t place) { return WithSeed(version.file, SeedOf(version.file) + 1 + place); };
    const auto any = [](const Shrunk&) { return true; };
    const std::uint64_t most = 2 * version.events + 500, seeds = options_.max_events / kDivisorForOthers / most;
    return trials_.First(std::clamp<std::uint64_t>(seeds, 1, kMostOtherSeeds), another, most, any).has_value();
  }

  const ShrinkOptions& options_;
  Runner trials_;
  const std::vector<core::Parameter> least_;
  ShrinkOutcome& outcome_;
  const std::function<void(const ShrinkOutcome&)>& progress_;
  Shrunk origin_;  // of every descent
  Versions originals_;
  LikelyEdits likely_;  // with the cues of the origin
  std::vector<Pass> passes_;
  Descent descent_;
  std::uint64_t effort_ = 1;       // of the current turn
  std::uint64_t drawn_ = 0;        // random candidates and seeds so far
  std::uint64_t improved_at_ = 0;  // the charge at the result's last improvement
  bool result_lasts_ = false;
};

}  // namespace

void SearchForSmaller(const ShrinkOptions& options, std::vector<core::Parameter> least, ShrinkOutcome& outcome,
                      const std::function<void(const ShrinkOutcome&)>& progress) {
  Search(options, std::move(least), outcome, progress).Go();
}

}  // namespace tools::trials
