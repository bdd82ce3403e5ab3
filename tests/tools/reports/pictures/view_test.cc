// `view` at the command line, twins, and the pages of a corpus. tests/pictures/ looks at the results in a browser.
#include <filesystem>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/format/file.h"
#include "scenarios/format/seed_file.h"
#include "tests/harness/golden.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"
#include "tests/tools/found.h"
#include "tools/reports/explaining/twin.h"
#include "tools/reports/pictures/exports.h"
#include "tools/reports/pictures/page.h"
#include "tools/support/exit_code.h"

namespace tools::view_test {
namespace {

using testing::HasSubstr;

std::string BytesOf(const std::string& path) { return scenarios::ReadFile(path, 1U << 30U).value_or("no file"); }

struct Loaded {
  Experiment experiment;
  std::uint64_t seed;
};
Loaded LoadedCause() {
  const scenarios::LoadedSeed seed = *scenarios::Resolve(SmallCause(), {}, "small.seed");
  return {*Prepare(seed), seed.seed};
}

TEST(Twin, LacksTheLatestFaultThatMatters) {
  auto [experiment, seed] = LoadedCause();
  std::vector<sim::FaultWindow> windows = experiment.scenario.plan.windows.value_or(std::vector<sim::FaultWindow>{});
  sim::FaultWindow harmless = windows.at(0);
  harmless.kind = "clock_step";
  harmless.params.clear();
  harmless.fault += 1;
  harmless.begin += std::chrono::milliseconds(1);
  windows.push_back(harmless);
  experiment.scenario.plan.windows = windows;
  const sim::Report violated = *tools::Run(experiment, {.seed = seed});
  ASSERT_TRUE(violated.violation);
  const Twin twin = FindTwin(experiment, violated, nullptr).value_or(Twin{experiment, {}, "none"});
  EXPECT_EQ(twin.difference, "without crash n0 at 0.284000s");
  EXPECT_FALSE(tools::Run(twin.experiment, {.seed = seed})->violation);
}

TEST(Twin, IsMissingIfNoNearbyRunAvoidsTheViolation) {
  const Experiment experiment = *Prepare(*Load("slow_heartbeat", {}), "");
  const Picture picture = *Depict(experiment, experiment.scenario.seed, {.odds = 0});
  EXPECT_FALSE(picture.twin);
  EXPECT_THAT(picture.notes, testing::Contains(HasSubstr("No twin")));
}

TEST(Picture, IsTheSameOnOneThreadAndOnTwo) {
  const auto [experiment, seed] = LoadedCause();
  const Picture one = *Depict(experiment, seed, {.jobs = 1}), two = *Depict(experiment, seed, {.jobs = 2});
  EXPECT_TRUE(PageOf(one) == PageOf(two));
  EXPECT_TRUE(one.twin);
  EXPECT_EQ(one.runs.front().odds.size(), one.runs.front().violation.value_or(sim::Violation{}).event);
}

TEST(Picture, AWindowEndsWithTheViolation) {
  const auto [experiment, seed] = LoadedCause();
  const PicturedRun run = Depict(experiment, seed, {.odds = 0})->runs.front();
  const std::uint64_t last = run.violation.value_or(sim::Violation{}).event;
  EXPECT_EQ(WindowOf(run, 3).first, last - 2);
  EXPECT_EQ(WindowOf(run, 3).last, last);
  EXPECT_EQ(WindowOf(run, last).first, 0);
}

class View : public testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(scenarios::SaveSeedFile(Path("small.seed"), SmallCause()).ok()); }
  std::string Path(const std::string& name) const { return folder_.Path(name); }
  std::size_t FileCount() const { return folder_.FileCount(); }
  harness::Result InFolder(const std::string& arguments) const {
    return harness::Shell("cd " + folder_.path().string() + " && " FAULTLINE_PROGRAM " " + arguments);
  }

 private:
  harness::TemporaryFolder folder_;
};

TEST_F(View, NamesItsFileAfterTheInputAndTheFormat) {
  const harness::Result page = InFolder("view small.seed");
  EXPECT_EQ(page.code, kAsExpected);
  EXPECT_THAT(page.out, HasSubstr("acknowledged-is-durable is violated"));
  EXPECT_THAT(BytesOf(Path("small.html")), testing::StartsWith("<!DOCTYPE html>"));
  for (const ExportFormat& format : ExportFormats()) {
    const std::string file = "small" + std::string(format.ending);
    const std::string command = "view small.seed --as " + std::string(format.name);
    EXPECT_THAT(InFolder(command + " --format json").out, HasSubstr("\"file\":\"" + file + "\""));
    EXPECT_TRUE(InFolder(command + " -o -").out == BytesOf(Path(file))) << format.name;
  }
}

TEST_F(View, AcceptsASeedFileWithBomAndCrlf) {
  std::string saved = "\xEF\xBB\xBF";
  for (const char letter : BytesOf(Path("small.seed"))) saved += letter == '\n' ? "\r\n" : std::string(1, letter);
  ASSERT_TRUE(scenarios::WriteFile(Path("bug.txt"), saved).ok());
  EXPECT_TRUE(InFolder("view bug.txt -o -").out == InFolder("view small.seed -o -").out);
}

TEST_F(View, BadInputIsReportedAndWritesNoFile) {
  ASSERT_TRUE(scenarios::WriteFile(Path("cut.seed"), BytesOf(Path("small.seed")).substr(0, 200)).ok());
  const std::string before = BytesOf(Path("small.seed"));
  EXPECT_GOLDEN("view/arguments",
                [&](const std::string& arguments) { return harness::Exited(kCouldNotRun, InFolder(arguments)); });
  // These messages contain numbers that change with the simulation.
  for (const auto& [arguments, complaint] :
       {std::pair{"cut.seed", "cut.seed"}, {"consistency --set run.duration=2h --as perfetto", "shrink it"}}) {
    const harness::Result result = InFolder(std::string("view ") + arguments);
    EXPECT_EQ(result.code, kCouldNotRun) << arguments;
    EXPECT_THAT(result.out, HasSubstr(complaint));
  }
  EXPECT_EQ(FileCount(), 2);
  EXPECT_EQ(BytesOf(Path("small.seed")), before);
}

TEST_F(View, InterruptedWritesNothing) {
  const harness::Result result = harness::Shell("timeout --preserve-status -s INT 1 " FAULTLINE_PROGRAM " view " +
                                                Path("small.seed") + " --odds 100000000 -o " + Path("small.html"));
  EXPECT_EQ(result.code, 130);
  EXPECT_EQ(FileCount(), 1);
}

TEST_F(View, FuzzSavesAPageAndMergeCopiesItIfPresent) {
  EXPECT_THAT(InFolder("fuzz --protocol redlock --shrink-events 300000").out, HasSubstr("/view.html"));
  const std::string page = BytesOf(Path("found/latest/view.html"));
  EXPECT_THAT(page, HasSubstr("\"rule\":\"mutual-exclusion\""));
  InFolder("merge joined found");
  EXPECT_TRUE(BytesOf(Path("joined/latest/view.html")) == page);
  std::filesystem::remove(Path("found/latest/view.html"));
  EXPECT_NE(InFolder("merge older found").code, kCouldNotRun);
  EXPECT_TRUE(std::filesystem::exists(Path("older/latest/smallest.seed")));
}

}  // namespace
}  // namespace tools::view_test
