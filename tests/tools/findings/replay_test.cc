// Replay of a seed file that no longer fails under its own seed, as happens when a code change alters the random draws.
#include <string>
#include <string_view>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/embedded.h"
#include "scenarios/format/seed_file.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"
#include "tests/tools/found.h"
#include "tools/reports/text/replay_text.h"
#include "tools/running/difference.h"
#include "tools/support/exit_code.h"

namespace tools::replay_test {
namespace {

using harness::Faultline;
using scenarios::SeedFile;
using testing::HasSubstr;
using testing::StartsWith;

// The same faults and requests, under the next seed whose outcome matches `violated`.
SeedFile UnderAnotherSeed(const SeedFile& file, bool violated) {
  constexpr std::uint64_t kMostSeeds = 1'000;
  SeedFile other = file;
  for (std::uint64_t i = 1; i <= kMostSeeds; ++i) {
    other.set_seed(std::to_string(std::stoull(file.seed()) + i));
    if (Recorded(other, "0.1.0")->expected().monitor().empty() != violated) return other;
  }
  ADD_FAILURE() << "no other seed gives the wanted outcome";
  return other;
}

// Faults of rolling_restart hit applications, too.
TEST(Replay, ReproducesTheSeedFileOfEveryShippedScenario) {
  const harness::TemporaryFolder folder;
  const std::string path = folder.Path("any.seed");
  int saved = 0;
  for (const scenarios::EmbeddedFile& file : scenarios::EmbeddedFiles()) {
    std::string_view name = file.path;
    constexpr std::string_view kScenario = ".txtpb";
    if (!name.ends_with(kScenario) || name.starts_with("programs/")) continue;
    name.remove_suffix(kScenario.size());
    const harness::Result ran = Faultline("run " + std::string(name) + " --save " + path);
    ASSERT_THAT(ran.out, HasSubstr(name)) << ran.out;
    const harness::Result replayed = Faultline("replay " + path);
    EXPECT_EQ(replayed.code, kAsExpected) << name << "\n" << replayed.out;
    EXPECT_THAT(replayed.out, HasSubstr("REPRODUCED")) << name;
    ++saved;
  }
  EXPECT_GT(saved, 20);
}

TEST(Replay, ALongerRunWithFewerRungsDoesNotDifferFromTheStart) {
  scenarios::Expected then;
  then.events = 256;
  then.ladder = {{64, {}, "a"}, {128, {}, "b"}, {192, {}, "c"}, {256, {}, "d"}};
  scenarios::Expected now;
  now.events = 384;
  now.ladder = {{128, {}, "b"}, {256, {}, "d"}, {384, {}, "e"}};
  EXPECT_THAT(tools::FirstDifference(then, now), HasSubstr("equal up to event 256"));
  now.ladder[1].digest = "x";
  EXPECT_THAT(tools::FirstDifference(then, now), HasSubstr("between event 128"));
}

TEST(Replay, RefusesAWindowOnANonexistentApplication) {
  const harness::TemporaryFolder folder;
  const std::string path = folder.Path("hit.seed");
  ASSERT_EQ(Faultline("run rolling_restart --save " + path).code, kAsExpected);
  absl::StatusOr<SeedFile> file = scenarios::ReadSeedFile(path);
  ASSERT_TRUE(file.ok());
  file->mutable_windows(0)->add_nodes(200);
  ASSERT_TRUE(scenarios::SaveSeedFile(path, *file).ok());
  const harness::Result replayed = Faultline("replay " + path);
  EXPECT_EQ(replayed.code, kCouldNotRun);
  EXPECT_THAT(replayed.out, HasSubstr("windows[0].nodes: no node n200 in a cluster of 5 with "));
}

TEST(Replay, TriesOtherSeedsBeforeReportingFixed) {
  const harness::TemporaryFolder folder;
  const std::string path = folder.Path("small.seed");
  const SeedFile other = UnderAnotherSeed(SmallCause(), false);  // but expected to be violated
  ASSERT_TRUE(scenarios::SaveSeedFile(path, other).ok());
  const harness::Result replayed = Faultline("replay " + path);
  EXPECT_EQ(replayed.code, kUnexpected);
  EXPECT_THAT(replayed.out, HasSubstr("DIVERGED"));
  EXPECT_THAT(replayed.out, HasSubstr("violated acknowledged-is-durable as recorded, by another path: seed "));
  EXPECT_EQ(Faultline("replay --expect violated " + path).code, kAsExpected);
  EXPECT_EQ(Faultline("replay --expect holds " + path).code, kUnexpected);
  EXPECT_EQ(Faultline("replay --bisect " + path).code, kUnexpected);
  EXPECT_EQ(Faultline("replay --bisect --expect violated " + path).code, kAsExpected);
  // explain and shrink work on the violation that replay finds under another seed.
  const harness::Result told = Faultline("explain --no-odds " + path);
  EXPECT_EQ(told.code, kAsExpected) << told.out;
  EXPECT_THAT(told.out, HasSubstr("acknowledged-is-durable"));
  const harness::Result shrunk = Faultline("shrink --max-events 10000 --format json " + path);
  EXPECT_EQ(shrunk.code, kAsExpected) << shrunk.out;
  EXPECT_THAT(shrunk.out, StartsWith("{\"monitor\":\"acknowledged-is-durable\""));
}

TEST(Replay, SaysFixedIfNoSeedIsViolated) {
  const harness::TemporaryFolder folder;
  const std::string path = folder.Path("small.seed");
  SeedFile fixed = SmallCause();
  fixed.mutable_scenario()->mutable_cluster()->mutable_disk()->set_no_sync(false);  // the bug is gone
  ASSERT_TRUE(scenarios::SaveSeedFile(path, fixed).ok());
  const harness::Result replayed = Faultline("replay " + path);
  EXPECT_EQ(replayed.code, kUnexpected);
  EXPECT_THAT(replayed.out, HasSubstr("FIXED"));
  EXPECT_THAT(replayed.out, HasSubstr("git bisect run"));
  EXPECT_EQ(Faultline("replay --expect holds " + path).code, kAsExpected);
  EXPECT_EQ(Faultline("replay --bisect " + path).code, kAsExpected);
  EXPECT_EQ(Faultline("replay --bisect --expect violated " + path).code, kUnexpected);
  EXPECT_THAT(Faultline("replay --expect violated " + path).out,
              HasSubstr("1 of them failed the check --expect violated"));
}

TEST(ReplayProgressText, NamesTheNeededRunsOnlyWhileSomeAreMissing) {
  constexpr auto kStage = ReplayProgress::Stage::kOtherSeeds;
  EXPECT_EQ(ProgressText({kStage, 6, 7}), "6 runs hold, 7 are needed");
  EXPECT_EQ(ProgressText({kStage, 7, 7}), "7 runs hold");
  EXPECT_EQ(ProgressText({kStage, 47, 7}), "47 runs hold");
}

}  // namespace
}  // namespace tools::replay_test
