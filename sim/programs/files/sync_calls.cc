// The calls that wait for the disk. Other threads run meanwhile, and a sync does not cover their writes.
#include <sys/mman.h>

#include "sim/programs/files/open_file.h"
#include "sim/programs/files/walk.h"
#include "sim/programs/kernel/process.h"

namespace sim::programs::files {
namespace {

struct FileRange {
  InodeRef inode;
  Range range{};
};

struct SyncWait {
  std::vector<FileRange> files;
  Duration done_at = kNever;
  bool fails = false;
};

void StartSync(Call& call, std::vector<FileRange> files, SyncScope scope) {
  State& state = StateOf(call);
  const auto wait = std::make_shared<SyncWait>(SyncWait{std::move(files)});
  call.state = wait;
  const Inode& first = *wait->files.front().inode;
  state.Report(first, {Action::kSyncBegan, first.Path()});
  if (call.context.power_fails) return;
  const SyncFate fate = call.context.hardware.BeginSync();
  if (scope == SyncScope::kDisk) state.cache.CollectAll();
  for (const auto& [inode, range] : wait->files) {
    state.cache.Collect(*inode);
    state.disk.BeginSync(*inode, scope, range, fate);
  }
  wait->done_at = call.context.now + fate.latency;
  wait->fails = fate.kind == SyncFate::Kind::kFails;
}

Result AwaitSync(Call& call) {
  const SyncWait& wait = *static_cast<SyncWait*>(call.state.get());
  if (call.context.now < wait.done_at) {
    call.WatchAnyChange();
    return call.Block(OnSignal::kKeepWaiting);
  }
  StateOf(call).disk.Advance();
  if (!wait.fails) call.context.hardware.Observe({Action::kSynced, wait.files.front().inode->Path()});
  StateOf(call).CountOperation(*wait.files.front().inode);
  return wait.fails ? -EIO : 0;
}

Result SyncDisk(Call& call) {
  if (!call.state) StartSync(call, {{StateOf(call).volumes.begin()->second}}, SyncScope::kDisk);
  return AwaitSync(call);
}

Result SyncFileSystem(Call& call) {
  const Place place = PlaceOfDescriptor(call);
  return !place.other && place.Get()->store == Store::kDisk ? SyncDisk(call) : 0;
}

// The files of the disk that are mapped shared in that range.
std::vector<FileRange> MappedFiles(Call& call, Range range) {
  std::vector<FileRange> files;
  std::uint64_t mapped = 0;
  for (const Mapping& mapping : call.thread.cpu->Mappings()) {
    const Range part = range.Within({mapping.begin, mapping.end});
    mapped += part.size();
    if (part.empty() || !mapping.permissions.ends_with('s')) continue;
    InodeRef inode = StateOf(call).cache.FileOf(mapping);
    const std::uint64_t offset = mapping.offset + part.begin - mapping.begin;
    if (inode && inode->store == Store::kDisk) files.push_back({std::move(inode), {offset, offset + part.size()}});
  }
  if (mapped < range.size()) throw Errno{ENOMEM};
  return files;
}

// MS_ASYNC does nothing, as msync(2) says.
Result SyncMappings(Call& call) {
  if (call.state) return AwaitSync(call);
  const int mode = call.Int(2) & ~MS_INVALIDATE;
  if (call[0] % kPageBytes != 0 || (mode != 0 && mode != MS_SYNC && mode != MS_ASYNC)) return -EINVAL;
  if (call[0] + call[1] < call[0]) return -ENOMEM;
  std::vector<FileRange> files = MappedFiles(call, {call[0], call[0] + call[1]});
  if (mode != MS_SYNC || files.empty()) return 0;
  StartSync(call, std::move(files), SyncScope::kData);
  return AwaitSync(call);
}

// sync_file_range(2) writes no metadata and does not flush the drive's cache. The next commit does both.
Result StartWriteBack(Call& call) {
  constexpr int kKnown = SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
  const OpenFile& file = OpenFileAt(call, 0, ESPIPE);
  if ((call.Int(3) & ~kKnown) != 0 || (call[1] | call[2] | (call[1] + call[2])) > INT64_MAX) return -EINVAL;
  if ((call.Int(3) & SYNC_FILE_RANGE_WRITE) == 0) return 0;
  file.state.cache.Collect(*file.inode);
  file.state.disk.Flush(*file.inode, Range{call[1], call[2] == 0 ? kMostFileBytes : call[1] + call[2]}.Within({}));
  return 0;
}

}  // namespace

Result SyncFile(Call& call, OpenFile& file, SyncScope scope, Range range) {
  if (file.inode->store != Store::kDisk) return file.inode->store == Store::kGenerated ? -EINVAL : 0;
  if (!call.state) StartSync(call, {{file.inode, range}}, scope);
  const Result result = AwaitSync(call);
  if (result == kBlocks) return result;
  // fsync(2), EIO: each descriptor that was open at the time hears of a failed write-back, once.
  Stored& stored = file.inode->stored;
  stored.errors_reported = stored.errors;
  return std::exchange(file.errors_seen, stored.errors) == stored.errors ? result : -EIO;
}

void AddSyncCalls(CallTable& table) {
  table[SYS_fsync] = [](Call& call) { return SyncFile(call, OpenFileAt(call, 0, EINVAL), SyncScope::kFile); };
  table[SYS_fdatasync] = [](Call& call) { return SyncFile(call, OpenFileAt(call, 0, EINVAL), SyncScope::kData); };
  table[SYS_sync] = [](Call& call) { return SyncDisk(call) == kBlocks ? kBlocks : 0; };
  table[SYS_syncfs] = SyncFileSystem;
  table[SYS_msync] = SyncMappings;
  table[SYS_sync_file_range] = StartWriteBack;
}

}  // namespace sim::programs::files
