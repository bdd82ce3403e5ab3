// merge: joins the corpora of shards. The result does not depend on their order. Merging all shards gives the same
// bytes as an unsharded campaign. Given a single corpus, the command only prints its results.
//
// It first asks what the folders hold: the latest campaign of each scenario, by one build, finished, with enough runs.
#include "tools/commands/merge_command.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <deque>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "protocols/core/fingerprint.h"
#include "scenarios/format/file.h"
#include "scenarios/format/programs/test_command.h"
#include "tools/commands/command.h"
#include "tools/commands/outputs.h"
#include "tools/commands/printing.h"
#include "tools/commands/run_command.h"
#include "tools/fuzzing/changes_report.h"
#include "tools/fuzzing/corpus.h"
#include "tools/fuzzing/fuzz_report.h"
#include "tools/fuzzing/latest_campaigns.h"
#include "tools/fuzzing/review_page.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/terminal.h"
#include "tools/running/verdicts/campaign_verdict.h"
#include "tools/support/exit_code.h"
#include "tools/support/shell_words.h"
#include "tools/support/suggestion.h"

namespace tools {
namespace {

// The corpus to copy a cause from: the one whose run with that cause has the lowest number.
struct Source {
  const Corpus* corpus = nullptr;
  ShrunkViolation finding;
};

// Whether `kept` has runs or violations that `merged` lacks. Both are of the same shards.
bool GoesFurther(const FuzzResults& kept, const FuzzResults& merged) {
  const auto is_covered = [](const ShardProgress& before, const ShardProgress& after) {
    return before.First() <= after.First();
  };
  return kept.runs > merged.runs || kept.unexpected > merged.unexpected ||
         !std::ranges::equal(kept.shares, merged.shares, is_covered);
}

class Merge {
 public:
  absl::Status Take(const Corpus& given, const Corpus::NamedResults& all) {
    const Corpus& corpus = corpora_.emplace_back(given);
    for (const std::string& name : corpus.ReplacedNames()) replaced_.insert(CampaignOfShard(name));
    for (const auto& [name, results] : all) {
      if (const absl::Status taken = Take(CampaignOfShard(name), results); !taken.ok()) {
        return absl::InvalidArgumentError(corpus.folder() + ": " + std::string(taken.message()));
      }
      if (absl::Status added = mixture_.Add(corpus, name, results); !added.ok()) return added;
      files_of_counters_[CampaignOfShard(name)].push_back(corpus.CountersPath(name));
      std::vector<ShardProgress>& shares = shares_[CampaignOfShard(name)];
      shares.insert(shares.end(), results.shares.begin(), results.shares.end());
      for (const auto& [run, finding] : results.findings) {
        Source& source = found_[{CampaignOfShard(name), run}];
        source = {&corpus, finding};
      }
      for (const auto& [target, total] : results.demands) {
        for (const auto& [run, first] : total.first_undecided) undecided_[{CampaignOfShard(name), run}] = &corpus;
      }
    }
    return absl::OkStatus();
  }

  // Rejects an output corpus that has other shards of the same campaign, since runs could then be counted twice.
  // Also rejects one whose results would be replaced by fewer, unless they are of another build, and so out of date.
  absl::Status MakeRoomIn(const Corpus& out) const {
    const auto there = out.AllResults();
    if (!there.ok()) return there.status();
    std::vector<std::string> outdated;
    for (const auto& [name, kept] : *there) {
      const auto merged = campaigns_.find(CampaignOfShard(name));
      if (merged == campaigns_.end()) continue;
      if (AreOfTwoBuilds(kept, merged->second)) {
        outdated.push_back(name);
        continue;
      }
      if (NameOf(merged->first, merged->second) != name) {
        return absl::InvalidArgumentError(out.folder() + ": has another part of this campaign, " + name +
                                          "; give a new folder as OUT and every part as IN");
      }
      if (!GoesFurther(kept, merged->second)) continue;
      return absl::InvalidArgumentError(out.folder() + ": has results of this campaign that the merge would lose (" +
                                        Count(kept.runs, "run") + ", " + Grouped(kept.unexpected) +
                                        " violated); give a new folder as OUT");
    }
    absl::Status status;
    for (const std::string& name : outdated) status.Update(out.SetAside(name));
    return status;
  }

  absl::Status Write(const Corpus& out) const {
    std::set<std::string> causes;  // the first run of each replaces the files of an earlier merge
    for (const auto& [campaign, results] : campaigns_) {
      for (const auto& [run, finding] : results.findings) {
        const Source& source = found_.at({campaign, run});
        const absl::Status kept =
            causes.insert(finding.cause).second ? out.Adopt(*source.corpus, finding) : out.SeeAgain(finding);
        if (!kept.ok()) return kept;
        if (absl::Status copied = out.AdoptSeed(*source.corpus, campaign, run); !copied.ok()) return copied;
      }
      for (const auto& [target, total] : results.demands) {
        for (const auto& [run, first] : total.first_undecided) {
          if (absl::Status copied = out.AdoptUndecided(*undecided_.at({campaign, run}), campaign, run); !copied.ok())
            return copied;
        }
      }
      if (absl::Status saved = WriteCounters(out, campaign); !saved.ok()) return saved;
      if (const absl::Status saved = out.WriteResults(NameOf(campaign, results), results); !saved.ok()) return saved;
    }
    return ReplaceEarlierMerges(out);
  }

  // Only a comparison and a new corpus need them.
  absl::Status ReadAllCounters() {
    for (const auto& [campaign, files] : files_of_counters_) {
      for (const std::string& file : files) {
        if (absl::Status read = ReadCounters(file, counters_[campaign]); !read.ok()) return read;
      }
    }
    return absl::OkStatus();
  }
  [[nodiscard]] const CampaignCounters& CountersOf(const std::string& campaign) const { return counters_.at(campaign); }

  void AllowUndecided(sim::Ratio share) {
    for (auto& [campaign, results] : campaigns_) results.max_undecided = share;
  }

  const std::map<std::string, FuzzResults>& campaigns() const { return campaigns_; }
  [[nodiscard]] const MixtureCheck& mixture() const { return mixture_; }
  [[nodiscard]] std::size_t CountReplaced() const {
    return std::ranges::count_if(replaced_, [this](const std::string& name) { return !campaigns_.contains(name); });
  }
  // The shards as they were read, before Join made them one.
  const std::vector<ShardProgress>& SharesOf(const std::string& campaign) const { return shares_.at(campaign); }
  bool Found(const std::string& cause) const {
    for (const auto& [campaign, results] : campaigns_) {
      for (const auto& [run, finding] : results.findings) {
        if (finding.cause == cause || finding.former_cause == cause) return true;
      }
    }
    return false;
  }

 private:
  absl::Status Take(const std::string& campaign, const FuzzResults& results) {
    const auto [at, fresh] = campaigns_.try_emplace(campaign, results);
    if (fresh) return absl::OkStatus();
    absl::StatusOr<FuzzResults> joined = Join(at->second, results);
    if (!joined.ok()) return joined.status();
    at->second = *std::move(joined);
    return absl::OkStatus();
  }

  [[nodiscard]] absl::Status ReplaceEarlierMerges(const Corpus& out) const {
    std::set<std::string> written;
    for (const auto& [campaign, results] : campaigns_) written.insert(NameOf(campaign, results));
    absl::Status status;
    for (const auto& [campaign, results] : campaigns_)
      status.Update(ReplaceOutdated(out, NameOf(campaign, results), results, written, nullptr));
    for (const auto& [name, results] : out.ReadableResults()) {
      if (!written.contains(name) && replaced_.contains(CampaignOfShard(name))) status.Update(out.SetAside(name));
    }
    return status;
  }

  [[nodiscard]] absl::Status WriteCounters(const Corpus& out, const std::string& campaign) const {
    const std::string name = NameOf(campaign, campaigns_.at(campaign));
    if (CounterFile file; !CountersOf(campaign).targets.empty())
      return out.WriteCounters(name, CountersOf(campaign), file);
    std::error_code ignored;
    std::filesystem::remove(out.CountersPath(name), ignored);  // those of an earlier merge are of another build
    return absl::OkStatus();
  }

  // The name of the results file, which lists the shards that it contains. A fingerprint replaces a list that is too
  // long for a file name.
  static std::string NameOf(const std::string& campaign, const FuzzResults& results) {
    constexpr std::size_t kLongestList = 200;
    std::string list;
    for (const ShardProgress& share : results.shares) list += "-" + std::to_string(share.index);
    if (list.size() > kLongestList) list = "-" + core::ToHex(core::FingerprintOf(list));
    return campaign + list + "-of-" + std::to_string(results.shares.front().of);
  }

  std::deque<Corpus> corpora_;
  MixtureCheck mixture_;
  std::set<std::string> replaced_;  // the campaigns that were set aside in those corpora
  std::map<std::string, FuzzResults> campaigns_;
  std::map<std::string, std::vector<ShardProgress>> shares_;
  std::map<std::string, std::vector<std::string>> files_of_counters_;
  std::map<std::string, CampaignCounters> counters_;
  std::map<std::pair<std::string, std::uint64_t>, Source> found_;
  std::map<std::pair<std::string, std::uint64_t>, const Corpus*> undecided_;
};

// Returns whether a folder was left out, or has no results.
absl::StatusOr<bool> TakeAll(const std::vector<std::string>& folders, const MergeOptions& options, Merge& merge) {
  bool absent = false;
  for (const std::string& folder : folders) {
    const absl::StatusOr<Corpus> corpus = Corpus::Read(folder);
    const absl::StatusOr<Corpus::NamedResults> all = corpus.ok() ? corpus->AllResults() : Corpus::NamedResults();
    if (!all.ok()) return all.status();
    absl::StatusOr<std::string> why =
        corpus.ok() ? WhyOutOfDate(*corpus, *all) : std::string(corpus.status().message());
    if (!why.ok()) return why.status();
    if (!why->empty() && !options.all_shards) return absl::InvalidArgumentError(*why);
    if (why->empty() && all->empty() && folders.size() > 1) why = folder + ": no *.results files";
    if (!why->empty()) {
      PrintNote("left out: " + *why);
      absent = true;
    } else if (absl::Status taken = merge.Take(*corpus, *all); !taken.ok()) {
      return taken;
    }
  }
  if (absl::Status checked = merge.mixture().Finish(); !checked.ok()) return checked;
  if (const std::string note = merge.mixture().NoteOnBuilds(); !note.empty()) PrintNote(note);
  if (const std::size_t replaced = merge.CountReplaced(); replaced > 0)
    PrintNote("not counted: " + Count(replaced, "earlier campaign") + " of these scenarios; the seed files remain");
  return absent;
}

absl::StatusOr<std::optional<Baseline>> ReadBaseline(const std::string& folder) {
  if (folder.empty()) return std::nullopt;
  const absl::StatusOr<Corpus> corpus = Corpus::Read(folder);
  const auto refuse = [](const absl::Status& status) {
    return absl::InvalidArgumentError("--baseline " + std::string(status.message()));
  };
  const auto all = corpus.ok() ? corpus->AllResults() : corpus.status();
  if (!all.ok()) return refuse(all.status());
  if (all->empty())
    return absl::InvalidArgumentError("--baseline " + scenarios::Printable(folder) + ": no *.results files");
  const absl::StatusOr<std::string> why = WhyOutOfDate(*corpus, *all);
  if (!why.ok()) return refuse(why.status());
  if (!why->empty()) return refuse(absl::InvalidArgumentError(*why));
  Baseline baseline;
  MixtureCheck mixture;
  std::map<std::string, std::vector<ShardProgress>> shares;  // by campaign
  for (const auto& [name, results] : *all) {
    const std::string campaign = CampaignOfShard(name);
    baseline.missed += results.missed;
    baseline.CountViolations(results);
    for (const auto& [run, finding] : results.findings) baseline.causes.insert(finding.cause);
    shares[campaign].insert(shares[campaign].end(), results.shares.begin(), results.shares.end());
    absl::Status read = mixture.Add(*corpus, name, results);
    read.Update(ReadCounters(corpus->CountersPath(name), baseline.counters[campaign]));
    if (!read.ok()) return refuse(read);
  }
  if (const absl::Status checked = mixture.Finish(); !checked.ok()) return refuse(checked);
  for (const auto& [campaign, all_shares] : shares) baseline.is_partial |= !RollOf(all_shares).complete();
  return baseline;
}

// An edited scenario gives the campaign another name. Its runs are then paired with those of any campaign, and first
// with those that had the same arguments.
BuildChanges ChangesSince(const Baseline& baseline, const std::string& campaign, const CampaignCounters& counters) {
  std::vector<const CampaignCounters*> earlier;
  for (const auto& [name, before] : baseline.counters) {
    if (name == campaign || !baseline.counters.contains(campaign)) earlier.push_back(&before);
  }
  std::stable_partition(earlier.begin(), earlier.end(), [&](const CampaignCounters* before) {
    return std::ranges::find_first_of(before->targets, counters.targets) != before->targets.end();
  });
  BuildChanges best = ChangesBetween(earlier, counters);
  for (std::vector<CounterChange>* list : {&best.changes, &best.activity}) {
    for (CounterChange& change : *list) {
      RunCommandOptions run;
      run.scenario = change.target.scenario;
      run.protocol = change.target.protocol;
      run.sets = change.target.sets;
      change.command = CommandLine(run, SeedWords(change.seed));
      if (scenarios::IsTestCommand(run.scenario)) continue;
      change.explain_command = absl::StrCat(Suggest("explain"), " ", ShellQuoted(run.scenario),
                                            run.protocol.empty() ? "" : " --protocol " + ShellQuoted(run.protocol),
                                            SetWords(run.sets), " ", SeedWords(change.seed), " --baseline");
    }
  }
  return best;
}

std::vector<Review> ReviewsOf(const Merge& merge, const MergeOptions& options,
                              const std::optional<Baseline>& baseline) {
  std::map<std::string, bool> canaries;
  for (const std::string& cause : options.canaries) canaries[cause] = merge.Found(cause);
  std::vector<Review> reviews;
  for (const auto& [campaign, results] : merge.campaigns()) {
    reviews.push_back(ReviewOf(campaign, results, RollOf(merge.SharesOf(campaign)), canaries, baseline));
    if (baseline) reviews.back().changes = ChangesSince(*baseline, campaign, merge.CountersOf(campaign));
  }
  return reviews;
}

// Shards with a time limit finish at different runs, which --all-shards accepts.
bool HasHoles(const Review& review, const MergeOptions& options) {
  return !review.roll.complete() || (!options.all_shards && review.results->shares.front().of != 1);
}

// Builds that were not compared may differ.
int CodeOfChanges(const BuildChanges& found) {
  if (found.pairs == 0 || found.HasTooFewRuns()) return kInconclusive;
  return found.changes.empty() ? kAsExpected : kUnexpected;
}

// `absent`: a folder was left out.
int CodeOfMerge(const std::vector<Review>& reviews, const MergeOptions& options, bool absent) {
  if (absent || reviews.empty()) return kInconclusive;
  int code = kAsExpected;
  for (const Review& review : reviews) {
    const bool holes = HasHoles(review, options);
    if (holes && options.all_shards) return kInconclusive;
    if (options.requires_assertions) code = Worse(code, RequireAssertions(review.results->assertions));
    if (options.fails_on_changes && review.changes) code = Worse(code, CodeOfChanges(*review.changes));
    // A baseline or a canary may excuse a failed run, so the review decides about those.
    const CampaignVerdict verdict = JudgeCampaign(review.results->demands, review.results->max_undecided);
    code = Worse(code, holes ? kInconclusive : verdict.code_without_failures);
    if (!review.omissions.empty()) code = Worse(code, kInconclusive);
    if (review.failed || (verdict.lacks_violation && !holes)) code = Worse(code, kUnexpected);
  }
  return code;
}

void Say(const std::vector<Review>& reviews, const MergeOptions& options) {
  const Style style = StyleOf(options.output.color);
  for (const Review& review : reviews) {
    if (options.output.json) {
      Print(FuzzJson(*review.results, [&](FieldWriter& out) { WriteReview(out, review); }));
      continue;
    }
    if (HasHoles(review, options)) Print(RollText(review.roll));
    const auto repeat = [&](const std::string& /*target*/, std::uint64_t run, std::uint64_t /*seed*/) {
      const absl::StatusOr<Corpus> out = Corpus::Read(options.out);
      return out.ok() ? Suggest("replay") + " " + ShellQuoted(out->UndecidedPath(review.campaign, run)) : "";
    };
    Print(FuzzText(*review.results, style, options.output.verbose, repeat) + ReviewText(review, style));
    if (review.changes) Print(ChangesText(*review.changes, options.output.verbose));
  }
  if (reviews.empty()) Print("no *.results files in these folders\n");
}

// A baseline may have more scenarios on purpose, so this changes no verdict.
void NoteDroppedTargets(const Baseline& baseline, const Merge& merge) {
  std::set<std::string> dropped;
  for (const auto& [campaign, counters] : baseline.counters) {
    for (const CampaignCounters::Target& target : counters.targets) dropped.insert(target.name);
  }
  for (const auto& [campaign, results] : merge.campaigns()) {
    for (const std::string& words : results.targets) dropped.erase(words.substr(0, words.rfind(' ')));
  }
  if (!dropped.empty())
    PrintNote("only the baseline has " + Count(dropped.size(), "target") + ", first " + *dropped.begin());
}

// GitHub Actions shows what a step appends to this file on the page of its run.
void AddToJobSummary(const std::vector<Review>& reviews) {
  const char* const path = std::getenv("GITHUB_STEP_SUMMARY");
  for (const Review& review : reviews) {
    if (path == nullptr || *path == 0 || !review.changes) continue;
    if (!(std::ofstream(path, std::ios::app) << ChangesSummary(*review.changes) << std::flush))
      PrintNote("cannot add the changes to $GITHUB_STEP_SUMMARY");
  }
}

// Writes the files that have times in them: the sightings and the page.
absl::Status Publish(const std::vector<Review>& reviews, const MergeOptions& options, Sightings sightings, int code) {
  const Pace pace = PaceOf(options.in.empty() ? std::vector{options.out} : options.in);
  const auto now = static_cast<std::uint64_t>(std::time(nullptr));
  for (const Review& review : reviews) sightings.Record(review.campaign, *review.results, pace.ended, now);
  if (!options.sightings.empty()) {
    if (absl::Status written = sightings.Write(options.sightings); !written.ok()) return written;
  }
  if (options.view.empty()) return absl::OkStatus();
  return scenarios::WriteFile(options.view, ReviewPage(reviews, sightings, pace, options.out, options.view, code));
}

int MergeCommand(const MergeOptions& options) {
  std::vector<std::string> inputs = options.in;
  inputs.insert(inputs.end(), {options.out, options.baseline});
  const absl::Status outputs = CheckOutputs({{"--sightings", options.sightings}, {"--view", options.view}}, inputs);
  if (!outputs.ok()) return PrintErrors(outputs);
  absl::StatusOr<Sightings> sightings = options.sightings.empty() ? Sightings{} : Sightings::Read(options.sightings);
  if (!sightings.ok()) return PrintErrors(sightings.status());
  const absl::StatusOr<std::optional<Baseline>> baseline = ReadBaseline(options.baseline);
  if (!baseline.ok()) return PrintErrors(baseline.status());
  const bool reads_only = options.in.empty();
  Merge merge;
  const absl::StatusOr<bool> absent = TakeAll(reads_only ? std::vector{options.out} : options.in, options, merge);
  if (!absent.ok()) return PrintErrors(absent.status());
  if (const absl::Status read = reads_only && !*baseline ? absl::OkStatus() : merge.ReadAllCounters(); !read.ok())
    return PrintErrors(read);
  if (!reads_only) {
    const absl::StatusOr<Corpus> out = Corpus::Open(options.out);
    absl::Status written = out.ok() ? merge.MakeRoomIn(*out) : out.status();
    if (written.ok()) written = merge.Write(*out);
    if (!written.ok()) return PrintErrors(written);
  }
  if (options.max_undecided) merge.AllowUndecided({*options.max_undecided});
  const std::vector<Review> reviews = ReviewsOf(merge, options, *baseline);
  const int code = CodeOfMerge(reviews, options, *absent);
  if (*baseline) NoteDroppedTargets(**baseline, merge);
  Say(reviews, options);
  AddToJobSummary(reviews);
  const absl::Status published = Publish(reviews, options, *std::move(sightings), code);
  return published.ok() ? code : PrintErrors(published);
}

void DescribeMerge(Command& command) {
  MergeOptions& options = command.Runs(&MergeCommand);
  command.Add("OUT", options.out, "the corpus to write to; without IN, print its results").Required();
  command.Add("IN", options.in, "the corpora to merge, in any order");
  command.Add("--all-shards", options.all_shards,
              "exit with 2 if a shard is missing or unfinished, even after violations; finished shards need not be "
              "equally far");
  command.Add("--canary CAUSE", options.canaries,
              "a planted bug's cause: it is no failure, but its absence is; may be given several times");
  command.Add("--baseline FOLDER", options.baseline,
              "a corpus from before a change: only other causes are failures, and changed counters are listed");
  command.Add("--fail-on-changes", options.fails_on_changes,
              "with --baseline: exit with 1 if a counter has changed, activity aside, and with 2 if a scenario "
              "and protocol had too few runs to compare");
  command.Add("--sightings FILE", options.sightings,
              "a file that records when each cause was seen; it is read and updated");
  command.Add("--require-assertions", options.requires_assertions,
              "exit with 2 unless some run has satisfied each assertion of the programs");
  command.AddMaxUndecided(options.max_undecided, "that of the shards");
  command.Add("--view FILE", options.view, "write the causes, alarms and speed as one HTML page");
  command.AddAllowPrograms().help = "add this option to the replay commands of --view; merge runs no program";
  command.AddOutput(options.output, "also print the coverage and its gaps, and all changes");
  command.Then([&options] {
    if (options.fails_on_changes && options.baseline.empty())
      return absl::InvalidArgumentError("--fail-on-changes: want --baseline too");
    const auto normal = [](const std::string& path) { return std::filesystem::path(path).lexically_normal(); };
    const bool same = !options.view.empty() && normal(options.view) == normal(options.sightings);
    return same ? absl::InvalidArgumentError("--view: want another file than --sightings") : absl::OkStatus();
  });
  command.SetFooter(
      "Exit status: 0 nothing found, 1 violations or a canary that was not found, 2 a shard is missing or\n"
      "unfinished, or the campaign has too few runs or is inconclusive as in `fuzz`, 3 the corpora are out of date or\n"
      "mix builds or versions of a scenario, or OUT has results that would be lost.\n"
      "Examples:\n"
      "  faultline merge all shard-0 shard-1\n"
      "  faultline merge all shard-* --all-shards --sightings sightings.txtpb --view report.html");
}
REGISTER_COMMAND(50, "merge", "Merge the results of the shards of a fuzz campaign", DescribeMerge);

}  // namespace
}  // namespace tools
