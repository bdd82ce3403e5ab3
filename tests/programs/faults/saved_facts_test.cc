// The entries, terms and votes that a program's node must have on its disk, at a commit and after a restart.
#include <string>

#include "tests/programs/faults/announcing_scripts.h"

namespace facts_test {
namespace {

constexpr const char* kAllFacts = R"(announces: ["term", "vote", "leader", "append", "commit", "apply", "match"])";
constexpr const char* kVotes = "recovered; term term=1; vote term=1 for=n0;";
constexpr const char* kSaves = "append index=1 term=1 digest=a;";
constexpr const char* kCommits = "commit index=1; apply index=1;";

// The steps come at 1 s, 2 s and 3 s.
std::string Node(const std::string& first, const std::string& second, const std::string& third = "") {
  return absl::StrCat(kVotes, "$ sleep 1;", first, "$ sleep 1;", second, "$ sleep 1;", third);
}

TEST_F(Facts, ANodeMayCommitBeforeItsOwnSync) {
  const std::string leads = "leader term=1;", counts = "match follower=n1 index=1;",
                    prompt = Node(kSaves, "", kCommits);
  const std::string early_leader = Node(leads, counts + kCommits, kSaves);
  Run(0, {early_leader, prompt, prompt}, kAllFacts);
  Run(0, {Node(leads, kCommits, kSaves), prompt, prompt},
      R"(announces: ["term", "vote", "leader", "append", "commit", "apply"])");
  Run(0, {Node(leads, "apply index=1;", kSaves), prompt, prompt});
  Run(0, {Node(leads + kSaves, counts + kCommits), prompt, Node("", kCommits, kSaves)}, kAllFacts);

  EXPECT_THAT(Run(1, {early_leader, prompt, Node("", "", kSaves)}, kAllFacts),
              ContainsRegex("committed-by-majority.* disks of n1 only"));
  EXPECT_THAT(Run(1, {early_leader, prompt, prompt}, std::string(kAllFacts) + " saves_before_commit: true"),
              HasSubstr("n0 says that entry 1 is committed"));
}

TEST_F(Facts, ACommitThatIsNeverSavedIsBeyondTheLog) {
  const auto run = [&](int code, const std::string& later, const std::string& faults) {
    return Run(code,
               {Node(std::string("leader term=1;") + kSaves, std::string("match follower=n1 index=1;") + kCommits),
                Node(kSaves, kCommits), Node("", kCommits, later)},
               kAllFacts, faults);
  };
  EXPECT_THAT(run(1, "", ""), HasSubstr("n2 has committed entry 1 without having it"));
  EXPECT_THAT(run(1, std::string("$ sleep 4.5;") + kSaves, ""), HasSubstr("possible-facts"));
  run(0, kSaves, R"(faults { kind: "pause" at: "2.5s" lasts: "5s" targets: "n2" })");
}

TEST_F(Facts, AnEarlyCommitMayReplaceAnEntryUnlessThatOneIsApplied) {
  const std::string second = "term term=2; vote term=2 for=n1;", other = "append index=1 term=2 digest=b;";
  const auto run = [&](int code, const std::string& fields) {
    return Run(code, {Node(std::string("leader term=1;") + kSaves, "",
                           "apply index=1 " + fields + "; $ sleep 1; term term=2;" + other),
                      Node("", second + "$ sleep 0.1; leader term=2;" + other, "apply index=1"),
                      Node("", second + other, "apply index=1")});
  };
  run(0, "");
  run(0, "term=2 digest=b");
  run(1, "digest=a");
}

TEST_F(Facts, ALossCountsEvenIfTheLeaderRepairsIt) {
  const auto run = [&](int code, const std::string& disk) {
    const std::string follower = Lives(
        {Follower(), "term term=1; vote term=1 for=n0;" + disk + "recovered; $ sleep 1;" + kSaves + "apply index=1"});
    return Run(
        code, {Leader(), follower, follower}, kOfRaft,
        R"(faults { kind: "crash" at: "4s" lasts: "1s" targets: ["n1", "n2"] params { key: "keeps" value: "all" } })");
  };
  run(0, kSaves);
  EXPECT_THAT(run(1, ""), ContainsRegex("VIOLATED +committed-is-durable.* 5\\.0"));
}

TEST_F(Facts, ANodeRestartsWithItsTermItsVoteAndItsUncommittedEntries) {
  const std::string second = "append index=2 term=1 digest=b;";
  const auto run = [&](int code, const std::string& disk, const std::string& of_n2 = "") {
    return Run(code, {Leader(second), Lives({Follower(second), disk + "recovered; apply index=1"}), Follower(of_n2)},
               kOfRaft, kKillN1);
  };
  run(0, kDiskOfFollower + second);
  EXPECT_THAT(run(1, kDiskOfFollower), ContainsRegex("saved-is-durable.*it had saved up to entry 2"));
  EXPECT_THAT(Exits(0, "explain s.seed --allow-programs"),
              ContainsRegex("n1 +has recovered, and is in term 1, with its last entry 1"));
  EXPECT_THAT(run(1, "term term=1;" + (kSaves + second)), HasSubstr("without its saved vote for n0 in term 1"));
  EXPECT_THAT(run(1, kSaves + second), HasSubstr("n1 restarts in term 0, although it had saved term 1"));
  // It may have cut that entry for a later leader, and crashed before it could say so.
  run(0, kDiskOfFollower, "term term=2");
}

TEST_F(Facts, ACommittedEntryThatWasNeverSavedMayBeMissing) {
  const std::string again =
      std::string("term term=1; vote term=1 for=n0; recovered; $ sleep 1;") + kSaves + "apply index=1";
  Run(0, {Leader(), Lives({Node("", "", "apply index=1"), again}), Follower()}, kOfRaft, kKillN1);
}

}  // namespace
}  // namespace facts_test
