#include "tools/fuzzing/corpus.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <set>
#include <system_error>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "protocols/core/fingerprint.h"
#include "scenarios/format/file.h"
#include "scenarios/format/printable.h"
#include "scenarios/format/programs/roots/pack.h"
#include "tools/findings/shrinking/reduce.h"
#include "tools/findings/symptom.h"

namespace tools {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMostResultsBytes = std::size_t{64} << 20;
constexpr std::size_t kMostSeenBytes = std::size_t{64} << 20;
constexpr const char* kPageName = "view.html";
constexpr char kReadMe[] =
    "# A corpus of faultline\n\n"
    "Violations that `faultline fuzz` found, one folder for each cause. `faultline replay violations` runs them all\n"
    "again; `faultline explain violations/NAME/smallest.seed` explains one, and `view.html` beside it draws it.\n"
    "This folder is a cache: copy the seed files that you need into your repository.\n";

absl::Status Cannot(const std::string& path, const std::string& what, const std::string& why) {
  return absl::InvalidArgumentError(scenarios::Printable(path) + ": cannot " + what + ": " + why +
                                    "; want a folder that can be written, see --corpus");
}

absl::Status MakeFolder(const std::string& path) {
  std::error_code error;
  fs::create_directories(path, error);
  if (error) return Cannot(path, "make a folder", error.message());
  if (::access(path.c_str(), W_OK) != 0) return Cannot(path, "write", std::strerror(errno));
  return absl::OkStatus();
}

// Held while files are read, changed and written back. Released by the system if the process is killed.
class Lock {
 public:
  explicit Lock(const std::string& path) : descriptor_(::open(path.c_str(), O_CREAT | O_RDWR | O_CLOEXEC, 0644)) {
    if (descriptor_ >= 0) ::flock(descriptor_, LOCK_EX);
  }
  ~Lock() {
    if (descriptor_ >= 0) ::close(descriptor_);
  }
  Lock(const Lock&) = delete;
  Lock& operator=(const Lock&) = delete;

 private:
  int descriptor_;
};

bool Exists(const std::string& path) {
  std::error_code ignored;
  return fs::exists(path, ignored);
}

// The cause that a link made by PointLatestAt names. Empty for any other file.
std::string LinkedCause(const fs::path& link) {
  std::error_code ignored;
  const fs::path target = fs::read_symlink(link, ignored);
  return target.parent_path() == "violations" ? target.filename().string() : "";
}

std::vector<fs::path> EntriesOf(const fs::path& folder) {
  std::vector<fs::path> entries;
  std::error_code error;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error))
    entries.push_back(at->path());
  return entries;
}

// Removes the temporary files of a process that was killed while writing. All writers of a corpus hold the lock, so the
// lock holder knows that none of them is about to rename such a file.
void SweepUp(const fs::path& corpus) {
  std::vector<fs::path> folders = EntriesOf(corpus / "violations");
  folders.insert(folders.end(), {corpus, corpus / "shards", corpus / "undecided", corpus / "unshrunk"});
  for (const fs::path& folder : folders) {
    for (const fs::path& path : EntriesOf(folder)) {
      const std::string name = path.filename().string(), cause = LinkedCause(path);
      std::error_code ignored;
      if (scenarios::IsTemporaryName(name) || (!cause.empty() && name == "latest." + cause)) fs::remove(path, ignored);
    }
  }
}

// A corpus replaces two files with common names, which a folder of the user's may already have.
absl::Status CheckOwnFiles(const fs::path& corpus) {
  constexpr std::size_t kStatsBeginning = 512;
  const auto refuse = [](const fs::path& path) { return Cannot(path, "replace", "faultline did not write it"); };
  const fs::path latest = corpus / "latest", stats = corpus / "stats.json";
  std::error_code ignored;
  // An archive may have turned the link into a copy of the cause's folder.
  const bool is_ours = !LinkedCause(latest).empty() || Exists(latest / "smallest.seed");
  if (fs::exists(fs::symlink_status(latest, ignored)) && !is_ours) return refuse(latest);
  const std::string text = scenarios::ReadBeginning(stats, kStatsBeginning);
  const bool has_totals = absl::StrContains(text, "\"runs\":") && absl::StrContains(text, "\"as_expected\":");
  return Exists(stats) && !has_totals ? refuse(stats) : absl::OkStatus();
}

absl::StatusOr<FuzzResults> ReadResultsFile(const std::string& path) {
  const absl::StatusOr<std::string> text = scenarios::ReadTextFile(path, kMostResultsBytes);
  if (!text.ok()) return text.status();
  return ParseFuzzResults(*text, scenarios::Printable(path));
}

absl::StatusOr<std::vector<fs::path>> FilesOf(const std::string& folder, std::string_view ending) {
  std::vector<fs::path> files;
  std::error_code error;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    if (scenarios::HasEnding(at->path().string(), ending)) files.push_back(at->path());
  }
  if (error) return Cannot(folder, "list", error.message());
  std::ranges::sort(files);
  return files;
}

absl::StatusOr<Corpus::NamedResults> ReadAllOf(const std::string& folder, std::string_view ending) {
  const absl::StatusOr<std::vector<fs::path>> files = FilesOf(folder, ending);
  if (!files.ok()) return files.status();
  Corpus::NamedResults all;
  for (const fs::path& file : *files) {
    absl::StatusOr<FuzzResults> results = ReadResultsFile(file.string());
    if (!results.ok()) return results.status();
    all.emplace_back(file.stem().string(), *std::move(results));
  }
  return all;
}

absl::Status RemoveIfPresent(const std::string& path) {
  std::error_code error;
  fs::remove(path, error);
  return error ? Cannot(path, "remove", error.message()) : absl::OkStatus();
}

std::string NameOfRun(const std::string& name, std::uint64_t run) {
  return CampaignOfShard(name) + "-" + std::to_string(run) + ".seed";
}

// The files that only some findings have. Those of an earlier finding must not stay beside a new one.
void RemoveFilesOfCause(const std::string& folder) {
  std::error_code ignored;
  for (const char* name : {kPageName, kPackOfCause}) fs::remove(folder + name, ignored);
}

std::string SeenLine(const ShrunkViolation& finding) {
  return finding.target + ", seed " + std::to_string(finding.seed) + "  " + finding.steps + "\n";
}

}  // namespace

absl::StatusOr<Corpus> Corpus::Open(const std::string& folder) {
  const Corpus corpus(folder);
  if (absl::Status own = CheckOwnFiles(folder); !own.ok()) return own;
  for (const char* name : {"violations", "shards"}) {
    if (const absl::Status made = MakeFolder(corpus.Path(name)); !made.ok()) return made;
  }
  const Lock lock(corpus.Path(".lock"));
  SweepUp(folder);
  if (const std::string readme = corpus.Path("README.md"); !Exists(readme)) {
    if (const absl::Status written = scenarios::WriteFile(readme, kReadMe); !written.ok()) return written;
  }
  return corpus;
}

absl::StatusOr<Corpus> Corpus::Read(const std::string& folder) {
  const Corpus corpus(folder);
  std::error_code ignored;
  if (fs::is_directory(corpus.Path("shards"), ignored)) return corpus;
  return absl::InvalidArgumentError(scenarios::Printable(folder) + ": no corpus: it has no folder `shards`");
}

std::string Corpus::CauseFolder(const std::string& cause) const { return Path("violations/" + cause); }

bool Corpus::Has(const std::string& cause) const { return Exists(CauseFolder(cause) + "/smallest.seed"); }

absl::Status Corpus::Keep(const ShrunkViolation& finding, const scenarios::SeedFile& first,
                          const scenarios::SeedFile& smallest, const std::string& explanation,
                          const std::string& page) const {
  const Lock lock(Path(".lock"));
  const std::string folder = CauseFolder(finding.cause) + "/";
  if (const absl::Status made = MakeFolder(folder); !made.ok()) return made;
  RemoveFilesOfCause(folder);
  // smallest.seed is written last: its presence means that the other files are complete.
  if (const absl::Status written = scenarios::SaveSeedFile(folder + "first.seed", first); !written.ok()) return written;
  if (const absl::Status written = scenarios::WriteFile(folder + "explain.txt", explanation); !written.ok())
    return written;
  if (!page.empty()) {
    if (absl::Status written = scenarios::WriteFile(folder + kPageName, page); !written.ok()) return written;
  }
  if (const absl::Status written = scenarios::SaveSeedFile(folder + "smallest.seed", smallest); !written.ok())
    return written;
  if (const absl::Status linked = PointLatestAt(finding.cause); !linked.ok()) return linked;
  return See(finding.cause, SeenLine(finding));
}

std::string Corpus::SeedPath(const std::string& name, std::uint64_t run) const {
  return Path("unshrunk/" + NameOfRun(name, run));
}

absl::Status Corpus::KeepSeed(const std::string& name, std::uint64_t run, const scenarios::SeedFile& file) const {
  return Save(SeedPath(name, run), file);
}

absl::Status Corpus::AdoptSeed(const Corpus& other, const std::string& name, std::uint64_t run) const {
  return CopyIfPresent(other.SeedPath(name, run), SeedPath(name, run));
}

std::string Corpus::UndecidedPath(const std::string& name, std::uint64_t run) const {
  return Path("undecided/" + NameOfRun(name, run));
}

absl::Status Corpus::KeepUndecided(const std::string& name, std::uint64_t run, const scenarios::SeedFile& file) const {
  return Save(UndecidedPath(name, run), file);
}

absl::Status Corpus::AdoptUndecided(const Corpus& other, const std::string& name, std::uint64_t run) const {
  return CopyIfPresent(other.UndecidedPath(name, run), UndecidedPath(name, run));
}

absl::Status Corpus::Save(const std::string& path, const scenarios::SeedFile& file) const {
  const Lock lock(Path(".lock"));
  if (absl::Status made = MakeFolder(fs::path(path).parent_path()); !made.ok()) return made;
  return scenarios::SaveSeedFile(path, file);
}

absl::Status Corpus::CopyIfPresent(const std::string& from, const std::string& to) const {
  if (!Exists(from)) return absl::OkStatus();
  const absl::StatusOr<std::string> bytes = scenarios::ReadFile(from, scenarios::kMostSeedFileBytes);
  if (!bytes.ok()) return bytes.status();
  const Lock lock(Path(".lock"));
  if (absl::Status made = MakeFolder(fs::path(to).parent_path()); !made.ok()) return made;
  return scenarios::WriteFile(to, *bytes);
}

// Lines are sorted and unique, so the file does not depend on the order of the processes.
absl::Status Corpus::See(const std::string& cause, const std::string& line) const {
  const std::string path = CauseFolder(cause) + "/seen.txt";
  std::set<std::string> lines = {line};
  if (Exists(path)) {
    const absl::StatusOr<std::string> text = scenarios::ReadTextFile(path, kMostSeenBytes);
    if (!text.ok()) return text.status();
    const std::vector<std::string> seen = absl::StrSplit(*text, '\n', absl::SkipWhitespace());
    for (const std::string& one : seen) lines.insert(one + "\n");
  }
  std::string all;
  for (const std::string& one : lines) all += one;
  return scenarios::WriteFile(path, all);
}

absl::Status Corpus::PointLatestAt(const std::string& cause) const {
  const std::string link = Path("latest"), made = link + "." + cause;
  std::error_code error;
  if (Exists(link) && LinkedCause(link).empty()) return absl::OkStatus();  // a copy, from an archive
  if (LinkedCause(made) == cause) fs::remove(made, error);
  fs::create_symlink("violations/" + cause, made, error);
  if (!error) fs::rename(made, link, error);
  return error ? Cannot(link, "make a link", error.message()) : absl::OkStatus();
}

absl::StatusOr<FuzzResults> Corpus::ReadResults(const std::string& name) const {
  for (const std::string& path : {ResultsPath(name), ReplacedPath(name)}) {
    if (Exists(path)) return ReadResultsFile(path);
  }
  return FuzzResults{};
}

absl::Status Corpus::WriteResults(const std::string& name, const FuzzResults& results) const {
  const Lock lock(Path(".lock"));
  absl::Status status = scenarios::WriteFile(ResultsPath(name), PrintFuzzResults(results));
  if (status.ok()) status = RemoveIfPresent(ReplacedPath(name));
  return status.ok() ? RemoveIfPresent(MarkPath(name)) : status;
}

absl::StatusOr<Corpus::NamedResults> Corpus::AllResults() const { return ReadAllOf(Path("shards"), ".results"); }

Corpus::NamedResults Corpus::ReadableResults() const {
  NamedResults all;
  for (const fs::path& file : FilesOf(Path("shards"), ".results").value_or(std::vector<fs::path>())) {
    if (absl::StatusOr<FuzzResults> results = ReadResultsFile(file.string()); results.ok())
      all.emplace_back(file.stem().string(), *std::move(results));
  }
  return all;
}

absl::Status Corpus::SetAside(const std::string& name) const {
  const Lock lock(Path(".lock"));
  for (const fs::path& file : FilesOf(Path("shards"), ".results").value_or(std::vector<fs::path>())) {
    std::error_code error;
    if (file.stem() == name) fs::rename(file, ReplacedPath(name), error);
    if (error) return Cannot(file.string(), "rename", error.message());
  }
  return RemoveIfPresent(MarkPath(name));
}

absl::StatusOr<Corpus::NamedResults> Corpus::ReplacedResults() const { return ReadAllOf(Path("shards"), ".replaced"); }

std::vector<std::string> Corpus::ReplacedNames() const {
  std::vector<std::string> names;
  for (const fs::path& file : FilesOf(Path("shards"), ".replaced").value_or(std::vector<fs::path>()))
    names.push_back(file.stem().string());
  return names;
}

std::set<std::string> Corpus::Awaited(const std::string& name) const {
  constexpr std::size_t kMostBytes = std::size_t{1} << 20;
  return absl::StrSplit(scenarios::ReadBeginning(MarkPath(name), kMostBytes), absl::ByAnyChar("\r\n"),
                        absl::SkipEmpty());
}

absl::Status Corpus::SetAwaited(const std::string& name, const std::set<std::string>& awaited) const {
  const Lock lock(Path(".lock"));
  if (awaited.empty()) return RemoveIfPresent(MarkPath(name));
  return scenarios::WriteFile(MarkPath(name), absl::StrJoin(awaited, "\n") + "\n");
}

absl::Status Corpus::WriteCounters(const std::string& name, CampaignCounters counters, CounterFile& file) const {
  const Lock lock(Path(".lock"));
  return file.Begin(CountersPath(name), std::move(counters));
}

absl::StatusOr<std::string> Corpus::ReadInputs(const std::string& name) const {
  const std::string path = Path("shards/" + name + ".inputs");
  return Exists(path) ? scenarios::ReadTextFile(path, kMostResultsBytes) : std::string();
}

absl::Status Corpus::WriteInputs(const std::string& name, const std::string& text) const {
  const Lock lock(Path(".lock"));
  const std::string path = Path("shards/" + name + ".inputs");
  return text.empty() ? RemoveIfPresent(path) : scenarios::WriteFile(path, text);
}

absl::Status Corpus::WriteStats(const std::string& json) const {
  const Lock lock(Path(".lock"));
  return scenarios::WriteFile(Path("stats.json"), json);
}

bool Corpus::HasStats() const { return Exists(Path("stats.json")); }

absl::Status Corpus::Adopt(const Corpus& other, const ShrunkViolation& finding) const {
  const Lock lock(Path(".lock"));
  const std::string from = other.CauseFolder(finding.cause) + "/", to = CauseFolder(finding.cause) + "/";
  if (const absl::Status made = MakeFolder(to); !made.ok()) return made;
  if (std::error_code ignored; !fs::equivalent(from, to, ignored)) RemoveFilesOfCause(to);
  for (const char* name : {"first.seed", "explain.txt", kPageName, kPackOfCause, "smallest.seed"}) {
    if (name == kPackOfCause && !Exists(from + name)) continue;
    if (name == kPageName && !Exists(from + name)) continue;  // older corpora have none
    const absl::StatusOr<std::string> bytes = scenarios::ReadFile(
        from + name, name == kPackOfCause ? scenarios::kMostPackBytes : scenarios::kMostSeedFileBytes);
    if (!bytes.ok()) return bytes.status();
    if (const absl::Status written = scenarios::WriteFile(to + name, *bytes); !written.ok()) return written;
  }
  if (const absl::Status linked = PointLatestAt(finding.cause); !linked.ok()) return linked;
  return See(finding.cause, SeenLine(finding));
}

absl::Status Corpus::SeeAgain(const ShrunkViolation& finding) const {
  const Lock lock(Path(".lock"));
  return See(finding.cause, SeenLine(finding));
}

std::string CauseOf(const std::string& protocol, const std::string& monitor, const scenarios::SeedFile& smallest,
                    const std::string& last) {
  // The fingerprint covers the kinds of faults, the fault points, whether any request is needed, and the last event.
  std::set<std::string> kinds;
  for (const auto& window : smallest.windows()) kinds.insert(window.kind() + scenarios::FaultPointOf(window));
  std::string cause = protocol + "\n" + monitor + "\n";
  for (const std::string& kind : kinds) cause += kind + "\n";
  if (smallest.requests().request_size() > 0 || smallest.input_size() > 0) cause += "asked\n";
  // `last` has the words of 2879d015 (CauseWordsOf). The first release had others, and its corpora keep their folders.
  cause += absl::StrReplaceAll(last, {{"times out", "gives up waiting"},
                                      {"continues", "goes on"},
                                      {"receives a shutdown signal", "is told to stop"},
                                      {"SuspectReply", "Opinion"}});
  cause += "\n";
  if (std::string symptom = SymptomOf(smallest); !symptom.empty()) cause = std::move(symptom);
  constexpr std::size_t kDigits = 8;
  return monitor + "-" + core::ToHex(core::FingerprintOf(cause)).substr(0, kDigits);
}

}  // namespace tools
