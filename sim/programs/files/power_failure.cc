// A power failure draws one of the states that the file system may leave. disk.h lists the sources.
//
// 1. A prefix of the journal survives. It may end anywhere, since any other process can force a commit.
// 2. Each page survives as it was at some moment, whatever happens to other pages and files (Bornholt et al.).
// 3. A page that is overwritten in place may be torn between sectors (Pillai et al.). Here, the first ones are new.
// 4. A new block or a new size is metadata, which follows its data (data=ordered). So such a page is never torn, and
//    survives only with all earlier operations of the journal.
// 5. Appends survive as a prefix, which ends with a write or a page (Pillai et al.).
//
// That is the model `ordered`. The others draw their further losses from a topic of their own:
//
// 6. From `ext4` on, a size may survive without its data, which then reads as zeros. An append within the last block
//    journals the size alone (ext4_da_write_end), and so does the start of a write-back (mpage_map_and_submit_extent).
// 7. From `ext4` on, the blocks of appends are converted in any order (ext4_end_io_end), so zeros may lie between them.
// 8. In `posix`, an operation may overtake earlier ones in other folders (Pillai et al.).
#include <array>

#include "sim/programs/files/disk.h"

namespace sim::programs::files {
namespace {

constexpr std::size_t kMostLostChanges = 100;

void ReportLoss(PowerLoss& loss, LostChange change) {
  change.path = FromNodeFolder(change.path);
  if (loss.changes.size() < kMostLostChanges) loss.changes.push_back(std::move(change));
}

// Applies the surviving part of one file's pending changes to its stored pages.
class Remains {
 public:
  Remains(Inode& file, const Context& context, std::uint64_t committed, PowerLoss& loss)
      : file_(file),
        pages_(file.stored.pages),
        hardware_(context.hardware),
        model_(context.settings.file_system),
        committed_(std::max(committed, file.stored.committed)),
        loss_(loss) {}

  void Draw(Unsynced unsynced) {
    const std::vector<Change>& pending = file_.stored.pending;
    // The write-back had finished some changes. It was idle, or busy with all others, or in the middle of the next.
    constexpr std::array kStates{Progress::kNotBegun, Progress::kBusy, Progress::kCut};
    const bool drawn = unsynced == Unsynced::kDrawn && file_.links > 0 && !pending.empty();
    const Progress next = kStates[drawn ? hardware_.Draw(Topic::kDisk, kStates.size()) : 0];
    const Progress rest = next == Progress::kCut ? Progress::kNotBegun : next;
    const std::uint64_t most_finished = pending.size() - (next == Progress::kNotBegun ? 0 : 1);
    const std::uint64_t finished = drawn ? hardware_.Draw(Topic::kDisk, most_finished + 1) : 0;
    const std::uint64_t harshness = drawn && model_ != DiskModel::kOrdered ? hardware_.Draw(Topic::kHarshDisk, 3) : 0;
    leaves_holes_ = harshness == 2;
    std::vector<Range> appends;  // since the last resize
    bool same_blocks = true;     // after a truncation that is lost, writes went to blocks that the file does not have
    for (std::size_t i = 0; i < pending.size(); ++i) {
      const Change& change = pending[i];
      const Progress progress = i < finished ? Progress::kFinished : i == finished ? next : rest;
      if (change.kind == Change::Kind::kWrite) {
        Write(change, same_blocks ? progress : Progress::kNotBegun);
        if (!same_blocks || change.sequence > committed_ || change.range.end <= pages_.size()) continue;
        appends.push_back(change.range);
        if (change.sized_at <= committed_) GrowTo(change.range.end);
      } else if (change.sequence <= committed_) {
        pages_.Apply(change);
        if (change.kind == Change::Kind::kResize) appends.clear();
      } else {
        same_blocks = false;
      }
    }
    if (harshness > 0 && !appends.empty()) DrawSize(appends);
    LoseFailedPages();
    EndRun();
    for (const Range run : runs_) {
      const std::string left = pages_.Read(run.Within({0, run.begin + kPageBytes}));
      const bool zeros = !left.empty() && left.find_first_not_of('\0') == std::string::npos;
      ReportLoss(loss_, {.path = file_.Path(), .begin = run.begin, .end = run.end, .leaves_zeros = zeros});
    }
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
    if (part.end > pages_.size() && final_size_ && !leaves_holes_) return 0;                    // rules 5 and 7
    if (progress == Progress::kCut) {
      const std::uint64_t unit = in_place ? kSectorBytes : kPageBytes;
      return part.Within({0, (cut_ / unit + 1) * unit}).size();
    }
    if (progress == Progress::kFinished || hardware_.Draw(Topic::kDisk, 2) == 1) return part.size();
    if (!in_place || hardware_.Draw(Topic::kDisk, 2) == 0) return 0;
    const std::uint64_t tear = part.begin + hardware_.Draw(Topic::kDisk, part.size());  // rule 3
    return Range{part.begin, tear - tear % kSectorBytes}.size();
  }

  // Rule 6. The size is the end of a write, mostly of the last, or the end of the block that was the last.
  void DrawSize(const std::vector<Range>& appends) {
    const auto draw = [this](std::uint64_t bound) { return hardware_.Draw(Topic::kHarshDisk, bound); };
    const Range append = draw(2) == 0 ? appends.back() : appends[draw(appends.size())];
    GrowTo(draw(3) == 0 ? std::min(append.end, Range{0, append.begin}.WholePages().end) : append.end);
  }

  void GrowTo(std::uint64_t size) {
    if (size > pages_.size()) pages_.Apply(Change::Resize(size));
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
      EndRun();
      run_ = range;
    }
    run_.end = std::max(run_.end, range.end);
  }

  void EndRun() {
    if (!run_.empty()) runs_.push_back(run_);
  }

  Inode& file_;
  Pages& pages_;
  Hardware& hardware_;
  DiskModel model_;
  std::uint64_t committed_;
  PowerLoss& loss_;
  std::set<std::uint64_t> final_pages_;  // they have missed a write, so they get no later one
  bool final_size_ = false;
  bool leaves_holes_ = false;
  std::uint64_t cut_ = 0;  // a byte of the last sector or page that was written back
  Range run_{0, 0};        // lost, and still growing
  std::vector<Range> runs_;
};

}  // namespace

PowerLoss Disk::FailPower(Unsynced unsynced) {
  PowerLoss loss;
  syncs_.clear();
  write_backs_.clear();
  for (const Operation& operation : journal_) {
    if (operation.kind != Operation::Kind::kFlush) ++loss.unsynced;
  }
  if (unsynced == Unsynced::kDrawn) {
    const std::uint64_t kept = context_.hardware.Draw(Topic::kDisk, journal_.size() + 1);  // rule 1
    Commit(kept < journal_.size() ? journal_[kept].sequence - 1 : sequence_);
    if (model() == DiskModel::kPosix) DrawOvertakingOperations();
  }
  const std::vector<InodeRef> dirty = DirtyFiles();
  const auto undone = journal_;  // keeps lost folders alive, for the paths of their files
  UndoJournal(loss);
  for (const InodeRef& file : dirty) {
    Remains(*file, context_, committed_, loss).Draw(unsynced);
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

// Rule 8.
void Disk::DrawOvertakingOperations() {
  std::set<const Inode*> held_up;
  std::vector<bool> chosen;
  for (const Operation& operation : journal_) {
    const std::vector<const Inode*> subjects = operation.Subjects();
    const bool is_free = std::ranges::none_of(subjects, [&](const Inode* one) { return held_up.contains(one); });
    chosen.push_back(is_free && !chosen.empty() && context_.hardware.Draw(Topic::kHarshDisk, 2) == 1);
    if (!chosen.back()) held_up.insert(subjects.begin(), subjects.end());
  }
  CommitOnly(chosen);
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
    if (operation.kind == Operation::Kind::kAttributes) operation.inode->attributes = operation.attributes_before;
  }
  std::reverse(loss.changes.begin(), loss.changes.end());
}

}  // namespace sim::programs::files
