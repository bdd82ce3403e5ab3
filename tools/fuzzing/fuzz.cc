#include "tools/fuzzing/fuzz.h"

#include <algorithm>
#include <atomic>
#include <mutex>
#include <numeric>
#include <utility>

#include "protocols/core/fingerprint.h"
#include "scenarios/format/printable.h"
#include "scenarios/format/programs/programs.h"
#include "scenarios/format/seed_summary.h"
#include "scenarios/format/stored_search.h"
#include "scenarios/swarm/swarm.h"
#include "sim/engine/node_crash.h"
#include "sim/programs/inside.h"
#include "tools/findings/repeated_search.h"
#include "tools/findings/shrinking/finding.h"
#include "tools/findings/symptom.h"
#include "tools/reports/text/explain_text.h"
#include "tools/running/in_order.h"
#include "tools/running/level_totals.h"
#include "tools/running/names.h"
#include "tools/running/repeat.h"
#include "tools/support/interrupt.h"

namespace tools {
namespace {

// Explains the smallest cause, without the odds.
absl::StatusOr<Explanation> ExplanationOf(const scenarios::SeedFile& smallest) {
  const absl::StatusOr<scenarios::LoadedSeed> loaded = scenarios::Resolve(smallest, {}, smallest.name());
  const absl::StatusOr<Experiment> experiment = loaded.ok() ? Prepare(*loaded) : loaded.status();
  return experiment.ok() ? Explain(*experiment, loaded->seed, {.runs = 0, .in_words = true}) : experiment.status();
}

std::string RateOfTest(const scenarios::SeedFile& file) {
  if (!scenarios::IsLoneTest(file.scenario()) || !file.has_rate()) return "";
  const bool always_fails = file.rate().violated() == file.rate().runs() && file.stalls().stall().empty();
  return "  " + scenarios::RateText(file.rate()) +
         (always_fails ? "; if it passes outside faultline, it may need something that the simulation lacks\n" : "\n");
}

class Piece {
 public:
  Piece(const FuzzPlan& plan, std::uint32_t jobs, const Corpus& corpus, std::string_view version, FuzzResults results,
        const FuzzCallbacks& callbacks)
      : plan_(plan),
        jobs_(jobs),
        corpus_(corpus),
        version_(version),
        results_(std::move(results)),
        callbacks_(callbacks) {}

  absl::Status Go(std::uint64_t until) {
    ShardProgress& share = results_.shares.front();
    if (share.First() >= until) return absl::OkStatus();
    const auto number = [begun = share](std::uint64_t place) { return begun.Upcoming(place); };
    SeedRange places{0, 0};
    while (number(places.last + 1) < until) ++places.last;
    std::vector<Made> reports;
    std::atomic<std::uint64_t> last_needed = places.last;
    const auto progress = [&] {
      TellUnconfirmed();
      callbacks_.progress(made_ = reports.size());
    };
    const CampaignOutcome outcome = DoInOrder<Made>(
        places, jobs_,
        [&](std::uint64_t place) -> absl::StatusOr<Made> {
          if (callbacks_.enough() || place > last_needed) return absl::CancelledError();
          if (Skips(number(place))) return Made();
          absl::StatusOr<sim::Report> report = RunOnce(number(place));
          if (!report.ok()) return report.status();
          if (StopRequested() && !report->cut_short.empty()) return absl::CancelledError();
          if (EndsPiece(plan_.TargetOf(number(place)), *report)) last_needed = place;
          return Made(*std::move(report));
        },
        [&](Made made) { reports.push_back(std::move(made)); }, progress);
    TellUnconfirmed();
    if (!outcome.status.ok()) return outcome.status;
    made_ = reports.size();
    for (std::uint64_t place = 0; place < reports.size(); ++place) {
      if (!reports[place]) {
        ++results_.skipped;
      } else if (absl::Status heard = Hear(number(place), *std::move(reports[place])); !heard.ok()) {
        return heard;
      }
      share.next = number(place) + 1;
      if (enough_) return absl::OkStatus();
    }
    if (!outcome.stopped) share.next = until;
    return absl::OkStatus();
  }

  FuzzResults Take() { return std::move(results_); }

 private:
  using Made = std::optional<sim::Report>;  // unset: the seed was skipped

  static bool HasSpareRuns(const FuzzTarget& target) { return target.experiment.protocol->efforts.spare_runs; }
  [[nodiscard]] bool HasRates(const FuzzTarget& target) const {
    return callbacks_.rates != nullptr && !HasSpareRuns(target) && target.experiment.scenario.proto.has_swarm() &&
           !scenarios::IsLoneTest(target.experiment.scenario.proto);
  }

  [[nodiscard]] bool Skips(std::uint64_t run) const {
    const FuzzTarget& target = plan_.TargetOf(run);
    if (!HasRates(target) || !callbacks_.rates->contains(target.name())) return false;
    const absl::StatusOr<Experiment> drawn = ForSeed(target.experiment, plan_.SeedOf(run));
    return drawn.ok() && callbacks_.rates->at(target.name()).Skips(drawn->scenario.plan, plan_.SeedOf(run));
  }

  // Makes the run. Repeats it to compare digests if the plan selects it, or to confirm a violation by programs.
  [[nodiscard]] absl::StatusOr<sim::Report> RunOnce(std::uint64_t run) {
    const FuzzTarget& target = plan_.TargetOf(run);
    // Failure detectors add their news to their probes, so only the bytes show how much they gossip.
    const sim::RunOptions request{.seed = plan_.SeedOf(run),
                                  .stop = &StopRequested(),
                                  .confirms = false,
                                  .measure = DetectsFailures(target.experiment),
                                  .has_measures = NeedsMeasures(target.experiment),
                                  .hashes_draw = false};
    absl::StatusOr<sim::Report> report = Run(target.experiment, request);
    if (!report.ok()) return report;
    const bool is_unconfirmed = report->violation && !HasSpareRuns(target) && !HasKnownSymptom(target, *report);
    if (!is_unconfirmed && !plan_.IsRepeated(run)) return report;
    if (is_unconfirmed && !report->as_expected) {
      const std::scoped_lock lock(mutex_);
      unconfirmed_.push_back(run);
    }
    const sim::programs::UnderPtrace reference;
    const absl::StatusOr<sim::Report> again = Run(target.experiment, request);
    if (StopRequested()) return absl::CancelledError();
    if (!again.ok()) return again.status();
    if (again->digest == report->digest) return report;
    const std::string who = "seed " + std::to_string(request.seed) + " of " + target.name();
    return absl::DataLossError(WhyTwoDigests(target.experiment, who, *report, *again));
  }

  // In the calling thread.
  void TellUnconfirmed() {
    const std::scoped_lock lock(mutex_);
    for (const std::uint64_t run : std::exchange(unconfirmed_, {})) {
      if (callbacks_.confirming) callbacks_.confirming(plan_.TargetOf(run), plan_.SeedOf(run));
    }
  }

  [[nodiscard]] absl::StatusOr<scenarios::SeedFile> AsFound(const FuzzTarget& target, const sim::Report& report) const {
    const absl::StatusOr<Experiment> drawn = ForSeed(target.experiment, report.seed);
    if (!drawn.ok()) return drawn.status();
    return scenarios::SeedFileOf(drawn->scenario, report, OwnInput(*drawn), version_);
  }

  [[nodiscard]] scenarios::SeedFile WithItsSearch(std::uint64_t run, const scenarios::SeedFile& file) const {
    return scenarios::WithSearch(file, SearchOf(plan_.TargetOf(run).experiment, plan_.first_seed, plan_.SeedOf(run)));
  }

  // Such a violation is only counted.
  [[nodiscard]] bool HasKnownSymptom(const FuzzTarget& target, const sim::Report& report) const {
    if (!report.violation || report.as_expected) return false;
    const FuzzResults::Kind kind{target.name(), report.violation->monitor};
    const bool has_symptom = !HasSpareRuns(target) || !report.violation->details.signature.empty();
    if (!has_symptom) return !results_.WouldShrink(kind, "");
    const absl::StatusOr<scenarios::SeedFile> as_found = AsFound(target, report);
    return as_found.ok() && !results_.WouldShrink(kind, SymptomOf(*as_found));
  }

  // A run of programs may take minutes, so its failure does not wait for further ones.
  [[nodiscard]] bool EndsPiece(const FuzzTarget& target, const sim::Report& report) const {
    return report.violation && !HasSpareRuns(target) && !report.as_expected && !HasKnownSymptom(target, report);
  }

  // If shrinking is interrupted, the run is not counted, and a resumed campaign repeats it.
  absl::Status Hear(std::uint64_t run, sim::Report report) {
    const FuzzTarget& target = plan_.TargetOf(run);
    const bool is_known = HasKnownSymptom(target, report);
    if (is_known) {
      ++results_.further[{target.name(), report.violation->monitor}];
    } else if (report.violation && !report.as_expected) {
      const absl::Status done = LookInto(run, report);
      if (absl::IsCancelled(done)) callbacks_.leave(target, report);
      if (!done.ok()) return done;
    }
    if (HasRates(target)) {
      const absl::StatusOr<Experiment> drawn = ForSeed(target.experiment, report.seed);
      if (drawn.ok()) (*callbacks_.rates)[target.name()].Add(drawn->scenario.plan, is_known);
    }
    if (callbacks_.count) callbacks_.count(target, report);
    results_.Add(target.protocol, report);
    results_.AddToTarget(target.name(), target.experiment.scenario.plan.violates, report);
    results_.repeated += plan_.IsRepeated(run);
    TargetTotals& totals = results_.demands[target.name()];
    totals.Add(run, report);
    if (!totals.first_undecided.contains(run)) return absl::OkStatus();
    const absl::StatusOr<scenarios::SeedFile> undecided = AsFound(target, report);
    return undecided.ok() ? corpus_.KeepUndecided(plan_.Name(), run, *undecided) : undecided.status();
  }

  [[nodiscard]] ShrinkOptions OptionsOfShrinking() const {
    return {jobs_, plan_.shrink_events, &StopRequested(), plan_.more_if_large};
  }

  // Shrinks and stores the violation.
  absl::Status LookInto(std::uint64_t run, const sim::Report& report) {
    const FuzzTarget& target = plan_.TargetOf(run);
    const absl::StatusOr<scenarios::SeedFile> file = AsFound(target, report);
    if (!file.ok()) return file.status();
    const scenarios::SeedFile& as_found = *file;
    if (absl::Status kept = corpus_.KeepSeed(plan_.Name(), run, WithItsSearch(run, as_found)); !kept.ok()) return kept;
    if (plan_.shrink_events == 0) return KeepUnshrunk(run, report, as_found);
    if (callbacks_.announce) callbacks_.announce(target, report, corpus_.SeedPath(plan_.Name(), run));
    absl::StatusOr<ShrinkOutcome> shrunk = Shrink(as_found, OptionsOfShrinking(), [&](const ShrinkOutcome& so_far) {
      if (callbacks_.shrinking) callbacks_.shrinking(so_far);
      callbacks_.progress(made_);
    });
    if (absl::IsFailedPrecondition(shrunk.status())) return NotAgain(report, target.name());
    if (!shrunk.ok()) return shrunk.status();
    if (StopRequested()) return absl::CancelledError();
    return Keep(run, report, as_found, *std::move(shrunk));
  }

  // Stores the violation under its cause, with its explanation.
  absl::Status Keep(std::uint64_t run, const sim::Report& report, const scenarios::SeedFile& as_found,
                    ShrinkOutcome shrunk) {
    const FuzzTarget& target = plan_.TargetOf(run);
    shrunk.last.file.set_shrunk(Steps(shrunk));
    absl::StatusOr<scenarios::SeedFile> first = HasSpareRuns(target) ? Recorded(as_found, version_) : as_found;
    const absl::StatusOr<scenarios::SeedFile> smallest = FindingOf(shrunk, OptionsOfShrinking(), version_);
    if (!first.ok() || !smallest.ok()) return first.ok() ? smallest.status() : first.status();
    const absl::StatusOr<Explanation> told = ExplanationOf(*smallest);
    if (!told.ok()) return told.status();
    // For programs and slow crashes, an ablation can cost more than the search.
    const Counterfactuals ablation = !HasSpareRuns(target) || sim::ExtraCostOf(report) > 0
                                         ? Counterfactuals{}
                                         : Ablate(shrunk.last, shrunk.monitor, {jobs_, 0, &StopRequested()});
    if (StopRequested()) return absl::CancelledError();

    const std::string cause = CauseOf(target.protocol, shrunk.monitor, *smallest, told->Last() + told->losing_step);
    const std::string former =
        told->losing_step.empty() ? "" : CauseOf(target.protocol, shrunk.monitor, *smallest, told->Last());
    const Discovery discovery{
        {run, report.seed, target.name(), report.violation->monitor, cause, Steps(shrunk), SymptomOf(as_found), former},
        report,
        shrunk,
        CauseText(shrunk.last.file, ablation) + RateOfTest(*smallest),
        "",
        IsNew(cause),
        told->event_to_debug};
    const std::string text = ExplainedStory(*told, false, {}) + kHeadingOfCause + discovery.explanation;
    if (!discovery.is_written) return Record(discovery, corpus_.SeeAgain(discovery.finding));
    if (HasSpareRuns(target)) AddRate(*first, OptionsOfShrinking());
    const std::string page = callbacks_.draw ? callbacks_.draw(*smallest) : "";
    if (StopRequested()) return absl::CancelledError();
    return Record(discovery, corpus_.Keep(discovery.finding, WithItsSearch(run, *first), WithItsSearch(run, *smallest),
                                          text, page));
  }

  // The first run of this campaign with a cause provides the cause's files.
  [[nodiscard]] bool IsNew(const std::string& cause) const {
    const auto has_cause = [&cause](const auto& finding) { return finding.second.cause == cause; };
    return !corpus_.Has(cause) || std::ranges::none_of(results_.findings, has_cause);
  }

  absl::Status Record(const Discovery& discovery, const absl::Status& stored) {
    if (!stored.ok()) return stored;
    results_.findings[discovery.finding.run] = discovery.finding;
    enough_ = !callbacks_.discover(discovery);
    return absl::OkStatus();
  }

  // The cause is unknown, so the protocol and the symptom name the folder. It is never that of a shrunk run.
  absl::Status KeepUnshrunk(std::uint64_t run, const sim::Report& report, const scenarios::SeedFile& as_found) {
    const FuzzTarget& target = plan_.TargetOf(run);
    const std::string &monitor = report.violation->monitor, symptom = SymptomOf(as_found);
    const std::string cause = CauseOf(target.protocol, monitor + "-unshrunk", {}, symptom);
    const ShrunkViolation finding{run, report.seed, target.name(), monitor, cause, "not shrunk", symptom};
    const std::string text =
        "VIOLATED      " + monitor + "\n  " + scenarios::Printable(SentenceOf(*report.violation)) + "\n";
    const Discovery discovery{finding, report, {}, "", corpus_.SeedPath(plan_.Name(), run), IsNew(cause)};
    const scenarios::SeedFile file = WithItsSearch(run, as_found);
    return Record(discovery,
                  discovery.is_written ? corpus_.Keep(finding, file, file, text) : corpus_.SeeAgain(finding));
  }

  // The error for a seed file that does not reproduce the violation of the run it was made from.
  static absl::Status NotAgain(const sim::Report& report, const std::string& scenario) {
    return absl::InternalError(
        "internal error: seed " + std::to_string(report.seed) + " of " + scenario + " violated " +
        report.violation->monitor + ", and its seed file does not" +
        "\n  this is a bug in faultline: please report this text and the command that printed it");
  }

  const FuzzPlan& plan_;
  const std::uint32_t jobs_;
  const Corpus& corpus_;
  const std::string_view version_;
  FuzzResults results_;
  const FuzzCallbacks& callbacks_;
  std::mutex mutex_;
  std::vector<std::uint64_t> unconfirmed_;  // runs; guarded by `mutex_`
  std::uint64_t made_ = 0;                  // runs, in this piece
  bool enough_ = false;
};

std::string TargetWords(const FuzzTarget& target) {
  constexpr std::size_t kDigits = 16;
  core::Fingerprint input = scenarios::ConfigurationOf(target.experiment.scenario.proto);
  if (target.experiment.own_input) {
    for (const tracing::RecordedExport& recorded : target.experiment.traffic->recorded) {
      core::Absorb(input, recorded.at);
      core::Absorb(input, std::string(recorded.batch.bytes()));
    }
    input = input.Finished();
  }
  return target.name() + " " + core::ToHex(input).substr(0, kDigits);
}

}  // namespace

bool FuzzPlan::IsRepeated(std::uint64_t run) const { return core::FingerprintOf(run).low % 1000 < repeat_permille; }

std::string FuzzPlan::Name() const {
  std::string words =
      std::to_string(first_seed) + "\n" + std::to_string(repeat_permille) + "\n" + std::to_string(shrink_events) + "\n";
  if (!more_if_large && shrink_events == FuzzPlan{}.shrink_events) words += "at most\n";
  for (const FuzzTarget& target : targets) words += TargetWords(target) + "\n";
  constexpr std::size_t kDigits = 16;
  return core::ToHex(core::FingerprintOf(words)).substr(0, kDigits) + "-" + std::to_string(shard) + "-of-" +
         std::to_string(shards);
}

FuzzResults Nothing(const FuzzPlan& plan, std::string_view version, std::string_view program) {
  FuzzResults results;
  results.version = std::string(version);
  results.program = std::string(program);
  results.first_seed = plan.first_seed;
  for (const FuzzTarget& target : plan.targets) results.targets.push_back(TargetWords(target));
  results.shares = {{plan.shard, plan.shards, 0}};
  if (std::gcd(plan.targets.size(), plan.shards) > 1) results.shares.front().targets = plan.targets.size();
  return results;
}

absl::Status FuzzPiece(const FuzzPlan& plan, std::uint64_t until, std::uint32_t jobs, const Corpus& corpus,
                       std::string_view version, FuzzResults& results, const FuzzCallbacks& callbacks) {
  Piece piece(plan, jobs, corpus, version, results, callbacks);
  const absl::Status done = piece.Go(until);
  if (!done.ok() && !absl::IsCancelled(done)) return done;
  results = piece.Take();
  return corpus.WriteResults(plan.Name(), results);
}

}  // namespace tools
