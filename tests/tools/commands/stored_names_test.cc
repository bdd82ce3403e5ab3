// Stored trails, triggers and corpora contain names and words, which a renaming must keep.
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "protocols/consensus/multi_paxos.h"
#include "protocols/convergence/peer_shuffle.h"
#include "sim/faults/trigger.h"
#include "tools/fuzzing/corpus.h"

namespace stored_names_test {
namespace {

TEST(StoredNames, TrailsKeepTheOldNameOfAType) {
  EXPECT_EQ(core::Text(convergence::PeerShuffle{7, 2}), "PeerShuffle{7 2}");
  const core::WithoutFieldNames as_in_trails;
  EXPECT_EQ(core::Text(convergence::PeerShuffle{7, 2}), "Turn{7 2}");
}

TEST(StoredNames, ATriggerFindsAMessageByItsOldName) {
  const auto& names = core::kTypeNames<multi_paxos::Node::Message>;
  const auto* const found = sim::FindTriggerName(*sim::ParseTrigger("Opinion n0->n1"), names);
  ASSERT_NE(found, names.end());
  EXPECT_EQ(*found, "SuspectReply");
  const std::vector<std::string> own{"SuspectReply", "Opinion"};
  EXPECT_EQ(*sim::FindTriggerName(*sim::ParseTrigger("Opinion"), own), "Opinion");
}

TEST(StoredNames, RewordingAnEventKeepsTheFolderOfItsCause) {
  const auto folder = [](const std::string& last) { return tools::CauseOf("raft", "progress", {}, last); };
  EXPECT_EQ(folder("times out"), folder("gives up waiting"));
  EXPECT_NE(folder("times out"), folder("crashes"));
}

}  // namespace
}  // namespace stored_names_test
