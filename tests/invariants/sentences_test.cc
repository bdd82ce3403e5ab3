// A rule can fire in several ways, and its sentence must be true for each. These are the less obvious ways.
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "invariants/coordination/coordination_view.h"
#include "invariants/invariant.h"
#include "invariants/workloads/workload.h"
#include "protocols/core/facts/evidence_facts.h"
#include "protocols/core/facts/paxos_facts.h"
#include "protocols/core/facts/tier_facts.h"
#include "protocols/core/facts/update_facts.h"
#include "protocols/core/facts/witness_facts.h"
#include "protocols/core/facts/zab_facts.h"

namespace invariants::sentences_test {
namespace {

using namespace std::chrono_literals;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

// The sentence after n0 has announced these facts.
template <class... Facts>
std::string After(std::string_view invariant, const Facts&... facts) {
  const std::unique_ptr<Monitor> monitor = Find(invariant)->make();
  Story story(*monitor);
  (story(0, facts), ...);
  return monitor->violation;
}

facts::EntryAppended Entry(std::uint64_t command) { return {{1}, {1}, {command, command}}; }

TEST(Sentences, ANodeThatContradictsItselfHasNoOtherNodeToBlame) {
  const facts::Committed committed{{1}, {1}};
  const facts::LogTruncated truncated{{1}};
  const auto blames_nobody_else = AllOf(HasSubstr("n0"), Not(HasSubstr("other node")), Not(HasSubstr("elsewhere")));
  EXPECT_THAT(After("log-matching", Entry(7), truncated, Entry(8)), blames_nobody_else);
  EXPECT_THAT(After("committed-prefixes", Entry(7), committed, truncated, Entry(8), committed), blames_nobody_else);
  const facts::MembershipAdopted alone{{0}, {0b01, 0b01}}, without_itself{{0}, {0b10, 0b10}};
  EXPECT_THAT(After("configuration-agreement", alone, without_itself), blames_nobody_else);
  EXPECT_THAT(After("membership-change", alone, without_itself), blames_nobody_else);
  EXPECT_THAT(After("primary-integrity", facts::TransactionBroadcast{{2}, 1, {1}, {}},
                    facts::TransactionDelivered{{1}, 1, {1}, {}}),
              blames_nobody_else);
}

TEST(Sentences, AValueMayHaveBeenProposedInAnotherBallot) {
  EXPECT_THAT(After("chosen-by-majority", facts::ValueProposed{{1}, {1}, {7, 7}}, facts::ValueChosen{{2}, {1}, {7, 7}}),
              HasSubstr("nobody proposed it there"));
}

TEST(Sentences, ATransactionMayDifferInItsIndexOrFromAnEarlierDelivery) {
  const facts::TransactionDelivered delivered{{1}, 1, {2}, {7, 7}};
  EXPECT_THAT(After("integrity", facts::TransactionBroadcast{{1}, 1, {1}, {7, 7}}, delivered),
              AllOf(HasSubstr("was broadcast at i1"), Not(HasSubstr("command"))));
  EXPECT_THAT(After("integrity", facts::TransactionDelivered{{1}, 1, {2}, {8, 8}}, delivered),
              HasSubstr("was delivered at i2 with another command"));
}

TEST(Sentences, AMatchIndexMayExceedTheLeadersOwnLog) {
  const std::unique_ptr<Monitor> monitor = Find("match-soundness")->make();
  Story story(*monitor);
  story(1, Entry(7));
  story(0, facts::MatchAdvanced{core::NodeId{1}, {1}, {2}, {2}});
  EXPECT_THAT(monitor->violation, HasSubstr("its own durable log ends at i0"));
}

TEST(Sentences, AWriteThatARequestHasReadNeedNotHaveCompleted) {
  const auto call = [](std::uint32_t client, facts::Operation function) {
    return facts::Invoked{{core::ClientId{client}, 1}, function, 1, 7};
  };
  const auto reply = [](std::uint32_t client, std::optional<std::uint64_t> value) {
    return facts::Returned{{core::ClientId{client}, 1}, value, {}, {}};
  };
  const facts::Invoked write = call(0, facts::Operation::kWrite);
  const facts::Invoked first = call(1, facts::Operation::kRead), second = call(2, facts::Operation::kRead);
  EXPECT_THAT(After("linearizability", write, first, reply(1, 7), second, reply(2, std::nullopt)),
              HasSubstr("an operation on the value 7 had returned"));
  const facts::Abandoned timeout{write.request};
  EXPECT_THAT(After("linearizability", write, timeout, first, reply(1, 7), second, reply(2, std::nullopt)),
              AllOf(HasSubstr("no value"), Not(HasSubstr("completed"))));
}

TEST(Sentences, ALeaseMayBeOfAnotherRenewalOrSession) {
  constexpr facts::UniqueId kFirst = StoryId(0), kSecond = StoryId(0, 2);
  EXPECT_THAT(After("lease-kept", facts::SessionRenewed{1, kFirst, 2, 1s},
                    facts::ExpiryProposed{kFirst, 1, core::LocalTime{2s}}),
              HasSubstr("renewal 1 is not the last"));
  EXPECT_THAT(After("lease-deadline", facts::LeaseRequested{kFirst}, facts::LockGranted{1, 0, kFirst, 1},
                    facts::LeaseRequested{kSecond}, facts::LeaseTrusted{kFirst}),
              HasSubstr("is not its latest session"));
}

TEST(Sentences, ASagaMayHaveAStepTooMany) {
  constexpr facts::UniqueId kSaga = StoryId(0);
  EXPECT_THAT(After("saga-guarantee", facts::SagaBegun{kSaga, 1}, facts::StepApplied{kSaga, 0},
                    facts::StepApplied{kSaga, 1}, facts::SagaEnded{kSaga, true}),
              HasSubstr("no such step"));
}

TEST(Sentences, AnUpdateMayBeOneThatTheNodeNeverHad) {
  constexpr facts::UpdateName kOlder{core::NodeId{0}, 1}, kNewer{core::NodeId{0}, 2};
  constexpr core::Fingerprint kKey{7, 7};
  EXPECT_THAT(After("no-resurrection", facts::UpdateStands{kNewer, kKey}, facts::UpdateStands{kOlder, kKey}),
              HasSubstr("replaces n0:2 with the older n0:1"));
  EXPECT_THAT(After("siblings-kept", facts::UpdateIssued{kOlder, kKey}, facts::UpdateIssued{kNewer, kKey},
                    facts::SiblingStands{kOlder, kKey}, facts::SiblingStands{kNewer, kKey}, facts::UpdateKnown{kOlder}),
              HasSubstr("keeps n0:2, which it has not announced"));
}

TEST(Sentences, APendingItemMayBeASpan) {
  EXPECT_THAT(After("deadlock-freedom", facts::Vitals{.owed = 2, .still = true}), HasSubstr("requests or spans"));
  EXPECT_THAT(After("livelock-freedom", facts::Vitals{.owed = 2, .stalled = 1s}), HasSubstr("requests or spans"));
}

TEST(Sentences, AStoreMayLackTheSpanThatItCallsARepeat) {
  EXPECT_THAT(After("stored-once", facts::SpanFiled{{1, 1}, 1, true}), HasSubstr("stores no equal span"));
}

TEST(Sentences, AFailedConnectionSaysNothingOfTimers) {
  EXPECT_THAT(After("configured-waits", facts::WaitContinues{facts::WaitKind::kConnection, core::Duration::max()}),
              AllOf(HasSubstr("fails to connect"), Not(HasSubstr("timer"))));
}

// The report of real services adds no node to these.
TEST(Sentences, OfCallTreeBeginWithTheirNode) {
  const facts::CallServed child{2, {{0, 1}, 1}};
  EXPECT_THAT(After("call-tree", child, facts::SpanDecoded{{}, 2, {{0, 1}, 0}}), StartsWith("n0 "));
  EXPECT_THAT(After("call-tree", child, facts::SpanDecoded{{}, 2, {{0, 1}, 1, 0, "a=1"}}), StartsWith("n0 "));
  EXPECT_THAT(After("call-tree", child, facts::SpanDecoded{{}, 2, {{0, 2}, 1}}), StartsWith("n0 "));
  EXPECT_THAT(After("call-tree", facts::CallServed{1}, facts::CallServed{2}, facts::SpanDecoded{{}, 1, {{0, 1}}},
                    facts::SpanDecoded{{}, 2, {{0, 1}}}),
              StartsWith("n0 "));
}

TEST(Sentences, AnEarlyDecisionNamesTheHolderOfTheSpanAndTheSetting) {
  using enum facts::DecisionTimed::Wait;
  const auto after = [](facts::DecisionTimed::Wait wait, core::Duration waited) {
    return After("configured-waits", facts::DecisionTimed{wait, {0, 1}, core::NodeId{4}, waited, 2s});
  };
  EXPECT_EQ(after(kQuiet, 2s), "");
  EXPECT_THAT(after(kQuiet, 1s), HasSubstr("after n4 got a span of it, but quiet is 2"));
  EXPECT_THAT(after(kMissingSpan, 1s), HasSubstr("was missing, and timeout is 2"));
  EXPECT_THAT(after(kSilentPeer, 1s), HasSubstr("fetch_timeout is 2"));
}

TEST(Sentences, ARepeatNamesItsCounts) {
  EXPECT_EQ(After("justified-repeats", facts::SpanSent{{1, 1}, 1, 2, 2}), "");
  EXPECT_THAT(After("justified-repeats", facts::SpanSent{{1, 1}, 1, 2, 1}), HasSubstr("once and sent it 2 times"));
  const facts::ExportArrived arrived{{1, 1}, {2, 2}};
  const facts::UpdateIssued issued{{}, {2, 2}};
  EXPECT_THAT(After("justified-repeats", facts::ExecutionsBounded{1}, arrived, issued, issued),
              HasSubstr("reached the cluster once, but was executed 2 times"));
  EXPECT_EQ(After("justified-repeats", facts::ExecutionsBounded{2}, arrived, issued, issued), "");
  EXPECT_EQ(After("justified-repeats", arrived, issued, issued), "");
}

TEST(Sentences, ANegativeCounterExceedsNoSum) {
  using workloads::Function;
  const std::unique_ptr<Monitor> monitor = Find("counter-sum")->make();
  Story story(*monitor);
  workloads::TellCalls(story, {"counter", "none"},
                       {{{Function::kAdd, 0, 1}, {}}, {{Function::kRead}, {.values = {-1}}}});
  EXPECT_THAT(monitor->violation, HasSubstr("no add is negative"));
}

}  // namespace
}  // namespace invariants::sentences_test
