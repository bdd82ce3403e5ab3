#include "sim/programs/files/disk.h"

namespace sim::programs::files {
namespace {

// Linux, too, starts early when the journal or the dirty pages grow large.
constexpr std::size_t kMostOperations = 16'384;
constexpr std::uint64_t kMostDirtyBytes = std::uint64_t{64} << 20;

std::uint64_t CostOf(const Change& change) {
  return sizeof change + (change.kind == Change::Kind::kWrite ? change.range.size() : 0);
}

// Rebello et al.: ext4 marks the pages clean and keeps their new contents in memory, so a second sync writes nothing.
// The size still reaches the disk.
void FailWrites(Stored& stored) {
  for (Change& change : stored.pending) {
    if (change.sequence <= stored.syncing || change.bytes.empty()) continue;
    for (std::uint64_t page = change.range.first_page(); page < change.range.end_page(); ++page) {
      stored.failed_pages.insert(page);
    }
    change.bytes.clear();
  }
}

}  // namespace

void Disk::SetNames(const char* verb, std::initializer_list<Naming> names) {
  Operation operation{Operation::Kind::kNames, verb};
  for (const auto& [folder, name, inode] : names) {
    const bool is_new = inode && inode->parent.expired();
    const InodeRef before = folder->SetEntry(name, inode);
    folder->modified = context_.wall();
    for (Inode* touched : {folder.get(), before.get(), inode.get()}) {
      if (touched != nullptr) Touch(*touched);
    }
    if (is_new) inode->stored.created = sequence_;
    operation.names_before.push_back({folder, name, before});
  }
  if (names.begin()->folder->store == Store::kDisk) Journal(std::move(operation));
}

void Disk::SetMode(Inode& inode, mode_t mode) {
  Touch(inode);
  const mode_t before = std::exchange(inode.mode, mode);
  if (inode.store == Store::kDisk) Journal({Operation::Kind::kMode, "new mode", inode.shared_from_this(), {}, before});
}

void Disk::Touch(Inode& inode) {
  inode.changed = context_.wall();
  inode.stored.touched = ++sequence_;
}

void Disk::Record(Inode& inode, Change change) {
  inode.modified = context_.wall();
  Touch(inode);
  if (inode.store != Store::kDisk) return;
  if (inode.usage->dirty_bytes > kMostDirtyBytes) Finish({nullptr, sequence_, true, context_.now});
  if (change.kind == Change::Kind::kWrite) {
    RewriteFailedPages(inode, change.range);
    ++sequence_;
  } else {
    const bool resizes = change.kind == Change::Kind::kResize;
    if (resizes && change.range.end == 0) inode.stored.flush_at_close = true;  // auto_da_alloc
    // __ext4_block_zero_page_range orders the new last block before the commit. The model saves the whole file.
    if (resizes && change.range.end < inode.cache.size() && change.range.end % kPageBytes != 0) Flush(inode);
    Journal({Operation::Kind::kExtents, resizes ? "new size" : "fallocate", inode.shared_from_this()});
  }
  AddPending(inode, std::move(change));
}

void Disk::Flush(Inode& inode) {
  if (!inode.stored.pending.empty()) Journal({Operation::Kind::kFlush, "", inode.shared_from_this()});
}

// ext4_sync_file commits the whole running transaction if that holds a change of the inode; for fdatasync, only a
// change that is needed to find the data. So the sync of a new file also saves its name, and all earlier directory
// operations.
void Disk::BeginSync(Inode& inode, SyncScope scope, SyncFate fate) {
  Sync sync{scope == SyncScope::kDisk ? nullptr : inode.shared_from_this(), 0, false, context_.now + fate.latency};
  if (fate.kind == SyncFate::Kind::kDone) {
    const std::uint64_t needed = scope == SyncScope::kData ? inode.stored.created : inode.stored.touched;
    sync.covers = sequence_;
    sync.commits = !sync.inode || inode.is_folder() || needed > committed_;
  }
  for (const InodeRef& file : sync.inode ? std::vector{sync.inode} : DirtyFiles()) {
    file->stored.syncing = std::max(file->stored.syncing, sync.covers);
    if (fate.kind != SyncFate::Kind::kFails) continue;
    FailWrites(file->stored);
    ++file->stored.errors;
  }
  next_work_ = std::min(next_work_, sync.done_at);
  syncs_.push_back(std::move(sync));
}

Duration Disk::Advance() {
  if (context_.now < next_work_) return next_work_;
  next_work_ = kNever;
  const auto is_due = [this](Duration time) {
    if (time > context_.now) next_work_ = std::min(next_work_, time);
    return time <= context_.now;
  };
  for (Sync& sync : std::exchange(syncs_, {})) {
    if (is_due(sync.done_at)) {
      Finish(sync);
      ++context_.changes;
    } else {
      syncs_.push_back(std::move(sync));
    }
  }
  for (const InodeRef& file : DirtyFiles()) {
    if (is_due(file->stored.write_back_at) && WriteData(*file, sequence_)) CommitAll();
  }
  if (is_due(commit_at_)) CommitAll();
  return next_work_;
}

void Disk::Journal(Operation operation) {
  operation.sequence = ++sequence_;
  journal_.push_back(std::move(operation));
  commit_at_ = std::min(commit_at_, journal_.size() < kMostOperations ? context_.now + kCommitAfter : context_.now);
  next_work_ = std::min(next_work_, commit_at_);
}

void Disk::AddPending(Inode& inode, Change change) {
  Stored& stored = inode.stored;
  if (stored.pending.empty()) {
    dirty_[inode.number] = inode.weak_from_this();
    stored.write_back_at = context_.now + kWriteBackAfter;
    next_work_ = std::min(next_work_, stored.write_back_at);
  }
  stored.dirty_bytes += CostOf(change);
  inode.usage->dirty_bytes += CostOf(change);
  change.sequence = sequence_;
  stored.pending.push_back(std::move(change));
}

// Linux writes whole pages, so a write to a failed page also saves the page's other bytes.
void Disk::RewriteFailedPages(Inode& inode, Range range) {
  for (std::uint64_t page = range.first_page(); page < range.end_page(); ++page) {
    if (inode.stored.failed_pages.erase(page) == 0 || page * kPageBytes >= inode.cache.size()) continue;
    AddPending(inode, Change::Write(page * kPageBytes, inode.cache.Read(Range::OfPage(page))));
  }
}

void Disk::Commit(std::uint64_t up_to) {
  committed_ = std::max(committed_, up_to);
  auto operation = journal_.begin();
  for (; operation != journal_.end() && operation->sequence <= up_to; ++operation) {
    if (operation->kind == Operation::Kind::kFlush) WriteData(*operation->inode, operation->sequence);
  }
  journal_.erase(journal_.begin(), operation);
  if (journal_.empty()) commit_at_ = kNever;
}

bool Disk::WriteData(Inode& inode, std::uint64_t up_to) const {
  Stored& stored = inode.stored;
  bool needs_metadata = false;
  auto change = stored.pending.begin();
  for (; change != stored.pending.end() && change->sequence <= up_to; ++change) {
    const bool writes = change->kind == Change::Kind::kWrite;
    if (writes ? !stored.pages.Overwrites(change->range) : change->sequence > committed_) needs_metadata = true;
    stored.pages.Apply(*change);
    if (writes) stored.pages.ShareEqualPages(inode.cache, change->range);
    stored.dirty_bytes -= CostOf(*change);
    inode.usage->dirty_bytes -= CostOf(*change);
  }
  stored.pending.erase(stored.pending.begin(), change);
  if (stored.pending.empty()) {
    stored.pending = std::vector<Change>();
    stored.write_back_at = kNever;
  }
  return needs_metadata;
}

void Disk::Finish(const Sync& sync) {
  bool commits = sync.commits;
  for (const InodeRef& file : sync.inode ? std::vector{sync.inode} : DirtyFiles()) {
    if (WriteData(*file, sync.covers)) commits = true;
  }
  // Even without a commit, ext4_sync_file empties the drive's cache, which may hold flushed data of other files.
  Commit(commits ? sync.covers : LastFlush(sync.covers));
}

std::uint64_t Disk::LastFlush(std::uint64_t up_to) const {
  std::uint64_t last = 0;
  for (const Operation& operation : journal_) {
    if (operation.kind != Operation::Kind::kFlush || operation.sequence > up_to) continue;
    const std::vector<Change>& pending = operation.inode->stored.pending;
    if (!pending.empty() && pending.front().sequence < operation.sequence) last = operation.sequence;
  }
  return last;
}

std::vector<InodeRef> Disk::DirtyFiles() {
  std::vector<InodeRef> dirty;
  for (auto entry = dirty_.begin(); entry != dirty_.end();) {
    InodeRef file = entry->second.lock();
    if (!file || (file->stored.pending.empty() && file->stored.failed_pages.empty())) {
      entry = dirty_.erase(entry);
    } else {
      dirty.push_back(std::move(file));
      ++entry;
    }
  }
  return dirty;
}

}  // namespace sim::programs::files
