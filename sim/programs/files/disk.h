// Disk: which changes are durable, as on ext4 with its default options.
//
// Metadata goes through one journal, so directory operations and truncations become durable in order. Data bypasses
// the journal, and stays in the page cache until a sync or the write-back. Where versions of ext4 differ, the model
// keeps the data: a loss that cannot happen would accuse a correct program. The functions record nothing for inodes of
// other stores. The sources are:
//
// * ext4(5): data=ordered, delalloc, auto_da_alloc and commit=5. Linux's fs/ext4/fsync.c.
// * Pillai et al., "All File Systems Are Not Created Equal", OSDI 2014.
// * Bornholt et al., "Specifying and Checking File System Crash-Consistency Models", ASPLOS 2016.
// * Rebello et al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020.
#pragma once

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
  // Notes a change of the inode's times or attributes, which a power failure never takes back.
  void Touch(Inode& inode);
  // Call this before the change is made in the page cache.
  void Record(Inode& inode, Change change);
  // The file's data so far reaches the disk before any later metadata, and with any later sync.
  void Flush(Inode& inode);
  // Makes all metadata durable, which frees the space of removed files.
  void CommitAll() { Commit(sequence_); }

  // The sync takes effect in the first Advance after its latency.
  void BeginSync(Inode& inode, SyncScope scope, SyncFate fate);
  // Returns the time of the next background work.
  Duration Advance();
  // Afterwards, folders and page cache agree with the disk.
  PowerLoss FailPower(Unsynced unsynced);

 private:
  struct Operation {
    enum class Kind : std::uint8_t { kNames, kMode, kExtents, kFlush };
    Kind kind;
    const char* verb;
    InodeRef inode{};
    std::vector<Naming> names_before{};
    mode_t mode_before = 0;
    std::uint64_t sequence = 0;
  };
  struct Sync {
    InodeRef inode;  // null: all files
    std::uint64_t covers;
    bool commits;
    Duration done_at;
  };

  void Journal(Operation operation);
  void AddPending(Inode& inode, Change change);
  void RewriteFailedPages(Inode& inode, Range range);
  void Commit(std::uint64_t up_to);
  // Returns whether the data needs new metadata to be found.
  bool WriteData(Inode& inode, std::uint64_t up_to) const;
  void Finish(const Sync& sync);
  // The sequence number of the last Flush whose data is not yet durable, or 0.
  [[nodiscard]] std::uint64_t LastFlush(std::uint64_t up_to) const;
  // In the order of their numbers. It forgets files that are clean or gone.
  std::vector<InodeRef> DirtyFiles();
  void UndoJournal(PowerLoss& loss);

  Context& context_;
  std::uint64_t sequence_ = 0;
  std::uint64_t committed_ = 0;
  std::vector<Operation> journal_;                       // not yet committed
  std::map<std::uint64_t, std::weak_ptr<Inode>> dirty_;  // the cache may differ from the disk
  std::vector<Sync> syncs_;
  Duration commit_at_ = kNever;
  Duration next_work_ = kNever;
};

}  // namespace sim::programs::files
