// Each guest named calls_* must print the same on the real kernel and on the simulated one. A wrong answer to a call
// would look like a bug in the user's program.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <set>

#include "tests/programs/guests.h"
#include "tests/programs/kernel/lone_machine.h"

namespace sim::programs::real_kernel_test {
namespace {

std::set<std::string> Families() {
  std::set<std::string> names;
  for (const auto& entry : std::filesystem::directory_iterator(FAULTLINE_SOURCE_DIR "/tests/programs/guests")) {
    const std::string name = entry.path().stem();
    if (name.starts_with("calls_") && entry.path().extension() == ".cc") names.insert(name);
  }
  return names;
}

std::string NewFolder() {
  std::string folder = GUESTS "/real.XXXXXX";
  EXPECT_NE(mkdtemp(folder.data()), nullptr);
  return folder;
}

// It removes the folder.
std::string OutputOnRealKernel(const std::string& guest, const std::string& folder = NewFolder()) {
  const std::string command =
      "umask 022; ulimit -c 0; cd '" + folder + "' && : | env -i --default-signal ../" + guest + " 2>&1";
  std::FILE* pipe = popen(command.c_str(), "r");
  std::string output;
  for (int byte = std::fgetc(pipe); byte != EOF; byte = std::fgetc(pipe)) output += static_cast<char>(byte);
  EXPECT_EQ(pclose(pipe), 0);
  std::filesystem::remove_all(folder);
  return output;
}

using RealKernel = testing::TestWithParam<std::string>;

TEST_P(RealKernel, GivesTheSameAnswersUnderAnySchedule) {
  const std::string real = OutputOnRealKernel(GetParam());
  ASSERT_GT(std::ranges::count(real, '\n'), 10);
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    LoneMachine simulated(PlanToRun({GUESTS "/" + GetParam()}), seed);
    ASSERT_EQ(simulated.RunFor(), real) << "seed " << seed;
    ASSERT_TRUE(simulated.exit);
    EXPECT_EQ(simulated.exit->code + simulated.exit->signal, 0);
  }
}

INSTANTIATE_TEST_SUITE_P(Calls, RealKernel, testing::ValuesIn(Families()), [](const auto& test) { return test.param; });

using RealCheckout = testing::TestWithParam<std::string>;

// The parameter is a guest, or a part of the guest checkout_files.
TEST_P(RealCheckout, IsLikeAnyOtherFolder) {
  const std::string folder = NewFolder();
  std::filesystem::create_directories(folder + "/folder/inner");
  std::ofstream(folder + "/folder/inner/leaf") << "leaf";
  std::ofstream(folder + "/file") << std::string(5000, 'f');
  std::ofstream(folder + "/empty").flush();
  std::filesystem::create_symlink("file", folder + "/link");
  const bool is_part = !GetParam().starts_with("calls_");
  MachinePlan plan = is_part ? PlanToRun({GUESTS "/checkout_files", GetParam()}) : PlanToRun({GUESTS "/" + GetParam()});
  plan.is_test = true;
  plan.scenario_folder = folder;
  plan.working_folder = kScenarioFolder;
  const std::string simulated = LoneMachine(plan).RunFor();
  EXPECT_NE(simulated, "");
  EXPECT_EQ(simulated, OutputOnRealKernel((is_part ? "checkout_files " : "") + GetParam(), folder));
}

INSTANTIATE_TEST_SUITE_P(Files, RealCheckout,
                         testing::Values("holes", "listings", "changes", "copies", "names", "calls_files_data",
                                         "calls_files_links", "calls_files_locks", "calls_files_names"),
                         [](const auto& test) { return test.param; });

}  // namespace
}  // namespace sim::programs::real_kernel_test
