#include "tools/findings/shrinking/protocols/rate_search.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "protocols/core/check.h"
#include "tools/findings/shrinking/protocols/edits.h"
#include "tools/findings/shrinking/protocols/likely_edits.h"
#include "tools/findings/shrinking/reduce_tiers.h"

namespace tools::trials {
namespace rates {
namespace {

using scenarios::Part;

// Shares of violated runs, in thousandths.
constexpr std::uint64_t kAll = 1000;
struct Shares {
  std::uint64_t plain = 0;
  std::uint64_t shifted = 0;  // WithOtherTiming
};
// The climb ends at the first, and removals may go down to the second.
constexpr Shares kWanted{400, 150}, kKept{350, 100};
// A lower share takes too many runs to recognise.
constexpr std::uint64_t kLeastShare = 30;
// The violations that a test needs in order to propose an edit, to measure it, and to allow a removal. Of the hundreds
// of removals that are tried, none may pass by luck.
constexpr std::uint64_t kToPropose = 8, kToMeasure = 24, kToConfirm = 48;
// The climb gives up after so many edits in vain, and sooner if its share is already useful.
constexpr std::uint64_t kEditsIfRare = 1'500, kEditsIfUseful = 100, kUsefulShare = 300;
// The climb leaves 1/N of the budget to the later steps, and the climb with slower links gets 1/N of the rest.
constexpr std::uint64_t kDivisorForTrimming = 4, kDivisorForShifted = 3;

std::uint64_t ShareOf(const Sample& sample) {
  CHECK(sample.runs > 0 && sample.violated.size() <= sample.runs);
  return kAll * sample.violated.size() / sample.runs;
}

bool AnyRun(const Shrunk& /*violated*/) { return true; }

class RateSearch {
 public:
  RateSearch(Runner& runner, const std::vector<core::Parameter>& least, ShrinkOutcome& outcome,
             const std::function<void(const ShrinkOutcome&)>& progress)
      : runner_(runner),
        least_(least),
        outcome_(outcome),
        progress_(progress),
        edits_{outcome.first.file, outcome.monitor, {}},
        most_events_(kMostGrowth * outcome.last.events + kSpareEvents),
        smallest_cost_(Cost(outcome.last)) {}

  void Go(std::uint64_t limit) {
    outcome_.last = AsItHappened(outcome_.last);
    runner_.set_limit(limit - RestOf(limit) / kDivisorForTrimming);
    if (runner_.spent()) return;
    SettleOnlyUntilDone();
    edits_.cues = CuesOf(best());
    shares_.plain = ShareOf(Measure(best()));
    while (shares_.plain < kWanted.plain && MayClimb()) RaisePlain(Candidate());
    runner_.set_limit(runner_.charged() + RestOf(limit) / kDivisorForShifted);
    shares_.shifted = ShareOf(Measure(WithOtherTiming(best())));
    raised_at_ = drawn_;
    while (shares_.shifted < kWanted.shifted && MayClimb()) RaiseShifted(Candidate());
    runner_.set_limit(limit);
    if (has_grown_) Trim(limit);
  }

 private:
  static constexpr std::uint64_t kMostGrowth = 5, kSpareEvents = 600;

  // An exporter's timeouts add up to minutes, which every run that checks a fix would have to wait.
  void SettleOnlyUntilDone() {
    if (!best().scenario().has_traces()) return;
    SeedFile file = best();
    file.mutable_scenario()->mutable_run()->set_settle(std::string(scenarios::kSettleUntilDone));
    auto found = runner_.First(
        1, [&](std::size_t /*place*/) { return file; }, outcome_.last.events + 1, AnyRun);
    if (found) outcome_.last = std::move(found->second);
  }

  // --- the climb ---

  [[nodiscard]] bool MayClimb() const {
    return !runner_.spent() && drawn_ - raised_at_ < (shares_.plain < kUsefulShare ? kEditsIfRare : kEditsIfUseful);
  }

  SeedFile Candidate() {
    constexpr int kMostEdits = 16;  // many do not apply
    scenarios::Dice dice(++drawn_);
    SeedFile file = best();
    for (int edit = 0; edit < kMostEdits; ++edit) {
      const std::string before = file.SerializeAsString();
      if (dice.OneIn(5)) {
        file = scenarios::EditedCandidate(std::move(file), least_, dice.Below(UINT32_MAX));
      } else {
        edits_.Edit(file, dice);
      }
      if (file.SerializeAsString() != before && dice.OneIn(2)) break;
    }
    return file;
  }

  static std::uint64_t Above(std::uint64_t share) { return std::clamp(share + share / 2, kLeastShare, kAll / 2); }

  // Of many tests, some pass by luck. So fresh seeds measure the share that counts.
  void RaisePlain(const SeedFile& file) {
    if (!Reaches(file, Above(shares_.plain), kToPropose)) return;
    Sample sample = Measure(file);
    const std::uint64_t share = ShareOf(sample);
    if (share <= shares_.plain + shares_.plain / 8 || !Adopt(std::move(sample))) return;
    shares_.plain = share;
    raised_at_ = drawn_;
    has_grown_ = true;
  }

  void RaiseShifted(const SeedFile& file) {
    const SeedFile shifted = WithOtherTiming(file);
    if (!Reaches(shifted, Above(shares_.shifted), kToPropose)) return;
    const std::uint64_t share = ShareOf(Measure(shifted));
    if (share <= shares_.shifted || !AdoptIfLikely(file, {Floor().plain, 0})) return;
    shares_.shifted = share;
    raised_at_ = drawn_;
    has_grown_ = true;
  }

  // --- the removals ---

  [[nodiscard]] Shares Floor() const {
    return {std::min(shares_.plain, kKept.plain), std::min(shares_.shifted * 3 / 4, kKept.shifted)};
  }

  void Trim(std::uint64_t limit) {
    most_cost_ = Cost(outcome_.last) + Cost(outcome_.last) / 16;
    RemoveParts();
    while (AdoptFirst(Halved())) continue;
    runner_.set_limit(limit - RestOf(limit) / kDivisorForTrimming);
    EditAtRandom();
    runner_.set_limit(limit);
    RemoveParts();
    for (const int milliseconds : {10, 1}) {
      const std::vector<SeedFile> rounder = scenarios::Rounder(best(), std::chrono::milliseconds(milliseconds));
      if (!rounder.empty() && AdoptIfLikely(rounder.front(), Floor())) break;
    }
    constexpr std::uint64_t kSeedsToChooseFrom = 400;
    while (std::optional<Shrunk> shorter = CheaperRun(best(), kSeedsToChooseFrom)) {
      if (!Adopt({1, {*std::move(shorter)}})) break;
    }
  }

  void RemoveParts() {
    for (const Part part : {Part::kWindow, Part::kRequest, Part::kSetting}) {
      for (std::size_t place = CountParts(best(), part); place-- > 0 && !runner_.spent();)
        AdoptIfLikely(WithoutParts(best(), part, place, place + 1), Floor());
    }
    AdoptFirst(scenarios::WithFewerNodes(best()));
    AdoptFirst(scenarios::WithFewerClients(best()));
    AdoptFirst(scenarios::WithFewerSpans(best()));
  }

  // Only an edit that has shown a cheaper run is worth the test of its share.
  void EditAtRandom() {
    constexpr std::uint64_t kSeedsOfAnEdit = 12, kEditsInVain = 150;
    for (std::uint64_t in_vain = 0; in_vain < kEditsInVain && !runner_.spent() && IsFarAboveSmallest(); ++in_vain) {
      const SeedFile file = scenarios::EditedCandidate(best(), least_, ++drawn_);
      const std::optional<Shrunk> cheaper = CheaperRun(file, kSeedsOfAnEdit);
      if (cheaper && AdoptIfLikely(cheaper->file, Floor())) in_vain = 0;
    }
  }
  [[nodiscard]] bool IsFarAboveSmallest() const { return Cost(outcome_.last) > smallest_cost_ + smallest_cost_ / 8; }

  std::optional<Shrunk> CheaperRun(const SeedFile& file, std::uint64_t seeds) {
    const std::uint64_t first = std::exchange(seeds_, seeds_ + seeds), cost = Cost(outcome_.last);
    auto found = runner_.First(
        seeds, [&](std::size_t place) { return WithSeed(file, first + place); }, outcome_.last.events + 1,
        [=](const Shrunk& run) { return Cost(run) < cost; });
    return found ? std::optional(std::move(found->second)) : std::nullopt;
  }

  // Versions that are shorter by at least a quarter.
  [[nodiscard]] std::vector<SeedFile> Halved() const {
    std::vector<SeedFile> versions = scenarios::Sooner(best());
    const core::Duration storm = scenarios::edits::StormOf(best());
    std::erase_if(versions, [&](const SeedFile& one) { return 4 * scenarios::edits::StormOf(one) > 3 * storm; });
    return versions;
  }

  bool AdoptFirst(const std::vector<SeedFile>& versions) {
    return std::ranges::any_of(versions, [&](const SeedFile& file) { return AdoptIfLikely(file, Floor()); });
  }

  bool AdoptIfLikely(const SeedFile& file, Shares least) {
    Sample sample = Run(file, least.plain, kToConfirm, 2);
    if (sample.violated.size() < kToConfirm || ShareOf(sample) < least.plain) return false;
    if (auto own = runner_.First(
            1, [&](std::size_t /*place*/) { return file; }, most_events_, AnyRun))
      sample.violated.push_back(std::move(own->second));
    return (least.shifted < kLeastShare || Reaches(WithOtherTiming(file), least.shifted, kToPropose)) &&
           Adopt(std::move(sample));
  }

  // --- samples ---

  [[nodiscard]] const SeedFile& best() const { return outcome_.last.file; }

  [[nodiscard]] std::uint64_t RestOf(std::uint64_t limit) const { return limit - std::min(limit, runner_.charged()); }

  // Runs fresh seeds until `wanted` are violated, or until the count is `slack` violations behind the share.
  Sample Run(const SeedFile& file, std::uint64_t share, std::uint64_t wanted, std::uint64_t slack) {
    const SeedLimit limit = UntilFailures(wanted, slack, std::max(share, kLeastShare), kAll);
    Sample sample = runner_.SampleSeeds(file, seeds_, limit, most_events_);
    seeds_ += sample.runs;
    progress_(outcome_);
    return sample;
  }

  bool Reaches(const SeedFile& file, std::uint64_t share, std::uint64_t wanted) {
    return Run(file, share, wanted, 1).violated.size() == wanted;
  }
  Sample Measure(const SeedFile& file) { return Run(file, 3 * kLeastShare, kToMeasure, 2 * kToPropose); }

  // The shortest run is the easiest to read. It must have every fault, since a seed file records only those that began.
  bool Adopt(Sample sample) {
    std::ranges::stable_sort(sample.violated, {}, &Shrunk::events);
    for (const Shrunk& run : sample.violated) {
      if (run.events > outcome_.first.events || Cost(run) > most_cost_ || runner_.stopped()) break;
      Shrunk happened = AsItHappened(run);
      if (happened.file.windows_size() < run.file.windows_size()) continue;
      outcome_.last = std::move(happened);
      if (most_cost_ == UINT64_MAX) {
        edits_.cues = CuesOf(best());
      } else {
        most_cost_ = std::min(most_cost_, Cost(run) + Cost(run) / 16);
      }
      return true;
    }
    return false;
  }

  Runner& runner_;
  const std::vector<core::Parameter>& least_;
  ShrinkOutcome& outcome_;
  const std::function<void(const ShrinkOutcome&)>& progress_;
  LikelyEdits edits_;
  const std::uint64_t most_events_;       // of one run
  const std::uint64_t smallest_cost_;     // before the climb
  std::uint64_t most_cost_ = UINT64_MAX;  // of a version that is adopted; the climb has no limit
  Shares shares_;                         // of the best version, at the end of its climb
  bool has_grown_ = false;
  std::uint64_t drawn_ = 0, raised_at_ = 0;  // candidates
  std::uint64_t seeds_ = 1;                  // the next fresh one
};

}  // namespace
}  // namespace rates

void SearchForLikelier(Runner& runner, std::uint64_t limit, const std::vector<core::Parameter>& least,
                       ShrinkOutcome& outcome, const std::function<void(const ShrinkOutcome&)>& progress) {
  rates::RateSearch(runner, least, outcome, progress).Go(limit);
}

}  // namespace tools::trials
