// Disk: which changes are durable.
//
// Metadata goes through a journal. Data bypasses it, and stays in the page cache until a sync or the write-back. Where
// versions of a file system differ, its model keeps the data: a loss that cannot happen would accuse a correct program.
// The functions record nothing for inodes of other stores. Each model adds to the losses of the one before:
//
// * `ordered`: metadata becomes durable in order, and after the data that it refers to. Any sync covers a whole file.
// * `ext4`, with its default options: a size may be durable before its data, and a sync may cover only a range.
// * `xfs`: a rename does not start a write-back, and the sync of an unchanged folder commits nothing.
// * `posix`: only the sync of a folder saves the names in it, and folders are independent of one another.
//
// tests/programs/kernel/power_cuts.txt compares them with the real file systems. The sources are:
//
// * fsync(2), msync(2) and sync_file_range(2). Linux's fs/xfs/xfs_file.c.
// * ext4(5): data=ordered, delalloc, auto_da_alloc and commit=5. Linux's fs/ext4/fsync.c.
// * Pillai et al., "All File Systems Are Not Created Equal", OSDI 2014.
// * Bornholt et al., "Specifying and Checking File System Crash-Consistency Models", ASPLOS 2016.
// * Rebello et al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020.
#pragma once

#include <functional>
#include <initializer_list>
#include <map>
#include <string>
#include <vector>

#include "sim/programs/files/inode.h"
#include "sim/programs/machine.h"

namespace sim::programs::files {

inline constexpr Duration kCommitAfter = std::chrono::seconds(5);
inline constexpr Duration kWriteBackAfter = std::chrono::seconds(30);  // vm.dirty_expire_centisecs

enum class SyncScope : std::uint8_t { kData, kFile, kDisk };  // fdatasync, fsync, sync

struct Naming {
  InodeRef folder;
  std::string name;
  InodeRef inode;  // null: the name is free
};

class Disk {
 public:
  explicit Disk(Context& context) : context_(context) {}

  // Makes one atomic directory operation. `verb` is for the report: "rename".
  void SetNames(const char* verb, std::initializer_list<Naming> names);
  void SetMode(Inode& inode, mode_t mode);
  void SetAttributes(Inode& inode, Attributes attributes);
  // Notes a change of the inode's times, which a power failure never takes back.
  void Touch(Inode& inode);
  // Call this before the change is made in the page cache.
  void Record(Inode& inode, Change change);
  // The file's data so far in that range reaches the disk before any later metadata, and with any later sync.
  void Flush(Inode& inode, Range range = {});
  // The file replaces another, or its own old contents.
  void NoteReplacement(Inode& inode);
  // Makes all metadata durable, which frees the space of removed files.
  void CommitAll() { Commit(sequence_); }

  // The sync takes effect in the first Advance after its latency.
  void BeginSync(Inode& inode, SyncScope scope, Range range, SyncFate fate);
  // At once, and without a fault.
  void SyncAll() { Finish({nullptr, sequence_, true, context_.now}); }
  // Likewise, but only the changes by an operator's commands, and the earlier ones that these depend on.
  void SyncChangesOfTasks();
  // Commits the operations on entries with one of these names, so that no power failure undoes them.
  void CommitNames(const std::vector<std::string>& names);
  // Returns the time of the next background work.
  Duration Advance();
  // Afterwards, folders and page cache agree with the disk.
  PowerLoss FailPower(Unsynced unsynced);

  // The time for a file's stamps. Linux reads a clock that advances only at its ticks (current_time).
  [[nodiscard]] Duration Stamp() const;

 private:
  struct Operation {
    enum class Kind : std::uint8_t { kNames, kMode, kAttributes, kExtents, kFlush };
    Kind kind;
    const char* verb;
    InodeRef inode{};
    std::vector<Naming> names_before{};
    mode_t mode_before = 0;
    std::uint64_t sequence = 0;
    Range range{};  // of a flush
    Attributes attributes_before{};
    bool is_of_task = false;

    // The inodes whose earlier operations it depends on.
    [[nodiscard]] std::vector<const Inode*> Subjects() const;
  };
  struct WriteBack {
    std::weak_ptr<Inode> inode;
    Duration done_at;
  };
  struct Sync {
    InodeRef inode;  // null: all files
    std::uint64_t covers;
    bool commits;
    Duration done_at;
    Range range{};
  };

  [[nodiscard]] DiskModel model() const { return context_.settings.file_system; }
  [[nodiscard]] Range Covered(Range range) const { return model() == DiskModel::kOrdered ? Range{} : range; }
  void Journal(Operation operation);
  void AddPending(Inode& inode, Change change);
  void RewriteFailedPages(Inode& inode, Range range);
  void Commit(std::uint64_t up_to);
  // These two are for the model `posix`. The first commits the operations at these places, and the second those of an
  // inode with all that they depend on.
  void CommitOnly(const std::vector<bool>& chosen);
  void CommitOperationsOf(const Inode& inode, std::uint64_t up_to);
  void CommitWhere(const std::function<bool(const Operation&)>& is_wanted);
  // Returns whether the data needs new metadata to be found.
  bool WriteData(Inode& inode, std::uint64_t up_to, Range range = {}) const;
  void Finish(const Sync& sync);
  // The sequence number of the last Flush whose data is not yet durable, or 0.
  [[nodiscard]] std::uint64_t LastFlush(std::uint64_t up_to) const;
  // In the order of their numbers. It forgets files that are clean or gone.
  std::vector<InodeRef> DirtyFiles();
  void DrawOvertakingOperations();
  void UndoJournal(PowerLoss& loss);

  Context& context_;
  std::uint64_t sequence_ = 0;
  std::uint64_t committed_ = 0;
  std::vector<Operation> journal_;                       // not yet committed
  std::map<std::uint64_t, std::weak_ptr<Inode>> dirty_;  // the cache may differ from the disk
  std::vector<Sync> syncs_;
  std::vector<WriteBack> write_backs_;
  Duration commit_at_ = kNever;
  Duration next_work_ = kNever;
};

}  // namespace sim::programs::files
