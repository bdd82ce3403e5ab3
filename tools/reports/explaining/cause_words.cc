#include "tools/reports/explaining/cause_words.h"

#include <vector>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"

namespace tools {
namespace {

// The entry's content follows.
std::string FrozenWordsOf(const sim::Entry& entry) {
  using Kind = sim::Entry::Kind;
  const std::string type(entry.type);
  switch (entry.kind) {
    case Kind::kRemark:
    case Kind::kOfMachine:
    case Kind::kRunStarts:
    case Kind::kClosingBegins:
    case Kind::kNothing:
    case Kind::kLog:
    case Kind::kFaultPoint:
      return "";
    case Kind::kMessage:
    case Kind::kRequest:
    case Kind::kReply:
      return "hears from ";
    case Kind::kAsks:
      return "asks ";
    case Kind::kTimesOut:
      return "times out";
    case Kind::kTimer:
      return "timer ";
    case Kind::kFact:
      return "announces ";
    case Kind::kSynced:
      return "synced records";
    case Kind::kSyncFails:
      return "a sync failed";
    case Kind::kFileSynced:
      return "synced records of file";
    case Kind::kFileSyncFails:
      return "a sync of file failed";
    case Kind::kFileKeeps:
      return "keeps of records of file";
    case Kind::kCrashes:
      return "crashes, of records survive";
    case Kind::kIsDown:
      return "is down";
    case Kind::kGetsEmptyDisk:
      return "gets an empty disk";
    case Kind::kRestarts:
      return "restarts";
    case Kind::kCannotRead:
      return "cannot read its disk: of durable records the first are intact";
    case Kind::kHalts:
      return "halts";
    case Kind::kGetsShutdownSignal:
      return "receives a shutdown signal";
    case Kind::kStops:
      return "stops";
    case Kind::kFaultBegins:
      return "fault " + type + " begins ";
    case Kind::kFaultMoves:
      return "fault " + type + " moves to ";
    case Kind::kFaultContinues:
      return "fault " + type + " continues ";
    case Kind::kFaultEnds:
      return "fault " + type + " ends ";
    case Kind::kOrder:
      return "an operator asks to " + type;
    case Kind::kRevised:
      return "gets ";
    case Kind::kStormEnds:
      return entry.content.empty() ? "the storm is over, the core is" : "the storm is over, the core is ";
  }
  return "";
}

}  // namespace

std::string CauseWordsOf(const sim::Entry& entry) {
  const std::string name = entry.phrase != nullptr ? std::string(entry.type) : entry.content;
  std::vector<std::string> words = absl::StrSplit(FrozenWordsOf(entry) + name.substr(0, name.find('{')), ' ');
  std::erase_if(words, [](const std::string& word) { return word.find_first_of("0123456789") != std::string::npos; });
  return absl::StrJoin(words, " ");
}

}  // namespace tools
