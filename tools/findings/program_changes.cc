#include "tools/findings/program_changes.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>

#include "absl/strings/match.h"
#include "scenarios/format/programs/roots/pack.h"
#include "sim/programs/machine.h"
#include "tools/findings/input_changes.h"

namespace tools {
namespace program_changes {
namespace {

using faultline::scenarios::LoadedFile;

constexpr std::array kSystemFolders{"/lib/", "/lib64/", "/usr/lib/", "/usr/lib64/"};
constexpr std::array kFoldersOfRuntimes{"/lib/python", "/lib64/python", "/etc/python",   "/lib/jvm/",
                                        "/share/perl", "/lib/ruby/",    "/share/nodejs/"};
// These are surroundings wherever they are installed. A name ends before its version or extension.
constexpr const char* kCommonNames =
    " awk basename bash busybox cat chmod cp curl cut dash date dd dirname env expr find gawk grep head hostname id"
    " java ld-linux-x libc libgcc_s libm libpython libstdc++ ln locale ls mawk mkdir mktemp mv node od perl python"
    " readlink rm ruby sed seq sh sleep sort stat sync tail tee timeout touch tr uname wc xargs ";

bool IsBesideScenario(const std::string& path) {
  return path.starts_with(std::string(sim::programs::kScenarioFolder) + "/");
}

bool IsOfProgram(const LoadedFile& file, const scenarios::Platform& platform) {
  const std::string& path = file.path();
  if (IsBesideScenario(path) || (!platform.checkout().empty() && path.starts_with(platform.checkout() + "/")))
    return true;
  const std::string name = std::filesystem::path(path).filename();
  const bool is_library = name.ends_with(".so") || absl::StrContains(name, ".so.");
  if (is_library && std::ranges::any_of(kSystemFolders, [&](const char* folder) { return path.starts_with(folder); }))
    return false;
  if (absl::StrContains(path, "/site-packages/")) return true;  // pip installs the user's own code there
  if (std::ranges::any_of(kFoldersOfRuntimes, [&](const char* folder) { return absl::StrContains(path, folder); }))
    return false;
  const bool is_installed = is_library || path.ends_with("bin/" + name);
  return !is_installed ||
         !absl::StrContains(kCommonNames, " " + name.substr(0, name.find_first_of(".0123456789")) + " ");
}

std::string RealPathOf(const std::string& path, const scenarios::Platform& platform) {
  return IsBesideScenario(path) ? platform.scenario_folder() + path.substr(sim::programs::kScenarioFolder.size())
                                : path;
}

// The files of the programs whose contents `other` has not loaded under any path.
std::vector<LoadedFile> OnlyIn(const scenarios::Platform& platform, const scenarios::Platform& other) {
  std::vector<LoadedFile> files;
  for (const LoadedFile& file : platform.files()) {
    if (IsOfProgram(file, platform) && std::ranges::count(other.files(), file.hash(), &LoadedFile::hash) == 0)
      files.push_back(file);
  }
  return files;
}

}  // namespace
}  // namespace program_changes

std::vector<std::string> ProgramPaths(const scenarios::Platform& platform) {
  std::vector<std::string> paths;
  for (const auto& file : program_changes::OnlyIn(platform, {}))
    paths.push_back(scenarios::PathInRoot(file.root(), program_changes::RealPathOf(file.path(), platform)));
  std::ranges::sort(paths);
  return paths;
}

bool ProgramsAreUnchanged(const scenarios::Platform& recorded, const scenarios::Platform& now) {
  // Only the user changes a file of a pack, so each one counts.
  if (!now.pack().empty()) return recorded.configuration() == now.configuration() && !ReadsOtherContents(recorded, now);
  if (recorded.files().empty() || FindsAnAbsentFile(recorded, now)) return false;
  // Up to 0.2.0, seed files recorded only code. If all of that is equal, a change of the configuration is the likely
  // reason for another run.
  if (recorded.configuration().empty() ? scenarios::PlatformDifference(recorded, now).empty()
                                       : recorded.configuration() != now.configuration())
    return false;
  // A run that takes another course may load more files, or fewer. If it does both, one may have replaced another.
  const auto gone = program_changes::OnlyIn(recorded, now);
  const auto added = program_changes::OnlyIn(now, recorded);
  // A fix may also be a new file of settings.
  if (gone.empty()) {
    return recorded.configuration().empty() ||
           std::ranges::none_of(added, program_changes::IsBesideScenario, &program_changes::LoadedFile::path);
  }
  return added.empty() && std::ranges::all_of(gone, [&](const auto& file) {
           return !file.root().empty() ||
                  scenarios::HashOfFile(program_changes::RealPathOf(file.path(), now)) == file.hash();
         });
}

}  // namespace tools
