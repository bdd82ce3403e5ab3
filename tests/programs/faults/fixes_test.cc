// A seed file of programs judges the programs of its own checkout, and passes only after a change of them.
#include <filesystem>
#include <string>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_replace.h"
#include "gmock/gmock.h"
#include "scenarios/format/programs/program_trust.h"
#include "scenarios/format/seed_file.h"
#include "tests/harness/workspace.h"
#include "tests/programs/guests.h"
#include "tools/findings/trial_end.h"
#include "tools/running/casting.h"

namespace fixes_test {
namespace {

namespace fs = std::filesystem;
using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;

constexpr const char* kScenario = R"(
  cluster { programs { nodes: 1 recovery_timeout: "1s" $PROGRAM } kernel { tcp_splits: "0%" } disk { sync_latency: "20ms" } }
  workload { clients: 1 keys: 2 think: "100ms" client { command: "'$GUESTS/register_store' client correct" } }
  faults { $FAULT }
  run { duration: "1s" })";

class FixOfPrograms : public testing::Test, public harness::Workspace {
 protected:
  // The checkout "a" has a faulty server, and its finding.
  // The command names the guest, since a machine sees no other path below /tmp, where the build folder may lie.
  void Record(const std::string& program = R"(command: "./server '$GUESTS/register_store'")") {
    Build("a", bug);
    const std::string scenario = absl::StrReplaceAll(kScenario, {{"$PROGRAM", program}, {"$FAULT", fault}});
    Write("a/sim/s.txtpb", absl::StrReplaceAll(scenario, {{"$GUESTS", GUESTS}}));
    fs::create_directories(Path("a/tests/seeds"));
    Exits(1, "run a/sim/s.txtpb --allow-programs --seeds 1..3 --save found.seed");
    Exits(0, "shrink found.seed --allow-programs --quiet --max-events 600000 -o a/tests/seeds/x.seed");
  }
  void Build(const std::string& checkout, const std::string& flaw, const std::string& before = "") {
    Write(checkout + "/sim/server", "#!/bin/sh\n" + before + "\nexec \"$1\" server " + flaw + "\n");
    fs::permissions(Path(checkout + "/sim/server"), fs::perms::owner_all);
  }
  std::string Replay(int code, const std::string& checkout) {
    return Exits(code, "replay --allow-programs --expect holds --max-events 500000 " + checkout + "/tests/seeds");
  }
  void ExpectEachCheckoutToRunItsOwnServer() {
    fs::copy(Path("a"), Path("b"), fs::copy_options::recursive);
    Build("a", "correct");
    EXPECT_THAT(Replay(1, "b"), ContainsRegex("programs .*/b/sim/server"));
    EXPECT_THAT(Replay(0, "a"), ContainsRegex("FIXED .*programs .*/a/sim/server"));
  }

  std::string bug = "early_reply";
  std::string fault = R"(kind: "crash" when: "Replied 'write'" lasts: "1s" params { key: "keeps" value: "synced" })";
};

TEST_F(FixOfPrograms, ALogLineFixesNothingAndNeitherDoesRefusingToWork) {
  Record();
  Build("a", "early_reply", "echo starting");
  EXPECT_THAT(Replay(1, "a"), HasSubstr("DIVERGED"));
  Build("a", "early_reply", "sleep 4");
  EXPECT_THAT(Replay(1, "a"), HasSubstr("DIVERGED"));
  Build("a", "refuses write 0");
  EXPECT_NE(Faultline("replay --allow-programs --expect holds --max-events 500000 a/tests/seeds").code, 0);
}

TEST_F(FixOfPrograms, RefusingAChangeUnderAFaultIsAFixAndASlowerStartIsNot) {
  bug = "hides_full_disk";
  fault = R"(kind: "disk_full" at: "10ms" lasts: "900ms")";
  Record();
  Build("a", "admits_full_disk");
  EXPECT_THAT(Replay(0, "a"), HasSubstr("FIXED"));
  Build("a", bug, "for i in $(seq 15); do echo >log$i; sleep 0.1; done");
  EXPECT_THAT(Replay(2, "a"), HasSubstr("no change was acknowledged before the end of the fault"));
  Build("a", "refuses write 0");
  EXPECT_THAT(Replay(2, "a"), HasSubstr("UNDECIDED"));
}

TEST_F(FixOfPrograms, TheSearchDecidesIfTheFixedServerPromisesNothingBeforeTheFault) {
  Record();
  scenarios::AllowPrograms(true);
  const absl::Cleanup forbid = [] { scenarios::AllowPrograms(false); };
  scenarios::SeedFile file = *scenarios::ReadSeedFile(Path("a/tests/seeds/x.seed"));
  file.mutable_windows(0)->set_when(absl::StrReplaceAll(file.windows(0).when(), {{"Replied 'write'", "SyncBegan"}}));
  Write("a/tests/seeds/x.seed", scenarios::PrintSeedFile(file));
  Build("a", "correct");
  const std::string replay = "replay --allow-programs --expect holds a/tests/seeds";
  EXPECT_THAT(Exits(0, replay), ContainsRegex("FIXED .* runs of its search keep"));
  Replay(2, "a");  // its budget ends the search
  Build("a", "no_file_sync");
  EXPECT_THAT(Exits(1, replay), HasSubstr("DIVERGED"));
}

TEST_F(FixOfPrograms, AFirstVerdictComesBeforeTheSearchAndNeverForABugThatIsStillThere) {
  Record();
  const std::string replay = "replay --allow-programs --expect holds --max-events 500000 a/tests/seeds";
  Build("a", "correct");
  EXPECT_THAT(Exits(0, replay), AllOf(ContainsRegex("so far: .*x.seed seems fixed"), HasSubstr("FIXED")));
  EXPECT_THAT(Exits(0, replay + " --quiet"), testing::Not(HasSubstr("so far")));
  Build("a", bug, "echo starting");
  EXPECT_THAT(Exits(1, replay), testing::Not(HasSubstr("so far")));
}

TEST_F(FixOfPrograms, ATrialOfARuleOfFactsEndsOnceTheHealedNodesHaveServed) {
  Build("a", "correct", R"(echo '{"fact":"term","term":1}' >>$ANTITHESIS_SDK_LOCAL_OUTPUT)");
  const std::string program = R"(command: "./server '$GUESTS/register_store'" facts { announces: "term" })";
  const std::string scenario =
      absl::StrReplaceAll(kScenario, {{"$PROGRAM", program}, {"$FAULT", R"(kind: "pause" at: "0.1s" lasts: "0.1s")"}});
  Write("a/sim/s.txtpb", absl::StrReplaceAll(scenario, {{"$GUESTS", GUESTS}}));
  scenarios::AllowPrograms(true);
  const absl::Cleanup forbid = [] { scenarios::AllowPrograms(false); };
  const tools::Experiment experiment = tools::PrepareOn("", Path("a/sim/s.txtpb"), {}, "").value();
  const auto events = [&](const std::string& invariant, std::uint64_t event) {
    return tools::Run(experiment, {.seed = 1, .ends_early_from = tools::EarlyEndFor(invariant, event)}).value().events;
  };
  const std::uint64_t whole = events("durability", 0);
  EXPECT_LT(events("epoch-monotone", 0), whole);
  EXPECT_EQ(events("epoch-monotone", whole), whole) << "the known violation came that late";
  EXPECT_EQ(events("elected-by-majority", 0), whole) << "it reports only at the end";
}

TEST_F(FixOfPrograms, ASecondCheckoutNeverRunsTheFirstOnesProgram) {
  Write("a/.git", "");
  Record();
  ExpectEachCheckoutToRunItsOwnServer();
  fs::rename(Path("b/sim/server"), Path("b/server"));
  EXPECT_THAT(Replay(3, "b"), ContainsRegex("no such program: .*/b/sim/server"));
  Write("unrelated/.git", "");
  Write("unrelated/notes.txt", "");
  Write("unrelated/tests/seeds/y.seed", Read("a/tests/seeds/x.seed"));
  EXPECT_THAT(Replay(0, "unrelated"), ContainsRegex("programs .*/a/sim/server"));
}

TEST_F(FixOfPrograms, ACopyWithoutARepositoryIsACheckoutToo) {
  Record();
  ExpectEachCheckoutToRunItsOwnServer();
  fs::remove_all(Path("a"));
  EXPECT_THAT(Replay(1, "b"), HasSubstr("REPRODUCED"));
}

TEST_F(FixOfPrograms, AFixOfACopiedFileTakesEffect) {
  Write("a/.git", "");
  Record(R"(command: "sh server '$GUESTS/register_store'" files { from: "server" })");
  ExpectEachCheckoutToRunItsOwnServer();
  fs::remove(Path("b/sim/server"));
  EXPECT_THAT(Replay(1, "b"), HasSubstr("REPRODUCED"));  // by the seed file's own copy
}

TEST_F(FixOfPrograms, AViolationThatVanishesWithoutAChangeOfTheProgramsIsUndecided) {
  Record();
  const std::string file = "a/tests/seeds/x.seed";
  EXPECT_THAT(Read(file), HasSubstr("tcp_splits"));  // the guest needs it, also after its fix
  Write(file, absl::StrReplaceAll(Read(file), {{"\"synced\"", "\"all\""}, {"libc.so", "libc.so.5"}}));
  EXPECT_THAT(Replay(2, "a"), AllOf(HasSubstr("UNDECIDED"), HasSubstr("the programs are unchanged")));
}

}  // namespace
}  // namespace fixes_test
