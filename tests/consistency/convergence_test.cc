// Convergence: examples of observed replica states, with the expected verdicts.
//
// An example is a history in the notation of notation.h, the replica that served each operation (in the same order),
// and audits. True time is 100 times the notation's time, so a duration identifies the two events that it lies between.
#include "invariants/consistency/convergence.h"
#include "invariants/consistency/check.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "gtest/gtest.h"
#include "tests/consistency/notation.h"

namespace consistency::convergence_test {
namespace {

constexpr std::int32_t kUntold = -1;
constexpr std::int64_t kNanoseconds = 100;

History Told(std::string_view notation, const std::vector<std::int32_t>& replicas = {}) {
  History history = FromNotation(notation);
  for (Operation& o : history.operations) {
    o.called_ns = o.called * kNanoseconds;
    if (o.outcome != Outcome::kUnknown) o.returned_ns = o.returned * kNanoseconds;
    if (o.line <= replicas.size()) o.replica = replicas[o.line - 1];
  }
  return history;
}

// An audit of one key at a replica, and the number that it saw; 0 stands for null.
struct Look {
  std::uint32_t replica;
  std::int64_t number;
  std::int64_t at;
  std::uint32_t key = 0;
};
History Audited(History history, const std::vector<Look>& looks) {
  for (const Look& look : looks) {
    const ValueId value = look.number == 0 ? kNull : history.values.Integer(look.number);
    const auto line = static_cast<std::uint32_t>(100 + history.audits.size());
    history.audits.push_back({look.replica, look.key, value, look.at, look.at * kNanoseconds, line});
  }
  return history;
}

Judgement Judge(const History& history) { return Check(history, *FindModel("register"), Consistency::kConvergence); }

// "holds", "inconclusive", or the first sentence of the violation.
std::string Said(const History& history) {
  const Judgement judgement = Judge(history);
  if (judgement.verdict == Verdict::kHolds) return "holds";
  if (judgement.verdict == Verdict::kInconclusive) return "inconclusive";
  return judgement.counterexample ? judgement.counterexample->sentences.at(0) : "violated, without a counterexample";
}

bool Contains(const std::string& text, std::string_view part) { return text.find(part) != std::string::npos; }

// --- the final state, from audits ----------------------------------------------------------

TEST(Convergence, ReplicasThatAgreeOnTheLastWriteHaveConverged) {
  const History history = Audited(Told("p0: w(x,1)@0-1 w(x,2)@2-3"), {{0, 2, 10}, {1, 2, 11}, {2, 2, 12}});
  EXPECT_EQ(Said(history), "holds");
  EXPECT_EQ(Judge(history).judged, 3U);
}

TEST(Convergence, DisagreeingReplicasAreAViolation) {
  const History history = Audited(Told("p0: w(x,1)@0-5 | p1: w(x,2)@1-6"), {{0, 1, 10}, {1, 1, 11}, {2, 2, 12}});
  EXPECT_EQ(Said(history), "replica 0 ended with x = 1 (line 100), replica 2 ended with x = 2 (line 102)");
  const Judgement judgement = Judge(history);
  EXPECT_EQ(judgement.counterexample->operations, (std::vector<std::uint32_t>{0, 1}));
  EXPECT_EQ(judgement.counterexample->audits, (std::vector<std::uint32_t>{0, 2}));
}

TEST(Convergence, OnlyTheLastAuditOfAReplicaCounts) {
  EXPECT_EQ(Said(Audited(Told("p0: w(x,1)@0-1 w(x,2)@2-3"), {{0, 2, 10}, {1, 1, 11}, {1, 2, 12}})), "holds");
  EXPECT_NE(Said(Audited(Told("p0: w(x,1)@0-5 | p1: w(x,2)@1-6"), {{0, 2, 10}, {1, 2, 11}, {1, 1, 12}})), "holds");
}

TEST(Convergence, EitherOfTwoOverlappingWritesMayWin) {
  EXPECT_EQ(Said(Audited(Told("p0: w(x,1)@0-5 | p1: w(x,2)@1-6"), {{0, 1, 10}, {1, 1, 11}})), "holds");
  EXPECT_EQ(Said(Audited(Told("p0: w(x,1)@0-5 | p1: w(x,2)@1-6"), {{0, 2, 10}, {1, 2, 11}})), "holds");
  // Intervals that touch count as overlapping.
  EXPECT_EQ(Said(Audited(Told("p0: w(x,1)@0-5 | p1: w(x,2)@5-6"), {{0, 1, 10}, {1, 1, 11}})), "holds");
}

TEST(Convergence, AnAcknowledgedWriteThatIsGoneEverywhereIsLost) {
  const History overwritten = Audited(Told("p0: w(x,1)@0-1 w(x,2)@2-3"), {{0, 1, 10}, {1, 1, 11}});
  EXPECT_TRUE(Contains(Said(overwritten), "write x 2 (line 2) was acknowledged and is lost")) << Said(overwritten);
  EXPECT_EQ(Judge(overwritten).counterexample->operations, (std::vector<std::uint32_t>{0, 1}));
  const History empty = Audited(Told("p0: w(x,1)@0-1"), {{0, 0, 10}, {1, 0, 11}});
  EXPECT_TRUE(Contains(Said(empty), "write x 1 (line 1) was acknowledged and is lost")) << Said(empty);
}

TEST(Convergence, UnacknowledgedWriteMayBeLost) {
  EXPECT_EQ(Said(Audited(Told("p0: w(x,1)@0-1 w(x,2)?@2"), {{0, 1, 10}, {1, 1, 11}})), "holds");
  EXPECT_EQ(Said(Audited(Told("p0: w(x,1)@0-1 w(x,2)?@2"), {{0, 2, 10}, {1, 2, 11}})), "holds");
  EXPECT_EQ(Said(Audited(Told("p0: w(x,1)?@0"), {{0, 0, 10}, {1, 0, 11}})), "holds");
}

TEST(Convergence, RejectsFinalValueThatWasNeverWritten) {
  EXPECT_EQ(
      Said(Audited(Told("p0: w(x,1)?@0"), {{0, 7, 10}, {1, 7, 11}})),
      "replica 0 ended with x = 7 (line 100), but nobody wrote that, unless it was there before the first operation");
  // A failed write wrote nothing.
  EXPECT_TRUE(Contains(Said(Audited(Told("p0: w(x,1)!@0-1"), {{0, 1, 10}, {1, 1, 11}})), "nobody wrote that"));
  // A write to another key does not count either.
  EXPECT_TRUE(
      Contains(Said(Audited(Told("p0: w(x,1)@0-1 w(y,2)@2-3"), {{0, 2, 10}, {1, 2, 11}})), "nobody wrote that"));
}

TEST(Convergence, EveryKeyMustConverge) {
  const std::string_view kTwo = "p0: w(x,1)@0-1 w(y,2)@2-3";
  EXPECT_EQ(Said(Audited(Told(kTwo), {{0, 1, 10, 0}, {1, 1, 10, 0}, {0, 2, 11, 1}, {1, 2, 11, 1}})), "holds");
  EXPECT_EQ(Said(Audited(Told(kTwo), {{0, 1, 10, 0}, {1, 1, 10, 0}, {0, 2, 11, 1}, {1, 0, 11, 1}})),
            "replica 0 ended with y = 2 (line 102), replica 1 ended with y = null (line 103)");
  EXPECT_EQ(Said(Audited(Told(kTwo), {{0, 1, 10, 0}, {1, 0, 10, 0}, {0, 2, 11, 1}, {1, 2, 11, 1}})),
            "replica 0 ended with x = 1 (line 100), replica 1 ended with x = null (line 101)");
}

// --- the final state, from reads --------------------------------------------------------------

TEST(Convergence, WithoutAuditsUsesReadsAfterTheLastWrite) {
  constexpr std::string_view kAgree = "p0: w(x,1)@0-1 r(x)=1@5-6 | p1: r(x)=1@5-6";
  constexpr std::string_view kDisagree = "p0: w(x,1)@0-1 r(x)=1@5-6 | p1: r(x)=null@5-6";
  EXPECT_EQ(Said(Told(kAgree, {kUntold, 0, 1})), "holds");
  // A difference proves nothing: the reads may have come before the replicas converged.
  EXPECT_EQ(Said(Told(kDisagree, {kUntold, 0, 1})), "inconclusive");
  EXPECT_EQ(Judge(Told(kDisagree, {kUntold, 0, 1})).reason,
            "replica 0 ended with x = 1 (line 2), replica 1 ended with x = null (line 3); without audits, the "
            "replicas may not have had time to converge");
  constexpr std::string_view kThinAir = "p0: w(x,1)@0-1 r(x)=7@5-6";
  EXPECT_EQ(Judge(Told(kThinAir, {kUntold, 0})).verdict, Verdict::kViolated);
}

TEST(Convergence, IgnoresReadsBeforeTheLastWriteReturned) {
  EXPECT_EQ(Said(Told("p0: w(x,1)@0-5 r(x)=1@7-8 | p1: r(x)=null@5-6 r(x)=1@7-8", {kUntold, 0, 1, 1})), "holds");
  EXPECT_EQ(Said(Told("p0: w(x,1)@0-5 r(x)=1@7-8 | p1: r(x)=null@5-6", {kUntold, 0, 1})), "inconclusive");
  // A write with an unknown outcome may take effect between two reads, so even equal results are inconclusive.
  EXPECT_EQ(Said(Told("p0: w(x,1)?@0 | p1: r(x)=1@5-6 | p2: r(x)=1@5-6", {kUntold, 0, 1})), "inconclusive");
}

TEST(Convergence, IgnoresAuditsBeforeTheLastWriteReturned) {
  EXPECT_EQ(Said(Audited(Told("p0: w(x,1)@10-20"), {{1, 0, 5}, {0, 1, 30}})), "inconclusive");
  EXPECT_EQ(Said(Audited(Told("p0: w(x,1)@10-20"), {{1, 0, 5}, {0, 1, 30}, {1, 1, 31}})), "holds");
  EXPECT_EQ(Said(Audited(Told("p0: w(x,1)?@10"), {{1, 0, 5}, {0, 1, 30}, {1, 1, 31}})), "holds");
}

TEST(Convergence, IgnoresReadsIfThereAreAudits) {
  const History read = Told("p0: w(x,1)@0-1 | p1: r(x)=null@5-6", {kUntold, 1});
  EXPECT_EQ(Said(Audited(read, {{0, 1, 10}, {1, 1, 11}})), "holds");
  EXPECT_EQ(Said(Audited(read, {{0, 1, 3}, {1, 1, 3}})), "holds");
}

TEST(Convergence, OneObservedReplicaIsInconclusiveUnlessAWriteIsLost) {
  EXPECT_EQ(Said(Told("p0: w(x,1)@0-1 r(x)=1@2-3")), "inconclusive");
  EXPECT_EQ(Said(Told("p0: w(x,1)@0-1 r(x)=1@2-3 r(x)=1@4-5", {kUntold, 0, 0})), "inconclusive");
  EXPECT_EQ(Said(Told("")), "inconclusive");
  // But one replica is enough to show a lost write.
  EXPECT_TRUE(Contains(Said(Audited(Told("p0: w(x,1)@0-1"), {{0, 0, 3}})), "is lost"));
}

TEST(Convergence, IgnoresFailedAndUnansweredReads) {
  EXPECT_EQ(
      Said(Told("p0: w(x,1)@0-1 r(x)=1@5-6 | p1: r(x)=1@5-6 | p2: r(x)!@5-6 | p3: r(x)?@5", {kUntold, 0, 1, 0, 1})),
      "holds");
}

// --- fates ------------------------------------------------------------------------------------

std::string Text(const Fate& fate) {
  std::string text = std::to_string(fate.operation);
  text += fate.visible_after_ns ? ": visible after " + std::to_string(*fate.visible_after_ns) : ": not visible";
  if (fate.stale) text += ", stale for " + std::to_string(fate.stale_for_ns);
  if (fate.lost) text += ", lost";
  if (fate.resurrected) text += ", resurrected";
  return text;
}

std::vector<std::string> Fates(const History& history) {
  std::vector<std::string> texts;
  for (const Fate& fate : FatesOf(history)) texts.push_back(Text(fate));
  return texts;
}
using Texts = std::vector<std::string>;

TEST(Fate, WriteIsVisibleOnceEveryReplicaShowsItOrANewerValue) {
  EXPECT_EQ(Fates(Told("p0: w(x,1)@0-1 r(x)=1@2-3 | p1: r(x)=1@4-6", {kUntold, 0, 1})), Texts{"0: visible after 500"});
  EXPECT_EQ(Fates(Told("p0: w(x,1)@0-1 w(x,2)@2-3 | p1: r(x)=2@4-5 | p2: r(x)=2@6-7", {kUntold, kUntold, 0, 1})),
            (Texts{"0: visible after 600", "1: visible after 400"}));
  EXPECT_EQ(Fates(Audited(Told("p0: w(x,1)@0-1"), {{0, 1, 5}, {1, 1, 9}})), Texts{"0: visible after 800"});
  // The first observation of each replica counts, not a later one.
  EXPECT_EQ(Fates(Audited(Told("p0: w(x,1)@0-1"), {{0, 1, 5}, {0, 1, 90}})), Texts{"0: visible after 400"});
}

TEST(Fate, AWriteThatWasSeenEverywhereBeforeItReturnedIsVisibleAtOnce) {
  EXPECT_EQ(Fates(Told("p0: w(x,1)@0-9 | p1: r(x)=1@2-3 | p2: r(x)=1@2-3", {kUntold, 0, 1})),
            Texts{"0: visible after 0"});
}

TEST(Fate, ReadsBeforeTheCallDoNotMakeAWriteVisible) {
  EXPECT_EQ(Fates(Told("p0: w(x,1)@0-9 r(x)=2@20-21 | p1: r(x)=1@2-3 w(x,2)@5-9 | p2: r(x)=1@2-3",
                       {kUntold, 0, 1, kUntold, 1})),
            (Texts{"0: visible after 1200", "3: not visible"}));
}

TEST(Fate, AWriteThatAReplicaNeverHadIsNotVisible) {
  EXPECT_EQ(Fates(Told("p0: w(x,1)@0-1 r(x)=1@2-3 | p1: r(x)=null@2-4", {kUntold, 0, 1})),
            Texts{"0: not visible, stale for 100, lost"});
  // A replica that was never observed may hold anything. One that was observed on another key must be observed on this
  // key too.
  EXPECT_EQ(Fates(Told("p0: w(x,1)@0-1 r(x)=1@2-3 r(y)=null@4-5", {kUntold, 0, 1})), Texts{"0: not visible"});
  EXPECT_EQ(Fates(Told("p0: w(x,1)@0-1")), Texts{"0: not visible"});
}

TEST(Fate, AReadIsStaleIfItWasCalledAfterTheWriteReturned) {
  EXPECT_EQ(Fates(Told("p0: w(x,1)@0-5 | p1: r(x)=null@5-6 r(x)=1@20-21", {kUntold, 0, 0})),
            Texts{"0: visible after 1600"});
  EXPECT_EQ(Fates(Told("p0: w(x,1)@0-5 | p1: r(x)=null@6-9 r(x)=null@8-19 r(x)=1@20-21", {kUntold, 0, 0, 0})),
            Texts{"0: visible after 1600, stale for 300"});
  // An audit is not a client's read, so it does not count as stale.
  EXPECT_EQ(Fates(Audited(Told("p0: w(x,1)@0-5"), {{0, 0, 8}, {0, 1, 10}})), Texts{"0: visible after 500"});
}

TEST(Fate, AWriteIsLostIfAReplicaEndsWithSomethingOlder) {
  EXPECT_EQ(Fates(Audited(Told("p0: w(x,1)@0-1 w(x,2)@2-3"), {{0, 1, 8}, {1, 2, 9}})),
            (Texts{"0: visible after 800", "1: not visible, lost"}));
  EXPECT_EQ(Fates(Audited(Told("p0: w(x,1)@0-1 w(x,2)@2-3"), {{0, 1, 8}, {0, 2, 9}, {1, 2, 9}})),
            (Texts{"0: visible after 800", "1: visible after 600"}));
}

TEST(Fate, OlderValueAfterNewerOnOneReplicaIsAResurrection) {
  EXPECT_EQ(
      Fates(Told("p0: w(x,1)@0-1 w(x,2)@2-3 | p1: r(x)=2@4-5 r(x)=1@6-7 r(x)=2@8-9", {kUntold, kUntold, 0, 0, 0})),
      (Texts{"0: visible after 400", "1: visible after 200, stale for 300, resurrected"}));
  // A read from another replica, which never had the newer write, is not a resurrection.
  EXPECT_EQ(
      Fates(Told("p0: w(x,1)@0-1 w(x,2)@2-3 | p1: r(x)=2@4-5 r(x)=1@6-7 r(x)=2@8-9", {kUntold, kUntold, 0, 1, 1})),
      (Texts{"0: visible after 600", "1: visible after 600, stale for 300"}));
  // Neither are two overlapping reads, since the one with the older value may have been first.
  EXPECT_EQ(Fates(Told("p0: w(x,1)@0-1 w(x,2)@2-3 | p1: r(x)=2@4-9 r(x)=2@30-31 | p2: r(x)=1@6-7",
                       {kUntold, kUntold, 0, 0, 0})),
            (Texts{"0: visible after 800", "1: visible after 600, stale for 300"}));
}

TEST(Fate, IsReportedOnlyForAcknowledgedWrites) {
  EXPECT_EQ(Fates(Audited(Told("p0: w(x,1)?@0 w(x,2)!@1-2 w(x,3)@3-4"), {{0, 3, 9}})), Texts{"2: visible after 500"});
}

}  // namespace
}  // namespace consistency::convergence_test
