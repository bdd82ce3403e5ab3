// Corpus: the folder in which a campaign keeps all of its results.
//
//   README.md                       describes the folder, and how to replay all of it
//   latest                          a link to the violation that was found last
//   stats.json                      progress: the only file that depends on wall-clock time
//   shards/<campaign>-0-of-1.results
//   shards/<campaign>-0-of-1.counters  the numbers in the reports of its runs; it grows by whole lines (counters.h)
//   shards/<campaign>-0-of-1.inputs  the files that its programs read, until the campaign has ended
//   shards/<campaign>-0-of-1.replaced  results that a later campaign has outdated (latest_campaigns.h)
//   shards/<campaign>-0-of-1.suspended its scenarios for which a later `fuzz` has begun, but written no results
//   undecided/<campaign>-<run>.seed the first undecided runs of each target
//   unshrunk/<campaign>-<run>.seed  a violation as found, saved before it is shrunk
//   violations/<invariant>-<cause>/ first.seed  smallest.seed  explain.txt  seen.txt
//
// Names derive from content, never from time or host, so processes that find the same cause write the same files. Files
// are written atomically and under a lock. So several processes may share a corpus, and a kill loses no finished work.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "scenarios/format/seed_file.h"
#include "tools/fuzzing/counters.h"
#include "tools/fuzzing/fuzz_results.h"

namespace tools {

inline constexpr const char* kPackOfCause = "smallest.pack";  // only with `fuzz --pack`

// "0123456789abcdef" of "0123456789abcdef-2-of-5".
inline std::string CampaignOfShard(const std::string& name) { return name.substr(0, name.find('-')); }

class Corpus {
 public:
  using NamedResults = std::vector<std::pair<std::string, FuzzResults>>;

  // Creates the folder if necessary. Fails if the path is not a folder or cannot be written.
  static absl::StatusOr<Corpus> Open(const std::string& folder);

  // Opens an existing corpus without writing to it.
  static absl::StatusOr<Corpus> Read(const std::string& folder);

  // "found/violations/vote-once-5f1c0e2a", the folder of a cause.
  std::string CauseFolder(const std::string& cause) const;
  // Stores a violation as found and as shrunk, with its explanation and page. It replaces the files of an
  // earlier campaign, whose code or scenario may have been another.
  absl::Status Keep(const ShrunkViolation& finding, const scenarios::SeedFile& first,
                    const scenarios::SeedFile& smallest, const std::string& explanation,
                    const std::string& page = "") const;
  bool Has(const std::string& cause) const;

  // The path of a run's seed file as found. `name` is that of the campaign or of one of its shards.
  [[nodiscard]] std::string SeedPath(const std::string& name, std::uint64_t run) const;
  [[nodiscard]] absl::Status KeepSeed(const std::string& name, std::uint64_t run,
                                      const scenarios::SeedFile& file) const;
  // Copies that file from another corpus. Older corpora have none.
  [[nodiscard]] absl::Status AdoptSeed(const Corpus& other, const std::string& name, std::uint64_t run) const;

  // Like these three, for an undecided run.
  [[nodiscard]] std::string UndecidedPath(const std::string& name, std::uint64_t run) const;
  [[nodiscard]] absl::Status KeepUndecided(const std::string& name, std::uint64_t run,
                                           const scenarios::SeedFile& file) const;
  [[nodiscard]] absl::Status AdoptUndecided(const Corpus& other, const std::string& name, std::uint64_t run) const;

  // The results so far of the campaign with this name, even if they were set aside; empty results if it has no file.
  absl::StatusOr<FuzzResults> ReadResults(const std::string& name) const;
  absl::Status WriteResults(const std::string& name, const FuzzResults& results) const;
  // The results of all campaigns that were not set aside, by name.
  absl::StatusOr<NamedResults> AllResults() const;
  // Likewise, without the files that are damaged or of a later release.
  [[nodiscard]] NamedResults ReadableResults() const;
  [[nodiscard]] std::string ResultsPath(const std::string& name) const { return Path("shards/" + name + ".results"); }

  // Results that are set aside no longer count. WriteResults undoes this.
  [[nodiscard]] absl::Status SetAside(const std::string& name) const;
  [[nodiscard]] absl::StatusOr<NamedResults> ReplacedResults() const;
  [[nodiscard]] std::vector<std::string> ReplacedNames() const;
  [[nodiscard]] std::string ReplacedPath(const std::string& name) const { return Path("shards/" + name + ".replaced"); }
  // The scenarios of these results for which newer ones are due. WriteResults and SetAside clear the list.
  [[nodiscard]] std::set<std::string> Awaited(const std::string& name) const;
  [[nodiscard]] absl::Status SetAwaited(const std::string& name, const std::set<std::string>& awaited) const;

  [[nodiscard]] std::string CountersPath(const std::string& name) const { return Path("shards/" + name + ".counters"); }
  // Replaces a campaign's counters, and lets `file` add to them.
  [[nodiscard]] absl::Status WriteCounters(const std::string& name, CampaignCounters counters, CounterFile& file) const;

  // The text of a campaign's ReadFiles. An empty one has no file.
  [[nodiscard]] absl::StatusOr<std::string> ReadInputs(const std::string& name) const;
  [[nodiscard]] absl::Status WriteInputs(const std::string& name, const std::string& text) const;

  absl::Status WriteStats(const std::string& json) const;
  // Only `fuzz` writes them.
  [[nodiscard]] bool HasStats() const;
  // Copies a cause from another corpus.
  absl::Status Adopt(const Corpus& other, const ShrunkViolation& finding) const;
  // Records another run that led to a stored cause.
  absl::Status SeeAgain(const ShrunkViolation& finding) const;

  const std::string& folder() const { return folder_; }

 private:
  explicit Corpus(std::string folder) : folder_(std::move(folder)) {}

  std::string Path(const std::string& name) const { return (std::filesystem::path(folder_) / name).string(); }
  [[nodiscard]] std::string MarkPath(const std::string& name) const { return Path("shards/" + name + ".suspended"); }
  [[nodiscard]] absl::Status Save(const std::string& path, const scenarios::SeedFile& file) const;
  [[nodiscard]] absl::Status CopyIfPresent(const std::string& from, const std::string& to) const;
  absl::Status See(const std::string& cause, const std::string& line) const;
  absl::Status PointLatestAt(const std::string& cause) const;

  std::string folder_;
};

// The name under which a violation is filed: the invariant, and a seed-independent fingerprint of its cause. `last`
// describes the event at which the violation was detected (Explanation::Last). For programs, only the symptom counts.
std::string CauseOf(const std::string& protocol, const std::string& monitor, const scenarios::SeedFile& smallest,
                    const std::string& last);

}  // namespace tools
