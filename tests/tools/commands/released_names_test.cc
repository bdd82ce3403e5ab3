// Released names must behave as they did. tests/released/names/ checks that they exist.
#include <variant>

#include "gtest/gtest.h"
#include "protocols/consensus/multi_paxos.h"
#include "protocols/consensus/zab.h"
#include "protocols/convergence/turn.h"
#include "sim/anchor.h"
#include "tools/bind.h"
#include "tools/experiments/corpus.h"
#include "tools/experiments/fuzz.h"
#include "tools/options.h"

namespace released_names_test {
namespace {

// Another alternative would break an exhaustive std::visit.
static_assert(std::variant_size_v<tools::Invocation> == 11);

TEST(ReleasedNames, AnAnchorIsParsedAndPrinted) {
  const absl::StatusOr<sim::Anchor> anchor = sim::ParseAnchor("LeaderElected n1 #2");
  ASSERT_TRUE(anchor.ok());
  EXPECT_EQ(sim::FormatAnchor(*anchor), "LeaderElected n1 #2");
}

TEST(ReleasedNames, TrailsKeepTheOldNameOfAType) {
  EXPECT_EQ(core::Text(convergence::PeerShuffle{7, 2}), "PeerShuffle{7 2}");
  const core::WithoutFieldNames as_in_trails;
  EXPECT_EQ(core::Text(convergence::PeerShuffle{7, 2}), "Turn{7 2}");
}

TEST(ReleasedNames, ATriggerFindsAMessageByItsOldName) {
  const auto& names = core::kTypeNames<multi_paxos::Node::Message>;
  const auto* const found = sim::FindTriggerName(*sim::ParseTrigger("Opinion n0->n1"), names);
  ASSERT_NE(found, names.end());
  EXPECT_EQ(*found, "SuspectReply");
  const std::vector<std::string> own{"SuspectReply", "Opinion"};
  EXPECT_EQ(*sim::FindTriggerName(*sim::ParseTrigger("Opinion"), own), "Opinion");
}

TEST(ReleasedNames, ADerivedConfigOverridesTheRecoveryTimeoutUnderEitherName) {
  struct Old : zab::Config {
    core::Duration Patience() const { return 7 * tick; }
  };
  struct New : zab::Config {
    core::Duration RecoveryTimeout() const { return 9 * tick; }
  };
  const zab::Config config;
  EXPECT_EQ(tools::internal::RecoveryTimeoutOf(config), config.Patience());
  EXPECT_EQ(tools::internal::RecoveryTimeoutOf(Old{}), 7 * config.tick);
  EXPECT_EQ(tools::internal::RecoveryTimeoutOf(New{}), 9 * config.tick);
}

TEST(ReleasedNames, RewordingAnEventKeepsTheFolderOfItsCause) {
  const auto folder = [](const std::string& last) { return tools::CauseOf("raft", "progress", {}, last); };
  EXPECT_EQ(folder("times out"), folder("gives up waiting"));
  EXPECT_NE(folder("times out"), folder("crashes"));
}

TEST(ReleasedNames, ParseArgumentsReturnsTheOptionsOfTheCommand) {
  std::vector<std::string> words{"faultline", "run", "quiet", "--seeds", "3..5", "--format", "json"};
  std::vector<char*> argv;
  argv.reserve(words.size());
  for (std::string& word : words) argv.push_back(word.data());
  const tools::Invocation invocation = tools::ParseArguments(static_cast<int>(argv.size()), argv.data());
  const auto& options = std::get<tools::RunOptions>(invocation);
  EXPECT_EQ(options.scenario, "quiet");
  EXPECT_EQ(options.seeds.value_or(tools::SeedRange{}).last, 5U);
  EXPECT_TRUE(options.output.json);
}

}  // namespace
}  // namespace released_names_test
