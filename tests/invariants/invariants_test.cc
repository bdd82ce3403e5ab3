// Every invariant registers two examples. It must accept one, with at least one check, and reject the other with a
// reason. For invariants with several clauses, this file has an example for each clause.
#include "invariants/invariant.h"

#include <algorithm>
#include <chrono>
#include <initializer_list>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "gtest/gtest.h"
#include "invariants/clocks/clock_view.h"
#include "protocols/core/facts/clock_facts.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/facts/paxos_facts.h"
#include "protocols/core/facts/zab_facts.h"

namespace invariants::invariants_test {
namespace {

using core::ClientId;
using core::NodeId;

struct Verdict {
  std::uint64_t judged = 0;
  std::string violation;
};

template <class Tell>
Verdict Judge(const Invariant& invariant, Tell&& tell) {
  const std::unique_ptr<Monitor> monitor = invariant.make();
  Story story(*monitor);
  tell(story);
  return {monitor->judged, monitor->violation};
}

class EveryInvariant : public testing::TestWithParam<Invariant> {};

TEST_P(EveryInvariant, AcceptsItsGoodExampleWithAtLeastOneCheck) {
  const Verdict verdict = Judge(GetParam(), GetParam().accepted);
  EXPECT_GT(verdict.judged, 0u);
  EXPECT_EQ(verdict.violation, "");
}

TEST_P(EveryInvariant, RejectsItsBadExampleWithAReason) {
  const Verdict verdict = Judge(GetParam(), GetParam().rejected);
  EXPECT_GT(verdict.judged, 0u);
  EXPECT_NE(verdict.violation, "");
}

TEST_P(EveryInvariant, HasAValidNameAStatementAndASource) {
  EXPECT_NE(GetParam().name, "");
  EXPECT_NE(GetParam().statement, "");
  EXPECT_NE(GetParam().source, "");
  for (const char c : GetParam().name) EXPECT_TRUE((c >= 'a' && c <= 'z') || c == '-') << GetParam().name;
  EXPECT_NE(GetParam().name.front(), '-');
  EXPECT_NE(GetParam().name.back(), '-');
}

// Forking a run relies on this: a clone has the original's state, and later facts affect only the monitor that receives
// them.
TEST_P(EveryInvariant, CloneCopiesStateAndIsIndependent) {
  const std::unique_ptr<Monitor> original = GetParam().make();
  const core::Fingerprint fresh = original->fingerprint();
  Story story(*original);
  GetParam().accepted(story);
  const std::unique_ptr<Monitor> clone = original->Clone();
  const core::Fingerprint before = original->fingerprint();
  EXPECT_EQ(clone->fingerprint(), before);
  EXPECT_EQ(clone->judged, original->judged);
  EXPECT_EQ(clone->violation, original->violation);

  Story elsewhere(*clone);
  GetParam().rejected(elsewhere);
  EXPECT_EQ(original->fingerprint(), before);
  EXPECT_EQ(original->violation, "");
  const bool shows = before != fresh || clone->fingerprint() != fresh;
  EXPECT_EQ(shows, original->remembers()) << "the fingerprint must change exactly if the monitor keeps state";
}

TEST_P(EveryInvariant, HasHandlersOnlyForItsDeclaredFacts) {
  const std::unique_ptr<Monitor> monitor = GetParam().make();
  EXPECT_FALSE(monitor->Facts().empty());
  for (const FactTag tag : monitor->Facts()) EXPECT_NE(monitor->HandlerOf(tag), nullptr);
  constexpr char kUnknown = 0;
  EXPECT_EQ(monitor->HandlerOf(&kUnknown), nullptr);
}

INSTANTIATE_TEST_SUITE_P(Catalogue, EveryInvariant, testing::ValuesIn(Catalogue()), [](const auto& info) {
  std::string name(info.param.name);
  std::replace(name.begin(), name.end(), '-', '_');
  return name;
});

TEST(Catalogue, IsSortedByNameAndNamesAreUnique) {
  const auto& all = Catalogue();
  ASSERT_FALSE(all.empty());
  for (std::size_t i = 1; i < all.size(); ++i) EXPECT_LT(all[i - 1].name, all[i].name);
  for (const Invariant& invariant : all) EXPECT_EQ(Find(invariant.name), &invariant);
  EXPECT_EQ(Find("no-such-rule"), nullptr);
}

// --- the view of logs that invariants share -------------------------------------

TEST(LogViews, AStaleMembershipDoesNotReplaceTheCommittedOne) {
  const auto with = [](std::uint32_t voter) { return core::Membership{1u << voter, 1u << voter, 0, 0}; };
  const auto entry = [](std::uint64_t command) { return facts::EntryAppended{{1}, {1}, {command, command}}; };
  LogViews logs;
  for (std::uint32_t node : {1u, 2u}) {
    logs.Observe(NodeId{node}, entry(node));
    logs.Observe(NodeId{node}, facts::MembershipAdopted{{1}, with(node)});
  }
  EXPECT_TRUE(logs.HasMajority([](NodeId node) { return node == NodeId{2}; }));  // some node uses that membership
  logs.Observe(NodeId{1}, facts::Committed{{1}, {1}});
  logs.Observe(NodeId{2}, facts::MembershipAdopted{{1}, with(2)});  // it restarts
  EXPECT_TRUE(logs.IsMember(NodeId{1}));
  EXPECT_FALSE(logs.IsMember(NodeId{2}));
  EXPECT_FALSE(logs.HasMajority([](NodeId node) { return node == NodeId{2}; }));
}

TEST(LogViews, WithoutALogAMembershipAppliesOnceItDecidesTheNextSlot) {
  LogViews logs;
  logs.Observe(NodeId{1}, facts::MembershipAdopted{{0}, core::Membership::Of(3, 3)});
  logs.Observe(NodeId{1}, facts::Committed{{2}, {1}});
  logs.Observe(NodeId{1}, facts::MembershipAdopted{{5}, core::Membership::Of(2, 2)});  // chosen in slot 2
  logs.Observe(NodeId{1}, facts::Committed{{3}, {1}});
  EXPECT_TRUE(logs.IsMember(NodeId{2}));  // it may be needed for slot 4
  logs.Observe(NodeId{1}, facts::Committed{{4}, {1}});
  EXPECT_FALSE(logs.IsMember(NodeId{2}));
}

// --- examples, one for each clause ---------------------------------------------

facts::EntryAppended Entry(std::uint64_t index, std::uint64_t epoch, std::uint64_t command) {
  return {{index}, {epoch}, {command, command}};
}
facts::RequestAcknowledged Acknowledged(std::uint64_t index) { return {{ClientId{1}, 1}, {index}}; }
facts::SpanEmitted Emitted(std::uint64_t content) { return {{content, content}, {0, 1}, content, 0}; }
facts::SpanStored Stored(std::uint64_t content) { return {{content, content}, {0, 1}, content, 0}; }

facts::EntryApplied Applied(std::uint64_t index) { return {{index}, {1}, {index, index}}; }
facts::SnapshotRestored Restored(std::uint64_t index, std::uint64_t state = 0) {
  return {{index}, {1}, {state, state}};
}
facts::SnapshotTaken Taken(std::uint64_t index, std::uint64_t state = 0) { return {{index}, {1}, {state, state}}; }
facts::CommandExecuted Executed(std::uint64_t sequence, std::uint64_t index) {
  return {{ClientId{1}, sequence}, {index}};
}
core::Membership Voters(std::initializer_list<std::uint32_t> nodes) {
  core::Membership membership;
  for (const std::uint32_t node : nodes) membership.old_voters |= std::uint64_t{1} << node;
  membership.new_voters = membership.old_voters;
  return membership;
}
// The joint membership during a change from `from` to `voters`.
core::Membership Joint(const core::Membership& from, std::initializer_list<std::uint32_t> voters) {
  core::MembershipChange change;
  for (const std::uint32_t node : voters) change.voters.push_back(NodeId{node});
  return from.Towards(change);
}
void InstallView(Story& story, std::uint32_t node, std::uint64_t view, std::initializer_list<std::uint32_t> members) {
  facts::ViewInstalled installed{{view}, {}};
  for (const std::uint32_t member : members) installed.members.push_back(NodeId{member});
  story(node, installed);
}
void AppendMembership(Story& story, std::uint32_t node, std::uint64_t index, const core::Membership& membership) {
  story(node, Entry(index, 1, index));
  story(node, facts::MembershipAdopted{{index}, membership});
}

template <class Tell>
void ExpectAccepted(std::string_view name, Tell&& tell) {
  const Verdict verdict = Judge(*Find(name), tell);
  EXPECT_GT(verdict.judged, 0u);
  EXPECT_EQ(verdict.violation, "");
}
template <class Tell>
void ExpectRejected(std::string_view name, std::string_view why, Tell&& tell) {
  const Verdict verdict = Judge(*Find(name), tell);
  EXPECT_NE(verdict.violation.find(why), std::string::npos) << "got: " << verdict.violation;
}

void ThreeNodesHoldOneEntry(Story& story) {
  for (std::uint32_t node = 0; node < 3; ++node) {
    story(node, facts::LogRecovered{});
    story(node, Entry(1, 1, 7));
  }
  story(0, Acknowledged(1));
}

facts::MembershipAdopted Members(std::uint64_t from, std::uint32_t voters) {
  return {{from}, core::Membership::Of(voters, 5)};
}
facts::ValueAccepted Vote(std::uint64_t ballot, std::uint64_t value) { return {{ballot}, {1}, {value, value}}; }
facts::ValueProposed Proposal(std::uint64_t ballot, std::uint64_t value) { return {{ballot}, {1}, {value, value}}; }
facts::ValueChosen Choice(std::uint64_t ballot, std::uint64_t value) { return {{ballot}, {1}, {value, value}}; }

void TwoOfThreeAcceptWhatIsAcknowledged(Story& story) {
  story(0, Members(0, 3));
  for (std::uint32_t node : {0u, 1u}) story(node, Vote(3, 7));
  story(0, facts::EntryApplied{{1}, {}, {7, 7}});
  story(0, Acknowledged(1));
}
TEST(AcknowledgedIsAccepted, DetectsLostVoteAtTheNextElection) {
  ExpectRejected("acknowledged-is-accepted", "not on the disks of a majority", [](Story& story) {
    TwoOfThreeAcceptWhatIsAcknowledged(story);
    story(1, facts::VotesRecovered{});
    story(2, facts::LeaderElected{{5}});
  });
}
TEST(AcknowledgedIsAccepted, DetectsLostVoteAtTheEnd) {
  ExpectRejected("acknowledged-is-accepted", "not on the disks of a majority", [](Story& story) {
    TwoOfThreeAcceptWhatIsAcknowledged(story);
    story(1, facts::VotesRecovered{});
    story.AtEnd();
  });
}
TEST(AcknowledgedIsAccepted, RecoveredVoteCounts) {
  ExpectAccepted("acknowledged-is-accepted", [](Story& story) {
    TwoOfThreeAcceptWhatIsAcknowledged(story);
    story(1, facts::VotesRecovered{});
    story(1, facts::ValueRecovered{{3}, {1}, {7, 7}});
    story.AtEnd();
  });
}
TEST(AcknowledgedIsAccepted, SnapshotCountsForDiscardedVotes) {
  ExpectAccepted("acknowledged-is-accepted", [](Story& story) {
    TwoOfThreeAcceptWhatIsAcknowledged(story);
    story(1, facts::VotesRecovered{{1}});
    story(0, facts::SnapshotTaken{{1}, {}, {}});
    story(0, facts::VotesRecovered{});
    story(0, facts::SnapshotRestored{{1}, {}, {}});
    story.AtEnd();
  });
}
TEST(AcknowledgedIsAccepted, EmptySlotsDoNotCount) {
  ExpectRejected("acknowledged-is-accepted", "not on the disks of a majority", [](Story& story) {
    TwoOfThreeAcceptWhatIsAcknowledged(story);
    story(0, Acknowledged(2));
  });
}
TEST(AcknowledgedIsAccepted, AnotherValueInThatSlotDoesNotCount) {
  ExpectRejected("acknowledged-is-accepted", "not on the disks of a majority", [](Story& story) {
    story(0, Members(0, 3));
    story(0, Vote(3, 7));
    story(1, Vote(3, 8));
    story(0, facts::EntryApplied{{1}, {}, {7, 7}});
    story(0, Acknowledged(1));
  });
}

TEST(ChosenByMajority, RejectsChosenValueThatWasNeverProposed) {
  ExpectRejected("chosen-by-majority", "nobody proposed", [](Story& story) {
    story(0, Members(0, 3));
    for (std::uint32_t node : {0u, 1u}) story(node, Vote(3, 7));
    story(0, Choice(3, 7));
  });
}
TEST(ChosenByMajority, AcceptancesInAnotherBallotDoNotCount) {
  ExpectRejected("chosen-by-majority", "no majority", [](Story& story) {
    story(0, Members(0, 3));
    story(0, Proposal(4, 7));
    story(0, Vote(4, 7));
    story(1, Vote(3, 7));
    story(0, Choice(4, 7));
  });
}
TEST(ChosenByMajority, CountsOnlyVotersOfTheSlotsMembership) {
  ExpectRejected("chosen-by-majority", "no majority of n0 ~n1", [](Story& story) {
    story(0, Members(0, 3));
    story(0, Members(1, 1));
    story(0, Proposal(3, 7));
    for (std::uint32_t node : {1u, 2u}) story(node, Vote(3, 7));
    story(0, Choice(3, 7));
  });
}

TEST(ChosenIsStable, LateAnnouncedChoiceStillConstrainsHigherBallots) {
  ExpectRejected("chosen-is-stable", "another was proposed in ballot t4", [](Story& story) {
    story(1, Proposal(3, 7));
    story(2, Proposal(4, 8));
    story(1, Choice(3, 7));
  });
}
TEST(ChosenIsStable, LowerBallotsMayHaveProposedAnything) {
  ExpectAccepted("chosen-is-stable", [](Story& story) {
    story(1, Proposal(3, 8));
    story(1, Proposal(4, 7));
    story(1, Choice(4, 7));
    story(1, Proposal(5, 7));
  });
}

TEST(ChosenIsStable, RejectsChoiceThatDiffersFromItsBallotsProposal) {
  ExpectRejected("chosen-is-stable", "another was proposed in ballot t3", [](Story& story) {
    story(1, Proposal(3, 8));
    story(1, Choice(3, 7));
  });
}

TEST(ChosenOnce, AppliedValueMustEqualChosenValue) {
  ExpectRejected("chosen-once", "n0 considers one value chosen in slot i1 and n1 another", [](Story& story) {
    story(0, Choice(3, 7));
    story(1, facts::EntryApplied{{1}, {}, {8, 8}});
  });
}

TEST(ConfigurationAgreement, UncommittedMembershipsMayDiffer) {
  ExpectAccepted("configuration-agreement", [](Story& story) {
    for (std::uint32_t node : {1u, 2u}) story(node, Members(0, 5));
    story(1, Members(3, 4));
    story(1, facts::Committed{{2}, {1}});
    story(2, Members(3, 3));
    story(2, facts::Committed{{3}, {2}});
  });
}
TEST(ConfigurationAgreement, RejectsChangeAtAnIndexThatOthersCommittedWithoutIt) {
  ExpectRejected("configuration-agreement", "according to n2, i3 is decided by", [](Story& story) {
    story(1, Members(0, 5));
    story(1, facts::Committed{{4}, {1}});
    story(2, Members(3, 3));
    story(2, facts::Committed{{3}, {2}});
  });
}

TEST(OneValuePerBallot, RejectsAcceptorWithTwoValuesInOneBallot) {
  ExpectRejected("one-value-per-ballot", "n1 named one value and n1 another", [](Story& story) {
    story(1, Vote(3, 7));
    story(1, Vote(3, 8));
  });
}

TEST(OneView, AcceptsCommonViewFromBeforeTheCoreHealed) {
  ExpectAccepted("one-view", [](Story& story) {
    for (const std::uint32_t node : {0u, 1u}) InstallView(story, node, 4, {0, 1});
    for (const std::uint32_t node : {0u, 1u}) story(node, facts::InCore{});
    story.AtEnd();
  });
}
TEST(OneView, RejectsViewThatAMemberLeftBeforeTheCoreHealed) {
  ExpectRejected("one-view", "since view i5", [](Story& story) {
    for (const std::uint32_t node : {0u, 1u}) InstallView(story, node, 4, {0, 1});
    InstallView(story, 0, 5, {0, 2});
    for (const std::uint32_t node : {0u, 1u}) story(node, facts::InCore{});
    story.AtEnd();
  });
}

TEST(PromisesKept, APromiseDoesNotDecrease) {
  ExpectRejected("promises-kept", "n1 promised t3 after t4", [](Story& story) {
    story(1, facts::BallotPromised{{4}});
    story(1, facts::BallotPromised{{3}});
  });
}
TEST(PromisesKept, RejectsVoteAboveThePromisedBallot) {
  ExpectRejected("promises-kept", "its last promise is t3", [](Story& story) {
    story(1, facts::BallotPromised{{3}});
    story(1, Vote(4, 7));
  });
}

TEST(SendingViewDelivery, RejectsDeliveryOfAnUpdateFromALaterView) {
  ExpectRejected("sending-view-delivery", "n1 executes n0:1 of view i2 in view i1", [](Story& story) {
    for (const std::uint32_t node : {0u, 1u}) InstallView(story, node, 1, {0, 1});
    InstallView(story, 0, 2, {0, 1});
    story(0, facts::UpdateIssued{{NodeId{0}, 1}, {}});
    story(1, facts::UpdateDelivered{{NodeId{0}, 1}});
  });
}
// n3 writes, and only n2 receives the write before both are excluded.
void TellOfAWriterPutOut(Story& story) {
  for (const std::uint32_t node : {0u, 1u, 2u, 3u, 4u}) InstallView(story, node, 1, {0, 1, 2, 3, 4});
  story(3, facts::UpdateIssued{{NodeId{3}, 1}, {}});
  story(2, facts::UpdateDelivered{{NodeId{3}, 1}});
  for (const std::uint32_t node : {0u, 1u}) InstallView(story, node, 2, {0, 1});
  for (const std::uint32_t node : {0u, 1u}) story(node, facts::UpdateDelivered{{NodeId{3}, 1}});
}
TEST(SendingViewDelivery, AcceptsLateDeliveryIfAJoiningNodeHasTheUpdate) {
  ExpectAccepted("sending-view-delivery", [](Story& story) {
    TellOfAWriterPutOut(story);
    InstallView(story, 0, 3, {0, 1, 2});
  });
}
TEST(SendingViewDelivery, RejectsLateDeliveryIfNoJoiningNodeHasTheUpdate) {
  ExpectRejected("sending-view-delivery", "no new member of that view has it", [](Story& story) {
    TellOfAWriterPutOut(story);
    InstallView(story, 0, 3, {0, 1, 4});
  });
}
TEST(SendingViewDelivery, RejectsLateDeliveryIfTheWriterIsInTheNextView) {
  ExpectRejected("sending-view-delivery", "after its writer has installed view i2", [](Story& story) {
    for (const std::uint32_t node : {0u, 1u}) InstallView(story, node, 1, {0, 1});
    story(0, facts::UpdateIssued{{NodeId{0}, 1}, {}});
    for (const std::uint32_t node : {0u, 1u}) InstallView(story, node, 2, {0, 1});
    story(1, facts::UpdateDelivered{{NodeId{0}, 1}});
  });
}

TEST(ViewAgreement, NodeMustBeAMemberOfTheViewItInstalls) {
  ExpectRejected("view-agreement", "without itself", [](Story& story) { InstallView(story, 2, 1, {0, 1}); });
}
TEST(ViewAgreement, RejectsInstallingAnOlderView) {
  ExpectRejected("view-agreement", "n0 installs view i2 after i3", [](Story& story) {
    InstallView(story, 0, 3, {0, 1});
    InstallView(story, 0, 2, {0, 1});
  });
}
TEST(ViewAgreement, NextViewMustKeepAMajorityOfMembers) {
  ExpectRejected("view-agreement", "but keeps no majority of those members", [](Story& story) {
    InstallView(story, 0, 1, {0, 1, 2, 3});
    InstallView(story, 0, 2, {0, 1});
  });
}
TEST(ViewAgreement, ChecksTheMajorityIfTheLaterViewIsAnnouncedFirst) {
  ExpectRejected("view-agreement", "but keeps no majority of those members", [](Story& story) {
    InstallView(story, 0, 2, {0, 1});
    InstallView(story, 1, 1, {0, 1, 2, 3});
  });
}

TEST(VirtualSynchrony, RejectsEquallyManyButDifferentUpdates) {
  ExpectRejected("virtual-synchrony", "equally many but different ones", [](Story& story) {
    for (const std::uint32_t node : {0u, 1u}) InstallView(story, node, 1, {0, 1});
    story(0, facts::UpdateDelivered{{NodeId{0}, 1}});
    story(1, facts::UpdateDelivered{{NodeId{1}, 1}});
    for (const std::uint32_t node : {0u, 1u}) InstallView(story, node, 2, {0, 1});
  });
}
TEST(VirtualSynchrony, DeliveryOrderDoesNotMatter) {
  ExpectAccepted("virtual-synchrony", [](Story& story) {
    for (const std::uint32_t node : {0u, 1u}) InstallView(story, node, 1, {0, 1});
    for (const std::uint32_t node : {0u, 1u}) {
      story(node, facts::UpdateDelivered{{NodeId{node}, 1}});
      story(node, facts::UpdateDelivered{{NodeId{1 - node}, 1}});
    }
    for (const std::uint32_t node : {0u, 1u}) InstallView(story, node, 2, {0, 1});
  });
}
TEST(VirtualSynchrony, CountsUnannouncedDeliveriesRecoveredAtRestart) {
  ExpectRejected("virtual-synchrony",
                 "n0 has executed 0 updates in view i1, and n1, which enters the same next view, has executed 1",
                 [](Story& story) {
                   for (const std::uint32_t node : {0u, 1u}) InstallView(story, node, 1, {0, 1});
                   InstallView(story, 0, 2, {0, 1});
                   story(1, facts::Crashed{});
                   InstallView(story, 1, 1, {0, 1});
                   story(1, facts::DeliveryRecovered{NodeId{0}, 1});
                   InstallView(story, 1, 2, {0, 1});
                 });
}
TEST(VirtualSynchrony, SkipsAnUnannouncedViewAndChecksTheNext) {
  const auto tell = [](Story& story, std::uint64_t last) {
    for (const std::uint32_t node : {0u, 1u}) InstallView(story, node, 1, {0, 1});
    InstallView(story, 0, 2, {0, 1});
    story(1, facts::Crashed{});
    InstallView(story, 1, 2, {0, 1});
    story(1, facts::DeliveryRecovered{NodeId{1}, 7});  // in the first view or in the second
    for (const std::uint32_t node : {0u, 1u}) InstallView(story, node, 3, {0, 1});
    for (const std::uint32_t node : {0u, 1u}) story(node, facts::UpdateDelivered{{NodeId{0}, 1}});
    if (last > 1) story(1, facts::UpdateDelivered{{NodeId{0}, last}});
    for (const std::uint32_t node : {0u, 1u}) InstallView(story, node, 4, {0, 1});
  };
  ExpectAccepted("virtual-synchrony", [&](Story& story) { tell(story, 1); });
  ExpectRejected("virtual-synchrony", "in view i3", [&](Story& story) { tell(story, 2); });
}
TEST(VirtualSynchrony, JoiningNodeNeedNotDeliverUpdatesOfThePreviousView) {
  ExpectAccepted("virtual-synchrony", [](Story& story) {
    for (const std::uint32_t node : {0u, 1u, 2u}) InstallView(story, node, 1, {0, 1, 2});
    for (const std::uint32_t node : {0u, 1u}) InstallView(story, node, 2, {0, 1});
    for (const std::uint32_t node : {0u, 1u}) story(node, facts::UpdateDelivered{{NodeId{0}, 1}});
    story(2, facts::DeliveryRecovered{NodeId{0}, 1});
    for (const std::uint32_t node : {0u, 1u, 2u}) InstallView(story, node, 3, {0, 1, 2});
  });
}

TEST(VotesSafe, RejectsNewValueWhileAMajorityCanStillAcceptAnOlderOne) {
  ExpectRejected("votes-safe", "can be chosen there in ballot t3", [](Story& story) {
    story(0, Members(0, 3));
    story(0, Proposal(3, 7));
    story(2, facts::BallotPromised{{4}});
    story(2, Proposal(4, 8));
  });
}
TEST(VotesSafe, AMinorityThatVotedCannotChooseAlone) {
  ExpectAccepted("votes-safe", [](Story& story) {
    story(0, Members(0, 3));
    story(0, facts::BallotPromised{{3}});
    story(0, Vote(3, 7));
    for (std::uint32_t node : {1u, 2u}) story(node, facts::BallotPromised{{4}});
    story(2, Proposal(4, 8));
  });
}

TEST(AcknowledgedIsDurable, AcknowledgingNodeMustHaveTheEntryOnItsOwnDisk) {
  ExpectRejected("acknowledged-is-durable", "not on its own disk", [](Story& story) {
    for (std::uint32_t node = 0; node < 3; ++node) story(node, facts::LogRecovered{});
    for (std::uint32_t node = 1; node < 3; ++node) story(node, Entry(1, 1, 7));
    story(0, Acknowledged(1));
  });
}
TEST(AcknowledgedIsDurable, DetectsLostEntryAtTheNextElection) {
  ExpectRejected("acknowledged-is-durable", "durable on 1 of 3", [](Story& story) {
    ThreeNodesHoldOneEntry(story);
    story(0, facts::LogRecovered{});
    story(1, facts::LogRecovered{});
    story(1, facts::LeaderElected{{2}});
  });
}
TEST(AcknowledgedIsDurable, DetectsLostEntryAtTheEndWithoutAnElection) {
  ExpectRejected("acknowledged-is-durable", "durable on 1 of 3", [](Story& story) {
    ThreeNodesHoldOneEntry(story);
    story(0, facts::LogTruncated{{1}});
    story(2, facts::LogRecovered{});
    story.AtEnd();
  });
}
TEST(AcknowledgedIsDurable, AnotherEntryAtTheSameIndexDoesNotCount) {
  ExpectRejected("acknowledged-is-durable", "durable on 1 of 3", [](Story& story) {
    for (std::uint32_t node = 0; node < 3; ++node) story(node, facts::LogRecovered{});
    story(0, Entry(1, 1, 7));
    for (std::uint32_t node = 1; node < 3; ++node) story(node, Entry(1, 1, 8));
    story(0, Acknowledged(1));
  });
}
TEST(AcknowledgedIsDurable, AMinorityMayLoseTheEntry) {
  ExpectAccepted("acknowledged-is-durable", [](Story& story) {
    ThreeNodesHoldOneEntry(story);
    story(0, facts::LogRecovered{});
    story(1, facts::LeaderElected{{2}});
    story.AtEnd();
  });
}

TEST(AppliedInOrder, ApplyingResumesAfterTheRestoredSnapshot) {
  ExpectRejected("applied-in-order", "n1 applied i2 right after i5", [](Story& story) {
    story(1, facts::Committed{{6}, {1}});
    story(1, Applied(1));
    story(1, Restored(5));
    story(1, Applied(2));
  });
}
TEST(AppliedInOrder, RestartedNodeAppliesFromTheFirstEntry) {
  ExpectAccepted("applied-in-order", [](Story& story) {
    for (int boot = 0; boot < 2; ++boot) {
      story(1, facts::Committed{{1}, {1}});
      story(1, Applied(1));
      story(1, facts::Crashed{});
    }
  });
  ExpectRejected("applied-in-order", "n1 applied i2 right after i0", [](Story& story) {
    story(1, facts::Committed{{2}, {1}});
    story(1, Applied(1));
    story(1, facts::Crashed{});
    story(1, facts::Committed{{2}, {1}});
    story(1, Applied(2));
  });
}
TEST(AppliedInOrder, NothingIsAppliedTwice) {
  ExpectRejected("applied-in-order", "n1 applied i1 right after i1", [](Story& story) {
    story(1, facts::Committed{{2}, {1}});
    for (int i = 0; i < 2; ++i) story(1, Applied(1));
  });
}
// A node may announce that it applied an entry before it announces the commit, but that commit must cover the entry.
TEST(AppliedInOrder, RejectsApplyingAnUncommittedEntry) {
  ExpectRejected("applied-in-order", "n1 applied up to i3, but has committed only up to i2", [](Story& story) {
    story(1, facts::Committed{{1}, {1}});
    for (std::uint64_t index : {1, 2, 3}) story(1, Applied(index));
    story(1, facts::Committed{{2}, {1}});
  });
}

TEST(CommitMonotone, RejectsSnapshotBeyondTheCommitIndex) {
  ExpectRejected("commit-monotone", "took a snapshot of i3, but has committed only up to i2", [](Story& story) {
    story(1, facts::Committed{{2}, {1}});
    story(1, Taken(3));
  });
}
TEST(CommitMonotone, RejectsRestoringASnapshotBelowTheCommitIndex) {
  ExpectRejected("commit-monotone", "went back to i1", [](Story& story) {
    story(1, facts::Committed{{2}, {1}});
    story(1, Restored(1));
  });
}

TEST(CommittedByMajority, DetectsLostEntryAtTheNextElection) {
  ExpectRejected("committed-by-majority", "on the disks of n1 only", [](Story& story) {
    for (std::uint32_t node = 0; node < 3; ++node) story(node, facts::LogRecovered{});
    for (std::uint32_t node = 0; node < 2; ++node) story(node, Entry(1, 1, 7));
    story(0, facts::Committed{{1}, {1}});
    story(0, facts::LogRecovered{});
    story(2, facts::LeaderElected{{2}});
  });
}
// During a change of membership, the old majority alone commits nothing.
TEST(CommittedByMajority, JointMembershipNeedsBothMajorities) {
  const auto tell = [](Story& story, std::uint32_t holders) {
    for (std::uint32_t node = 0; node < 3; ++node) story(node, facts::MembershipAdopted{{}, Voters({0, 1, 2})});
    for (std::uint32_t node = 0; node < 2; ++node) {
      AppendMembership(story, node, 1, Joint(Voters({0, 1, 2}), {0, 3, 4}));
    }
    for (std::uint32_t node = 2; node < holders; ++node) story(node, Entry(1, 1, 1));
    story(0, facts::Committed{{1}, {1}});
  };
  ExpectAccepted("committed-by-majority", [&](Story& story) { tell(story, 4); });
  ExpectRejected("committed-by-majority", "on the disks of n0 n1 n2 only", [&](Story& story) { tell(story, 3); });
}

// The leader has appended the new membership, and uses it for counting before it is on any disk.
TEST(CommittedByMajority, NewMajoritySufficesAfterTheJointEntry) {
  const auto tell = [](Story& story, std::uint64_t committed) {
    const core::Membership middle = Joint(Voters({0, 1, 2, 3, 4}), {0, 1, 2});
    for (std::uint32_t node = 0; node < 5; ++node) {
      story(node, facts::MembershipAdopted{{}, Voters({0, 1, 2, 3, 4})});
      if (node < 3) AppendMembership(story, node, 1, middle);
      if (node < 2) story(node, Entry(2, 1, 2));
    }
    story(0, facts::Committed{{committed}, {1}});
  };
  ExpectAccepted("committed-by-majority", [&](Story& story) { tell(story, 1); });
  ExpectAccepted("committed-by-majority", [&](Story& story) { tell(story, 2); });
}

TEST(CommittedIsDurable, RejectsTruncatingACommittedEntry) {
  ExpectRejected("committed-is-durable", "cut its log at i1, although it had committed up to i1", [](Story& story) {
    story(1, Entry(1, 1, 7));
    story(1, facts::Committed{{1}, {1}});
    story(1, facts::LogTruncated{{1}});
  });
}
TEST(CommittedIsDurable, DetectsLostEntryAtTheEnd) {
  ExpectRejected("committed-is-durable", "n1 has lost log entries", [](Story& story) {
    story(1, Entry(1, 1, 7));
    story(1, facts::Committed{{1}, {1}});
    story(1, facts::Crashed{});
    story(1, facts::LogRecovered{});
    story(1, Entry(1, 1, 8));
    story.AtEnd();
  });
}
TEST(CommittedIsDurable, DetectsLostEntryEvenIfTheLeaderResendsIt) {
  const auto loses = [](Story& story) {
    for (const std::uint32_t node : {0u, 1u}) story(node, Entry(1, 1, 7));
    story(1, facts::Committed{{1}, {1}});
    story(1, facts::LogRecovered{});
  };
  const auto is_told = [](Story& story) { story(1, Entry(1, 1, 7)); };
  ExpectRejected("committed-is-durable", "n1 has lost log entries", [&](Story& story) {
    loses(story);
    story(0, facts::Committed{{1}, {1}});
    is_told(story);
  });
  // A recovering node announces its log entry by entry.
  ExpectAccepted("committed-is-durable", [&](Story& story) {
    loses(story);
    is_told(story);
    story(0, facts::Committed{{1}, {1}});
  });
}

TEST(CommittedIsDurable, SnapshotCountsForCompactedEntries) {
  ExpectAccepted("committed-is-durable", [](Story& story) {
    story(1, Entry(1, 1, 7));
    story(1, facts::Committed{{1}, {1}});
    for (std::uint32_t node : {1u, 2u}) story(node, facts::LogRecovered{{1}});
    story(2, facts::Committed{{1}, {1}});
    story.AtEnd();
  });
}

TEST(CommittedPrefixes, ComparesAShorterPrefixThatIsCommittedLater) {
  ExpectRejected("committed-prefixes", "a different log was committed up to i1", [](Story& story) {
    for (std::uint64_t index : {1u, 2u}) story(1, Entry(index, 1, index));
    story(1, facts::Committed{{2}, {1}});
    story(2, Entry(1, 1, 9));
    story(2, facts::Committed{{1}, {1}});
  });
}

TEST(ContextCausality, ContextMustReachTheServiceThatStartsTheChild) {
  ExpectRejected("context-causality", "no delivered message", [](Story& story) {
    story(8, facts::ContextCarried{{0, 1}, 1});
    story(7, facts::ChildStarted{{0, 1}, 2, 1});
  });
}
TEST(ContextCausality, ContextOfAnotherTraceDoesNotCount) {
  ExpectRejected("context-causality", "no delivered message", [](Story& story) {
    story(7, facts::ContextCarried{{0, 9}, 1});
    story(7, facts::ChildStarted{{0, 1}, 2, 1});
  });
}
TEST(ContextCausality, AValidContextMustBeContinued) {
  ExpectRejected("context-causality", "had a valid context", [](Story& story) {
    story(7, facts::ContextCarried{{0, 1}, 1});
    story(7, facts::ChildStarted{{0, 2}, 2, 0, {9, 1}});
  });
}
TEST(ContextCausality, AStrippedCallCannotReuseTheContextOfAnEarlierCall) {
  ExpectRejected("context-causality", "no delivered message", [](Story& story) {
    story(7, facts::ContextCarried{{0, 1}, 1});
    for (const std::uint64_t span : {2, 3}) story(7, facts::ChildStarted{{0, 1}, span, 1, {9, 1}});
  });
}
TEST(ContextCausality, ARunningSpanIsNeverForgotten) {
  ExpectRejected("context-causality", "emitted a span whose parent differs", [](Story& story) {
    for (std::uint64_t span = 1; span < 10'000; ++span) {
      story(7, facts::ChildStarted{{0, 1}, span, 0});
      if (span > 1) story(7, facts::SpanEmitted{{span, span}, {0, 1}, span, 0});
    }
    story(7, facts::SpanEmitted{{1, 1}, {0, 1}, 1, 5});
  });
}
TEST(ContextCausality, StoredSpanMustKeepItsParent) {
  ExpectRejected("context-causality", "whose parent differs", [](Story& story) {
    story(7, facts::ContextCarried{{0, 1}, 1});
    story(7, facts::ChildStarted{{0, 1}, 2, 1});
    story(0, facts::SpanStored{{2, 2}, {0, 1}, 2, 5});
  });
}

TEST(CoreConvergence, RejectsLogThatDiffersFromTheCommittedEntries) {
  ExpectRejected("core-convergence", "the log of n1 lacks some of the entries committed", [](Story& story) {
    for (std::uint32_t node : {0u, 1u}) {
      story(node, Entry(1, 1, 7 + node));
      story(node, facts::Committed{{1}, {1}});
      story(node, Applied(1));
      story(node, facts::InCore{});
    }
    story(0, facts::Closing{});
    story.AtEnd();
  });
}
TEST(CoreConvergence, NonMemberNeedNotConverge) {
  ExpectAccepted("core-convergence", [](Story& story) {
    story(0, facts::MembershipAdopted{{}, Voters({0})});
    story(0, Applied(1));
    for (std::uint32_t node : {0u, 1u}) story(node, facts::InCore{});
    story(0, facts::Closing{});
    story.AtEnd();
  });
}

TEST(AcceptedEpoch, RecoveredCurrentEpochMustNotExceedTheAcceptedEpoch) {
  ExpectRejected("accepted-epoch", "is t2, but it has accepted only t1", [](Story& story) {
    story(0, facts::EpochEntered{{2}});
    story(0, facts::CurrentEpochSet{{2}, NodeId{1}});
    story(0, facts::EpochEntered{{1}});
    story(0, facts::CurrentEpochSet{{2}, std::nullopt});
  });
}

TEST(ElectionSafety, LeadersOfDifferentEpochsMayCoexist) {
  ExpectAccepted("election-safety", [](Story& story) {
    story(1, facts::LeaderElected{{2}});
    story(2, facts::LeaderElected{{3}});
    story(1, facts::LeaderElected{{4}});
  });
}
TEST(ElectionSafety, RejectsSecondLeaderOfAnOldEpoch) {
  ExpectRejected("election-safety", "both elected in t2", [](Story& story) {
    story(1, facts::LeaderElected{{2}});
    story(2, facts::LeaderElected{{3}});
    story(3, facts::LeaderElected{{2}});
  });
}

TEST(EpochMonotone, RejectsLowerEpochWithoutARestart) {
  ExpectRejected("epoch-monotone", "n1 entered t2 after it had been in t3", [](Story& story) {
    for (std::uint64_t epoch : {3u, 2u}) story(1, facts::EpochEntered{{epoch}});
  });
}
// A node may forget a term in which it has done nothing yet.
TEST(EpochMonotone, RestartedNodeMayEnterTheSameEpochAgain) {
  ExpectAccepted("epoch-monotone", [](Story& story) {
    for (std::uint64_t epoch : {0u, 1u}) story(1, facts::EpochEntered{{epoch}});
    story(1, facts::Crashed{});
    for (std::uint64_t epoch : {0u, 1u}) story(1, facts::EpochEntered{{epoch}});
  });
}

TEST(ExactlyOnce, OneNodeDoesNotExecuteTwice) {
  ExpectRejected("exactly-once", "n1 executed c1#1 at i5 after c1#1 at i3", [](Story& story) {
    story(1, Executed(1, 3));
    story(1, Executed(1, 5));
  });
}
TEST(ExactlyOnce, AnOlderRequestThatComesLateIsNotExecuted) {
  ExpectRejected("exactly-once", "n2 executed c1#1 at i6 after c1#2 at i5", [](Story& story) {
    story(1, Executed(2, 5));
    story(2, Executed(1, 6));
  });
}
TEST(ExactlyOnce, DetectsDuplicateOnALaggingNode) {
  ExpectRejected("exactly-once", "n2 executed c1#1 at i4 after c1#1 at i3", [](Story& story) {
    for (std::uint64_t sequence : {1u, 2u, 3u}) story(1, Executed(sequence, sequence + 2));
    story(2, Executed(1, 3));
    story(2, Executed(1, 4));
  });
}
TEST(ExactlyOnce, ARestoredMachineExecutesTheSameEntriesAgain) {
  ExpectAccepted("exactly-once", [](Story& story) {
    for (std::uint64_t sequence : {1u, 2u}) story(1, Executed(sequence, sequence + 2));
    story(1, facts::Crashed{});
    story(1, Restored(3));
    story(1, Executed(2, 4));
  });
}

TEST(GlobalPrimaryOrder, DeliveredEpochsMustNotDecreaseWithoutARestart) {
  ExpectRejected("global-primary-order", "of t1 at i3, after one of t2", [](Story& story) {
    story(0, facts::TransactionDelivered{{1}, 1, {1}, {}});
    story(0, facts::TransactionDelivered{{2}, 1, {2}, {}});
    story(0, facts::TransactionDelivered{{1}, 2, {3}, {}});
  });
}

TEST(Integrity, DeliveryMustMatchABroadcastThatIsAnnouncedLater) {
  ExpectRejected("integrity", "a transaction t1.1 that differs", [](Story& story) {
    story(1, facts::TransactionDelivered{{1}, 1, {1}, {8, 8}});
    story(0, facts::TransactionBroadcast{{1}, 1, {1}, {7, 7}});
  });
}
TEST(Integrity, RejectsDeliveryOfAZxidThatThePrimarySkipped) {
  ExpectRejected("integrity", "its primary skipped", [](Story& story) {
    story(0, facts::TransactionBroadcast{{1}, 2, {2}, {7, 7}});
    story(1, facts::TransactionDelivered{{1}, 1, {1}, {7, 7}});
  });
}
TEST(Integrity, AcceptsDeliveryBeyondTheLastAnnouncedBroadcast) {
  ExpectAccepted("integrity", [](Story& story) {
    story(0, facts::TransactionBroadcast{{1}, 1, {1}, {7, 7}});
    story(1, facts::TransactionDelivered{{1}, 1, {1}, {7, 7}});
    story(1, facts::TransactionDelivered{{1}, 2, {2}, {8, 8}});
    story(2, facts::TransactionDelivered{{1}, 2, {2}, {8, 8}});
  });
}

TEST(LocalPrimaryOrder, DeliveryInAnEpochMustStartAtItsFirstTransaction) {
  ExpectRejected("local-primary-order", "transaction 2 of t2", [](Story& story) {
    story(0, facts::TransactionDelivered{{1}, 1, {1}, {}});
    story(0, facts::TransactionDelivered{{2}, 2, {2}, {}});
  });
}
TEST(LocalPrimaryOrder, DetectsGapAfterARestoredSnapshot) {
  ExpectRejected("local-primary-order", "transaction 3 of t1 after 1", [](Story& story) {
    story(0, facts::TransactionDelivered{{1}, 1, {1}, {}});
    story(1, facts::SnapshotRestored{{1}, {1}, {}});
    story(1, facts::TransactionDelivered{{1}, 3, {2}, {}});
  });
}

TEST(LeaderAppendOnly, FollowerMayTruncateItsLog) {
  ExpectAccepted("leader-append-only", [](Story& story) {
    story(1, facts::LeaderElected{{2}});
    story(1, Entry(1, 2, 7));
    story(1, facts::Crashed{});
    story(1, facts::LogTruncated{{1}});
    story(2, facts::LogTruncated{{1}});
  });
}

TEST(LeaderAppendOnly, LeaderMustNotReplaceItsLog) {
  ExpectRejected("leader-append-only", "exchanged its log", [](Story& story) {
    story(1, facts::LeaderElected{{2}});
    story(1, facts::LogRecovered{});
  });
}

TEST(LeaderCompleteness, SnapshotCountsForTheEntriesItCovers) {
  const auto tell = [](Story& story, std::uint64_t base) {
    for (std::uint64_t index : {1u, 2u}) story(1, Entry(index, 1, index));
    story(1, facts::Committed{{2}, {1}});
    story(2, facts::LogRecovered{{base}});
    story(2, facts::LeaderElected{{2}});
  };
  ExpectAccepted("leader-completeness", [&](Story& story) { tell(story, 2); });
  ExpectRejected("leader-completeness", "without the entries up to i2", [&](Story& story) { tell(story, 1); });
}
TEST(LeaderCompleteness, ALongerLogWithAnotherEntryIsNotComplete) {
  ExpectRejected("leader-completeness", "without the entries up to i1", [](Story& story) {
    story(1, Entry(1, 1, 7));
    story(1, facts::Committed{{1}, {1}});
    story(3, Entry(1, 2, 8));
    story(3, Entry(2, 2, 9));
    story(3, facts::LeaderElected{{3}});
  });
}
// The commit of term 2 was learned late; a leader of term 1 need not have had it.
TEST(LeaderCompleteness, LeaderNeedNotHaveEntriesCommittedInALaterEpoch) {
  ExpectAccepted("leader-completeness", [](Story& story) {
    story(1, Entry(1, 2, 7));
    story(1, facts::Committed{{1}, {2}});
    story(3, facts::LeaderElected{{1}});
  });
}

TEST(LogMatching, ALogHasNoGaps) {
  ExpectRejected("log-matching", "appended i3 to a log of 1 entries", [](Story& story) {
    story(1, Entry(1, 1, 7));
    story(1, Entry(3, 1, 9));
  });
}
TEST(LogMatching, RejectsOverwritingAnEntryWithoutTruncation) {
  for (const facts::EntryAppended& second : {Entry(1, 1, 8), Entry(1, 2, 8), Entry(1, 2, 7)}) {
    ExpectRejected("log-matching", "n1 appended i1 to a log of 1 entries", [&](Story& story) {
      story(1, Entry(1, 1, 7));
      story(1, second);
    });
  }
}
TEST(LogMatching, RejectsDifferentEntriesWithTheSameIndexAndEpoch) {
  ExpectRejected("log-matching", "has another command in that entry", [](Story& story) {
    story(1, Entry(1, 1, 7));
    story(2, Entry(1, 1, 8));
  });
}
TEST(LogMatching, TellsAnotherCommandFromAnotherPrefix) {
  for (const auto& [command, words] : {std::pair(9U, "its log before that entry differs"), {10U, "another command"}}) {
    ExpectRejected("log-matching", words, [last = command](Story& story) {
      story(2, Entry(1, 2, 8));
      story(1, Entry(1, 1, 7));
      story(1, Entry(2, 3, 9));
      story(2, Entry(2, 3, last));
    });
  }
}
TEST(LogMatching, ComparesWithTheNodesOwnLogFromBeforeARestart) {
  ExpectRejected("log-matching", "has another command in that entry", [](Story& story) {
    story(1, Entry(1, 1, 7));
    story(1, facts::LogRecovered{});
    story(1, Entry(1, 1, 8));
  });
}
TEST(LogMatching, TruncatedEntryMayBeReplacedInAnotherEpoch) {
  ExpectAccepted("log-matching", [](Story& story) {
    story(1, Entry(1, 1, 7));
    story(1, facts::LogTruncated{{1}});
    story(1, Entry(1, 2, 8));
    story(2, Entry(1, 2, 8));
  });
}

TEST(MatchMonotone, RejectsDecreasingMatchIndex) {
  ExpectRejected("match-monotone", "to i1 from i2", [](Story& story) {
    for (std::uint64_t match : {2u, 1u}) story(1, facts::MatchAdvanced{NodeId{2}, {match}, {1}, {3}});
  });
}

TEST(SavedIsDurable, ALaterEpochExcusesOnlyUncommittedEntries) {
  const auto loses = [](std::uint64_t committed) {
    return [committed](Story& story) {
      for (const std::uint32_t node : {0U, 1U}) story(node, Entry(1, 1, 7));
      story(0, facts::Committed{{committed}, {1}});
      story(2, facts::EpochEntered{{2}});
      for (const std::uint32_t node : {0U, 1U}) story(node, facts::Crashed{});
      story(0, facts::LogRecovered{{committed}});
      story(1, facts::LogRecovered{});
      story(0, facts::PromisesRecovered{{{1}, {}}, {{1}, {}}});
      story.AtEnd();
    };
  };
  ExpectAccepted("saved-is-durable", loses(0));
  ExpectRejected("saved-is-durable", "n1 has lost log entries", loses(1));
}

TEST(MatchSoundness, AFollowerMayBeAheadOnlyInTheLeadersEpoch) {
  const auto ahead = [](std::uint64_t epoch) {
    return [epoch](Story& story) {
      story(2, Entry(1, epoch, 7));
      story(1, facts::MatchAdvanced{NodeId{2}, {1}, {2}, {2}});
    };
  };
  ExpectAccepted("match-soundness", ahead(2));
  ExpectRejected("match-soundness", "its own durable log ends at i0", ahead(1));
}
TEST(MatchSoundness, FollowersLogMustReachTheMatchIndex) {
  ExpectRejected("match-soundness", "follower's durable log ends at i0", [](Story& story) {
    story(1, Entry(1, 1, 7));
    story(1, facts::MatchAdvanced{NodeId{2}, {1}, {1}, {2}});
  });
}
TEST(MatchSoundness, TheFollowersLogMustAgree) {
  ExpectRejected("match-soundness", "their durable logs differ", [](Story& story) {
    story(1, Entry(1, 1, 7));
    story(2, Entry(1, 1, 8));
    story(1, facts::MatchAdvanced{NodeId{2}, {1}, {1}, {2}});
  });
}
TEST(MatchSoundness, ALeaderCountsBeyondItsOwnDiskOnlyOnEntriesOfItsEpoch) {
  const auto counts_in = [](std::uint64_t epoch) {
    return [epoch](Story& story) {
      story(1, Entry(1, 1, 7));
      story(2, Entry(1, 1, 7));
      story(2, Entry(2, 1, 8));
      story(1, facts::MatchAdvanced{NodeId{2}, {2}, {epoch}, {3}});
    };
  };
  ExpectRejected("match-soundness", "counts on n2 up to i2", counts_in(2));
  EXPECT_EQ(Judge(*Find("match-soundness"), counts_in(1)).violation, "");
}
TEST(MatchSoundness, SkipsFollowerInALaterEpoch) {
  const Verdict verdict = Judge(*Find("match-soundness"), [](Story& story) {
    story(1, Entry(1, 1, 7));
    story(2, facts::EpochEntered{{2}});
    story(1, facts::MatchAdvanced{NodeId{2}, {1}, {1}, {2}});
  });
  EXPECT_EQ(verdict.violation, "");
  EXPECT_EQ(verdict.judged, 0u);
}

TEST(MembershipChange, MajoritiesOfInitialMembershipsMustIntersect) {
  ExpectRejected("membership-change", "some majorities do not intersect", [](Story& story) {
    story(0, facts::MembershipAdopted{{}, Voters({0, 1, 2})});
    story(3, facts::MembershipAdopted{{}, Voters({3, 4, 5})});
  });
}
TEST(MembershipChange, JointConsensusMayReplaceAllVoters) {
  ExpectAccepted("membership-change", [](Story& story) {
    const core::Membership old = Voters({0, 1, 2}), middle = Joint(old, {3, 4, 5});
    story(0, facts::MembershipAdopted{{}, old});
    for (std::uint32_t node : {0u, 1u, 3u, 4u}) AppendMembership(story, node, 1, middle);
    AppendMembership(story, 0, 2, middle.Settled());
  });
}
TEST(MembershipChange, JointMembershipMustBeCommittedFirst) {
  ExpectRejected("membership-change", "before the change at i1 is committed", [](Story& story) {
    const core::Membership old = Voters({0, 1, 2}), middle = Joint(old, {0, 3, 4});
    story(0, facts::MembershipAdopted{{}, old});
    for (std::uint32_t node : {0u, 1u, 2u}) AppendMembership(story, node, 1, middle);
    AppendMembership(story, 0, 2, middle.Settled());
  });
}
TEST(MembershipChange, RejectsAddingTwoVotersWithoutJointConsensus) {
  ExpectRejected("membership-change", "n0 goes from the members n0 n1 n2 to n0 n1 n2 n3 n4 at i1", [](Story& story) {
    story(0, facts::MembershipAdopted{{}, Voters({0, 1, 2})});
    AppendMembership(story, 0, 1, Voters({0, 1, 2, 3, 4}));
  });
}
// The changes that a snapshot skips were already checked on other nodes.
TEST(MembershipChange, SnapshotMaySkipChanges) {
  ExpectAccepted("membership-change", [](Story& story) {
    const core::Membership old = Voters({0, 1, 2}), middle = Joint(old, {3, 4, 5});
    for (std::uint32_t node : {0u, 1u}) story(node, facts::MembershipAdopted{{}, old});
    for (std::uint32_t node : {0u, 2u, 3u, 4u}) AppendMembership(story, node, 1, middle);
    for (std::uint32_t node : {3u, 4u}) AppendMembership(story, node, 2, middle.Settled());
    story(3, facts::Committed{{2}, {1}});
    story(1, facts::LogRecovered{{2}});
    story(1, facts::MembershipAdopted{{2}, middle.Settled()});
  });
}
TEST(MembershipChange, TruncationRestoresThePreviousMembership) {
  ExpectAccepted("membership-change", [](Story& story) {
    const core::Membership old = Voters({0, 1, 2});
    story(0, facts::MembershipAdopted{{}, old});
    AppendMembership(story, 0, 1, Joint(old, {0, 3, 4}));
    story(0, facts::LogTruncated{{1}});
    story(0, facts::MembershipAdopted{{}, old});
    AppendMembership(story, 0, 1, Joint(old, {1, 5, 6}));
  });
}

TEST(MembershipInLog, RejectsATruncatedMembership) {
  ExpectRejected("membership-in-log", "of i1, but that entry is not in its log", [](Story& story) {
    story(0, facts::MembershipAdopted{{}, Voters({0, 1, 2})});
    AppendMembership(story, 0, 1, Voters({0, 1}));
    story(0, facts::LogTruncated{{1}});
    story(0, facts::LeaderElected{{2}});
    story.AtEnd();
  });
}
TEST(MembershipInLog, RejectsAMembershipBeyondTheLog) {
  ExpectRejected("membership-in-log", "of i5, but that entry is not in its log", [](Story& story) {
    story(0, facts::MembershipAdopted{{5}, Voters({0, 1})});
    story(0, facts::LeaderElected{{2}});
    story.AtEnd();
  });
}

TEST(MembershipSettles, SkipsNonMembers) {
  const Verdict verdict = Judge(*Find("membership-settles"), [](Story& story) {
    story(0, facts::MembershipAdopted{{}, Voters({0, 1, 2})});
    story(4, facts::MembershipAdopted{{}, Joint(Voters({3, 4}), {3})});
    story(4, facts::InCore{});
    story.AtEnd();
  });
  EXPECT_EQ(verdict.violation, "");
  EXPECT_EQ(verdict.judged, 0u);
}

TEST(OneLeaderFollowed, EnteringANewEpochEndsFollowingTheOldLeader) {
  ExpectRejected("one-leader-followed", "n1 followed nobody", [](Story& story) {
    for (std::uint32_t node : {0u, 1u}) {
      story(node, facts::LeaderFollowed{{2}, NodeId{0}});
      story(node, facts::InCore{});
    }
    story(1, facts::EpochEntered{{3}});
    story(0, facts::Closing{});
    story.AtEnd();
  });
}
TEST(OneLeaderFollowed, AnElectionMayBeInProgressAtTheEnd) {
  ExpectAccepted("one-leader-followed", [](Story& story) {
    for (std::uint32_t node : {0u, 1u}) {
      story(node, facts::LeaderFollowed{{2}, NodeId{0}});
      story(node, facts::InCore{});
    }
    story(0, facts::Closing{});
    story(1, facts::EpochEntered{{3}});
    story.AtEnd();
  });
}
TEST(OneLeaderFollowed, NonMemberNeedNotFollow) {
  ExpectAccepted("one-leader-followed", [](Story& story) {
    story(0, facts::MembershipAdopted{{}, Voters({0})});
    story(0, facts::LeaderFollowed{{2}, NodeId{0}});
    for (std::uint32_t node : {0u, 1u}) story(node, facts::InCore{});
    story(0, facts::Closing{});
    story.AtEnd();
  });
}

TEST(PrimaryIntegrity, PrimaryMustFirstDeliverEarlierTransactionsOfOtherNodes) {
  ExpectRejected("primary-integrity", "up to i1, but some node delivers i2 of t1", [](Story& story) {
    story(0, facts::TransactionDelivered{{1}, 1, {1}, {}});
    story(0, facts::TransactionDelivered{{1}, 2, {2}, {}});
    story(1, facts::SnapshotRestored{{1}, {1}, {}});
    story(1, facts::TransactionBroadcast{{2}, 1, {2}, {}});
  });
}

TEST(Progress, OneUnansweredClientIsAViolation) {
  ExpectRejected("progress", "no answer", [](Story& story) {
    for (std::uint32_t client : {5u, 6u}) story(client, facts::ProbeSent{});
    story(6, facts::ProbeAnswered{});
    story.AtEnd();
  });
}

TEST(SpanCausality, RejectsStoringASpanThatTheNodeNeverReceived) {
  ExpectRejected("span-causality", "no delivered message", [](Story& story) {
    story(0, facts::SpanCarried{{1, 1}});
    story(1, Stored(1));
  });
}
TEST(SpanCausality, AnAcknowledgementComesFromANodeThatStoresTheSpan) {
  ExpectRejected("span-causality", "n1 acknowledged a span that is not", [](Story& story) {
    story(0, facts::SpanCarried{{1, 1}});
    story(0, Stored(1));
    story(1, facts::SpanAcknowledged{{1, 1}});
  });
}
TEST(SpanCausality, CrashClearsTheNodesStoredSpans) {
  ExpectRejected("span-causality", "n0 acknowledged a span that is not", [](Story& story) {
    story(0, facts::SpanCarried{{1, 1}});
    story(0, Stored(1));
    story(0, facts::Crashed{});
    story(0, facts::SpanAcknowledged{{1, 1}});
  });
}
TEST(SpanCausality, RejectsConfirmationWithoutAnAcknowledgement) {
  ExpectRejected("span-causality", "no collector acknowledged", [](Story& story) {
    story(0, facts::SpanCarried{{1, 1}});
    story(0, Stored(1));
    story(6, facts::SpanConfirmed{{1, 1}});
  });
}

TEST(SpanConservation, DetectsVanishedSpan) {
  ExpectRejected("span-conservation", "n6 holds 1 spans, but has emitted 2", [](Story& story) {
    story(6, Emitted(1));
    story(6, Emitted(2));
    story(6, facts::ExporterLevel{1});
  });
}
TEST(SpanConservation, DetectsSpanConfirmedTwice) {
  ExpectRejected("span-conservation", "had 2 confirmed", [](Story& story) {
    story(6, Emitted(1));
    story(6, facts::SpanConfirmed{{1, 1}});
    story(6, facts::SpanConfirmed{{1, 1}});
    story(6, facts::ExporterLevel{0});
  });
}
TEST(SpanConservation, CountsEachApplicationSeparately) {
  ExpectRejected("span-conservation", "n7", [](Story& story) {
    story(6, Emitted(1));
    story(7, facts::SpanConfirmed{{1, 1}});
    story(7, facts::ExporterLevel{0});
  });
}
TEST(SpanConservation, CrashResetsTheApplicationsCounts) {
  ExpectAccepted("span-conservation", [](Story& story) {
    story(6, Emitted(1));
    story(6, facts::Crashed{});
    story(6, facts::ExporterLevel{0});
  });
}

TEST(SpanDelivery, FirstDropIsAViolationIfNoLossIsAllowed) {
  ExpectRejected("span-delivery", "n6 dropped a span, since its queue was full", [](Story& story) {
    story(0, facts::LossesAllowed{0});
    story(6, Emitted(1));
    story(6, facts::SpanDropped{{1, 1}, facts::DropReason::kQueueFull});
  });
  ExpectAccepted("span-delivery", [](Story& story) {
    story(0, facts::LossesAllowed{0});
    story(6, Emitted(1));
    story(6, facts::SpanConfirmed{{1, 1}});
    story.AtEnd();
  });
}
TEST(SpanDelivery, AllowsAnyLossByDefault) {
  ExpectAccepted("span-delivery", [](Story& story) {
    story(6, Emitted(1));
    story(6, facts::SpanDropped{{1, 1}, facts::DropReason::kGaveUp});
    story.AtEnd();
  });
}
TEST(SpanDelivery, SpansLostInACrashCountAsDropped) {
  for (const std::uint32_t allowed : {0u, 400'000'000u}) {
    ExpectRejected("span-delivery", allowed == 0 ? "n6 crashed with 1 spans" : "1 of 2 spans were dropped",
                   [&](Story& story) {
                     story(0, facts::LossesAllowed{allowed});
                     story(6, Emitted(1));
                     story(6, Emitted(2));
                     story(6, facts::SpanConfirmed{{1, 1}});
                     story(0, facts::Crashed{});  // a collector's crash drops no spans
                     story(6, facts::Crashed{});
                     story.AtEnd();
                   });
  }
}
TEST(SpanDelivery, AllowedLossIsAFractionOfAllSpansInTheRun) {
  ExpectAccepted("span-delivery", [](Story& story) {
    story(0, facts::LossesAllowed{500'000'000});
    story(6, Emitted(1));
    story(6, facts::SpanDropped{{1, 1}, facts::DropReason::kGaveUp});
    story(6, Emitted(2));
    story(6, facts::SpanConfirmed{{2, 2}});
    story.AtEnd();
  });
}

TEST(SpanIntegrity, RejectsStoredSpanThatWasNeverEmitted) {
  ExpectRejected("span-integrity", "nobody emitted", [](Story& story) { story(0, Stored(1)); });
}
TEST(SpanIntegrity, NoIdMayChange) {
  const facts::SpanStored altered[] = {{{1, 1}, {0, 2}, 1, 0}, {{1, 1}, {0, 1}, 2, 0}, {{1, 1}, {0, 1}, 1, 3}};
  for (const facts::SpanStored& stored : altered) {
    ExpectRejected("span-integrity", "whose ids differ", [&](Story& story) {
      story(6, Emitted(1));
      story(0, stored);
    });
  }
}

TEST(StateMachineSafety, RejectsDifferentCommandsAtOneIndex) {
  ExpectRejected("state-machine-safety", "at i1", [](Story& story) {
    story(1, facts::EntryApplied{{1}, {1}, {7, 7}});
    story(2, facts::EntryApplied{{1}, {1}, {8, 8}});
  });
}
TEST(StateMachineSafety, RejectsDifferentEpochsAtOneIndex) {
  ExpectRejected("state-machine-safety", "an entry of t1 at i1, and n2 another one of t2", [](Story& story) {
    story(1, facts::EntryApplied{{1}, {1}, {7, 7}});
    story(2, facts::EntryApplied{{1}, {2}, {7, 7}});
  });
}
TEST(StateMachineSafety, RestartedNodeMustApplyTheSameEntries) {
  ExpectRejected("state-machine-safety", "n1 another one of t2", [](Story& story) {
    story(1, facts::EntryApplied{{1}, {1}, {7, 7}});
    story(1, facts::Crashed{});
    story(1, facts::EntryApplied{{1}, {2}, {8, 8}});
  });
}

TEST(StateMachineSafety, SnapshotsAtOneIndexMustHaveTheSameState) {
  ExpectRejected("state-machine-safety", "after i5 the state of n2 differs from that of n1", [](Story& story) {
    story(1, Taken(5, 7));
    story(2, Restored(5, 8));
  });
  ExpectAccepted("state-machine-safety", [](Story& story) {
    for (std::uint64_t index : {5u, 6u}) story(1, Taken(index, index));
    story(2, Restored(5, 5));
  });
}

constexpr NodeId kMember{0};
constexpr auto kSuspect = facts::MemberStatus::kSuspect, kDead = facts::MemberStatus::kDead;

TEST(SwimAccuracy, ASuspicionOfAnotherIncarnationDoesNotCount) {
  ExpectRejected("swim-accuracy", "n0 is Dead in v1, but does not suspect that", [](Story& story) {
    story(1, facts::ViewRecovered{3, {}});
    story(1, facts::MemberAccused{kMember, {0}});
    story(1, facts::MemberSeen{kMember, {0}, kSuspect, {}});
    story(1, facts::MemberDeclaredDead{kMember, {1}, {}});
  });
}
TEST(SwimAccuracy, ASuspicionFromBeforeARestartDoesNotCount) {
  ExpectRejected("swim-accuracy", "does not suspect that", [](Story& story) {
    story(1, facts::MemberAccused{kMember, {0}});
    story(1, facts::MemberSeen{kMember, {0}, kSuspect, {}});
    story(1, facts::ViewRecovered{3, {}});
    story(1, facts::MemberDeclaredDead{kMember, {0}, {}});
  });
}
TEST(SwimAccuracy, ARefutedSuspicionDoesNotCount) {
  ExpectRejected("swim-accuracy", "does not suspect that", [](Story& story) {
    story(1, facts::MemberAccused{kMember, {0}});
    story(1, facts::MemberSeen{kMember, {0}, kSuspect, {}});
    story(1, facts::MemberSeen{kMember, {1}, facts::MemberStatus::kAlive, {}});
    story(1, facts::MemberDeclaredDead{kMember, {0}, {}});
  });
}
TEST(SwimAccuracy, SuspectOrDeadStatusNeedsAMatchingDeclaration) {
  for (const auto status : {kSuspect, kDead}) {
    ExpectRejected("swim-accuracy", "but no node has declared that", [&](Story& story) {
      story(2, facts::MemberAccused{kMember, {0}});
      story(1, facts::MemberSeen{kMember, {status == kSuspect ? 1u : 0u}, status, {}});
    });
  }
}
TEST(SwimAccuracy, MemberMayBeDeadAtOneNodeAndSuspectAtAnother) {
  ExpectAccepted("swim-accuracy", [](Story& story) {
    story(2, facts::ViewRecovered{3, {}});
    story(2, facts::MemberAccused{kMember, {0}});
    story(2, facts::MemberSeen{kMember, {0}, kSuspect, {}});
    story(2, facts::MemberDeclaredDead{kMember, {0}, {}});
    story(1, facts::MemberSeen{kMember, {0}, kSuspect, {}});
    story(1, facts::MemberSeen{kMember, {0}, kDead, {}});
  });
}

// When the run closes, n0 has this belief about n1. Both are in the core.
void TellClosing(Story& story, core::Incarnation believed, facts::MemberStatus status, core::Incarnation taken) {
  story(0, facts::ViewRecovered{2, {}});
  story(1, facts::IncarnationTaken{taken});
  story(0, facts::MemberSeen{NodeId{1}, believed, status, {}});
  story(0, facts::InCore{});
  story(1, facts::InCore{});
  story(0, facts::Closing{});
  story.AtEnd();
}
TEST(SwimCompleteness, RejectsLiveMemberStillBelievedDeadAtTheEnd) {
  ExpectRejected("swim-completeness", "still believes that n1 is Dead in v1",
                 [](Story& story) { TellClosing(story, {1}, kDead, {1}); });
}
TEST(SwimCompleteness, RejectsOutdatedIncarnationAtTheEnd) {
  ExpectRejected("swim-completeness", "n1 is Alive in v1, but that member is up and long ago reached v2",
                 [](Story& story) { TellClosing(story, {1}, facts::MemberStatus::kAlive, {2}); });
}
TEST(SwimCompleteness, IncarnationRaisedNearTheEndNeedNotBeKnown) {
  ExpectAccepted("swim-completeness", [](Story& story) {
    story(0, facts::ViewRecovered{2, {}});
    story(0, facts::InCore{});
    story(1, facts::InCore{});
    story(0, facts::Closing{});
    story(1, facts::IncarnationTaken{{1}});
    story.AtEnd();
  });
}
TEST(SwimCompleteness, LiveMemberOutsideTheCoreMayHaveAnyStatus) {
  for (const auto status : {kSuspect, kDead}) {
    ExpectAccepted("swim-completeness", [&](Story& story) {
      for (const std::uint32_t node : {0u, 1u}) story(node, facts::ViewRecovered{3, {}});
      story(0, facts::MemberSeen{NodeId{2}, {0}, status, {}});
      story(2, facts::Crashed{});
      story(2, facts::ViewRecovered{3, {}});
      story(0, facts::InCore{});
      story(1, facts::InCore{});
      story(0, facts::Closing{});
      story.AtEnd();
    });
  }
}
TEST(SwimCompleteness, HaltedMemberCountsAsDown) {
  ExpectRejected("swim-completeness", "n1 is Alive in v0, but that member is down", [](Story& story) {
    story(0, facts::ViewRecovered{2, {}});
    story(1, facts::Halted{});
    story(0, facts::InCore{});
    story(0, facts::Closing{});
    story.AtEnd();
  });
}

TEST(SwimIncarnationOwned, OnlyTheMemberRaisesItsIncarnation) {
  ExpectRejected("swim-incarnation-owned", "n0 is Suspect in v2, but that member has only reached v1",
                 [](Story& story) {
                   story(0, facts::IncarnationTaken{{1}});
                   story(1, facts::MemberSeen{kMember, {2}, kSuspect, {}});
                 });
}
TEST(SwimIncarnationOwned, OnlyTheMemberSaysThatItLeaves) {
  ExpectRejected("swim-incarnation-owned", "n0 is Left in v0, but that member has not announced it", [](Story& story) {
    story(1, facts::MemberSeen{kMember, {0}, facts::MemberStatus::kLeft, {}});
  });
}
TEST(SwimIncarnationOwned, LeavingAppliesToOnlyOneIncarnation) {
  ExpectRejected("swim-incarnation-owned", "n0 is Left in v1, but that member has not announced it", [](Story& story) {
    story(0, facts::IncarnationTaken{{0}});
    story(0, facts::MemberSeen{kMember, {0}, facts::MemberStatus::kLeft, {}});
    story(0, facts::IncarnationTaken{{1}});
    story(1, facts::MemberSeen{kMember, {1}, facts::MemberStatus::kLeft, {}});
  });
}

TEST(SwimProbesAnswered, OldProbeAnswersDoNotCount) {
  ExpectRejected("swim-probes-answered", "n0 is up, but no node has lately got its answer", [](Story& story) {
    story(0, facts::InCore{});
    story(1, facts::InCore{});
    for (const std::uint32_t node : {0u, 1u}) story(1 - node, facts::MemberAnswered{NodeId{node}});
    story(0, facts::Closing{});
    story.AtEnd();
  });
}

// --- clocks ---------------------------------------------------------------------

using std::chrono::microseconds;
using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

template <class Tell>
void ExpectUnjudged(std::string_view name, Tell&& tell) {
  const Verdict verdict = Judge(*Find(name), tell);
  EXPECT_EQ(verdict.judged, 0u);
  EXPECT_EQ(verdict.violation, "");
}
// n9 claims a time that is one minute ahead of true time.
void TellWrongClaim(Story& story, core::Duration at) {
  story.At(at);
  story(9, facts::TimeClaimed{Shown(at), Around(at + minutes(1), milliseconds(1))});
}
// n9 gets `answers` answers from `servers` servers, of which `liars` are wrong. Then it polls `polls` more times, each
// with `answers_since` correct answers.
void TellServers(Story& story, std::uint32_t servers, std::uint32_t answers, std::uint32_t liars, int polls = 0,
                 std::uint32_t answers_since = 0) {
  story(9, facts::ClockStarted{servers, 1'000, 500});
  TellPoll(story, 9, seconds(1), answers, liars);
  for (int poll = 0; poll < polls; ++poll) TellPoll(story, 9, seconds(2 + poll), answers_since, 0);
}

TEST(ClockCorrectness, SkipsClaimIfHalfOfTheServersAreWrong) {
  ExpectRejected("clock-correctness", "of 4 servers only 1 were wrong", [](Story& story) {
    TellServers(story, 4, 4, 1);
    TellWrongClaim(story, seconds(2));
  });
  ExpectUnjudged("clock-correctness", [](Story& story) {
    TellServers(story, 4, 4, 2);
    TellWrongClaim(story, seconds(2));
  });
}
TEST(ClockCorrectness, SilentServerDoesNotCountAsWrong) {
  ExpectRejected("clock-correctness", "of 5 servers only 2 were wrong", [](Story& story) {
    TellServers(story, 5, 2, 2);
    TellWrongClaim(story, seconds(2));
  });
}
TEST(ClockCorrectness, WrongAnswerExpiresAfterEightAnswersOrPolls) {
  for (const std::uint32_t answers : {0u, 1u}) {
    ExpectUnjudged("clock-correctness", [&](Story& story) {
      TellServers(story, 1, 1, 1, 7, answers);
      TellWrongClaim(story, seconds(20));
    });
    ExpectRejected("clock-correctness", "of 1 servers only 0 were wrong", [&](Story& story) {
      TellServers(story, 1, 1, 1, 8, answers);
      TellWrongClaim(story, seconds(20));
    });
  }
}
TEST(ClockCorrectness, WrongAnswerFromBeforeARestartDoesNotCount) {
  ExpectRejected("clock-correctness", "of 1 servers only 0 were wrong", [](Story& story) {
    TellServers(story, 1, 1, 1);
    TellServers(story, 1, 1, 0);
    TellWrongClaim(story, seconds(2));
  });
}
// A thousandth of ten seconds is ten milliseconds.
TEST(ClockCorrectness, SkipsClaimIfTheClockExceedsItsDriftBound) {
  const auto tell = [](Story& story, core::Duration lost) {
    TellServers(story, 1, 1, 0);
    story.At(seconds(11));
    story(9, facts::TimeClaimed{Shown(seconds(11) - lost), Around(minutes(1), {})});
  };
  ExpectRejected("clock-correctness", "claims that it is between", [&](Story& story) { tell(story, milliseconds(9)); });
  ExpectUnjudged("clock-correctness", [&](Story& story) { tell(story, milliseconds(11)); });
}

TEST(ClockMajority, MajorityIsCountedAmongAllConfiguredServers) {
  ExpectRejected("clock-majority", "has lately heard only 2 of 4 servers", [](Story& story) {
    TellServers(story, 4, 2, 0);
    story(9, facts::TimeClaimed{});
  });
}
TEST(ClockMajority, ServerIsUnreachableAfterEightUnansweredPolls) {
  const auto tell = [](Story& story, int polls) {
    TellServers(story, 2, 2, 0, polls, 1);
    story(9, facts::TimeClaimed{});
  };
  ExpectAccepted("clock-majority", [&](Story& story) { tell(story, 7); });
  ExpectRejected("clock-majority", "has lately heard only 1 of 2 servers", [&](Story& story) { tell(story, 8); });
}

TEST(ClockPrecision, WideIntervalIsAllowedIfAServerIsWrong) {
  for (const std::uint32_t liars : {0u, 1u}) {
    const auto tell = [&](Story& story) {
      TellServers(story, 3, 3, liars);
      story(9, facts::TimeClaimed{Shown(seconds(1) + milliseconds(1)), Around(seconds(1), milliseconds(50))});
    };
    if (liars == 0) ExpectRejected("clock-precision", "claims a time interval of width 100ms", tell);
    if (liars == 1) ExpectUnjudged("clock-precision", tell);
  }
}
TEST(ClockPrecision, IntervalMayWidenByTheDriftSinceTheLastAnswer) {
  const auto tell = [](Story& story, core::Duration error) {
    TellServers(story, 1, 1, 0);
    story.At(seconds(11));
    story(9, facts::TimeClaimed{Shown(seconds(11)), Around(seconds(11), error)});
  };
  ExpectAccepted("clock-precision", [&](Story& story) { tell(story, microseconds(11'500)); });
  ExpectRejected("clock-precision", "but the answers of its servers limit the width to",
                 [&](Story& story) { tell(story, microseconds(11'600)); });
}

TEST(ClockSlew, RejectsBackwardStep) {
  ExpectRejected("clock-slew", "which is a step backwards", [](Story& story) {
    story(1, facts::ClockRead{Shown(seconds(1)), core::WallTime{seconds(5)}});
    story(1, facts::ClockRead{Shown(seconds(1)), core::WallTime{seconds(4)}});
  });
}
TEST(ClockSlew, ClockMayStepBackAtARestart) {
  ExpectUnjudged("clock-slew", [](Story& story) {
    story(1, facts::ClockRead{Shown(seconds(1)), core::WallTime{seconds(5)}});
    story(1, facts::ClockStarted{});
    story(1, facts::ClockRead{Shown(seconds(1)), core::WallTime{seconds(4)}});
  });
}

TEST(ClockResynchronised, OldServerAnswersDoNotCount) {
  ExpectRejected("clock-resynchronised", "n1, which is up, has lately heard only 1 of 3 servers", [](Story& story) {
    story(1, facts::ClockStarted{3, {}, {}});
    story(1, facts::InCore{});
    for (const std::uint32_t server : {0u, 2u}) story(1, facts::TimeHeard{NodeId{server}, 1, {}});
    story(1, facts::Closing{});
    for (int twice = 0; twice < 2; ++twice) story(1, facts::TimeHeard{NodeId{0}, 2, {}});
    story(1, facts::TimeClaimed{});
    story.AtEnd();
  });
}

TEST(SwimViewMonotone, RejectsAnnouncingTheSameStatusTwice) {
  ExpectRejected("swim-view-monotone", "having known that it is Dead in v2", [](Story& story) {
    story(1, facts::MemberSeen{kMember, {2}, kDead, {}});
    story(1, facts::MemberSeen{kMember, {2}, kDead, {}});
  });
}
TEST(SwimViewMonotone, TracksEachNodeAndMemberSeparately) {
  ExpectAccepted("swim-view-monotone", [](Story& story) {
    story(1, facts::MemberSeen{kMember, {2}, kDead, {}});
    story(2, facts::MemberSeen{kMember, {1}, kSuspect, {}});
    story(1, facts::MemberSeen{NodeId{3}, {1}, kSuspect, {}});
  });
}

TEST(TraceCompleteness, OneNodeStoresASpanOnce) {
  ExpectRejected("trace-completeness", "stored one span twice", [](Story& story) {
    story(6, Emitted(1));
    story(0, Stored(1));
    story(0, Stored(1));
  });
}
TEST(TraceCompleteness, SpanMayBeStoredAgainAfterACrash) {
  ExpectAccepted("trace-completeness", [](Story& story) {
    story(6, Emitted(1));
    story(0, Stored(1));
    story(0, facts::Crashed{});
    story(0, Stored(1));
    story(0, facts::SpanAcknowledged{{1, 1}});
    story(6, facts::SpanConfirmed{{1, 1}});
    story(0, facts::InCore{});
    story.AtEnd();
  });
}
TEST(TraceCompleteness, DetectsSpanThatIsNotRestoredAfterACrash) {
  ExpectRejected("trace-completeness", "n0 does not hold", [](Story& story) {
    story(6, Emitted(1));
    story(0, Stored(1));
    story(0, facts::SpanAcknowledged{{1, 1}});
    story(6, facts::SpanConfirmed{{1, 1}});
    story(0, facts::Crashed{});
    story(0, facts::InCore{});
    story.AtEnd();
  });
}
// If no majority has an intact disk, no client can be served and no core is announced.
TEST(TraceCompleteness, WithoutACoreASpanMayStayPending) {
  const Verdict verdict = Judge(*Find("trace-completeness"), [](Story& story) {
    story(6, Emitted(1));
    story.AtEnd();
  });
  EXPECT_EQ(verdict.violation, "");
  EXPECT_EQ(verdict.judged, 0u);
}
TEST(TraceCompleteness, RejectsSpanStillPendingAtTheEnd) {
  ExpectRejected("trace-completeness", "1 spans are neither confirmed nor dropped", [](Story& story) {
    story(6, Emitted(1));
    story(6, Emitted(2));
    story(6, facts::SpanDropped{{1, 1}, facts::DropReason::kGaveUp});
    story(0, facts::InCore{});
    story.AtEnd();
  });
}
// A waiting client or exporter proves nothing if it had less time than its timeouts need.
TEST(TimeToSettle, DecidesWhetherAWaitIsAViolation) {
  struct Case {
    std::string rule, problem, who;
    void (*wait)(Story&);
  };
  const std::vector<Case> cases{
      {"trace-completeness", "1 spans are neither confirmed nor dropped at the end", "exporters",
       [](Story& story) {
         story(6, Emitted(1));
         story(0, facts::InCore{});
       }},
      {"progress", "a client got no answer after the fault phase", "clients",
       [](Story& story) { story(5, facts::ProbeSent{}); }}};
  for (const Case& one : cases) {
    for (const bool enough : {true, false}) {
      const std::unique_ptr<Monitor> monitor = Find(one.rule)->make();
      Story story(*monitor);
      const std::chrono::milliseconds needed{80'500};
      story(0, facts::TimeToSettle{.needed = needed, .given = enough ? needed : std::chrono::milliseconds(2'000)});
      one.wait(story);
      story.AtEnd();
      EXPECT_EQ(monitor->violation, enough ? one.problem : "");
      EXPECT_EQ(monitor->undecided, enough ? ""
                                           : one.problem +
                                                 ", but the time to settle, 2s, is too short for the timeouts of the " +
                                                 one.who + ": set run.settle=81s or more");
    }
  }
}
TEST(TraceCompleteness, ASpanAccountedForTwiceDoesNotMakeUpForALostOne) {
  ExpectRejected("trace-completeness", "was emitted 1 times, confirmed or dropped 2 times", [](Story& story) {
    story(6, Emitted(1));
    story(6, Emitted(2));
    story(6, facts::SpanConfirmed{{1, 1}});
    story(6, facts::SpanConfirmed{{1, 1}});
    story.AtEnd();
  });
}
TEST(TraceCompleteness, SpanEmittedTwiceMustBeAccountedForTwice) {
  ExpectRejected("trace-completeness", "1 spans are neither", [](Story& story) {
    story(6, Emitted(1));
    story(6, Emitted(1));
    story(6, facts::SpanConfirmed{{1, 1}});
    story(0, facts::InCore{});
    story.AtEnd();
  });
}

// The third step of the schedule in up_to_date_is_complete.cc: a node whose log ends with x knows that x is committed.
TEST(UpToDateIsComplete, UsesTheEpochOfTheCommitNotOfTheEntry) {
  ExpectAccepted("up-to-date-is-complete", [](Story& story) {
    story(1, Entry(1, 2, 7));
    story(5, Entry(1, 3, 8));
    story(4, Entry(1, 2, 7));
    story(4, facts::Committed{{1}, {4}});
    story(4, Entry(2, 4, 9));
  });
}
TEST(UpToDateIsComplete, ChecksExistingLogsAtEachCommit) {
  ExpectRejected("up-to-date-is-complete", "the log of n2 ends at i1 with an entry of t3", [](Story& story) {
    story(2, Entry(1, 3, 8));
    story(1, Entry(1, 2, 7));
    story(1, facts::Committed{{1}, {2}});
  });
}
TEST(UpToDateIsComplete, EarlierCommitStillAppliesAfterALaterOne) {
  ExpectRejected("up-to-date-is-complete", "lacks the entries committed in t2 up to i1", [](Story& story) {
    story(1, Entry(1, 2, 7));
    story(1, facts::Committed{{1}, {2}});
    story(1, Entry(2, 4, 9));
    story(1, facts::Committed{{2}, {4}});
    story(2, Entry(1, 3, 8));
  });
}
// If two commits are announced in the wrong order, the stronger one counts.
TEST(UpToDateIsComplete, LateAnnouncedCommitCountsFromItsOwnEpoch) {
  ExpectRejected("up-to-date-is-complete", "lacks the entries committed in t2 up to i2", [](Story& story) {
    for (std::uint64_t index : {1u, 2u}) story(1, Entry(index, 2, index));
    story(1, facts::Committed{{1}, {4}});
    story(1, facts::Committed{{2}, {2}});
    story(2, Entry(1, 2, 1));
    story(2, Entry(2, 3, 9));
  });
}

TEST(VoteOnce, RejectsVotesForTwoCandidatesInOneEpoch) {
  ExpectRejected("vote-once", "voted for n2 in t2 and then for n3 in t2", [](Story& story) {
    story(1, facts::VoteCast{{2}, NodeId{2}});
    story(1, facts::VoteCast{{2}, NodeId{3}});
  });
}
TEST(VoteOnce, RejectsVoteInAnEarlierEpoch) {
  ExpectRejected("vote-once", "voted for n2 in t2 and then for n2 in t1", [](Story& story) {
    story(1, facts::VoteCast{{2}, NodeId{2}});
    story(1, facts::VoteCast{{1}, NodeId{2}});
  });
}
TEST(VoteOnce, TheSameVoteMayBeRepeated) {
  ExpectAccepted("vote-once", [](Story& story) {
    story(1, facts::VoteCast{{2}, NodeId{2}});
    story(1, facts::VoteCast{{2}, NodeId{2}});
  });
}

TEST(ZxidUnique, CounterStartsAtOneInEachEpoch) {
  ExpectRejected("zxid-unique", "transaction 2 of t2 after 0", [](Story& story) {
    story(0, facts::TransactionBroadcast{{1}, 1, {1}, {}});
    story(1, facts::TransactionBroadcast{{2}, 2, {2}, {}});
  });
}

// A node that learns some of its missing updates in time is slow. A node that learns none is stuck.
TEST(UpdatesSpread, DistinguishesSlowNodeFromStuckNode) {
  const auto tell = [](std::uint64_t learnt) {
    return [learnt](Story& story) {
      const auto name = [](std::uint64_t number) { return facts::UpdateName{NodeId{0}, number}; };
      for (std::uint64_t number = 1; number <= 10; ++number) story(0, facts::UpdateKnown{name(number)});
      story(0, facts::InCore{});
      story(1, facts::InCore{});
      story(0, facts::Closing{});
      for (std::uint64_t number = 1; number <= learnt; ++number) story(1, facts::UpdateKnown{name(number)});
      story.AtEnd();
    };
  };
  const Invariant& rule = *Find("updates-spread");
  EXPECT_EQ(Judge(rule, tell(10)).violation, "");
  EXPECT_EQ(Judge(rule, tell(2)).violation, "");
  EXPECT_EQ(Judge(rule, tell(2)).judged, 1u);  // only n0; n1 is undecided
  EXPECT_NE(Judge(rule, tell(1)).violation, "");
  EXPECT_NE(Judge(rule, tell(0)).violation, "");
}

// Two spans of a trace reach an assembler, which calls the trace complete with one.
void CompleteWithOneOfTwo(Story& story, std::uint64_t fetched_after) {
  story(3, facts::CollectorStarted{.destinations = facts::kBackend, .decides = true, .expects_late_spans = true});
  for (const std::uint64_t span : {1, 2}) {
    story(4, Emitted(span));
    story(3, facts::SpanAccepted{{span, span}, facts::kBackend, true});
    story(3, facts::CollectorLevel{});
    if (span == fetched_after) story(3, facts::TraceFetched{{0, 1}});
  }
  story(3, facts::TraceFinalized{{0, 1}, facts::TraceVerdict::kComplete, 1, {NodeId{3}, 1}});
}

TEST(CompletionSoundness, OnlySpansAfterTheFetchCountAsLate) {
  ExpectAccepted("completion-soundness", [](Story& story) { CompleteWithOneOfTwo(story, 1); });
  ExpectRejected("completion-soundness", "held 2 before the first fetch",
                 [](Story& story) { CompleteWithOneOfTwo(story, 2); });
}

TEST(BoundedMemory, ACollectorWithoutSpansCountsNothing) {
  ExpectAccepted("bounded-memory",
                 [](Story& story) { story(3, facts::CollectorLevel{.owed = 1, .queue_used = 1, .memory = 9}); });
  ExpectRejected("bounded-memory", "1 units in a queue",
                 [](Story& story) { story(3, facts::CollectorLevel{.queue_used = 1}); });
  ExpectRejected("bounded-memory", "9 bytes", [](Story& story) { story(3, facts::CollectorLevel{.memory = 9}); });
}

TEST(DecisionCache, RestartEmptiesTheCache) {
  ExpectAccepted("decision-cache", [](Story& story) {
    for (const std::uint64_t life : {1, 2}) {
      story(3, facts::DecisionsCached{10, 10});
      story(3, facts::TraceDecided{{0, 1}, true, {NodeId{3}, life}});
    }
  });
}

}  // namespace
}  // namespace invariants::invariants_test
