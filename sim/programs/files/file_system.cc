#include "sim/programs/files/file_system.h"

#include <unistd.h>

#include "sim/programs/files/open_file.h"
#include "sim/programs/files/walk.h"
#include "sim/programs/kernel/kernel.h"

namespace sim::programs {

files::State& files::StateOf(Call& call) { return call.kernel.files.state(); }

files::InodeRef FileSystem::State::MakeInode(files::Store store, mode_t mode) {
  files::Usage& usage = store == files::Store::kDisk ? disk_usage : memory_usage;
  if (usage.own_inodes() == files::kMostInodes) disk.CommitAll();
  if (usage.own_inodes() == files::kMostInodes) throw Errno{ENOSPC};
  auto inode = std::make_shared<files::Inode>(store, mode, ++last_inode, &usage);
  inode->accessed = inode->modified = inode->changed = disk.Stamp();
  inode->tracks_links = !context.settings.quirks.forgets_hard_links && !inode->is_folder();
  return inode;
}

void FileSystem::State::CountOperation(const files::Inode& inode) {
  if (inode.store == files::Store::kDisk && !context.power_fails) context.power_fails = context.hardware.PowerFails();
}

void FileSystem::State::Report(const files::Inode& inode, const FileAction& action) {
  if (inode.store == files::Store::kDisk && !context.power_fails) context.hardware.Observe(action);
  CountOperation(inode);
}

FileSystem::FileSystem(Context& context, const MachinePlan& plan) : state_(std::make_unique<State>(context, plan)) {
  files::Boot(*state_);
}

FileSystem::~FileSystem() = default;

Duration FileSystem::Advance() {
  if (state_->context.power_fails) return kNever;
  const Duration next_collection = state_->cache.Advance();
  return std::min(next_collection, state_->disk.Advance());
}

PowerLoss FileSystem::FailPower(Unsynced unsynced) {
  state_->disk.Advance();
  state_->cache.KeepMirrors({});
  PowerLoss loss = state_->disk.FailPower(unsynced);
  files::Boot(*state_);
  return loss;
}

void FileSystem::Wipe() {
  state_->volumes.clear();
  files::Boot(*state_);
}

void FileSystem::SyncAll() {
  state_->cache.CollectAll();
  state_->disk.SyncAll();
}

void FileSystem::Update(const std::map<std::string, std::string>& files) {
  state_->cache.CollectStoresOfTasks();
  state_->disk.SyncChangesOfTasks();
  for (const auto& [name, bytes] : files) {
    const auto old = state_->plan.files.find(name);
    if (old != state_->plan.files.end() && old->second == bytes) continue;
    state_->disk.CommitNames(files::Split(name, "/"));
    files::InstallPlannedFile(*state_, name, bytes);
  }
}

void FileSystem::AllowStores(Call& call, Address begin, Address end) {
  for (const Mapping& mapping : call.thread.cpu->Mappings()) {
    if (mapping.end <= begin || mapping.begin >= end || !mapping.permissions.ends_with('s')) continue;
    if (const files::InodeRef file = state_->cache.FileOf(mapping)) state_->cache.Mirror(*file, true);
  }
}

const Inputs& FileSystem::inputs() const { return state_->host.inputs(); }

void FileSystem::ChangeRoot() { files::Boot(*state_); }

FileRef FileSystem::OpenFolder(const std::string& path) {
  const files::Place place = files::Walk(*state_, nullptr, state_->root, path + "/", files::LastLink::kFollow);
  if (place.Missing() != 0) throw CannotRun("cannot start in " + path + ", which is no folder");
  return std::make_shared<files::OpenFile>(*state_, place.inode, O_PATH);
}

FileRef FileSystem::OpenNodeFolder() {
  return std::make_shared<files::OpenFile>(*state_, state_->volumes.at(std::string(kNodeFolder)), O_PATH);
}

FileRef FileSystem::OpenMemory(std::uint64_t size) {
  const files::InodeRef inode = state_->MakeInode(files::Store::kMemory, S_IFREG | 0600);
  state_->cache.Apply(*inode, files::Change::Resize(size));
  return std::make_shared<files::OpenFile>(*state_, inode, O_RDWR);
}

FileRef FileSystem::OpenExecutable(Call& call, int folder, std::string_view path, int flags) {
  const files::InodeRef inode = files::Find(call, folder, path, flags).Get();
  if (inode->is_link()) throw Errno{ELOOP};
  if (!inode->is_regular() || inode->Denies(X_OK) != 0) throw Errno{EACCES};
  if (!inode->host_path.empty()) {
    state_->host.NoteOpened(*inode);
    if (!state_->host.MayRead(*inode)) throw Errno{EACCES};
    state_->host.NoteExecuted(*inode);
  } else {
    state_->context.hardware.OnExecuted([&] { return inode->cache.Read({0, inode->size()}); });
  }
  return std::make_shared<files::OpenFile>(*state_, inode, O_RDONLY);
}

Result FileSystem::MakeSocket(Call& call, std::string_view path) {
  try {
    const files::Place place = files::Walk(call, AT_FDCWD, path, files::LastLink::kKeep);
    return static_cast<Result>(files::Create(call, place, S_IFSOCK | 0777)->number);
  } catch (const Errno& error) {
    return error.number == EEXIST ? -EADDRINUSE : -error.number;
  }
}

Result FileSystem::FindSocket(Call& call, std::string_view path) {
  const files::Place place = files::Find(call, AT_FDCWD, path, 0);
  if (const int error = place.Missing()) return -error;
  if (place.other || !S_ISSOCK(place.inode->mode)) return -ECONNREFUSED;
  if (const int error = place.inode->Denies(W_OK)) return -error;
  return static_cast<Result>(place.inode->number);
}

void AddFileCalls(CallTable& table) {
  files::AddOpenCalls(table);
  files::AddNameCalls(table);
  files::AddStatusCalls(table);
  files::AddAttributeCalls(table);
  files::AddDataCalls(table);
  files::AddSyncCalls(table);
  files::AddAsyncCalls(table);
  files::AddInotifyCalls(table);
}

}  // namespace sim::programs
