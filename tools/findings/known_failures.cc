#include "tools/findings/known_failures.h"

#include <filesystem>
#include <system_error>

#include "scenarios/format/file.h"
#include "scenarios/format/seed_file.h"
#include "scenarios/format/text.h"
#include "tools/findings/stored_signature.h"

namespace tools {

// The files are only parsed, since this machine may lack their programs.
void AddFailuresOfCorpus(const std::string& file, Rate& rate) {
  namespace fs = std::filesystem;
  std::error_code error;
  const fs::path cause = fs::canonical(file, error).parent_path();
  if (error || cause.parent_path().filename() != "violations") return;
  for (fs::recursive_directory_iterator entry(cause.parent_path(), error), end; !error && entry != end;
       entry.increment(error)) {
    const fs::path& path = entry->path();
    if (path.extension() != ".seed" || path.parent_path() == cause) continue;
    const absl::StatusOr<std::string> text = scenarios::ReadTextFile(path.string(), scenarios::kMostSeedFileBytes);
    scenarios::SeedFile other;
    scenarios::Locations where;
    if (!text.ok() || !scenarios::ParseText(*text, path.string(), other, where).ok()) continue;
    const Failure failure = RecordedFailureOf(other.expected());
    if (!failure.invariant.empty() && !IsAmongOthers(rate, failure)) rate.add_others(failure.Key());
  }
}

}  // namespace tools
