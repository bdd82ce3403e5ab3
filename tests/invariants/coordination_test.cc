// The invariants of coordination: an example for each clause that their registered examples do not cover.
#include <memory>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "invariants/coordination/coordination_view.h"

namespace invariants::coordination_test {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

constexpr facts::UniqueId kId = StoryId(0);

// The violation, or the reason why the invariant is undecided; empty if it holds.
std::string Verdict(std::string_view rule, absl::FunctionRef<void(Story&)> tell) {
  const std::unique_ptr<Monitor> monitor = Find(rule)->make();
  Story story(*monitor);
  tell(story);
  return monitor->violation + monitor->undecided;
}

TEST(RulesOfLocks, FencingTokensMustIncrease) {
  const auto granted = [](Story& story) {
    story(0, facts::LockGranted{1, 0, StoryId(3), 5});
    story(0, facts::SessionEnded{2, StoryId(3), {}});
    story(0, facts::LockGranted{3, 0, StoryId(4), 5});
  };
  EXPECT_THAT(Verdict("one-holder", granted), HasSubstr("the token 5 after the token 5"));
  const auto accepted = [](Story& story) {
    story(5, facts::ResourceAccessed{0, StoryId(3), 9});
    story(5, facts::ResourceAccessed{0, StoryId(4), 8});
  };
  EXPECT_THAT(Verdict("mutual-exclusion", accepted), HasSubstr("the token 8 after the token 9"));
}

TEST(RulesOfLocks, SessionEndsOnlyOnExpiryOrRequestAndStaysEnded) {
  const auto ended = [](std::optional<std::uint64_t> expired) {
    return Verdict("lease-kept", [&](Story& story) {
      story(0, facts::LeaseRequested{kId, 2});
      story(1, facts::SessionRenewed{1, kId, 2});
      story(1, facts::SessionEnded{2, kId, expired});
      story(1, facts::SessionRenewed{3, kId, 3});
    });
  };
  EXPECT_THAT(ended(1), HasSubstr("though renewal 2 is in the log"));
  EXPECT_THAT(ended(std::nullopt), HasSubstr("has not asked"));
  EXPECT_THAT(ended(2), HasSubstr("is renewed after"));
}

TEST(RulesOfLocks, RejectsTrustingALeaseWithoutAGrant) {
  const auto tell = [](Story& story) {
    story(0, facts::LeaseRequested{kId, 1, {}, 1s});
    story(1, facts::SessionRenewed{1, kId, 1});
    story(0, facts::LeaseTrusted{kId, {}});
  };
  EXPECT_THAT(Verdict("lease-deadline", tell), HasSubstr("was not granted"));
}

// n1 has voted yes, n2 not yet.
std::string AfterOneVote(absl::FunctionRef<void(Story&)> tell) {
  return Verdict("atomic-commit", [&](Story& story) {
    story(0, facts::TransactionBegun{kId, {}, {core::NodeId{1}, core::NodeId{2}}});
    story(1, facts::TransactionPrepared{kId, {}});
    tell(story);
  });
}
std::string AfterTheCommit(absl::FunctionRef<void(Story&)> tell) {
  return AfterOneVote([&](Story& story) {
    story(2, facts::TransactionPrepared{kId, {}});
    story(0, facts::CommitRecorded{kId, {1}});
    tell(story);
  });
}

TEST(RulesOfCommit, CommitNeedsAllYesVotesAndADecisionRecord) {
  EXPECT_THAT(AfterOneVote([](Story& story) {
                story(0, facts::CommitRecorded{kId, {1}});
              }),
              HasSubstr("without a yes from n2"));
  EXPECT_THAT(AfterOneVote([](Story& story) { story(0, facts::CommitAnswered{kId}); }),
              HasSubstr("in no decision record"));
  EXPECT_THAT(AfterOneVote([](Story& story) {
                story(1, facts::TransactionFinished{kId, true});
              }),
              HasSubstr("in no decision record"));
}

TEST(RulesOfCommit, AnAbortIsFinalAndNeedsAReason) {
  const auto late_prepare = [](Story& story) {
    story(2, facts::TransactionFinished{kId, false});
    story(2, facts::TransactionPrepared{kId, {}});
  };
  EXPECT_THAT(AfterOneVote(late_prepare), HasSubstr("after it has finished it"));
  const auto needless = [](Story& story) {
    story(2, facts::TransactionPrepared{kId, {}});
    story(0, facts::TransactionAborted{kId, facts::AbortReason::kVotedNo});
  };
  EXPECT_THAT(AfterOneVote(needless), HasSubstr("though every participant voted yes"));
}

TEST(RulesOfCommit, CommitMustBeKeptUntilEveryParticipantHasIt) {
  EXPECT_THAT(AfterTheCommit([](Story& story) { story(0, facts::CommitForgotten{kId}); }),
              HasSubstr("before n1 has it"));
  EXPECT_THAT(AfterTheCommit([](Story& story) { story(1, facts::ParticipantRecovered{}); }),
              HasSubstr("at its restart, n1 aborts"));
  EXPECT_EQ(AfterTheCommit([](Story& story) { story(1, facts::ParticipantRecovered{{}, {kId}}); }), "");
  EXPECT_EQ(AfterTheCommit([](Story& story) { story(1, facts::ParticipantRecovered{{{kId, {}}}, {}}); }), "");
}

TEST(RulesOfCommit, OpenTransactionIsAViolationOnlyAfterEnoughTime) {
  const auto recorded_at = [](core::Duration time, core::Duration needed) {
    return Verdict("transactions-end", [&](Story& story) {
      story(0, facts::TimeToSettle{needed, 10s});
      story(0, facts::InCore{});
      story.At(time);
      story(0, facts::CommitRecorded{kId, {1}});
      story.AtEnd();
    });
  };
  EXPECT_EQ(recorded_at(7s, 2s), "the recorded commit n0.t1.1 is still open at n0");
  EXPECT_EQ(recorded_at(9s, 2s), "");
  EXPECT_THAT(recorded_at(0s, 20s), HasSubstr("set run.settle=20s"));
}

// Step 0 of two has taken effect.
std::string AfterOneStep(absl::FunctionRef<void(Story&)> tell) {
  return Verdict("saga-guarantee", [&](Story& story) {
    story(0, facts::SagaBegun{kId, 2});
    story(1, facts::StepApplied{kId, 0});
    tell(story);
  });
}

TEST(RulesOfSagas, AStepTakesEffectOnceAndNotAfterItsCompensation) {
  EXPECT_THAT(AfterOneStep([](Story& story) { story(1, facts::StepApplied{kId, 0}); }), HasSubstr("twice"));
  EXPECT_EQ(AfterOneStep([](Story& story) { story(1, facts::StepApplied{kId, 0, true}); }), "");
  const auto hanging = [](Story& story) {
    story(2, facts::StepCompensated{kId, 1, false});
    story(2, facts::StepApplied{kId, 1});
  };
  EXPECT_THAT(AfterOneStep(hanging), HasSubstr("after a compensation"));
  const auto twice = [](Story& story) {
    story(1, facts::StepCompensated{kId, 0, true});
    story(1, facts::StepCompensated{kId, 0, true});
  };
  EXPECT_THAT(AfterOneStep(twice), HasSubstr("is not in effect"));
}

TEST(RulesOfSagas, PartlyExecutedSagaMustBeResumed) {
  EXPECT_THAT(AfterOneStep([](Story& story) { story(0, facts::SagaEnded{kId, true}); }), HasSubstr("step 1"));
  EXPECT_THAT(AfterOneStep([](Story& story) { story(0, facts::OrchestratorRecovered{}); }),
              HasSubstr("at the restart of n0"));
  EXPECT_EQ(AfterOneStep([](Story& story) { story(0, facts::OrchestratorRecovered{{{kId, 2}}}); }), "");
}

}  // namespace
}  // namespace invariants::coordination_test
