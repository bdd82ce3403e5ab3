// The facts that programs announce, from their lines to the verdict. Each node is a script that says fixed facts.
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "tests/harness/workspace.h"

namespace facts_test {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

constexpr const char* kOfRaft = R"(announces: ["term", "vote", "leader", "append", "apply"])";
constexpr const char* kWithCommits = R"(announces: ["term", "vote", "leader", "append", "commit", "match"])";
constexpr const char* kOfSwim = R"(announces: ["incarnation", "member", "accuse", "declare"] min_suspicion: "1s")";
constexpr const char* kKillN1 = R"(faults { kind: "crash" at: "4s" lasts: "1s" targets: "n1"
                                            params { key: "keeps" value: "all" } })";

// "term term=1; $ sleep 1" announces {"fact":"term","term":"1"}, and runs that command.
std::string Script(const std::string& steps) {
  std::string script;
  for (const absl::string_view step : absl::StrSplit(steps, ';', absl::SkipWhitespace())) {
    const std::vector<std::string> words = absl::StrSplit(step, ' ', absl::SkipEmpty());
    if (words.front() == "$") {
      absl::StrAppend(&script, step.substr(step.find('$') + 1), "\n");
      continue;
    }
    absl::StrAppend(&script, R"(echo '{"fact":")", words.front(), "\"");
    for (std::size_t i = 1; i < words.size(); ++i) {
      const std::vector<std::string> field = absl::StrSplit(words[i], '=');
      absl::StrAppend(&script, ",\"", field[0], "\":\"", field[1], "\"");
    }
    script += "}' >>$ANTITHESIS_SDK_LOCAL_OUTPUT\n";
  }
  return script;
}

// Each start says the next of these.
std::string Lives(const std::vector<std::string>& lives) {
  std::string steps;
  for (std::size_t life = 0; life < lives.size(); ++life) {
    absl::StrAppend(&steps, "$ if ! test -e life", life, "\nthen : >life", life, ";", lives[life],
                    "; $ exec sleep 9999\nfi;");
  }
  return steps;
}

// At 1 s n0 is elected, and at 2 s it applies the first entry. `more` follows at 3 s.
std::string Leader(const std::string& more = "") {
  return "recovered; term term=1; vote term=1; $ sleep 1; leader term=1; append index=1 term=1 digest=a; $ sleep 1;"
         "apply index=1; $ sleep 1;" +
         more;
}
std::string Follower(const std::string& more = "") {
  return "recovered; term term=1; vote term=1 for=n0; $ sleep 1.5; append index=1 term=1 digest=a; $ sleep 1;"
         "apply index=1; $ sleep 0.5;" +
         more;
}
constexpr const char* kDiskOfFollower = "term term=1; vote term=1 for=n0; append index=1 term=1 digest=a;";

class Facts : public testing::Test, public harness::Workspace {
 protected:
  std::string Run(int code, const std::vector<std::string>& nodes, const std::string& facts = kOfRaft,
                  const std::string& rest = "") {
    for (std::size_t node = 0; node < nodes.size(); ++node)
      Write(absl::StrCat("n", node, ".sh"), Script(nodes[node]) + "echo done; exec sleep 9999\n");
    Write("s.txtpb", absl::StrCat(R"(cluster { programs { command: "sh {{scenario}}/{{name}}.sh" nodes: )",
                                  nodes.size(), " facts { ", facts, R"( } } } run { duration: "8s" } )", rest));
    return Exits(code, "run s.txtpb --allow-programs --verbose --save s.seed");
  }
  std::string Refusal(const std::string& facts) { return Run(3, {""}, facts); }
};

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
              "term term=1; snapshot index=2 term=1; recovered; commit index=1; commit index=2"})},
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

TEST_F(Facts, AContradictionIsTheAdaptersMistakeAndShowsItsLine) {
  const auto mistake = [&](const std::string& step) { return Run(2, {Leader(), Follower(step), Follower()}); };
  EXPECT_THAT(mistake("append index=3 term=1 digest=c"),
              AllOf(HasSubstr("the adapter made a mistake"), HasSubstr(R"({"fact":"append","index":"3")"),
                    HasSubstr("from entry 1 to entry 3")));
  EXPECT_THAT(mistake("apply index=4611686018427387904"), HasSubstr("its log ends at entry 1"));
  EXPECT_THAT(mistake("snapshot index=9 term=1"), HasSubstr("no node has announced an entry 9 of term 1"));
  EXPECT_THAT(mistake("recovered"), HasSubstr("has said `recovered` before"));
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
