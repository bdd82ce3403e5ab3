// A finding stays red until its bug is fixed, and then turns green.
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/format/seed_file.h"
#include "tests/harness/workspace.h"
#include "tests/tools/found.h"
#include "tools/findings/program_changes.h"
#include "tools/findings/recurrence.h"

namespace tools::fix_check_test {
namespace {

using scenarios::SeedFile;
using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;

// Only a crash within milliseconds of an acknowledgement loses a span.
constexpr const char* kRare = R"(
  cluster { protocol: "zab" nodes: 5 network { loss: "2%" } clock { offset: "300ms" } disk { no_sync: true } }
  traces { generated { services: 4 every: "50ms" } }
  faults { kind: "partition" every: "2s..4s" lasts: "2s" }
  faults { kind: "crash" every: "3s..6s" lasts: "1s" targets: "all" })";

SeedFile Synced(SeedFile file) {
  file.mutable_scenario()->mutable_cluster()->mutable_disk()->clear_no_sync();
  return file;
}

SeedFile WithRate(SeedFile file, std::uint32_t violated, std::uint32_t runs) {
  file.mutable_rate()->set_violated(violated);
  file.mutable_rate()->set_runs(runs);
  return file;
}

class CheckOfFix : public testing::Test, public harness::Workspace {
 protected:
  std::string Replay(int code, const SeedFile& file, const std::string& options = "--expect holds") {
    Write("x.seed", scenarios::PrintSeedFile(file));
    return Exits(code, "replay x.seed " + options);
  }
};

// These are ceil(ln 0.01 / ln (1 - share)).
TEST(Recurrence, RunsGiveAConfidenceOf99Percent) {
  EXPECT_EQ(RunsToRuleOut(kAllRuns / 2), 7U);
  EXPECT_EQ(RunsToRuleOut(kAllRuns / 10), 44U);
  EXPECT_EQ(RunsToRuleOut(kAllRuns / 20), 90U);
  EXPECT_EQ(RunsToRuleOut(kAllRuns / 1000), 4603U);
  EXPECT_EQ(ShareRuledOutBy(44), 99'372U);
}

TEST_F(CheckOfFix, TheRateDecidesTheNumberOfRuns) {
  EXPECT_THAT(Replay(0, WithRate(Synced(SmallCause()), 4, 1000)),
              ContainsRegex("FIXED .* 2,301 runs .* rates of 0.20 % or more .* 4 in 1,000"));
  EXPECT_THAT(Replay(0, Synced(SmallCause()), "--expect holds --format json"),
              AllOf(HasSubstr(R"("runs_needed":"90")"), HasSubstr("no measured rate, so 10 % is assumed")));
}

TEST_F(CheckOfFix, TooSmallABudgetDecidesNothing) {
  const SeedFile fixed = Synced(SmallCause());
  const std::string out = Replay(2, fixed, "--expect holds --max-events 5000 --jobs 1");
  EXPECT_THAT(out, ContainsRegex("UNDECIDED .* of the 90 runs .* --max-events"));
  EXPECT_EQ(Replay(2, fixed, "--expect holds --max-events 5000 --jobs 3"), out);
  Replay(125, fixed, "--bisect --max-events 5000");
  Replay(125, fixed, "--bisect --expect violated --max-events 5000");
  const std::string advice = out.substr(out.find("--max-events"));
  Replay(0, fixed, "--expect holds " + advice.substr(0, advice.find('\n')));
}

TEST_F(CheckOfFix, AnImpossibleRateIsAnError) {
  EXPECT_THAT(Replay(3, WithRate(SmallCause(), 5, 4)), HasSubstr("rate.violated: want at most rate.runs"));
  EXPECT_THAT(Replay(3, WithRate(SmallCause(), 1, UINT32_MAX)), HasSubstr("rate.runs: want at most"));
}

TEST_F(CheckOfFix, AClusterThatServesNobodyIsNotFixed) {
  SeedFile useless = SmallCause();
  useless.mutable_scenario()->mutable_cluster()->mutable_clients()->set_latency("1h");
  EXPECT_THAT(Replay(2, useless, "--expect holds --max-events 100000"), HasSubstr("UNDECIDED"));
}

TEST_F(CheckOfFix, TradingOneViolationForAnotherIsNoFix) {
  SeedFile traded = WithRate(SmallCause(), 50, 100);
  traded.mutable_expected()->set_monitor("election-safety");
  traded.mutable_windows(0)->set_when("EntryApplied #2 +3ms");
  for (int seed = 1; seed < 100 && Recorded(traded, "")->expected().verdict() == "violated"; ++seed)
    traded.set_seed(std::to_string(seed));
  EXPECT_THAT(Replay(2, traded), ContainsRegex("UNDECIDED .* another failure shows in"));

  traded.clear_rate();  // then the file does not say whether that failure is new
  EXPECT_THAT(Replay(0, traded), ContainsRegex("FIXED .* another failure"));
}

TEST_F(CheckOfFix, ASlowerElectionFixesNothing) {
  SeedFile slower = WithRate(SmallCause(), 10, 100);
  auto& timeout = *slower.mutable_scenario()->mutable_cluster()->add_config();
  timeout.set_key("election_timeout");
  timeout.set_value("400ms..600ms");
  EXPECT_THAT(Replay(1, slower), ContainsRegex("DIVERGED .*ms later"));
}

TEST_F(CheckOfFix, AFaultWhoseTriggerNowComesTooLateGetsALongerStorm) {
  SeedFile late = SmallCause();
  late.mutable_windows(0)->set_when("EntryApplied #2");
  late.mutable_scenario()->mutable_cluster()->mutable_clients()->set_latency("400ms");
  EXPECT_THAT(Replay(1, late), ContainsRegex("DIVERGED .* with run.duration 3.6s"));
}

TEST_F(CheckOfFix, AFileWithTooLittleLoadTurnsGreen) {
  SeedFile idle = Synced(SmallCause());
  idle.clear_requests();
  idle.mutable_scenario()->clear_workload();
  auto& generated = *idle.mutable_scenario()->mutable_traces()->mutable_generated();
  generated.set_services(1);
  generated.set_every("1s");
  idle.mutable_scenario()->mutable_run()->set_settle("100ms");
  EXPECT_THAT(Replay(0, idle, "--expect holds --format json"),
              HasSubstr(R"("outcome":"FIXED","verdict":"inconclusive")"));
}

TEST_F(CheckOfFix, ARareFindingBecomesLikelyAndSmallAndOutlastsOtherLatencies) {
  Write("rare.txtpb", kRare);
  Exits(1, "fuzz rare.txtpb");
  const std::string text = Read("found/latest/smallest.seed");
  EXPECT_LT(text.size(), 10'000U);
  EXPECT_THAT(text.substr(0, text.find("\nformat:")), ContainsRegex("# violates .*# fault +crash .* when .*# rate "));
  SeedFile file = scenarios::ReadSeedFile(Path("found/latest/smallest.seed")).value();
  EXPECT_LE(file.windows_size(), 3);
  EXPECT_GE(ShareOf(file.rate()), kAllRuns / 5);
  EXPECT_THAT(Replay(0, file, ""), HasSubstr("REPRODUCED"));
  EXPECT_THAT(Replay(0, Synced(file)), HasSubstr("FIXED"));
  for (const char* latency : {"1ms..11ms", "100us..3ms", "10ms..30ms"}) {
    file.mutable_scenario()->mutable_cluster()->mutable_network()->set_latency(latency);
    EXPECT_THAT(Replay(1, file), HasSubstr("as recorded")) << latency;
  }
}

scenarios::Platform EtcdWithChanged(const std::string& changed) {
  scenarios::Platform platform;
  for (const std::string path : {"/usr/bin/etcd", "/usr/bin/python3.11", "/usr/lib/python3.11/json/decoder.py",
                                 "/usr/lib/x86_64-linux-gnu/libc.so.6", "/opt/store/libwal.so", "/scenario/node"}) {
    auto& file = *platform.add_files();
    file.set_path(path);
    file.set_hash(path.ends_with(changed) ? "another" : path);
  }
  return platform;
}

TEST(ProgramChanges, LibrariesAndInterpretersOfTheSystemAreSurroundings) {
  const scenarios::Platform recorded = EtcdWithChanged("nothing");
  for (const char* changed : {"libc.so.6", "python3.11", "decoder.py"})
    EXPECT_TRUE(ProgramsAreUnchanged(recorded, EtcdWithChanged(changed))) << changed;
  for (const char* changed : {"etcd", "libwal.so", "node"})
    EXPECT_FALSE(ProgramsAreUnchanged(recorded, EtcdWithChanged(changed))) << changed;
}

}  // namespace
}  // namespace tools::fix_check_test
