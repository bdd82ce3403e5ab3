// The facts that programs announce, from their lines to the verdict.
#include <string>
#include <vector>

#include "absl/strings/str_replace.h"
#include "tests/programs/faults/announcing_scripts.h"

namespace facts_test {
namespace {

TEST_F(Facts, ACorrectClusterHoldsUnderTheRulesOfRaft) {
  const std::string report = Run(0, {Leader(), Follower(), Follower()});
  for (const std::string rule : {"log-matching", "state-machine-safety", "elected-by-majority", "core-convergence"})
    EXPECT_THAT(report, ContainsRegex(rule + " +holds"));
}

TEST_F(Facts, ADivergenceIsFoundAndItsStoryNamesTheEntries) {
  EXPECT_THAT(Run(1, {Leader("append index=2 term=1 digest=b"), Follower("$ sleep 1; append index=2 term=1 digest=c"),
                      Follower()}),
              HasSubstr("n1 has the entry 2 of term 1"));
  EXPECT_THAT(Exits(0, "replay s.seed --allow-programs"), HasSubstr("digest equal"));
  EXPECT_THAT(Exits(0, "explain s.seed --allow-programs"),
              AllOf(ContainsRegex("n0 +appends entry 2 of term 1"), ContainsRegex("n1 +appends entry 2 of term 1")));
}

TEST_F(Facts, AStoryHasEveryFactOfTheViolatingEventAndTheNodesOwnCompaction) {
  const std::string in_one_write =
      R"($ printf '%s\n%s\n' '{"fact":"term","term":1}' '{"fact":"snapshot","index":1,"term":1}')"
      " >>$ANTITHESIS_SDK_LOCAL_OUTPUT";
  Run(1, {Leader(), Follower("compact index=1; term term=3; $ sleep 1;" + in_one_write), Follower()});
  EXPECT_THAT(Exits(0, "explain s.seed --allow-programs"),
              AllOf(HasSubstr("n1 entered term 1 after it had been in term 3"),
                    HasSubstr("n1 restores a snapshot of entry 1"), HasSubstr("n1 compacts its log up to entry 1")));
}

TEST_F(Facts, AStoryOfAStallEndsWithEachNodesState) {
  Run(1, {Leader("term term=2"), Follower("term term=3"), "recovered; $ sleep 9; term term=1"});
  EXPECT_THAT(
      Exits(0, "explain s.seed --allow-programs"),
      AllOf(HasSubstr("n1 is in term 3, with its last entry 1, no snapshot and the commit index 1"),
            HasSubstr("n2 is in term 1, with its last entry 0"), HasSubstr("no election has succeeded since 1.0")));
}

TEST_F(Facts, AStoryOfAMatchIndexHasTheNextIndex) {
  const std::string first = "recovered; term term=1; vote term=1 for=n0; $ sleep 1; append index=1 term=1 digest=a;";
  Run(1, {first + "leader term=1; $ sleep 1; match follower=n1 index=1; match follower=n1 index=0 next=1", first},
      kWithCommits);
  EXPECT_THAT(Exits(0, "explain s.seed --allow-programs"),
              AllOf(HasSubstr("up to entry 1, and will send it entry 2 next"),
                    HasSubstr("up to entry 0, and will send it entry 1 next")));
}

TEST_F(Facts, TwoChecksOfOneInvariantAreTwoFailures) {
  const auto signature = [&](const std::string& of_follower) {
    Run(1, {Leader("append index=2 term=1 digest=b; append index=3 term=3 digest=c"),
            Follower("$ sleep 1;" + of_follower), Follower()});
    const std::string file = Read("s.seed");
    const std::size_t begin = file.find("signature: ");
    return file.substr(begin, file.find('\n', begin) - begin);
  };
  const std::string of_command = signature("append index=2 term=1 digest=x");
  EXPECT_EQ(of_command, signature("append index=2 term=1 digest=b; append index=3 term=3 digest=x"));
  EXPECT_NE(of_command, signature("append index=2 term=2 digest=x; append index=3 term=3 digest=c"));
}

TEST_F(Facts, EachKindOfFactReachesItsRule) {
  const auto violated = [&](const std::string& of_leader, const std::string& of_follower) {
    return Run(1, {Leader(of_leader), Follower(of_follower), Follower()});
  };
  EXPECT_THAT(violated("", "term term=3; term term=2"), HasSubstr("n1 entered term 2 after it had been in term 3"));
  EXPECT_THAT(violated("", "vote term=1 for=n2"), HasSubstr("n1 voted for n0 in term 1 and then for n2"));
  EXPECT_THAT(violated("", "leader term=1"), HasSubstr("n0 and n1 were both elected in term 1"));
  EXPECT_THAT(violated("", "leader term=2"), HasSubstr("n1 was elected in term 2 with durable votes from at most"));
  EXPECT_THAT(violated("", "truncate from=1"), HasSubstr("n1 cut its log at entry 1"));
  EXPECT_THAT(violated("append index=2 term=1 digest=b; apply index=2", ""), HasSubstr("on the disks of n0 only"));
  const std::string first = "recovered; term term=1; vote term=1 for=n0; $ sleep 1; append index=1 term=1 digest=a;";
  const std::string leads = first + "leader term=1; $ sleep 1; match follower=n1 index=1; commit index=1;";
  EXPECT_THAT(Run(1, {leads + "commit index=0", first}, kWithCommits), HasSubstr("n0 committed entry 0 after"));
  EXPECT_THAT(Run(1, {leads + "match follower=n1 index=0", first}, kWithCommits), HasSubstr("lowers the match index"));
}

TEST_F(Facts, OnlyAHiddenEntryMayBeSkipped) {
  const auto run = [&](int code, const std::string& hidden) {
    const std::string more = "append index=2 term=1 digest=b hidden=" + hidden +
                             "; append index=3 term=1 digest=c; $ sleep 1; apply index=3";
    return Run(code, {Leader(more), Follower(more), Follower(more)});
  };
  run(0, "true");
  EXPECT_THAT(run(1, "false"), HasSubstr("applied entry 3 right after entry 1"));
}

TEST_F(Facts, ARecoveryThatIsCutShortIsNeverTold) {
  const std::string next_leader = "$ sleep 2.5; vote term=2; $ sleep 0.2; leader term=2";
  const std::string whole = std::string(kDiskOfFollower) + "recovered; apply index=1";
  Run(0, {Leader("$ sleep 2.5; vote term=2 for=n2"), Lives({Follower(), "term term=1", whole}), Follower(next_leader)},
      kOfRaft, std::string(kKillN1) + R"(faults { kind: "crash" at: "6s" lasts: "1s" targets: "n1"
                                                  params { key: "keeps" value: "all" } })");
}

TEST_F(Facts, ADiskMayHaveMoreThanWasAnnouncedButNotLess) {
  const auto run = [&](int code, const std::string& disk) {
    return Run(code, {Leader("append index=2 term=1 digest=b"), Lives({Follower(), disk}), Follower()}, kOfRaft,
               kKillN1);
  };
  run(0, std::string(kDiskOfFollower) + "append index=2 term=1 digest=b; recovered; apply index=1");
  EXPECT_THAT(run(1, "term term=1; recovered"), HasSubstr("n1 has lost log entries"));
}

TEST_F(Facts, ASnapshotStandsForItsEntriesAlsoIfItEndsWithAHiddenOne) {
  const std::string more = "append index=2 term=1 digest=b hidden=true;";
  const std::string last = "$ sleep 2; append index=3 term=1 digest=c; $ sleep 1; apply index=3";
  Run(0, {Leader(more + last), Follower(more + last), "recovered; $ sleep 4; snapshot index=2 term=1;" + last});
}

TEST_F(Facts, ACommitIndexMayBeginBelowASnapshot) {
  const std::string first = "recovered; term term=1; vote term=1 for=n0; $ sleep 1; append index=1 term=1 digest=a;";
  const std::string second = "append index=2 term=1 digest=b;";
  Run(0,
      {first + "leader term=1;" + second + "$ sleep 1; match follower=n1 index=2; commit index=2",
       Lives({first + second + "$ sleep 2; commit index=1",
              "term term=1; vote term=1 for=n0; snapshot index=2 term=1; recovered; commit index=1; commit index=2"})},
      kWithCommits, kKillN1);
}

TEST_F(Facts, TheEntriesOfABootstrapNeedNoMajorityAndMayHaveTermZero) {
  const std::string first =
      "append index=1 term=0 digest=z; recovered; apply index=1; term term=1; vote term=1 for=n0; $ sleep 2;";
  const std::string second = "append index=2 term=1 digest=a; $ sleep 2; apply index=2";
  Run(0, {first + "leader term=1;" + second, "$ sleep 1;" + first + second, "$ sleep 1;" + first + second});
}

TEST_F(Facts, NodesHaveAddressesOrTheirOwnIds) {
  const auto run = [&](int code, const std::string& name) {
    return Run(code, {"id id=7; vote term=1; $ sleep 2; leader term=1", "$ sleep 1; vote term=1 for=" + name},
               R"(announces: ["vote", "leader"])");
  };
  run(0, "7");
  run(0, "127.0.1.1:8300");
  EXPECT_THAT(run(2, "8"), HasSubstr(R"(no node is called "8")"));
}

TEST_F(Facts, AnImpossibleFactIsAViolationThatNamesBothSuspects) {
  const auto violation = [&](const std::string& step) { return Run(1, {Leader(), Follower(step), Follower()}); };
  EXPECT_THAT(violation("apply index=4611686018427387904"), HasSubstr("of any node ends at entry 1"));
  EXPECT_THAT(violation("snapshot index=9 term=1"), HasSubstr("no node has announced an entry 9 of term 1"));
  EXPECT_THAT(violation("append index=3 term=1 digest=c"),
              AllOf(HasSubstr("possible-facts"), HasSubstr("either the library has a bug, or the adapter"),
                    HasSubstr(R"({"fact":"append","index":"3")"), HasSubstr("from entry 1 to entry 3")));
  Exits(0, "shrink s.seed --allow-programs -o small.seed --max-events 200000");
  EXPECT_THAT(Exits(0, "explain small.seed --allow-programs"),
              ContainsRegex("n1 +announced .*from entry 1 to entry 3"));
}

TEST_F(Facts, ARecoveredLogMayHaveAGapOnlyBelowItsSnapshot) {
  const std::string more = "append index=2 term=1 digest=b; append index=3 term=1 digest=c;";
  const auto run = [&](int code, const std::string& disk) {
    return Run(code,
               {Leader(more + "$ sleep 0.5; apply index=2"),
                Lives({Follower(more), "term term=1; vote term=1 for=n0;" + disk}), Follower(more + "apply index=2")},
               kOfRaft, kKillN1);
  };
  const std::string ends = "append index=1 term=1 digest=a; append index=3 term=1 digest=c; recovered";
  run(0, "snapshot index=2 term=1;" + ends);
  EXPECT_THAT(run(1, ends), HasSubstr("from entry 1 to entry 3"));
  EXPECT_THAT(run(1, "append index=0 term=0 digest=0"), HasSubstr("after a restart, but no log has such an entry"));
}

TEST_F(Facts, ACampaignForgivesNeitherAnImpossibleFactNorAMisuse) {
  const auto fuzz = [&](int code, const std::string& step) {
    const std::string rarely =
        "$ read id </proc/sys/kernel/random/uuid\n if test -z \"${id##0*}\"\nthen :;" + step + "; $ fi";
    Run(0, {Leader(), Follower(), Follower()});
    Write("n1.sh", Script(Follower(rarely)) + "exec sleep 9999\n");
    return Exits(code, "fuzz s.txtpb --allow-programs --runs 40 --no-shrink --max-undecided 50%");
  };
  EXPECT_THAT(fuzz(1, "apply index=2"), HasSubstr("possible-facts"));
  EXPECT_THAT(fuzz(2, "recovered"), HasSubstr("has said `recovered` before"));
}

TEST_F(Facts, EqualDigestsShowNothing) {
  const auto run = [&](int code, const std::string& digest) {
    const std::string more = "append index=2 term=1 digest=" + digest;
    return Run(code, {Leader(more), Follower(more), Follower(more)});
  };
  run(0, "b");
  EXPECT_THAT(run(2, "a"), HasSubstr("all entries have the same `digest`"));
}

TEST_F(Facts, AResendIsAViolationOnlyIfTheScenarioAsks) {
  const std::string first = "recovered; term term=1; vote term=1 for=n0; $ sleep 1; append index=1 term=1 digest=a;";
  const std::vector<std::string> nodes{
      first +
          "leader term=1; $ sleep 1; match follower=n1 index=1 next=1; commit index=1; append index=2 term=1 digest=b",
      first + "$ sleep 2; commit index=1"};
  Run(0, nodes, kWithCommits);
  EXPECT_THAT(Run(1, nodes, std::string(kWithCommits) + " next_above_match: true"),
              ContainsRegex("next-above-match +violated"));
  Write("old.seed", absl::StrReplaceAll(Read("s.seed"), {{"kernel: 6", "kernel: 5"},
                                                         {"next_above_match: true", ""},
                                                         {"next-above-match", "match-monotone"}}));
  EXPECT_THAT(Exits(0, "replay old.seed --allow-programs"), HasSubstr("violated match-monotone as recorded"));
}

TEST_F(Facts, OnlyACampaignNeedsAnElection) {
  const std::string patterns =
      R"(logged { fact: "id" pattern: "I am {id}" } logged { fact: "term" pattern: "in term {term}" }
                                  logged { fact: "leader" pattern: "I lead" })";
  EXPECT_THAT(Run(0, {"$ echo I am a", "$ echo I am b"}, patterns), HasSubstr("has checked no whole election"));
  EXPECT_THAT(Exits(2, "fuzz s.txtpb --allow-programs --runs 4"), HasSubstr("no node announced `leader` in any run"));
  const std::string leads = "$ echo in term 2; $ echo I lead";
  Write("n0.sh", Script("$ echo I am a\nread id </proc/sys/kernel/random/uuid\nif test -z \"${id##[0-7]*}\"\nthen :;" +
                        leads + "; $ fi") +
                     "exec sleep 9999");
  Exits(0, "fuzz s.txtpb --allow-programs --runs 12");
  EXPECT_THAT(Run(1, {leads, leads}, patterns), HasSubstr("both elected in term 2"));
}

TEST_F(Facts, APatternOfAnIdThatNeverMatchesIsNamed) {
  const auto run = [&](int code, const std::string& before) {
    return Run(code, {R"($ echo '"msg":"a1 became follower"'; $ echo voted for a1 in 1)"},
               R"(logged { fact: "vote" pattern: "voted for {for} in {term}" } logged { fact: "id" pattern: ")" +
                   before + R"({id} became" })");
  };
  run(0, "");
  EXPECT_THAT(run(2, "INFO: "), AllOf(HasSubstr("the pattern of `id` matched no line"), Not(HasSubstr("adapter"))));
}

TEST_F(Facts, ASwarmLeavesAMemberDownWhichTheOthersMustNotice) {
  const std::string sees_all =
      "incarnation incarnation=1; $ sleep 0.1; member member=n0 incarnation=1 status=alive;"
      "member member=n1 incarnation=1 status=alive; member member=n2 incarnation=1 status=alive";
  const std::string facts = R"(announces: ["incarnation", "member"])";
  Run(0, {sees_all, sees_all, sees_all}, facts);
  Write("s.txtpb", Read("s.txtpb") + " swarm {}");
  const std::string fuzz = "fuzz s.txtpb --allow-programs --runs 20 --no-shrink --set run.until=swim-completeness";
  EXPECT_THAT(Exits(1, fuzz + " --set run.core=quorum --keep-going"), HasSubstr("swim-completeness"));
}

TEST_F(Facts, TheSearchForASecondViolationHasABudget) {
  const auto run = [&](const std::string& budget) {
    Run(1, {Leader("$ for i in 1 2 3 4 5 6 7 8 9\ndo sleep 0.1\ndone; append index=2 term=1 digest=b"),
            Follower("vote term=1 for=n2; append index=2 term=1 digest=c"), Follower()});
    return Exits(
        1, "run s.txtpb --allow-programs --set run.until=log-matching --set run.max_calls_after_violation=" + budget);
  };
  EXPECT_THAT(run("100000"), ContainsRegex("VIOLATED +log-matching"));
  EXPECT_THAT(run("50"), ContainsRegex("VIOLATED +vote-once"));
}

TEST_F(Facts, AMalformedFactIsAnErrorWithItsLine) {
  const auto error = [&](const std::string& step) { return Run(3, {step}); };
  EXPECT_THAT(error("trem term=1"), AllOf(HasSubstr(R"(did you mean "term")"), HasSubstr(R"({"fact":"trem")")));
  EXPECT_THAT(error("term epoch=1"), HasSubstr(R"(has no field "epoch")"));
  EXPECT_THAT(error("term term=-1"), HasSubstr("a whole number"));
  EXPECT_THAT(error("append index=1 term=1"), HasSubstr(R"(needs the field "digest")"));
  EXPECT_THAT(error("append index=0 term=1 digest=a"), HasSubstr("a log begins at 1"));
  EXPECT_THAT(error("term term=1 format=2"), HasSubstr("format 1"));
  EXPECT_THAT(error("$ echo FACT term 1 >>$ANTITHESIS_SDK_LOCAL_OUTPUT"), HasSubstr("invalid fact or assertion"));
}

TEST_F(Facts, AnIdleAdapterPassesNoRule) {
  EXPECT_THAT(Run(2, {"", "", ""}), AllOf(HasSubstr("n0 has announced no fact"), Not(ContainsRegex("-safety +holds"))));
  EXPECT_THAT(Run(2, {"", ""}, kOfSwim), HasSubstr("n0 has announced no fact"));
  EXPECT_THAT(Run(2, {Leader(), Follower(), "term term=1"}), HasSubstr("n2 has not said `recovered`"));
  EXPECT_THAT(Run(2, {"recovered; term term=1", "recovered"}), HasSubstr("no node has announced `vote`"));
  EXPECT_THAT(Run(2, {Leader(), Follower(), "recovered"}), HasSubstr("n2 has announced nothing since"));
}

TEST_F(Facts, ASilentNodeIsNotTakenForOneWithAnEmptyLog) {
  EXPECT_THAT(Run(2, {Leader(), "", "recovered"}), HasSubstr("the log of n1 is unknown"));
  EXPECT_THAT(Run(2, {Leader("match follower=n2 index=1"), Follower(), ""}, kWithCommits),
              HasSubstr("the log of n2 is unknown"));
  EXPECT_THAT(Run(1, {Leader(), "recovered", "recovered"}), HasSubstr("its adapter is to blame"));
}

TEST_F(Facts, ANodeThatSpeaksAndNeverCatchesUpIsAViolation) {
  EXPECT_THAT(Run(1, {Leader(), Follower(), "recovered; $ sleep 9; term term=1"}),
              HasSubstr("n2 has applied up to entry 0"));
}

TEST_F(Facts, AfterAWipeTheyAreNoLongerJudged) {
  EXPECT_THAT(Run(0, {Leader(), Follower(), Follower()}, kOfRaft,
                  R"(faults { kind: "wipe" at: "4s" lasts: "1s" targets: "n1" })"),
              HasSubstr("facts were judged only until n1 had a wiped disk"));
}

TEST_F(Facts, TheyAimFaults) {
  const std::string faults = R"(faults { kind: "pause" when: "EntryApplied n0" lasts: "10ms" targets: "leader" }
                                faults { kind: "pause" when: "LeaderElected" lasts: "10ms" targets: "trigger" })";
  EXPECT_THAT(Run(0, {Leader(), Follower(), Follower()}, kOfRaft, faults), ContainsRegex("pause +2 windows"));
}

TEST_F(Facts, ALogLineGivesAFactThatACrashMayTakeBack) {
  const std::string patterns = R"(logged { fact: "term" pattern: "in term {term}" }
                                  logged { fact: "leader" pattern: "leads * 0x{term:hex}0?" })";
  EXPECT_THAT(Run(1, {"$ echo leads from 0x1000", "$ echo leads as of 0x1000"}, patterns),
              HasSubstr("both elected in term 16"));
  const std::string leads = "$ echo leads from 0x100";
  Run(0, {leads, Lives({"$ echo in term 5", "$ echo in term 3; $ echo in term 4"})}, patterns, kKillN1);
  Run(1, {leads, "$ echo in term 5; $ echo in term 4"}, patterns);
}

TEST_F(Facts, TheRulesOfSwimJudgeBeliefs) {
  const auto run = [&](int code, const std::string& suspicion) {
    const std::string refutes = "$ sleep 3; member member=n1 incarnation=2 status=alive";
    return Run(
        code,
        {"incarnation incarnation=1; $ sleep 1; member member=n1 incarnation=1 status=alive;" + suspicion + refutes,
         "incarnation incarnation=1; $ sleep 1; member member=n0 incarnation=1 status=alive; $ sleep 2;"
         "incarnation incarnation=2"},
        kOfSwim);
  };
  const std::string suspects = "accuse member=n1; member member=n1 incarnation=1 status=suspect;";
  run(0, suspects + "$ sleep 1.5; declare member=n1; member member=n1 incarnation=1 status=dead; declare member=n1;");
  EXPECT_THAT(run(1, suspects + "$ sleep 0.5; declare member=n1;"), HasSubstr("the minimum is 1.000000s"));
  run(0,
      "accuse member=n1; $ sleep 0.2; member member=n1 incarnation=1 status=suspect; $ sleep 0.9; declare member=n1;");
  EXPECT_THAT(run(1, suspects + "member member=n1 incarnation=1 status=alive;"), HasSubstr("having known that"));
}

TEST_F(Facts, AScenarioMustListFactsThatCanBeJudged) {
  EXPECT_THAT(Refusal(R"(announces: "votes")"), HasSubstr(R"(did you mean "vote")"));
  EXPECT_THAT(Refusal(R"(announces: ["term", "apply"])"), HasSubstr("the fact apply needs append too"));
  EXPECT_THAT(Refusal(R"(logged { fact: "term" pattern: "term {number}" })"), HasSubstr("has no field number"));
  EXPECT_THAT(Refusal(R"(logged { fact: "vote" pattern: "votes for {for}" })"), HasSubstr("want {term}"));
  EXPECT_THAT(Refusal(R"(logged { fact: "commit" pattern: "{index}" })"), HasSubstr("as a line of JSON"));
}

}  // namespace
}  // namespace facts_test
