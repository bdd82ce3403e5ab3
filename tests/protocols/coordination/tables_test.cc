// The tables of the coordination service, command by command.
#include "protocols/coordination/tables.h"

#include <cstdint>

#include "gtest/gtest.h"

namespace coordination::tables_test {
namespace {

SessionId Id(std::uint32_t node, std::uint64_t number = 1) { return {core::Epoch{1}, number, NodeId{node}}; }

class CoordinationTables : public testing::Test {
 protected:
  void Apply(const Tables::Command& command) {
    tables.Apply(command, [](const auto&) {});
  }
  void Ask(const SessionId& id, std::uint64_t attempt, const SessionRequest::Purpose& purpose) {
    Apply(SessionRequest{{id, attempt, {}, {}}, purpose});
  }
  const Session& Row(std::uint32_t node) { return tables.sessions.latest[NodeId{node}]; }
  bool Holds(std::uint32_t node) { return Row(node).live && Row(node).granted; }

  Tables tables;
};

TEST_F(CoordinationTables, ALockGoesToItsWaitersInTurnWithGrowingTokens) {
  for (const std::uint32_t node : {3, 1, 2}) Ask(Id(node), 1, Acquire{7});
  std::uint64_t token = 0;
  for (const std::uint32_t node : {3, 1, 2}) {
    EXPECT_EQ(Holds(1) + Holds(2) + Holds(3), 1);
    ASSERT_TRUE(Holds(node));
    EXPECT_GT(Row(node).number, token);
    token = Row(node).number;
    Ask(Id(node), 2, Close{});
  }
}

TEST_F(CoordinationTables, LocksOfOtherNamesAreIndependent) {
  Ask(Id(1), 1, Acquire{7});
  Ask(Id(2), 1, Acquire{8});
  EXPECT_TRUE(Holds(1) && Holds(2));
}

TEST_F(CoordinationTables, ALateRequestOfAnEarlierSessionChangesNothing) {
  Ask(Id(1, 2), 1, Acquire{});
  const core::Fingerprint before = core::FingerprintOf(tables);
  Ask(Id(1, 1), 9, Close{});
  Ask(Id(1, 1), 1, Acquire{});
  Ask(Id(1, 2), 1, Acquire{});
  Apply(Expire{Id(1, 1), 1});
  EXPECT_EQ(core::FingerprintOf(tables), before);
}

TEST_F(CoordinationTables, AReleaseThatOvertakesItsAcquireLeavesNoHolder) {
  Ask(Id(1), 2, Close{});
  Ask(Id(1), 1, Acquire{});
  Ask(Id(2), 1, Acquire{});
  EXPECT_FALSE(Row(1).live);
  EXPECT_TRUE(Holds(2));
}

TEST_F(CoordinationTables, ARenewalBeatsAnExpiryOnlyIfItComesFirst) {
  Ask(Id(1), 1, Acquire{});
  Ask(Id(1), 2, Acquire{});
  Apply(Expire{Id(1), 1});
  EXPECT_TRUE(Holds(1));
  Apply(Expire{Id(1), 2});
  Ask(Id(1), 3, Acquire{});
  EXPECT_FALSE(Row(1).live);
}

TEST_F(CoordinationTables, FastPartyWaitsUntilThePreviousGenerationHasLeft) {
  const Arrive arrive{{}, 2};
  Ask(Id(1), 1, arrive);
  EXPECT_FALSE(Row(1).granted);
  Ask(Id(2), 1, arrive);
  const std::uint64_t first = Row(1).number;
  Ask(Id(1, 2), 1, arrive);
  EXPECT_TRUE(Row(2).granted) << "n2 stays released after n1 has left";
  EXPECT_EQ(Row(1).number, 0u);
  Ask(Id(2), 2, Close{});
  EXPECT_GT(Row(1).number, first);
  EXPECT_FALSE(Row(1).granted);
}

TEST_F(CoordinationTables, APartyWhoseSessionExpiredDoesNotCount) {
  const Arrive arrive{{}, 2};
  Ask(Id(1), 1, arrive);
  Apply(Expire{Id(1), 1});
  EXPECT_TRUE(tables.barriers.barriers.empty());
  Ask(Id(2), 1, arrive);
  EXPECT_FALSE(Row(2).granted);
}

TEST_F(CoordinationTables, OnlyTheCoordinatorOfTheLatestTermCommits) {
  const TransactionId old{core::Epoch{1}, 1, NodeId{0}}, current{core::Epoch{2}, 1, NodeId{1}};
  Apply(Lead{core::Epoch{2}});
  Apply(Lead{core::Epoch{1}});
  Apply(Commit{old, {core::ClientId{0}, 1}, {}});
  Apply(Commit{current, {core::ClientId{1}, 1}, {}});
  EXPECT_FALSE(tables.decisions.committed.contains(old));
  EXPECT_TRUE(tables.decisions.committed.contains(current));
}

TEST_F(CoordinationTables, ACommitThatWasForgottenDoesNotComeBack) {
  const Commit commit{Id(0), {core::ClientId{0}, 1}, {}};
  Apply(Lead{core::Epoch{1}});
  Apply(commit);
  Apply(Forget{commit.id});
  Apply(commit);
  EXPECT_TRUE(tables.decisions.committed.empty());
}

TEST_F(CoordinationTables, SnapshotRestoresAllTables) {
  Ask(Id(1), 1, Acquire{});
  Ask(Id(2), 1, Arrive{{}, 2});
  Apply(Lead{core::Epoch{1}});
  Apply(Commit{Id(0), {core::ClientId{0}, 1}, {}});
  Tables restored;
  tables.ForEachPart([&](const Tables::Part& part) { restored.Add(part, [](const auto&) {}); });
  EXPECT_EQ(core::FingerprintOf(restored), core::FingerprintOf(tables));
}

}  // namespace
}  // namespace coordination::tables_test
