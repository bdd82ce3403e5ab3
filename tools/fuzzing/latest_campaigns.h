// Latest campaigns: which results in a corpus are about the scenarios and the code of now.
//
// An edit gives a campaign another name, so a folder that is used again collects results of code that is gone. They
// would keep a fixed bug red, and would let a baseline excuse that bug when it returns. No file says when it was
// written. So the writer, who knows that it is the latest, sets aside the results that it outdates. The reader refuses
// any mixture that remains: that of several folders, of concurrent processes, or of an earlier release.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/fuzzing/corpus.h"

namespace tools {

// Says that `fuzz` has begun with these scenarios, as they were typed. Their results in the folder then do not count
// until new ones are written. It writes nothing into a folder that has no such results.
[[nodiscard]] absl::Status AwaitNewResults(const std::string& folder, const std::vector<std::string>& scenarios);

// Questions that only the machine of a campaign can answer.
struct Workplace {
  // The words that FuzzResults::targets would now have for these arguments. Unset: they no longer load.
  std::function<std::optional<std::string>(const CampaignCounters::Target&)> words_of;
  std::function<bool(const SourceHashes&)> has_changed;
};

// Sets aside the results that those with this name outdate, unless they are among `spared`. Seed files stay.
// `here` is null for a merge.
[[nodiscard]] absl::Status ReplaceOutdated(const Corpus& corpus, const std::string& name, const FuzzResults& results,
                                           const std::set<std::string>& spared, const Workplace* here);

// The program differs, or a file that both have read.
[[nodiscard]] bool AreOfTwoBuilds(const FuzzResults& earlier, const FuzzResults& results);

// Why the corpus lacks results that its latest commands were to give. Empty: it lacks none.
[[nodiscard]] absl::StatusOr<std::string> WhyOutOfDate(const Corpus& corpus, const Corpus::NamedResults& all);

// A target, as campaigns are compared.
struct StoredTarget {
  std::string scenario, protocol, configuration;  // the words of FuzzResults::targets
  std::string identity;                           // of the scenario, however its path is spelled
  std::optional<CampaignCounters::Target> typed;  // unset: the campaign has no counters
};

// Checks that results are of one version of each scenario, and that one build has run it.
class MixtureCheck {
 public:
  [[nodiscard]] absl::Status Add(const Corpus& corpus, const std::string& name, const FuzzResults& results);
  [[nodiscard]] absl::Status Finish() const;
  // Campaigns of different targets may be of different programs on purpose, so this is only a note. Empty: one build.
  [[nodiscard]] std::string NoteOnBuilds() const;

 private:
  struct Campaign {
    std::string folder, path, version;  // of its first part
    bool is_of_fuzz = false;            // that folder is not a merge
    std::vector<StoredTarget> targets;
    std::map<std::string, std::vector<std::string>> shards;  // by the fingerprint of their build
    SourceHashes sources;
    std::map<std::string, std::string> readers;  // of each source, the first shard
  };

  static absl::Status CheckPair(const Campaign& one, const StoredTarget& target, const Campaign& other,
                                const StoredTarget& twin);

  std::map<std::string, Campaign> campaigns_;
};

}  // namespace tools
