// The name space of a machine that has just got power. Each layer lies over the earlier ones:
//
// 1. the root, read-only;
// 2. generated files, and empty folders in memory;
// 3. the scenario's folder, and the real files that the command needs but layer 2 has hidden;
// 4. the volumes of the disk. A file of the plan that lies in no volume is mounted alone, as a container would have it.
#include <system_error>

#include "sim/programs/files/overlay.h"
#include "sim/programs/files/walk.h"

namespace sim::programs::files {
namespace {

constexpr mode_t kFolderMode = S_IFDIR | 0755;

std::string FolderOf(const std::string& path) { return path.substr(0, path.rfind('/')); }

[[noreturn]] void CannotInstall(std::string_view path, int error) {
  throw CannotRun("cannot make " + std::string(path) + " on the node: " + std::generic_category().message(error));
}

InodeRef InstallAt(State& state, const Place& place, Store store, mode_t mode) {
  const bool writable = store == Store::kDisk || store == Store::kMemory;
  InodeRef inode = writable ? state.MakeInode(store, mode) : MakeReadOnly(store, mode, *place.folder, place.name);
  inode->accessed = inode->modified = inode->changed = kInstalledAt;
  place.folder->SetEntry(place.name, inode);
  if (store == Store::kDisk && place.folder->store != Store::kDisk) state.volumes[inode->Path()] = inode;
  return inode;
}

// Makes the folders above the path.
Place Prepare(State& state, std::string_view path) {
  Place place{.inode = state.root};
  const std::vector<std::string> names = Split(path, "/");
  for (const std::string& name : names) {
    if (!place.inode) place.inode = InstallAt(state, place, place.folder->store, kFolderMode);
    place = Walk(state, nullptr, place.inode, name, &name == &names.back() ? LastLink::kKeep : LastLink::kFollow);
    if (place.error != 0) CannotInstall(path, place.error);
  }
  if (!place.has_plain_name()) CannotInstall(path, EINVAL);
  return place;
}

bool IsHidden(std::string_view path) {
  for (const std::string_view folder : kMemoryFolders) {
    if (LiesIn(path, folder) && path != folder) return true;
  }
  return false;
}

// A script needs the files beside it, and a program in PREFIX/bin needs PREFIX/lib.
std::string WithSurroundings(Host& host, std::string path) {
  if (!host.IsFolder(path) && IsHidden(FolderOf(path))) path = FolderOf(path);
  if ((path.ends_with("/bin") || path.ends_with("/sbin")) && IsHidden(FolderOf(path))) path = FolderOf(path);
  return path;
}

void AddHiddenPaths(Host& host, std::string_view word, std::set<std::string>& paths) {
  std::vector<std::string> parts = Split(word, " \t\n=:,;'\"*@<>()");  // it may be a script
  for (std::string& with_spaces : Split(word, "=:")) parts.push_back(std::move(with_spaces));
  for (const std::string& part : parts) {
    if (LiesIn(part, kScenarioFolder) || LiesIn(part, "/proc") || (LiesIn(part, "/dev") && !IsHidden(part))) continue;
    const std::string real = part.starts_with('/') ? host.Resolve(part) : "";
    if (real.empty()) continue;
    std::string named;
    for (const std::string& name : Split(part, "/")) {
      if (name == "..") break;
      if (name != ".") named += "/" + name;
    }
    if (IsHidden(named)) paths.insert(WithSurroundings(host, named));
    if (IsHidden(real)) paths.insert(WithSurroundings(host, real));
  }
}

void ShowNamedFiles(State& state) {
  std::set<std::string> paths;  // a folder comes before its contents
  for (const std::string& word : state.plan.command) AddHiddenPaths(state.host, word, paths);
  for (const std::string& word : state.plan.environment) AddHiddenPaths(state.host, word, paths);
  std::vector<std::string_view> shown;
  for (const std::string& path : paths) {
    if (std::any_of(shown.begin(), shown.end(), [&](std::string_view folder) { return LiesIn(path, folder); }))
      continue;
    const Place place = Prepare(state, path);
    if (const std::string real = state.host.Resolve(path); !real.empty())
      state.host.Show(*place.folder, place.name, real);
    shown.emplace_back(path);
  }
}

void ShowScenario(State& state) {
  if (state.plan.scenario_folder.empty()) return;
  FindRealFile(state, *state.root, std::string(kScenarioFolder.substr(1)));
}

// A later image may have more of them. The folders in memory are writable already.
void AddVolumesOfImage(State& state) {
  for (const std::string& path : state.plan.root->settings.volumes) {
    const Place place = Prepare(state, path);
    if (!place.inode || place.inode->store == Store::kHost) InstallAt(state, place, Store::kDisk, kFolderMode);
  }
}

void MakeDisk(State& state) {
  std::set<std::string> folders(state.plan.volumes.begin(), state.plan.volumes.end());
  folders.emplace(kNodeFolder);
  try {
    for (const std::string& path : folders) Install(state, path, Store::kDisk, kFolderMode);
    for (const auto& [name, bytes] : state.plan.files) InstallPlannedFile(state, name, bytes);
  } catch (const Errno& error) {
    CannotInstall("the scenario's files", error.number);
  }
}

}  // namespace

void InstallPlannedFile(State& state, const std::string& name, const std::string& bytes) {
  const Place place = Prepare(state, name.starts_with('/') ? name : std::string(kNodeFolder) + "/" + name);
  if (place.inode && place.inode->is_folder()) CannotInstall(name, EISDIR);
  const bool executable = bytes.starts_with("#!") || bytes.starts_with(kElfMagic);
  const InodeRef file = InstallAt(state, place, Store::kDisk, S_IFREG | (executable ? 0755 : 0644));
  file->cache.Apply(Change::Write(0, bytes));
  file->stored.pages = file->cache;
  file->Charge();
}

Inode& Install(State& state, std::string_view path, Store store, mode_t mode) {
  return *InstallAt(state, Prepare(state, path), store, mode);
}

void Boot(State& state) {
  state.boot_id.clear();
  state.root = std::make_shared<Inode>(Store::kHost, kFolderMode, std::uint64_t{1}, nullptr);
  state.root->host_path = "/";
  state.root->installed = true;
  state.root->links = 1;
  InstallSystemFiles(state);
  for (const std::string_view path : kMemoryFolders) Install(state, path, Store::kMemory, S_IFDIR | S_ISVTX | 0777);
  // It is no device, since SDKs truncate it and change its mode.
  Install(state, kAssertionsFile, Store::kMemory, S_IFREG | 0644).takes_assertions = true;
  ShowScenario(state);
  ShowNamedFiles(state);
  for (const auto& [path, volume] : state.volumes) {
    const Place place = Prepare(state, path);
    --volume->links;  // its entry in the old name space
    place.folder->SetEntry(place.name, volume);
  }
  if (state.volumes.empty()) MakeDisk(state);
  if (state.plan.root) AddVolumesOfImage(state);
  // A volume may have hidden the file, and a failed assertion would then go unheard.
  const InodeRef assertions = Walk(state, nullptr, state.root, kAssertionsFile, LastLink::kFollow).inode;
  if (assertions || state.context.settings.quirks.volumes_hide_assertions) return;
  Install(state, kAssertionsFolder, Store::kMemory, kFolderMode);
  Install(state, kAssertionsFile, Store::kMemory, S_IFREG | 0644).takes_assertions = true;
}

}  // namespace sim::programs::files

void sim::programs::FileSystem::ShowNamedFiles() { files::ShowNamedFiles(*state_); }
