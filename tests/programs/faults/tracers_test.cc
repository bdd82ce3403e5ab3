// The faster tracer gives the run that ptrace gives, or gives up.
#include <sys/wait.h>

#include <bit>
#include <csignal>
#include <cstdlib>
#include <fstream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "sim/programs/inside.h"
#include "sim/programs/tracer/inside/switches.h"
#include "tests/programs/guests.h"
#include "tests/programs/kernel/lone_machine.h"

namespace sim::programs::tracers_test {
namespace {

using std::chrono::seconds;
using testing::HasSubstr;

class Tracers : public testing::Test {
 protected:
  void SetUp() override {
    if (const std::string why_not = WhyNotInside(); !why_not.empty()) GTEST_SKIP() << why_not;
  }
  void TearDown() override { EXPECT_EQ(waitpid(-1, nullptr, WNOHANG | __WALL), -1) << "a process is left over"; }
};

std::string StoryOf(const MachinePlan& plan, std::uint64_t seed) try {
  LoneMachine lone(plan, seed);
  lone.RunFor(seconds(10));
  const Exit exit = lone.exit.value_or(Exit{-1});
  return absl::StrCat(lone.output, "exit ", exit.code, ", signal ", exit.signal, ", ", lone.machine->stalls(),
                      " stalls, digest ", core::ToHex(lone.machine->digest().Finished()));
} catch (const Unsupported& reason) {
  return reason.what();
}

std::string UnderBoth(const MachinePlan& plan, std::uint64_t seed = 1) {
  std::string inside;
  EXPECT_EQ(RunInside([&] { inside = StoryOf(plan, seed); }, [] {}), "");
  EXPECT_EQ(inside, StoryOf(plan, seed));
  return inside;
}

std::string WhyItGivesUp(const MachinePlan& plan) {
  return RunInside([&] { StoryOf(plan, 1); }, [] {});
}

MachinePlan Rogue(const std::string& way, Address target = 0) {
  return PlanToRun({GUESTS "/rogue", way, absl::StrCat(absl::Hex(target))});
}

char variable = 'v';

TEST_F(Tracers, AProgramCannotReachTheSimulatorsMemory) {
  const auto in_heap = std::make_unique<char>('h');
  for (const auto target : {std::bit_cast<Address>(in_heap.get()), std::bit_cast<Address>(&variable),
                            std::bit_cast<Address>(&StoryOf), std::bit_cast<Address>(&inside::AddressOfOwnMemory())}) {
    for (const char* way : {"store", "load"})
      EXPECT_THAT(UnderBoth(Rogue(way, target)), HasSubstr("signal 11, code 1, at the target"));
    EXPECT_THAT(UnderBoth(Rogue("calls", target)), HasSubstr("read(ends[0], target, 1) = -1 Bad address"));
  }
  EXPECT_EQ(*in_heap, 'h');
  EXPECT_EQ(variable, 'v');
}

TEST_F(Tracers, ItGivesUpIfAProgramWantsTheSimulatorsAddresses) {
  const Address page = std::bit_cast<Address>(&variable) / kPageBytes * kPageBytes;
  for (const char* way : {"map", "unmap", "protect"})
    EXPECT_EQ(WhyItGivesUp(Rogue(way, page)), "a program needs addresses at which faultline lies") << way;
  EXPECT_EQ(WhyItGivesUp(Rogue("jump", std::bit_cast<Address>(&StoryOf))), "a program has jumped into faultline");
  EXPECT_EQ(variable, 'v');
}

TEST_F(Tracers, ItGivesUpIfAProgramNeedsTheMappingsThatTheSimulatorTakes) {
  std::uint64_t most = 0;
  std::ifstream("/proc/sys/vm/max_map_count") >> most;
  if (most > 1 << 18) GTEST_SKIP() << "vm.max_map_count is " << most << ", which takes too long to reach";
  EXPECT_EQ(WhyItGivesUp(Rogue("map-all")), "a program has reached vm.max_map_count");
}

TEST_F(Tracers, AJumpToTheTracersOwnCallOpensNoRealSocket) {
  constexpr Address kLengthOfMove = 5;
  EXPECT_EQ(WhyItGivesUp(Rogue("socket", inside::SignalRestorer() + kLengthOfMove)),
            "the process of a program was killed");
}

TEST_F(Tracers, ItGivesUpIfAProcessIsKilledFromOutside) {
  const auto run = [] {
    LoneMachine lone(PlanToRun({"sleep", "2"}));
    lone.RunFor(seconds(1));
    pid_t child = 0;
    std::ifstream("/proc/thread-self/children") >> child;
    ASSERT_GT(child, 0);
    kill(child, SIGKILL);
    lone.RunFor(seconds(2));
  };
  EXPECT_EQ(RunInside(run, [] {}), "the process of a program was killed");
}

TEST_F(Tracers, UnusualStatesOfTheProcessorChangeNothing) {
  for (const char* way : {"alignment", "registers", "signals"})
    EXPECT_THAT(UnderBoth(Rogue(way)), HasSubstr("exit 0, signal 0")) << way;
  EXPECT_THAT(UnderBoth(Rogue("32-bits")), testing::AnyOf(HasSubstr("32-bit system call"), HasSubstr("signal 11")));
}

TEST_F(Tracers, ThereMayBeMoreProcessesThanChannels) {
  EXPECT_THAT(UnderBoth(Rogue("forks")), HasSubstr("sum = 3160"));
}

TEST_F(Tracers, CrashesAreTheSame) {
  for (const char* way : {"WriteToNull", "Recurse", "CallNull"})
    EXPECT_THAT(UnderBoth(PlanToRun({GUESTS "/crasher", way})), HasSubstr("signal 11")) << way;
}

TEST_F(Tracers, TheGuestsOfTheKernelsTestsHaveTheSameDigests) {
  for (const char* guest : {"calls_exec", "calls_facilities", "calls_files_data", "calls_pipes", "calls_processes",
                            "calls_signals", "calls_threads", "calls_time", "surveyor"})
    EXPECT_THAT(UnderBoth(PlanToRun({absl::StrCat(GUESTS "/", guest)})), HasSubstr("exit 0, signal 0")) << guest;
  EXPECT_THAT(UnderBoth(PlanToRun({"cat", "/proc/self/maps"})), HasSubstr("[stack]"));
}

TEST_F(Tracers, StallsAtLocksAreTheSame) {
  MachinePlan plan = Rogue("registers");
  plan.threads.stall_at_locks = Ratio{Ratio::kBillion / 2};
  std::vector<std::string> stories;
  for (std::uint64_t seed = 1; seed <= 5; ++seed) stories.push_back(UnderBoth(plan, seed));
  EXPECT_THAT(stories, testing::Contains(testing::Not(HasSubstr(" 0 stalls"))));
}

TEST_F(Tracers, AnEarlierEditionStaysUnderPtrace) {
  MachinePlan plan = Rogue("unmap", std::bit_cast<Address>(&variable) / kPageBytes * kPageBytes);
  plan.kernel.quirks = {.edition = 3};
  EXPECT_THAT(UnderBoth(plan), HasSubstr("exit 0, signal 0"));
}

TEST_F(Tracers, ARepetitionRefusesTheFasterTracer) {
  const UnderPtrace reference;
  EXPECT_EQ(RunInside([] { ADD_FAILURE(); }, [] {}), "ptrace repeats a run");
}

}  // namespace
}  // namespace sim::programs::tracers_test
