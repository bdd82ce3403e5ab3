#include "tools/properties/campaign.h"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <map>
#include <mutex>
#include <utility>

#include "absl/strings/str_cat.h"
#include "protocols/core/fingerprint.h"
#include "tools/commands/command.h"
#include "tools/findings/shrinking/shrinker.h"
#include "tools/properties/drawn_run.h"
#include "tools/reports/text/campaign_text.h"
#include "tools/running/casting.h"
#include "tools/running/exploring.h"
#include "tools/running/repeat.h"
#include "tools/running/verdicts/campaign_verdict.h"
#include "tools/running/verdicts/verdict.h"
#include "tools/support/build_info.h"
#include "tools/support/exit_code.h"
#include "tools/support/number_text.h"
#include "tools/support/shell_words.h"
#include "tools/support/suggestion.h"

namespace tools::property_tests {
namespace campaign {
namespace {

constexpr std::size_t kMostRemembered = 64;   // more than one call of a property draws
constexpr std::uint64_t kOneRepeatedIn = 20;  // as in `fuzz`

struct Remembered {
  Case drawn;
  std::string target;
  core::Fingerprint of_file;
  std::optional<TargetTotals> uncounted;  // of this run alone, until the property asks about it
};

struct Campaign {
  std::mutex mutex;
  std::deque<Remembered> recent;  // the latest first
  DemandTotals totals;
  std::map<std::uint64_t, std::string> commands;  // by seed, for the undecided runs
  std::uint64_t cases = 0;
  bool has_failed_case = false;
};

// It is never destroyed, since a handler of exit(3) reads it.
Campaign& Current() {
  static auto* const campaign = new Campaign;
  return *campaign;
}

core::Fingerprint FingerprintOfFile(const scenarios::SeedFile& file) {
  return core::FingerprintOf(file.SerializeAsString());
}

// Empty: only the whole campaign can tell whether this run is acceptable.
std::string WhyFailsAlone(const sim::Plan& plan, const sim::Report& report) {
  if (report.as_expected) return "";
  if (report.violation) return report.violation->monitor + ": " + report.violation->explanation;
  if (report.missed) return "missed: " + plan.violates + " was not violated, which the scenario expects";
  return IsHopeless(report) || report.exhausted_events ? "inconclusive: " + DoubtAbout(report) : "";
}

// Empty: the run was the same again.
std::string WhyNotDeterministic(const Experiment& drawn, const sim::Report& report) {
  const sim::Report again = OrThrow(Run(drawn, {.seed = report.seed}));
  return again.digest == report.digest ? "" : WhyTwoDigests(drawn, absl::StrCat("seed ", report.seed), report, again);
}

}  // namespace
}  // namespace campaign

scenarios::SeedFile DrawCase(const Target& target, std::uint64_t bits, bool is_first) {
  const std::uint64_t seed = is_first ? TypedSeedNear(bits) : bits;
  const auto searched =
      std::make_shared<const Experiment>(OrThrow(PrepareOn(target.protocol, target.scenario, target.overrides, "")));
  const Experiment drawn = OrThrow(ForSeed(*searched, seed));
  const sim::Report report = OrThrow(Run(drawn, {.seed = seed, .trail = true}));
  scenarios::SeedFile file = PartsOf(drawn, report, Version());

  campaign::Campaign& current = campaign::Current();
  const std::scoped_lock lock(current.mutex);
  const std::string name = target.scenario + " " + target.protocol;
  const auto so_far = current.totals.find(name);
  Case made{searched, seed, so_far == current.totals.end() ? 0 : so_far->second.runs};
  if (current.cases++ % campaign::kOneRepeatedIn == 0 || report.violation)
    made.failure = campaign::WhyNotDeterministic(drawn, report);
  made.needs_its_scenario = report.missed || !made.failure.empty();
  if (made.failure.empty()) {
    made.failure = campaign::WhyFailsAlone(drawn.scenario.plan, report);
    if (report.violation && !report.as_expected) made.invariant = report.violation->monitor;
  }
  // `faultline` itself lacks the user's protocols.
  const std::string run = searched->protocol->origin == Origin::kShipped ? Suggest("run") : "YOUR-PROGRAM run";
  made.command = absl::StrCat(run, " ", ShellQuoted(target.scenario), " --protocol ", ShellQuoted(target.protocol),
                              SetWords(target.overrides), " --seed ", seed);
  TargetTotals alone;
  alone.Add(made.earlier, report);
  current.recent.push_front({std::move(made), name, campaign::FingerprintOfFile(file), std::move(alone)});
  if (current.recent.size() > campaign::kMostRemembered) current.recent.pop_back();
  return file;
}

std::optional<std::string> JudgeCase(const scenarios::SeedFile& run) {
  campaign::Campaign& current = campaign::Current();
  const std::scoped_lock lock(current.mutex);
  const auto found =
      std::ranges::find(current.recent, campaign::FingerprintOfFile(run), &campaign::Remembered::of_file);
  if (found == current.recent.end()) return std::nullopt;
  if (const std::optional<TargetTotals> alone = std::exchange(found->uncounted, std::nullopt)) {
    current.totals[found->target].Join(*alone);
    if (alone->undecided > 0) current.commands[found->drawn.seed] = found->drawn.command;
  }
  current.has_failed_case = current.has_failed_case || !found->drawn.failure.empty();
  return found->drawn.failure;
}

std::optional<Case> CaseOf(const scenarios::SeedFile& run) {
  campaign::Campaign& current = campaign::Current();
  const std::scoped_lock lock(current.mutex);
  for (const campaign::Remembered& one : current.recent) {
    if (std::to_string(one.drawn.seed) == run.seed()) return one.drawn;
  }
  return std::nullopt;
}

bool HasFailedCase() {
  const std::scoped_lock lock(campaign::Current().mutex);
  return campaign::Current().has_failed_case;
}

std::vector<scenarios::SeedFile> ShrinksOf(const scenarios::SeedFile& run) {
  const std::optional<Case> origin = CaseOf(run);
  if (origin && !origin->failure.empty() && origin->invariant.empty()) return {};
  return SmallerRuns(run);
}

bool KeepsFailure(const scenarios::SeedFile& candidate) {
  const absl::StatusOr<sim::Report> report = ReportOfRun(candidate);
  if (!report.ok() || !Unfinished(*report).empty()) return false;
  const std::optional<Case> origin = CaseOf(candidate);
  return !origin || !report->violation || report->as_expected || report->violation->monitor == origin->invariant;
}

CampaignEnd EndCampaign() {
  campaign::Campaign& current = campaign::Current();
  const std::scoped_lock lock(current.mutex);
  const DemandTotals totals = std::exchange(current.totals, {});
  const std::map<std::uint64_t, std::string> commands = std::exchange(current.commands, {});
  current.recent.clear();
  current.cases = 0;
  current.has_failed_case = false;
  if (totals.empty()) return {};
  const sim::Ratio max_undecided{kUsualMaxUndecided};
  const CampaignVerdict verdict = JudgeCampaign(totals, max_undecided);
  const int code = verdict.lacks_violation ? kUnexpected : verdict.code_without_failures;
  if (code == kAsExpected && SumOf(totals, &TargetTotals::undecided) == 0) return {};
  const auto command_of = [&](const std::string& /*target*/, std::uint64_t /*run*/, std::uint64_t seed) {
    return commands.at(seed);
  };
  return {code, absl::StrCat("faultline judged the property's ", Count(SumOf(totals, &TargetTotals::runs), "run"),
                             " together, like those of `fuzz`:\n", TotalsText(totals, command_of),
                             DoubtsText(totals, max_undecided, true, {}))};
}

void AbandonCampaign() {
  const std::scoped_lock lock(campaign::Current().mutex);
  campaign::Current().totals.clear();
}

}  // namespace tools::property_tests
