// A power failure draws one of the states that ext4 may leave. disk.h lists the sources.
//
// 1. A prefix of the journal survives. It may end anywhere, since any other process can force a commit.
// 2. Each page survives as it was at some moment, whatever happens to other pages and files (Bornholt et al.).
// 3. A page that is overwritten in place may be torn between sectors (Pillai et al.). Here, the first ones are new.
// 4. A new block or a new size is metadata, which follows its data (data=ordered). So such a page is never torn, and
//    survives only with all earlier operations of the journal.
// 5. Appends survive as a prefix, which ends with a write or a page (Pillai et al.).
//
// ext4 is harsher than rules 4 and 5: an append within a file's last block journals the size without the data
// (ext4_da_write_end). Where the model leaves a shorter file, ext4 may thus leave one that ends in zeros.
#include <array>

#include "sim/programs/files/disk.h"

namespace sim::programs::files {
namespace {

constexpr std::size_t kMostLostChanges = 100;

void ReportLoss(PowerLoss& loss, LostChange change) {
  std::string& path = change.path;
  if (path.size() > kNodeFolder.size() && LiesIn(path, kNodeFolder)) path.erase(0, kNodeFolder.size() + 1);
  if (loss.changes.size() < kMostLostChanges) loss.changes.push_back(std::move(change));
}

// Applies the surviving part of one file's pending changes to its stored pages.
class Remains {
 public:
  Remains(Inode& file, Hardware& hardware, std::uint64_t committed, PowerLoss& loss)
      : file_(file), pages_(file.stored.pages), hardware_(hardware), committed_(committed), loss_(loss) {}

  void Draw(Unsynced unsynced) {
    const std::vector<Change>& pending = file_.stored.pending;
    // The write-back had finished some changes. It was idle, or busy with all others, or in the middle of the next.
    constexpr std::array kStates{Progress::kNotBegun, Progress::kBusy, Progress::kCut};
    const bool drawn = unsynced == Unsynced::kDrawn && file_.links > 0 && !pending.empty();
    const Progress next = kStates[drawn ? hardware_.Draw(Topic::kDisk, kStates.size()) : 0];
    const Progress rest = next == Progress::kCut ? Progress::kNotBegun : next;
    const std::uint64_t most_finished = pending.size() - (next == Progress::kNotBegun ? 0 : 1);
    const std::uint64_t finished = drawn ? hardware_.Draw(Topic::kDisk, most_finished + 1) : 0;
    bool same_blocks = true;  // after a truncation that is lost, writes went to blocks that the file does not have
    for (std::size_t i = 0; i < pending.size(); ++i) {
      const Change& change = pending[i];
      const Progress progress = i < finished ? Progress::kFinished : i == finished ? next : rest;
      if (change.kind == Change::Kind::kWrite) {
        Write(change, same_blocks ? progress : Progress::kNotBegun);
      } else if (change.sequence <= committed_) {
        pages_.Apply(change);
      } else {
        same_blocks = false;
      }
    }
    LoseFailedPages();
    ReportRun();
  }

 private:
  enum class Progress : std::uint8_t { kNotBegun, kBusy, kCut, kFinished };

  void Write(const Change& write, Progress progress) {
    if (write.bytes.empty()) return;  // its sync has failed
    if (progress == Progress::kCut) cut_ = write.range.begin + hardware_.Draw(Topic::kDisk, write.range.size());
    std::uint64_t kept = 0;
    for (std::uint64_t page = write.range.first_page(); page < write.range.end_page(); ++page) {
      const Range part = write.range.Within(Range::OfPage(page));
      const std::uint64_t size = DrawKeptBytes(write, part, progress);
      if (size > 0) pages_.Apply(Change::Write(part.begin, write.bytes.substr(part.begin - write.range.begin, size)));
      kept += size;
      if (size == part.size()) continue;
      Lose({part.begin + size, part.end});
      final_pages_.insert(page);
      if (part.end > pages_.size()) final_size_ = true;
    }
    ++loss_.unsynced;
    if (kept < write.range.size()) ++loss_.lost;
    if (kept < write.range.size() && kept > 0) ++loss_.torn;
  }

  // For the part of a write that lies in one page.
  std::uint64_t DrawKeptBytes(const Change& write, Range part, Progress progress) {
    const bool in_place = pages_.Overwrites(part);
    if (progress == Progress::kNotBegun || final_pages_.contains(part.first_page())) return 0;  // rule 2
    if (!in_place && write.sequence > committed_) return 0;                                     // rule 4
    if (part.end > pages_.size() && final_size_) return 0;                                      // rule 5
    if (progress == Progress::kCut) {
      const std::uint64_t unit = in_place ? kSectorBytes : kPageBytes;
      return part.Within({0, (cut_ / unit + 1) * unit}).size();
    }
    if (progress == Progress::kFinished || hardware_.Draw(Topic::kDisk, 2) == 1) return part.size();
    if (!in_place || hardware_.Draw(Topic::kDisk, 2) == 0) return 0;
    const std::uint64_t tear = part.begin + hardware_.Draw(Topic::kDisk, part.size());  // rule 3
    return Range{part.begin, tear - tear % kSectorBytes}.size();
  }

  void LoseFailedPages() {
    for (const std::uint64_t page : file_.stored.failed_pages) {
      const Range part = Range::OfPage(page).Within({0, file_.cache.size()});
      if (pages_.Read(part) == file_.cache.Read(part)) continue;
      ++loss_.unsynced;
      ++loss_.lost;
      Lose(part);
    }
  }

  void Lose(Range range) {
    if (range.begin < run_.begin || range.begin > run_.end) {
      ReportRun();
      run_ = range;
    }
    run_.end = std::max(run_.end, range.end);
  }

  void ReportRun() {
    if (run_.empty()) return;
    ReportLoss(loss_, {file_.Path(), run_.begin, run_.end});
  }

  Inode& file_;
  Pages& pages_;
  Hardware& hardware_;
  std::uint64_t committed_;
  PowerLoss& loss_;
  std::set<std::uint64_t> final_pages_;  // they have missed a write, so they get no later one
  bool final_size_ = false;
  std::uint64_t cut_ = 0;  // a byte of the last sector or page that was written back
  Range run_{0, 0};        // lost, and not yet reported
};

}  // namespace

PowerLoss Disk::FailPower(Unsynced unsynced) {
  PowerLoss loss;
  syncs_.clear();
  for (const Operation& operation : journal_) {
    if (operation.kind != Operation::Kind::kFlush) ++loss.unsynced;
  }
  if (unsynced == Unsynced::kDrawn) {
    const std::uint64_t kept = context_.hardware.Draw(Topic::kDisk, journal_.size() + 1);  // rule 1
    Commit(kept < journal_.size() ? journal_[kept].sequence - 1 : sequence_);
  }
  const std::vector<InodeRef> dirty = DirtyFiles();
  const auto undone = journal_;  // keeps lost folders alive, for the paths of their files
  UndoJournal(loss);
  for (const InodeRef& file : dirty) {
    Remains(*file, context_.hardware, committed_, loss).Draw(unsynced);
    file->cache = file->stored.pages;
    file->Charge();
    file->usage->dirty_bytes -= file->stored.dirty_bytes;
    file->stored = Stored();
    file->stored.pages = file->cache;
  }
  CommitAll();
  next_work_ = kNever;
  return loss;
}

void Disk::UndoJournal(PowerLoss& loss) {
  const auto path_of = [](const Naming& naming) { return naming.folder->Path() + "/" + naming.name; };
  for (; !journal_.empty(); journal_.pop_back()) {
    const Operation& operation = journal_.back();
    if (operation.kind == Operation::Kind::kFlush) continue;
    const std::vector<Naming>& names = operation.names_before;
    ReportLoss(loss, {.path = names.empty() ? operation.inode->Path() : path_of(names.front()),
                      .operation = operation.verb,
                      .new_name = names.size() > 1 ? names.back().name : ""});
    ++loss.lost;
    for (const Naming& naming : names) naming.folder->SetEntry(naming.name, naming.inode);
    if (operation.kind == Operation::Kind::kMode) operation.inode->mode = operation.mode_before;
  }
  std::reverse(loss.changes.begin(), loss.changes.end());
}

}  // namespace sim::programs::files
