#include "tools/programs/shrinking/program_shrinker.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "protocols/core/check.h"
#include "sim/programs/plan.h"
#include "tools/findings/nearby_seeds.h"
#include "tools/findings/shrinking/driver.h"
#include "tools/findings/stored_signature.h"
#include "tools/findings/trial_end.h"
#include "tools/programs/shrinking/likely_scripts.h"
#include "tools/programs/shrinking/pieces.h"
#include "tools/programs/shrinking/program_trials.h"
#include "tools/programs/shrinking/script_attempts.h"
#include "tools/programs/shrinking/script_edits.h"
#include "tools/programs/shrinking/script_guesses.h"
#include "tools/programs/shrinking/stall_search.h"

namespace tools {
namespace {

using scenarios::Part;
using scenarios::SeedFile;
using scripts::Script;

// A script of this size is easy to read, so its edits get no further attempts.
constexpr std::size_t kReadableFaults = 3, kReadableRequests = 10;
constexpr std::uint32_t kFirstAttempts = 3, kMostAttempts = 24, kAttemptsOfDetails = 2, kAttemptsOfFileSystem = 8;
constexpr std::size_t kFinestSplit = 8;        // a smaller share of the parts is not worth a trial
constexpr std::uint64_t kMostCallsFactor = 3;  // of a trial, compared to the original
constexpr std::uint64_t kDivisorForStallsOfServers = 8;
constexpr std::chrono::milliseconds kLongGap{2000}, kShortGap{200};

Shrunk VersionOf(SeedFile file, const ProgramTrial& trial) {
  return {std::move(file), trial.report.violation->event, trial.report.violation->time};
}

// A run with the recorded digest is a repetition already.
ProgramTrial ConfirmedTrial(const SeedFile& file) {
  ProgramTrial trial = TryPrograms(file, {});
  if (!trial.script || core::ToHex(trial.report.digest) == file.expected().digest()) return trial;
  return TryPrograms(file, {.confirms = true});
}

class ProgramSearch {
 public:
  ProgramSearch(ProgramTrial original, const ShrinkOptions& options,
                const std::function<void(const ShrinkOutcome&)>& progress)
      : progress_(progress),
        limits_{.calls = kMostCallsFactor * original.calls, .stop = options.stop},
        whole_budget_(options.max_events * (options.more_if_large ? 2 : 1)),
        driver_(options, outcome_, 1) {
    Charge(original);
    Adopt(std::move(original));
    outcome_.first = outcome_.last;
  }

  ShrinkOutcome Go() {
    // A test has no faults or requests, and its settings give other seeds their chance to fail.
    const bool is_test = sim::programs::IsLoneTest(adopted_.front().experiment.scenario.plan);
    if (is_test) limits_.calls = UINT64_MAX;
    if (!is_test) ReduceScript();
    ReduceStalls(is_test);
    Conclude();
    return std::move(outcome_);
  }

 private:
  void ReduceScript() {
    TryAsTheyAre(OnMilderFileSystems(best()));
    for (std::uint32_t attempts = kFirstAttempts; attempts <= kMostAttempts;) {
      const std::size_t before = parts();
      Reduce(attempts);
      if (is_readable() || spent()) break;
      if (2 * parts() >= before) attempts *= 2;
    }
    FindMildestFileSystem();
    Simplify();
    outcome_.finished = !spent();
    RoundTimes();
    driver_.set_limit(whole_budget_);
    if (best().faults.size() <= kReadableFaults) RaiseRate();
  }

  void ReduceStalls(bool is_test) {
    stalls::Search search{driver_, limits_, [this](const ProgramTrial& trial) { return ChargeAndCompare(trial); }};
    std::optional<ProgramTrial> reduced =
        is_test ? search.ReduceOrReplace(adopted_.back(), whole_budget_)
                : search.Reduce(adopted_.back(), whole_budget_ / kDivisorForStallsOfServers);
    if (reduced) Adopt(*std::move(reduced));
    if (is_test) outcome_.finished = stalls::IsReadable(adopted_.back()) && !driver_.stopped();
  }

  // Requests go last, since a dense load meets a fault wherever an edit has moved it.
  void Reduce(std::uint32_t attempts) {
    TryEach(GuessFromProof(best()), kAttemptsOfDetails);
    Try(WithNodes(GuessCause(best()), 1), kAttemptsOfDetails);  // the cheapest trials
    Try(GuessCause(best()), attempts);
    TryEach(GuessFaults(best()), attempts);
    TryEach({WithNodes(best(), 1), WithNodes(best(), 3)}, attempts);
    Try(WithDefaultHardware(best()), kAttemptsOfDetails);
    Remove(Part::kWindow, attempts);
    TryEach(GuessRequests(best()), attempts);
    BeginEarly();
    if (best().requests.size() > kReadableRequests)
      TryEach(WithOtherValues(WithLastWrites(best(), kReadableRequests - 1)), attempts - 1);
    Remove(Part::kRequest, attempts);
  }

  // A milder one may lose the same data under another seed.
  void FindMildestFileSystem() {
    for (const Script& milder : OnMilderFileSystems(best())) {
      const std::size_t before = adopted_.size();
      TryAttempts(milder, is_readable() ? kAttemptsOfFileSystem : kFirstAttempts);
      if (adopted_.size() > before) return;
    }
  }

  void Simplify() {
    const scripts::Size before = SizeOf(best());
    for (std::size_t place = 0; place < best().faults.size(); ++place) TryAsTheyAre(WithPlainerTrigger(best(), place));
    TryEach({WithClients(best(), 1), WithClients(best(), 2)}, kAttemptsOfDetails);
    for (std::size_t place = 0; place < best().faults.size();) {
      if (!TryEach(WithPlainerFault(best(), place), kAttemptsOfDetails)) ++place;
    }
    for (std::size_t place = 0; is_readable() && place < best().requests.size();) {
      if (!TryEach(WithPlainerCall(best(), place), kAttemptsOfDetails)) ++place;
    }
    Try(Without(best(), Part::kSetting, 0, Count(best(), Part::kSetting)), kAttemptsOfDetails);
    Remove(Part::kSetting, kAttemptsOfDetails);
    BeginEarly();
    TryEach({WithGapsUpTo(best(), kShortGap), WithGapsUpTo(best(), kLongGap)}, kAttemptsOfDetails);
    if (SizeOf(best()) < before) {
      for (const Part part : {Part::kWindow, Part::kRequest}) Remove(part, kAttemptsOfDetails);
    }
  }

  void TryAsTheyAre(const std::vector<Script>& scripts) {
    std::vector<SeedFile> files(scripts.size());
    std::ranges::transform(scripts, files.begin(), scripts::FileOf);
    TryFiles(files);
  }

  void BeginEarly() {
    const core::Duration ready = ready_ == core::Duration::max() ? core::Duration{} : ready_;
    TryEach({BeginningAt(best(), ready + kShortGap), BeginningAt(best(), ready + kLongGap)}, kAttemptsOfDetails);
  }

  void Remove(Part part, std::uint32_t attempts) {
    const auto count = [&] { return Count(best(), part); };
    const auto is_worth_trying = [&](std::size_t piece) { return !spent() && piece >= count() / kFinestSplit; };
    pieces::RemoveHalves(count, is_worth_trying, [&](std::size_t begin, std::size_t end) {
      if (end - begin == 1 || end - begin < count())
        Try(Without(best(), part, begin, end), is_readable() ? kAttemptsOfDetails : attempts);
    });
  }

  bool TryEach(const std::vector<Script>& scripts, std::uint32_t attempts) {
    return std::ranges::any_of(scripts, [&](const Script& script) { return Try(script, attempts); });
  }

  // True: the best script is smaller now.
  bool Try(const Script& script, std::uint32_t attempts) {
    const scripts::Size before = SizeOf(best());
    if (spent() || SizeOf(script) >= before) return false;
    TryAttempts(script, attempts);
    return SizeOf(best()) < before;
  }

  void TryAttempts(const Script& script, std::uint32_t attempts) {
    std::vector<SeedFile> files;
    std::set<core::Fingerprint> distinct;
    for (std::uint32_t number = 0; distinct.size() < attempts; ++number) {
      SeedFile file = FileOf(Attempt(script, number));
      if (distinct.insert(IdOf(file)).second && !tried_.contains(IdOf(file))) files.push_back(std::move(file));
    }
    TryFiles(files);
  }

  // Adopts the first file that fails alike.
  void TryFiles(const std::vector<SeedFile>& files) {
    driver_.TryInOrder(
        files.size(), [&](std::size_t i) { return TryPrograms(files[i], limits_); },
        [&](std::size_t i, ProgramTrial trial) {
          tried_.insert(IdOf(files[i]));
          return Consider(std::move(trial));
        });
  }

  [[nodiscard]] bool FailsAlike(const ProgramTrial& trial) const {
    return trial.script && trial.report.cut_short.empty() &&
           tools::FailsAlike(*FailureOf(adopted_.front().report), FailureOf(trial.report));
  }

  bool ChargeAndCompare(const ProgramTrial& trial) {
    Charge(trial);
    progress_(outcome_);
    return FailsAlike(trial);
  }

  bool Consider(ProgramTrial trial) {
    Charge(trial);
    const bool is_good = FailsAlike(trial) && SizeOf(*trial.script) <= SizeOf(best());
    if (is_good) Adopt(std::move(trial));
    progress_(outcome_);
    return is_good;
  }

  // A run that ends with an error has no counts, so it costs as much as the best one.
  void Charge(const ProgramTrial& trial) {
    driver_.Charge(trial.report.events, trial.status.ok() ? trial.charge : adopted_.back().charge);
  }

  void Adopt(ProgramTrial trial) {
    CHECK(trial.script && trial.report.violation);
    ready_ = std::min(ready_, trial.script->ready);
    outcome_.monitor = trial.report.violation->monitor;
    limits_.ends_early_from = EarlyEndFor(outcome_.monitor, 0);
    outcome_.last = VersionOf(FileOf(*trial.script), trial);
    adopted_.push_back(std::move(trial));
  }

  // The best script omits the parts after its violation, so it may not have run in this form.
  void RoundTimes() {
    for (const SeedFile& file : {FileOf(InWholeMilliseconds(best())), FileOf(best())}) {
      if (driver_.stopped() || (tried_.insert(IdOf(file)).second && Consider(TryPrograms(file, limits_)))) break;
    }
  }

  // A rebuild changes a run as another seed does. So a version that needs its seed gives way to one that fails under
  // many: first under half of them, else under a quarter.
  void RaiseRate() {
    const std::vector<SeedFile> files = LikelierFiles(best());
    for (const std::size_t one_in : {2, 4}) {
      for (const SeedFile& file : files) {
        std::optional<ProgramTrial> trial = FailsOften(file, one_in);
        if (!trial) continue;
        if (IdOf(file) != IdOf(FileOf(best()))) Adopt(*std::move(trial));
        return;
      }
    }
  }

  // Runs fresh seeds until they fall behind the share. If they do not, returns a violated run with all of the faults.
  std::optional<ProgramTrial> FailsOften(const SeedFile& file, std::size_t one_in) {
    constexpr std::size_t kToConvince = 6;
    std::optional<ProgramTrial> found;
    const trials::SeedCount count = driver_.CountFailures(
        fresh_seed_, trials::UntilFailures(kToConvince, 1, 1, one_in),
        [&](std::uint64_t seed) { return TryPrograms(trials::WithSeed(file, seed), limits_); },
        [&](ProgramTrial trial) {
          if (!ChargeAndCompare(trial)) return false;
          if (!found && std::cmp_equal(trial.report.windows.size(), file.windows_size())) found = std::move(trial);
          return true;
        });
    fresh_seed_ += count.runs;
    if (count.failed < kToConvince) found.reset();
    return found;
  }

  // After a stop, the result is the last run that failed, without confirmation.
  void Conclude() {
    SeedFile recorded = RecordBest();
    while (adopted_.size() > 1 && !driver_.stopped() && !Repeats(recorded)) {
      adopted_.resize(adopted_.size() / 2);  // the original is confirmed
      recorded = RecordBest();
    }
    outcome_.monitor = adopted_.back().report.violation->monitor;
    outcome_.last = VersionOf(recorded, adopted_.back());
    outcome_.last.file.clear_expected();
    if (adopted_.size() == 1) outcome_.first = outcome_.last;
    outcome_.recorded = std::move(recorded);
  }

  [[nodiscard]] SeedFile RecordBest() const {
    const ProgramTrial& trial = adopted_.back();
    return SeedFileOf(trial.experiment.scenario, trial.report, OwnInput(trial.experiment), best().frame.version());
  }

  bool Repeats(const SeedFile& recorded) {
    const ProgramTrial again = TryPrograms(recorded, limits_);
    Charge(again);
    return again.report.digest == adopted_.back().report.digest || driver_.stopped();
  }

  static core::Fingerprint IdOf(const SeedFile& file) { return core::FingerprintOf(file.SerializeAsString()); }
  [[nodiscard]] const Script& best() const { return *adopted_.back().script; }
  [[nodiscard]] std::size_t parts() const { return best().faults.size() + best().requests.size(); }
  [[nodiscard]] bool spent() const { return driver_.spent(); }
  [[nodiscard]] bool is_readable() const {
    return best().faults.size() <= kReadableFaults && best().requests.size() <= kReadableRequests;
  }

  const std::function<void(const ShrinkOutcome&)>& progress_;
  TrialLimits limits_;
  const std::uint64_t whole_budget_;  // including the search for a higher rate
  ShrinkOutcome outcome_;
  trials::Driver driver_;
  std::vector<ProgramTrial> adopted_;  // from the original to the best
  std::set<core::Fingerprint> tried_;
  std::uint64_t fresh_seed_ = 1;
  core::Duration ready_ = core::Duration::max();  // the earliest answer in any of those runs
};

}  // namespace

absl::StatusOr<ShrinkOutcome> ShrinkPrograms(const SeedFile& file, const ShrinkOptions& options,
                                             const std::function<void(const ShrinkOutcome&)>& progress) {
  ProgramTrial original = ConfirmedTrial(file);
  if (!original.status.ok()) return original.status;
  if (original.script) return ProgramSearch(std::move(original), options, progress).Go();
  const Failure recorded = RecordedFailureOf(file.expected());
  const auto seed = recorded.invariant.empty()
                        ? std::nullopt
                        : NearbyFailingSeed(original.experiment, original.report.seed, recorded, nullptr);
  if (!seed)
    return absl::FailedPreconditionError(file.name() + ": violates nothing now, so that there is nothing to shrink");
  return ShrinkPrograms(trials::WithSeed(file, *seed), options, progress);
}

Counterfactuals AblatePrograms(const SeedFile& file, const std::string& monitor, const ShrinkOptions& options) {
  constexpr std::uint32_t kSeeds = 4;  // with fewer, no difference is significant
  constexpr std::size_t kMostParts = 4;
  // A large cause has resisted the shrinker's other seeds, and its runs are slow.
  const std::uint32_t seeds = CountParts(file, Part::kRequest) > kReadableRequests ? 1 : kSeeds;
  ShrinkOutcome unused;
  trials::Driver driver(options, unused, 1);
  driver.set_limit(UINT64_MAX);
  std::vector<std::uint32_t> errors;  // with all parts, then without each
  const auto count = [&](const SeedFile& version, std::uint32_t first_seed) {
    errors.push_back(0);
    const trials::SeedCount counted = driver.CountFailures(
        trials::SeedOf(file) + first_seed, trials::AllOf(seeds - first_seed),
        [&](std::uint64_t seed) { return TryPrograms(trials::WithSeed(version, seed), {.stop = options.stop}); },
        [&](const ProgramTrial& trial) {
          if (!trial.status.ok()) ++errors.back();
          return RefutesFix({monitor}, FailureOf(trial.report));
        });
    return static_cast<std::uint32_t>(counted.failed);
  };
  Counterfactuals ablation{seeds, 1 + count(file, 1), {}, 0};
  driver.AblateParts(
      file, kMostParts, [&](const SeedFile& version) { return count(version, 0); }, ablation);
  CHECK(errors.size() == 1 + ablation.parts.size());
  for (std::size_t i = 0; i < ablation.parts.size(); ++i) ablation.parts[i].errors = errors[i + 1];
  return ablation;
}

}  // namespace tools
