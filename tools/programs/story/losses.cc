// Finds the writes whose bytes a power failure has lost, and says how far their sync had come.
//
// Files are matched by name. So a loss has no remark if the program wrote through a mapping or renamed the file.
#include <algorithm>

#include "tools/programs/story/program_story.h"
#include "tools/support/number_text.h"

namespace tools::story {
namespace {

bool Overlap(Bytes one, Bytes other) { return one.begin < other.end && other.begin < one.end; }

const char* FateOf(const Line* sync) {
  if (sync == nullptr) return "not synced";
  if (!sync->failed) return "sync not finished";
  return sync->detail == Detail::kLies ? "the disk lied about its sync" : "sync failed";
}

// Walks back to the node's previous power failure, or to a sync that saved the earlier writes.
void TraceLoss(std::vector<Line>& lines, std::size_t at) {
  Line& loss = lines[at];
  const Line* sync = nullptr;  // the first after the write
  bool sync_ended = false, saved = false;
  std::optional<std::size_t> earliest;
  std::string written;
  for (std::size_t i = at; i-- > 0;) {
    Line& line = lines[i];
    if (std::ranges::count(line.lanes, loss.lanes.front()) == 0) continue;
    if (line.detail == Detail::kPowerFailure && line.event < loss.event) return;
    if (line.kind == Kind::kFile && line.detail != Detail::kResize &&
        (line.file == loss.file || line.new_name == loss.file))
      return;
    if (line.file != loss.file) continue;
    if (line.kind == Kind::kSynced) sync_ended = true;
    if (line.kind == Kind::kSync) {
      saved = !line.failed && (saved || sync_ended);
      sync_ended = false;
      sync = &line;
    }
    if (line.kind != Kind::kWrite || !Overlap(*line.bytes, *loss.bytes)) continue;
    // An earlier version of the same bytes may have reached the disk.
    if (saved || (earliest && lines[*earliest].bytes->begin <= loss.bytes->begin)) return;
    if (!earliest) {
      written = "written at " + Seconds(line.time) + ", " + FateOf(sync);
      if (sync != nullptr && !sync->failed) loss.detail = Detail::kUnfinishedSync;
    }
    loss.remark = earliest ? "last " + written : written;
    line.failed = true;
    line.sequel = at;
    earliest = i;
  }
}

}  // namespace

void TraceLosses(Story& story) {
  for (std::size_t i = 0; i < story.lines.size(); ++i) {
    if (story.lines[i].kind == Kind::kLoss && story.lines[i].bytes) TraceLoss(story.lines, i);
  }
}

}  // namespace tools::story
