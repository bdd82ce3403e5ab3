#include "tools/fuzzing/latest_campaigns.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "scenarios/format/printable.h"
#include "scenarios/format/programs/test_command.h"
#include "sim/programs/plan.h"

namespace tools {
namespace latest_campaigns {
namespace {

std::string IdentityOf(const std::string& scenario) {
  if (scenarios::IsTestCommand(scenario)) return scenario;
  std::error_code error;
  const std::filesystem::path path =
      std::filesystem::weakly_canonical(std::filesystem::absolute(scenario, error), error);
  return error ? scenario : path.string();
}

// Removes the last word of `text`. Only the first word of a target, its scenario, may have spaces.
std::string TakeLastWord(std::string& text) {
  const std::size_t space = text.rfind(' ');
  if (space == std::string::npos) return "";
  std::string word = text.substr(space + 1);
  text.resize(space);
  return word;
}

std::vector<StoredTarget> TargetsOf(const Corpus& corpus, const std::string& name, const FuzzResults& results) {
  const std::vector<CampaignCounters::Target> typed = ReadCounterTargets(corpus.CountersPath(name));
  std::vector<StoredTarget> targets(results.targets.size());
  for (std::size_t i = 0; i < targets.size(); ++i) {
    StoredTarget& target = targets[i];
    target.scenario = results.targets[i];
    target.configuration = TakeLastWord(target.scenario);
    target.protocol = TakeLastWord(target.scenario);
    // The name of a test lacks its arguments, which tell two tests of one program apart.
    const bool is_typed = typed.size() == targets.size();
    const bool is_test = is_typed && scenarios::IsTestCommand(typed[i].scenario);
    target.identity = IdentityOf(is_test ? typed[i].scenario : target.scenario);
    if (is_typed) target.typed = typed[i];
  }
  return targets;
}

std::set<std::string> IdentitiesOf(const std::vector<StoredTarget>& targets) {
  std::set<std::string> identities;
  for (const StoredTarget& target : targets) identities.insert(target.identity);
  return identities;
}

bool HasAny(const std::vector<StoredTarget>& targets, const std::set<std::string>& identities) {
  return std::ranges::any_of(targets, [&](const StoredTarget& one) { return identities.contains(one.identity); });
}

// The path of a source that has other bytes in the two. Empty: there is none.
std::string FirstDifference(const SourceHashes& one, const SourceHashes& other) {
  for (const auto& [path, hash] : one) {
    if (const auto twin = other.find(path); twin != other.end() && twin->second != hash) return path;
  }
  return "";
}

bool IsOfOtherCode(const FuzzResults& earlier, const FuzzResults& later, const Workplace* here) {
  return earlier.version != later.version || earlier.program != later.program ||
         !FirstDifference(earlier.sources, later.sources).empty() ||
         (here != nullptr && here->has_changed(earlier.sources));
}

// Whether the later campaign begins the same runs again. An unfinished one need not have all of its targets repeated.
bool IsRepeated(const FuzzResults& earlier, const std::vector<StoredTarget>& targets, const FuzzResults& later,
                const std::vector<StoredTarget>& own) {
  std::set<std::pair<std::string, std::string>> repeated;
  for (const StoredTarget& target : own) repeated.emplace(target.identity, target.protocol);
  const auto is_repeated = [&](const StoredTarget& one) { return repeated.contains({one.identity, one.protocol}); };
  if (earlier.first_seed != later.first_seed) return false;
  return std::ranges::any_of(earlier.shares, &ShardProgress::unfinished) ? std::ranges::any_of(targets, is_repeated)
                                                                         : std::ranges::all_of(targets, is_repeated);
}

// Of one campaign.
bool AreOtherShards(const FuzzResults& earlier, const FuzzResults& later) {
  return std::ranges::all_of(earlier.shares, [&](const ShardProgress& share) {
    return std::ranges::all_of(
        later.shares, [&](const ShardProgress& own) { return own.of == share.of && own.index != share.index; });
  });
}

// Other seeds or protocols of an unchanged scenario only add to the evidence.
bool IsOutdated(const std::vector<StoredTarget>& earlier, const std::vector<StoredTarget>& later, bool is_of_other_code,
                const Workplace* here) {
  const std::set<std::string> identities = IdentitiesOf(later);
  std::map<std::pair<std::string, std::string>, std::string> configurations;
  for (const StoredTarget& target : later) configurations[{target.identity, target.protocol}] = target.configuration;
  return std::ranges::any_of(earlier, [&](const StoredTarget& target) {
    if (const auto twin = configurations.find({target.identity, target.protocol}); twin != configurations.end())
      return is_of_other_code || twin->second != target.configuration;
    if (here == nullptr || !target.typed || !identities.contains(target.identity)) return false;
    const std::optional<std::string> words = here->words_of(*target.typed);
    return words && !words->ends_with(" " + target.protocol + " " + target.configuration);
  });
}

// "s1 (shard 1/2)"
std::string ShardWords(const Corpus& corpus, const FuzzResults& results) {
  const ShardProgress& first = results.shares.front();
  std::string folder = scenarios::Printable(corpus.folder());
  if (first.of == 1 || results.shares.size() > 1) return folder;
  return absl::StrCat(folder, " (shard ", first.index, "/", first.of, ")");
}

std::string FewOf(const std::vector<std::string>& names) {
  constexpr std::ptrdiff_t kMostListed = 5;
  const std::ptrdiff_t listed = std::min(std::ssize(names), kMostListed), more = std::ssize(names) - listed;
  return absl::StrJoin(names.begin(), names.begin() + listed, ", ") +
         (more == 0 ? "" : absl::StrCat(" and ", more, " more"));
}

constexpr const char* kAdviceOnBuilds = "\n  run all shards again with one build";

}  // namespace
}  // namespace latest_campaigns

absl::Status AwaitNewResults(const std::string& folder, const std::vector<std::string>& scenarios) {
  const absl::StatusOr<Corpus> corpus = Corpus::Read(folder);
  if (!corpus.ok()) return absl::OkStatus();
  std::set<std::string> identities;
  for (const std::string& scenario : scenarios) identities.insert(latest_campaigns::IdentityOf(scenario));
  for (const auto& [name, results] : corpus->ReadableResults()) {
    std::set<std::string> awaited = corpus->Awaited(name);
    for (const StoredTarget& target : latest_campaigns::TargetsOf(*corpus, name, results)) {
      if (identities.contains(target.typed ? latest_campaigns::IdentityOf(target.typed->scenario) : target.identity))
        awaited.insert(scenarios::Printable(target.scenario));
    }
    if (awaited.empty()) continue;
    if (absl::Status marked = corpus->SetAwaited(name, awaited); !marked.ok()) return marked;
  }
  return absl::OkStatus();
}

absl::Status ReplaceOutdated(const Corpus& corpus, const std::string& name, const FuzzResults& results,
                             const std::set<std::string>& spared, const Workplace* here) {
  const std::vector<StoredTarget> own = latest_campaigns::TargetsOf(corpus, name, results);
  const std::set<std::string> identities = latest_campaigns::IdentitiesOf(own);
  for (const auto& [other, earlier] : corpus.ReadableResults()) {
    if (other == name || spared.contains(other)) continue;
    const std::vector<StoredTarget> targets = latest_campaigns::TargetsOf(corpus, other, earlier);
    if (!latest_campaigns::HasAny(targets, identities)) continue;
    const bool is_sibling =
        CampaignOfShard(other) == CampaignOfShard(name) && latest_campaigns::AreOtherShards(earlier, results);
    const bool is_replaced =
        (!is_sibling && latest_campaigns::IsRepeated(earlier, targets, results, own)) ||
        latest_campaigns::IsOutdated(targets, own, latest_campaigns::IsOfOtherCode(earlier, results, here), here);
    std::set<std::string> awaited = corpus.Awaited(other);
    for (const StoredTarget& target : targets) {
      if (identities.contains(target.identity)) awaited.erase(scenarios::Printable(target.scenario));
    }
    absl::Status done = is_replaced ? corpus.SetAside(other) : corpus.SetAwaited(other, awaited);
    if (!done.ok()) return done;
  }
  return absl::OkStatus();
}

bool AreOfTwoBuilds(const FuzzResults& earlier, const FuzzResults& results) {
  return latest_campaigns::IsOfOtherCode(earlier, results, nullptr);
}

absl::StatusOr<std::string> WhyOutOfDate(const Corpus& corpus, const Corpus::NamedResults& all) {
  for (const auto& [name, results] : all) {
    const std::set<std::string> awaited = corpus.Awaited(name);
    if (awaited.empty()) continue;
    return scenarios::Printable(absl::StrCat(corpus.ResultsPath(name), " is out of date: a later `fuzz` of ",
                                             *awaited.begin(),
                                             " has failed or was killed before it wrote results; fuzz it again"));
  }
  const absl::StatusOr<Corpus::NamedResults> replaced = corpus.ReplacedResults();
  if (!replaced.ok()) return replaced.status();
  if (replaced->empty()) return std::string();
  std::set<std::string> covered;
  for (const auto& [name, results] : all)
    covered.merge(latest_campaigns::IdentitiesOf(latest_campaigns::TargetsOf(corpus, name, results)));
  for (const auto& [name, results] : *replaced) {
    for (const StoredTarget& target : latest_campaigns::TargetsOf(corpus, name, results)) {
      if (covered.contains(target.identity)) continue;
      return scenarios::Printable(absl::StrCat(corpus.folder(), ": ", target.scenario,
                                               " ran only in a campaign that is out of date; fuzz it again, or delete ",
                                               corpus.ReplacedPath(name)));
    }
  }
  return std::string();
}

absl::Status MixtureCheck::Add(const Corpus& corpus, const std::string& name, const FuzzResults& results) {
  const auto [at, is_new] = campaigns_.try_emplace(CampaignOfShard(name));
  Campaign& campaign = at->second;
  if (is_new) {
    campaign.folder = corpus.folder();
    campaign.path = corpus.ResultsPath(name);
    campaign.version = results.version;
    campaign.is_of_fuzz = corpus.HasStats();
    campaign.targets = latest_campaigns::TargetsOf(corpus, name, results);
  }
  const std::string shard = latest_campaigns::ShardWords(corpus, results);
  if (!results.program.empty()) campaign.shards[results.program].push_back(shard);
  if (const std::string path = latest_campaigns::FirstDifference(results.sources, campaign.sources); !path.empty()) {
    return absl::InvalidArgumentError(absl::StrCat("the shards are not of one build: ", scenarios::Printable(path),
                                                   " differs between ", campaign.readers.at(path), " and ", shard,
                                                   latest_campaigns::kAdviceOnBuilds));
  }
  for (const auto& [path, hash] : results.sources) {
    if (campaign.sources.emplace(path, hash).second) campaign.readers[path] = shard;
  }
  return absl::OkStatus();
}

absl::Status MixtureCheck::Finish() const {
  // The earlier campaigns of each scenario and protocol.
  std::map<std::pair<std::string, std::string>, std::vector<std::pair<const Campaign*, const StoredTarget*>>> seen;
  for (const auto& [name, campaign] : campaigns_) {
    if (campaign.shards.size() > 1) {
      std::vector<std::string> lines;
      lines.reserve(campaign.shards.size());
      for (const auto& [build, shards] : campaign.shards) lines.push_back(latest_campaigns::FewOf(shards));
      std::ranges::sort(lines);
      return absl::InvalidArgumentError(absl::StrCat(
          "the shards are not of one build: the program, or a file that its scenarios name, differs",
          "\n  one build ran ", absl::StrJoin(lines, "\n  another ran "), latest_campaigns::kAdviceOnBuilds));
    }
    for (const StoredTarget& target : campaign.targets) {
      auto& twins = seen[{target.identity, target.protocol}];
      for (const auto& [other, twin] : twins) {
        if (absl::Status checked = CheckPair(*other, *twin, campaign, target); !checked.ok()) return checked;
      }
      twins.emplace_back(&campaign, &target);
    }
  }
  return absl::OkStatus();
}

absl::Status MixtureCheck::CheckPair(const Campaign& one, const StoredTarget& target, const Campaign& other,
                                     const StoredTarget& twin) {
  const auto refuse = [&](const char* what) {
    return absl::InvalidArgumentError(
        absl::StrCat(scenarios::Printable(target.scenario + " " + target.protocol), " has results of two ", what,
                     ", and nothing says which is the latest:\n  ", scenarios::Printable(one.path), "\n  ",
                     scenarios::Printable(other.path), "\n  run `fuzz` again, or leave out the earlier results"));
  };
  if (target.configuration != twin.configuration) {
    // Campaigns with different settings in different folders are a matrix, and so is their merge.
    const bool is_matrix = target.typed && twin.typed && target.typed->sets != twin.typed->sets &&
                           (one.folder != other.folder || !one.is_of_fuzz);
    return is_matrix ? absl::OkStatus() : refuse("versions of the scenario");
  }
  const bool are_known = !one.shards.empty() && !other.shards.empty();
  const bool differ = one.version != other.version ||
                      (are_known && one.shards.begin()->first != other.shards.begin()->first) ||
                      !latest_campaigns::FirstDifference(one.sources, other.sources).empty();
  return differ ? refuse("builds") : absl::OkStatus();
}

std::string MixtureCheck::NoteOnBuilds() const {
  std::set<std::string> versions, builds;
  for (const auto& [name, campaign] : campaigns_) {
    versions.insert(campaign.version);
    // The fingerprint of a campaign of programs also covers their files.
    if (!campaign.shards.empty() &&
        std::ranges::count(campaign.targets, sim::programs::kProtocol, &StoredTarget::protocol) == 0)
      builds.insert(campaign.shards.begin()->first);
  }
  if (versions.size() <= 1 && builds.size() <= 1) return "";
  return "these campaigns are of different builds, and each tells only about its own; after a rebuild, fuzz all "
         "scenarios again";
}

}  // namespace tools
