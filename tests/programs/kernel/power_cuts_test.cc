// The models of file systems leave all that the real ones were seen to leave, and nothing else without a source.
#include <gmock/gmock.h>

#include <fstream>
#include <map>
#include <set>

#include "tests/programs/guests/file_steps.h"
#include "tests/programs/kernel/file_machine.h"

namespace sim::programs::power_cuts_test {
namespace {

using Outcomes = std::set<std::string>;

Outcomes Simulated(const std::string& sequence, DiskModel model, int trials = 300) {
  MachinePlan plan = PlanToRun({});
  plan.kernel.file_system = model;
  FileMachine machine(plan);
  const auto call = [&](std::uint64_t number, const Arguments& arguments) { return machine.Finish(number, arguments); };
  const std::size_t bar = sequence.find('|');
  Outcomes outcomes;
  for (int trial = 0; trial < trials; ++trial) {
    const std::string folder = std::to_string(trial);
    machine.Do(SYS_mkdir, folder.c_str(), 0755);
    machine.Do(SYS_chdir, folder.c_str());
    FileSteps steps(call);
    steps.Perform(sequence.substr(0, bar));
    steps.CloseAll();
    machine.Do(SYS_sync);
    steps.Perform(sequence.substr(bar + 1));
    machine.FailPower(Unsynced::kDrawn);
    machine.Do(SYS_chdir, folder.c_str());
    outcomes.insert(FileSteps(call).Look());
    machine.Do(SYS_unlink, "a");
    machine.Restart();
  }
  return outcomes;
}

// By sequence, and then by the words before the outcome.
std::map<std::string, std::map<std::string, Outcomes>> Measured() {
  std::map<std::string, std::map<std::string, Outcomes>> sequences;
  std::ifstream file(FAULTLINE_SOURCE_DIR "/tests/programs/kernel/power_cuts.txt");
  std::string steps;
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with("steps ")) steps = line.substr(line.find(' '));
    if (line.empty() || line.starts_with('#') || line.starts_with("steps ")) continue;
    const std::size_t space = line.find(' ', line.starts_with("further ") ? line.find(' ') + 1 : 0);
    sequences[steps][line.substr(0, space)].insert(line.substr(space + 1, line.find(" : ") - space - 1));
  }
  return sequences;
}

TEST(PowerCuts, TheModelsAgreeWithTheRealFileSystems) {
  ASSERT_GE(Measured().size(), 20U);
  for (auto [steps, known] : Measured()) {
    Outcomes allowed;
    for (const DiskModel model : {DiskModel::kExt4, DiskModel::kXfs}) {
      const std::string name(kDiskModelNames[static_cast<std::size_t>(model)]);
      const Outcomes ours = Simulated(steps, model, steps.find("8192") == std::string::npos ? 400 : 60);
      ASSERT_FALSE(known[name].empty()) << steps;
      for (const std::string& real : known[name])
        EXPECT_TRUE(ours.contains(real)) << steps << ": " << name << " lacks " << real;
      for (const std::string& words : {name, "further " + name}) allowed.merge(known[words]);
      for (const std::string& one : ours)
        EXPECT_TRUE(allowed.contains(one)) << steps << ": further " << name << " " << one;
    }
  }
}

TEST(PowerCuts, OnlyPosixNeedsTheSyncOfEachFolder) {
  const std::string nested = "| mkdir d; write d/a 0 1; fsync d/a";
  EXPECT_EQ(Simulated(nested, DiskModel::kPosix, 50), (Outcomes{"nothing", "d/a=n1"}));
  EXPECT_EQ(Simulated(nested + "; fsync d", DiskModel::kPosix, 50), (Outcomes{"nothing", "d/a=n1"}));
  EXPECT_EQ(Simulated(nested + "; fsync d; fsync .", DiskModel::kPosix, 50), Outcomes{"d/a=n1"});
}

TEST(PowerCuts, OnlyPosixReordersFolders) {
  const std::string steps = "mkdir d; mkdir e; old d/a 0 1; old e/b 0 1 | unlink d/a; unlink e/b";
  EXPECT_EQ(Simulated(steps, DiskModel::kXfs, 50), (Outcomes{"d/a=o1 e/b=o1", "e/b=o1", "nothing"}));
  EXPECT_EQ(Simulated(steps, DiskModel::kPosix, 50), (Outcomes{"d/a=o1 e/b=o1", "e/b=o1", "d/a=o1", "nothing"}));
}

TEST(PowerCuts, AMoveBetweenFoldersNeverLosesTheFile) {
  const std::string steps = "mkdir d; old d/t 0 1 | rename d/t t; rename t a; fsync d";
  EXPECT_EQ(Simulated(steps, DiskModel::kPosix, 50), (Outcomes{"t=o1", "a=o1"}));
}

TEST(PowerCuts, ACarefulReplacementIsAtomicAndDurableInEveryModel) {
  const std::string steps = "old a 0 2 | write t 0 9; fsync t; rename t a; fsync .";
  for (const DiskModel model : {DiskModel::kOrdered, DiskModel::kExt4, DiskModel::kXfs, DiskModel::kPosix})
    EXPECT_EQ(Simulated(steps, model, 30), Outcomes{"a=n9"});
}

}  // namespace
}  // namespace sim::programs::power_cuts_test
