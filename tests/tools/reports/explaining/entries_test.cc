// The words of entries. Those of causes are part of stored corpora, and never change.
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "sim/observers/entry.h"
#include "tools/reports/explaining/cause_words.h"

namespace entries_test {
namespace {

using Kind = sim::Entry::Kind;

sim::Entry EntryOf(Kind kind, std::string content = "", std::string_view type = "") {
  return {kind, core::NodeId{2}, core::NodeId{1}, 3, {core::ClientId{4}, 5}, 6, 7, type, std::move(content)};
}

TEST(CauseWords, AreThoseOfTheReleases) {
  const std::vector<std::pair<sim::Entry, std::string>> golden{
      {EntryOf(Kind::kMessage, "Vote{t3 yes}"), "hears from Vote"},
      {EntryOf(Kind::kRequest, "Request{k1}"), "hears from Request"},
      {EntryOf(Kind::kReply, "Reply{3}"), "hears from Reply"},
      {EntryOf(Kind::kAsks, "Request{k1}"), "asks Request"},
      {EntryOf(Kind::kTimesOut), "times out"},
      {EntryOf(Kind::kTimer, "Election"), "timer Election"},
      {EntryOf(Kind::kFact, "Committed{i3}"), "announces Committed"},
      {EntryOf(Kind::kSynced), "synced records"},
      {EntryOf(Kind::kSyncFails), "a sync failed"},
      {EntryOf(Kind::kFileSynced), "synced records of file"},
      {EntryOf(Kind::kFileSyncFails), "a sync of file failed"},
      {EntryOf(Kind::kFileKeeps), "keeps of records of file"},
      {EntryOf(Kind::kCrashes), "crashes, of records survive"},
      {EntryOf(Kind::kGetsEmptyDisk), "gets an empty disk"},
      {EntryOf(Kind::kRestarts), "restarts"},
      {EntryOf(Kind::kCannotRead), "cannot read its disk: of durable records the first are intact"},
      {EntryOf(Kind::kHalts), "halts"},
      {EntryOf(Kind::kGetsShutdownSignal), "receives a shutdown signal"},
      {EntryOf(Kind::kStops), "stops"},
      {EntryOf(Kind::kFaultBegins, "[n1 n2]", "crash"), "fault crash begins"},
      {EntryOf(Kind::kFaultMoves, "[n1]", "pause"), "fault pause moves to"},
      {EntryOf(Kind::kFaultContinues, "[]", "hazard"), "fault hazard continues []"},
      {EntryOf(Kind::kFaultEnds, "[n1]", "crash"), "fault crash ends"},
      {EntryOf(Kind::kOrder, "", "add"), "an operator asks to add"},
      {EntryOf(Kind::kRevised, "reads=lease"), "gets reads=lease"},
      {EntryOf(Kind::kStormEnds, "n0 n1"), "the storm is over, the core is"},
      {EntryOf(Kind::kStormEnds), "the storm is over, the core is"},
  };
  for (const auto& [entry, words] : golden) EXPECT_EQ(tools::CauseWordsOf(entry), words);
}

TEST(Entries, NameTheReceiverFirstInAnExplanation) {
  EXPECT_EQ(sim::TextOf(EntryOf(Kind::kMessage, "Vote{t3}")), "n1->n2 Vote{t3}");
  EXPECT_EQ(sim::WordsOf(EntryOf(Kind::kMessage, "Vote{t3}")), "n2 hears from n1: Vote{t3}");
  EXPECT_EQ(sim::WordsOf(EntryOf(Kind::kReply, "Reply{}")), "c4#5 hears from n2: Reply{}");
}

}  // namespace
}  // namespace entries_test
