#include "sim/programs/files/disk.h"
#include <algorithm>
#include <iterator>
#include <set>
#include <span>

#include "protocols/core/check.h"

namespace sim::programs::files {
namespace {

// Linux, too, starts early when the journal or the dirty pages grow large.
constexpr std::size_t kMostOperations = 16'384;
constexpr std::uint64_t kMostDirtyBytes = std::uint64_t{64} << 20;

// The flusher wakes every 5 s (vm.dirty_writeback_centisecs), and new blocks then wait for a commit.
constexpr Duration kRealWriteBackAfter = kWriteBackAfter + std::chrono::seconds(5) + kCommitAfter;
constexpr Duration kXfsCommitAfter = std::chrono::seconds(30);  // fs.xfs.xfssyncd_centisecs
constexpr Duration kWriteBackTakes = std::chrono::milliseconds(100);

Change PartOf(const Change& write, Range range) {
  Change part{write.kind, write.range.Within(range), {}, write.sequence, write.sized_at};
  if (!part.range.empty() && !write.bytes.empty())
    part.bytes = write.bytes.substr(part.range.begin - write.range.begin, part.range.size());
  return part;
}

// Moves the parts of the first `count` changes that lie outside the range behind the others. Returns how many stay in
// front. A resize or a hole needs all earlier writes, so these stay whole.
std::size_t PutRangeFirst(std::vector<Change>& pending, std::size_t count, Range range) {
  CHECK(count <= pending.size());
  std::size_t whole = count;
  while (whole > 0 && pending[whole - 1].kind == Change::Kind::kWrite) --whole;
  std::vector<Change> inside, outside;
  for (std::size_t i = 0; i < pending.size(); ++i) {
    Change& change = pending[i];
    const std::uint64_t common = change.range.Within(range).size();
    if (i < whole || i >= count || common == 0 || common == change.range.size()) {
      (i < whole || (i < count && common > 0) ? inside : outside).push_back(std::move(change));
      continue;
    }
    inside.push_back(PartOf(change, range));
    for (const Range rest : {Range{0, range.begin}, Range{range.end}}) {
      if (Change part = PartOf(change, rest); !part.range.empty()) outside.push_back(std::move(part));
    }
  }
  const std::size_t in_front = inside.size();
  pending = std::move(inside);
  std::ranges::move(outside, std::back_inserter(pending));
  return in_front;
}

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
  // Moves of folders that overtake one another could leave a cycle.
  const auto is_folder = [](const Naming& naming) { return naming.inode && naming.inode->is_folder(); };
  const bool changes_folder = names.begin()->folder != std::data(names)[names.size() - 1].folder;
  if (model() == DiskModel::kPosix && changes_folder && std::ranges::any_of(names, is_folder)) CommitAll();
  for (const auto& [folder, name, inode] : names) {
    const bool is_new = inode && inode->parent.expired();
    const InodeRef before = folder->SetEntry(name, inode);
    folder->modified = Stamp();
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

void Disk::SetAttributes(Inode& inode, Attributes attributes) {
  std::swap(inode.attributes, attributes);
  if (inode.store != Store::kDisk || model() == DiskModel::kOrdered) return;
  Journal({.kind = Operation::Kind::kAttributes,
           .verb = "new attributes",
           .inode = inode.shared_from_this(),
           .attributes_before = std::move(attributes)});
}

Duration Disk::Stamp() const {
  using Tick = std::chrono::duration<std::int64_t, std::ratio<1, 250>>;  // Debian's CONFIG_HZ
  return context_.settings.quirks.has_exact_file_times ? context_.wall() : std::chrono::floor<Tick>(context_.wall());
}

void Disk::Touch(Inode& inode) {
  inode.changed = Stamp();
  inode.stored.touched = ++sequence_;
}

void Disk::Record(Inode& inode, Change change) {
  inode.modified = Stamp();
  Touch(inode);
  if (inode.store != Store::kDisk) return;
  if (inode.usage->dirty_bytes > kMostDirtyBytes) SyncAll();
  if (change.kind == Change::Kind::kWrite) {
    RewriteFailedPages(inode, change.range);
    if (inode.cache.SpaceNeeded(change.range) > 0) inode.stored.has_delayed_blocks = true;
    ++sequence_;
  } else {
    const bool resizes = change.kind == Change::Kind::kResize;
    if (resizes && change.range.end == 0) inode.stored.flush_at_close = true;  // auto_da_alloc
    // __ext4_block_zero_page_range orders the new last block before the commit.
    if (resizes && change.range.end < inode.cache.size() && change.range.end % kPageBytes != 0)
      Flush(inode, Range::OfPage(change.range.end / kPageBytes));
    Journal({Operation::Kind::kExtents, resizes ? "new size" : "fallocate", inode.shared_from_this()});
  }
  AddPending(inode, std::move(change));
}

void Disk::Flush(Inode& inode, Range range) {
  if (inode.stored.pending.empty()) return;
  Journal({.kind = Operation::Kind::kFlush, .verb = "", .inode = inode.shared_from_this(), .range = Covered(range)});
}

// ext4(5), auto_da_alloc. ext4_alloc_da_blocks only starts the write, and only for delayed blocks. That journals the
// size, and under dioread_nolock the commit does not wait for the data (ext4_map_blocks).
void Disk::NoteReplacement(Inode& inode) {
  if (model() == DiskModel::kOrdered) return Flush(inode);
  if (model() != DiskModel::kExt4 || !std::exchange(inode.stored.has_delayed_blocks, false)) return;
  for (Change& change : inode.stored.pending) change.sized_at = std::min(change.sized_at, sequence_);
  write_backs_.push_back({inode.weak_from_this(), context_.now + kWriteBackTakes});
  next_work_ = std::min(next_work_, write_backs_.back().done_at);
}

// ext4_sync_file commits the whole running transaction if that holds a change of the inode; for fdatasync, only a
// change that is needed to find the data. So the sync of a new file also saves its name, and all earlier directory
// operations. It always commits for a folder, whereas xfs_dir_fsync does so only for one that has changed.
void Disk::BeginSync(Inode& inode, SyncScope scope, Range range, SyncFate fate) {
  Sync sync{scope == SyncScope::kDisk ? nullptr : inode.shared_from_this(), 0, false, context_.now + fate.latency};
  if (fate.kind == SyncFate::Kind::kDone) {
    const bool only_data = scope == SyncScope::kData && !inode.is_folder();
    const std::uint64_t needed = only_data ? inode.stored.created : inode.stored.touched;
    sync.covers = sequence_;
    sync.range = Covered(range);
    sync.commits = !sync.inode || (inode.is_folder() && model() <= DiskModel::kExt4) || needed > committed_;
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

void Disk::SyncChangesOfTasks() {
  for (const InodeRef& file : DirtyFiles()) {
    if (const std::uint64_t last = std::exchange(file->stored.of_task, 0)) Finish({file, last, false, context_.now});
  }
  CommitWhere(&Operation::is_of_task);
}

void Disk::CommitNames(const std::vector<std::string>& names) {
  const auto is_named = [&](const Naming& naming) { return std::ranges::count(names, naming.name) > 0; };
  CommitWhere([&](const Operation& operation) { return std::ranges::any_of(operation.names_before, is_named); });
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
  for (WriteBack& started : std::exchange(write_backs_, {})) {
    const InodeRef file = started.inode.lock();
    if (!is_due(started.done_at)) {
      write_backs_.push_back(std::move(started));
    } else if (file) {
      Flush(*file);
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
  operation.is_of_task = context_.serves_task && operation.kind != Operation::Kind::kFlush;
  CHECK(operation.sequence > committed_);  // a new operation is not durable yet
  journal_.push_back(std::move(operation));
  const Duration interval = model() <= DiskModel::kExt4 ? kCommitAfter : kXfsCommitAfter;
  commit_at_ = std::min(commit_at_, journal_.size() < kMostOperations ? context_.now + interval : context_.now);
  next_work_ = std::min(next_work_, commit_at_);
}

void Disk::AddPending(Inode& inode, Change change) {
  Stored& stored = inode.stored;
  CHECK(inode.store == Store::kDisk);
  CHECK(stored.pending.empty() || stored.pending.back().sequence <= sequence_);  // WriteData searches by sequence
  if (stored.pending.empty()) {
    dirty_[inode.number] = inode.weak_from_this();
    stored.write_back_at = context_.now + (model() == DiskModel::kOrdered ? kWriteBackAfter : kRealWriteBackAfter);
    next_work_ = std::min(next_work_, stored.write_back_at);
  }
  stored.dirty_bytes += CostOf(change);
  inode.usage->dirty_bytes += CostOf(change);
  change.sequence = sequence_;
  if (context_.serves_task) stored.of_task = sequence_;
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
  CHECK(up_to <= sequence_);
  committed_ = std::max(committed_, up_to);
  auto operation = journal_.begin();
  for (; operation != journal_.end() && operation->sequence <= up_to; ++operation) {
    if (operation->kind == Operation::Kind::kFlush) WriteData(*operation->inode, operation->sequence, operation->range);
  }
  journal_.erase(journal_.begin(), operation);
  // A power failure undoes the journal, so no committed operation may remain there.
  CHECK(journal_.empty() || journal_.front().sequence > committed_);
  if (journal_.empty()) commit_at_ = kNever;
}

// A folder that loses a name counts too, so that its removal follows that of its entries.
std::vector<const Inode*> Disk::Operation::Subjects() const {
  std::vector<const Inode*> subjects;
  if (inode) subjects.push_back(inode.get());
  for (const Naming& naming : names_before) {
    subjects.push_back(naming.folder.get());
    if (naming.inode && naming.inode->is_folder()) subjects.push_back(naming.inode.get());
  }
  return subjects;
}

void Disk::CommitOnly(const std::vector<bool>& chosen) {
  CHECK(model() == DiskModel::kPosix);  // the other models commit in order
  CHECK(chosen.size() == journal_.size());
  auto is_chosen = chosen.begin();
  for (Operation& operation : std::exchange(journal_, {})) {
    if (!*is_chosen++) {
      journal_.push_back(std::move(operation));
    } else if (operation.inode) {
      operation.inode->stored.committed = operation.sequence;
      if (operation.kind == Operation::Kind::kFlush) WriteData(*operation.inode, operation.sequence, operation.range);
    }
  }
}

void Disk::CommitOperationsOf(const Inode& inode, std::uint64_t up_to) {
  std::set<const Inode*> needed{&inode};
  std::vector<bool> chosen(journal_.size());
  for (std::size_t i = journal_.size(); i-- > 0;) {
    const std::vector<const Inode*> subjects = journal_[i].Subjects();
    chosen[i] = journal_[i].sequence <= up_to &&
                std::ranges::any_of(subjects, [&](const Inode* subject) { return needed.contains(subject); });
    if (chosen[i]) needed.insert(subjects.begin(), subjects.end());
  }
  CommitOnly(chosen);
}

// The last one goes first, since it takes the earlier operations that it depends on with it.
void Disk::CommitWhere(const std::function<bool(const Operation&)>& is_wanted) {
  for (;;) {
    const auto last = std::find_if(journal_.rbegin(), journal_.rend(), is_wanted);
    if (last == journal_.rend()) return;
    if (model() != DiskModel::kPosix) return Commit(last->sequence);
    const std::size_t before = journal_.size();
    CommitOperationsOf(*last->Subjects().front(), last->sequence);
    CHECK(journal_.size() < before);
  }
}

bool Disk::WriteData(Inode& inode, std::uint64_t up_to, Range range) const {
  Stored& stored = inode.stored;
  std::vector<Change>& pending = stored.pending;
  auto count =
      static_cast<std::size_t>(std::ranges::upper_bound(pending, up_to, {}, &Change::sequence) - pending.begin());
  if (range.size() < kMostFileBytes) {
    inode.usage->dirty_bytes -= std::exchange(stored.dirty_bytes, 0);
    count = PutRangeFirst(pending, count, range.WholePages());
    for (const Change& change : pending) stored.dirty_bytes += CostOf(change);
    inode.usage->dirty_bytes += stored.dirty_bytes;
  }
  bool needs_metadata = false;
  for (const Change& change : std::span(pending).first(count)) {
    const bool writes = change.kind == Change::Kind::kWrite;
    if (writes ? !stored.pages.Overwrites(change.range) : change.sequence > committed_) needs_metadata = true;
    CHECK(change.sequence <= up_to);
    CHECK(CostOf(change) <= stored.dirty_bytes);
    CHECK(stored.dirty_bytes <= inode.usage->dirty_bytes);
    stored.pages.Apply(change);
    if (writes) stored.pages.ShareEqualPages(inode.cache, change.range);
    stored.dirty_bytes -= CostOf(change);
    inode.usage->dirty_bytes -= CostOf(change);
  }
  pending.erase(pending.begin(), pending.begin() + static_cast<std::ptrdiff_t>(count));
  // A sync of a whole file leaves no earlier change for a power failure to lose.
  if (range.size() >= kMostFileBytes) CHECK(pending.empty() || pending.front().sequence > up_to);
  if (pending.empty()) {
    CHECK(stored.dirty_bytes == 0);
    pending = std::vector<Change>();
    stored.write_back_at = kNever;
    stored.has_delayed_blocks = false;
  }
  return needs_metadata;
}

void Disk::Finish(const Sync& sync) {
  bool commits = sync.commits;
  for (const InodeRef& file : sync.inode ? std::vector{sync.inode} : DirtyFiles()) {
    if (WriteData(*file, sync.covers, sync.range)) commits = true;
  }
  // fsync(2): it "does not necessarily ensure that the entry in the directory containing the file has also reached
  // disk".
  if (model() == DiskModel::kPosix && sync.inode) return CommitOperationsOf(*sync.inode, sync.covers);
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
