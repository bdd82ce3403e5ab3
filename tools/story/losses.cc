// Finds the writes whose bytes a power failure has lost, and says how far their sync had come.
//
// Files are matched by name. So a loss has no remark if the program wrote through a mapping or renamed the file.
#include <algorithm>

#include "tools/story/story.h"
#include "tools/support/number_text.h"

namespace tools::story {
namespace {

bool Overlap(Bytes one, Bytes other) { return one.begin < other.end && other.begin < one.end; }

// Walks back to the node's previous power failure, or to a sync that saved the earlier writes.
void TraceLoss(std::vector<Line>& lines, std::size_t at) {
  Line& loss = lines[at];
  const char* sync = "not synced";
  bool sync_ended = false, saved = false;
  std::optional<std::size_t> earliest;
  for (std::size_t i = at; i-- > 0;) {
    Line& line = lines[i];
    if (std::ranges::count(line.lanes, loss.lanes.front()) == 0) continue;
    if (line.kind == Kind::kStop && line.event < loss.event && line.text == "loses power") return;
    if (line.kind == Kind::kFile && !line.text.starts_with("resizes") &&
        (line.file == loss.file || line.text.ends_with(" to " + loss.file)))
      return;
    if (line.file != loss.file) continue;
    if (line.kind == Kind::kSynced) sync_ended = true;
    if (line.kind == Kind::kSync) {
      saved = !line.failed && (saved || sync_ended);
      sync_ended = false;
      sync = "sync not finished";
      if (line.failed) sync = line.text.ends_with("fails") ? "sync failed" : "the disk lied about its sync";
    }
    if (line.kind != Kind::kWrite || !Overlap(*line.bytes, *loss.bytes)) continue;
    // An earlier version of the same bytes may have reached the disk.
    if (saved || (earliest && lines[*earliest].bytes->begin <= loss.bytes->begin)) return;
    if (!earliest) loss.remark = "written at " + Seconds(line.time) + ", " + sync;
    if (earliest && loss.remark.starts_with("written")) loss.remark.insert(0, "last ");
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
