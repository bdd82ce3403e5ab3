// Verdicts that name their cause: which invariant made no checks and why, and which write a client missed.
#include <sstream>
#include <string>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/format/file.h"
#include "scenarios/format/seed_file.h"
#include "tests/harness/golden.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"
#include "tools/support/exit_code.h"

namespace tools::causes_test {
namespace {

using harness::Faultline;
using harness::Result;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class Causes : public testing::Test {
 protected:
  std::string Path(const std::string& name) const { return folder_.Path(name); }
  std::string Write(const std::string& name, const std::string& text) const {
    EXPECT_TRUE(scenarios::WriteFile(Path(name), text).ok());
    return Path(name);
  }
  static std::string Verdict(const std::string& name) {
    return FAULTLINE_SOURCE_DIR "/tests/testdata/verdicts/" + name + ".txtpb";
  }

 private:
  const harness::TemporaryFolder folder_;
};

// There is no second election, no suspicion and no view change.
TEST_F(Causes, AQuietRunOfEachProtocolHolds) {
  std::istringstream protocols(Faultline("list protocols").out);
  int played = 0;
  for (std::string line; std::getline(protocols, line); ++played) {
    const std::string name = line.substr(0, line.find(' '));
    const bool has_clients = name != "ring";
    const std::string quiet = Write("quiet.txtpb", absl::StrCat("cluster { protocol: '", name, "' nodes: 3 }\n",
                                                                has_clients ? "workload { clients: 3 }\n"
                                                                            : "traces { generated { services: 3 } }\n",
                                                                "run { duration: '5s' settle: '10s' }\n"));
    for (const std::string more :
         {"", " --set cluster.nodes=1", " --set workload.reads=0%", " --set workload.reads=100%"}) {
      if (!has_clients && more.find("workload") != std::string::npos) continue;
      const Result result = Faultline(absl::StrCat("run ", quiet, more));
      EXPECT_EQ(result.code, kAsExpected) << name << more << "\n" << result.out;
    }
  }
  EXPECT_GE(played, 9);
}

TEST_F(Causes, ARunThatIsCutShortStaysInconclusive) {
  const std::string quiet = Write("quiet.txtpb", "cluster { protocol: \"raft\" nodes: 3 }\nworkload { clients: 3 }\n");
  const std::string commands[] = {"run ", "fuzz --runs 3 --progress never --corpus " + Path("corpus") + " "};
  for (const std::string& command : commands) {
    const Result result = Faultline(command + quiet + " --set run.max_events=100");
    EXPECT_EQ(result.code, kInconclusive) << result.out;
  }
}

TEST_F(Causes, AnInvariantWithoutChecksIsListedWithTheReason) {
  const Result result = Faultline("run --verbose " + Verdict("recorded_only"));
  EXPECT_EQ(result.code, kInconclusive);
  EXPECT_THAT(result.out,
              HasSubstr("  context-causality            inconclusive  0 checks  not applicable: it needs an "
                        "application that calls another one\n"));
  EXPECT_THAT(result.out, HasSubstr("  leader-completeness          not exercised  no leader was elected "
                                    "after something had been committed\n"));
}

// The three commands agree on which runs are as expected and which are inconclusive.
TEST_F(Causes, RunFuzzAndReplayAgreeOnTheExitCode) {
  const std::string quiet = Write("quiet.txtpb", "cluster { protocol: \"raft\" nodes: 3 }\nworkload { clients: 3 }\n");
  int expected = kAsExpected;
  for (const std::string more : {"", " --set expect.holds=leader-completeness"}) {
    const std::string saved = Path("kept.seed"), corpus = Path("corpus" + std::to_string(expected));
    EXPECT_EQ(Faultline(absl::StrCat("run ", quiet, more, " --save ", saved)).code, expected);
    EXPECT_EQ(Faultline("replay --expect holds " + saved).code, expected);
    EXPECT_EQ(Faultline(absl::StrCat("fuzz ", quiet, more, " --runs 2 --progress never --corpus ", corpus)).code,
              expected);
    expected = kInconclusive;
  }
}

// An older seed file may record "inconclusive" for a run whose invariants now report "no occasion".
TEST_F(Causes, ARunRecordedAsInconclusiveReplaysIfItsDigestIsEqual) {
  const std::string quiet = Write("quiet.txtpb", "cluster { protocol: \"raft\" nodes: 3 }\nworkload { clients: 3 }\n");
  const std::string saved = Path("kept.seed");
  ASSERT_EQ(Faultline("run " + quiet + " --save " + saved).code, kAsExpected);
  absl::StatusOr<scenarios::SeedFile> file = scenarios::ReadSeedFile(saved);
  ASSERT_TRUE(file.ok());
  file->mutable_expected()->set_verdict("inconclusive");
  ASSERT_TRUE(scenarios::SaveSeedFile(saved, *file).ok());
  const Result replayed = Faultline("replay " + saved);
  EXPECT_EQ(replayed.code, kAsExpected);
  EXPECT_THAT(replayed.out, HasSubstr("holds, digest equal\n    inconclusive when recorded"));
}

TEST_F(Causes, RunUntilContinuesToAViolationOfTheNamedInvariant) {
  const Result first = Faultline("run " + Verdict("late_syncs"));
  EXPECT_EQ(first.code, kUnexpected);
  EXPECT_THAT(first.out, HasSubstr("VIOLATED  acknowledged-is-durable"));
  EXPECT_THAT(first.out, HasSubstr("--seed 1 --set run.until=linearizability\n"));
  const std::string saved = Path("stale.seed");
  const Result named = Faultline("run " + Verdict("late_syncs") + " --set run.until=linearizability --save " + saved);
  EXPECT_EQ(named.code, kAsExpected) << named.out;
  EXPECT_THAT(named.out,
              AllOf(HasSubstr("VIOLATED  linearizability"), HasSubstr("  acknowledged-is-durable      viol")));
  EXPECT_THAT(Faultline("replay " + saved).out, HasSubstr("REPRODUCED  "));
  const std::string small = Path("small.seed");
  const Result shrunk = Faultline("shrink --max-events 300000 " + saved + " -o " + small);
  EXPECT_THAT(shrunk.out, HasSubstr("shrunk        linearizability"));
  EXPECT_THAT(Faultline("replay " + small).out, HasSubstr("violated linearizability as recorded"));
  const Result unknown = Faultline("run " + Verdict("late_syncs") + " --set run.until=linearisability");
  EXPECT_GOLDEN("causes/until", {{"--set run.until=linearisability", harness::Exited(3, unknown)}});
}

// The node that answered the read never received the write, so the write is not in the read's causal past.
TEST_F(Causes, AStaleReadIsExplainedWithTheWriteThatItMissed) {
  const std::string saved = Path("stale.seed");
  ASSERT_EQ(Faultline("run " + Verdict("late_syncs") + " --set run.until=linearizability --save " + saved).code,
            kAsExpected);
  const Result told = Faultline("explain --steps --no-odds " + saved);
  EXPECT_EQ(told.code, kAsExpected);
  const std::size_t seen = told.out.find("as seen by its clients\n");
  ASSERT_NE(seen, std::string::npos) << told.out;
  // "  process 1   write k3 1000000104  …": each value in the diagram also appears among the events, in its request.
  const std::size_t write = told.out.find(" write k", seen);
  ASSERT_NE(write, std::string::npos);
  const std::size_t value = told.out.find(' ', write + 7) + 1;
  const std::string written = told.out.substr(value, told.out.find_first_not_of("0123456789", value) - value);
  EXPECT_LT(told.out.find(" " + written + "}"), told.out.find("VIOLATED")) << written;
}

TEST_F(Causes, VerboseLeavesNothingOut) {
  const std::string saved = Path("stale.seed");
  ASSERT_EQ(Faultline("run " + Verdict("late_syncs") + " --set run.until=linearizability --save " + saved).code,
            kAsExpected);
  EXPECT_THAT(Faultline("explain --steps --no-odds " + saved).out, HasSubstr("left out "));
  const std::string all = Faultline("explain --no-odds --verbose " + saved).out;
  EXPECT_THAT(all, Not(HasSubstr("left out ")));
  EXPECT_THAT(all, Not(HasSubstr(" ...\n")));
}

}  // namespace
}  // namespace tools::causes_test
