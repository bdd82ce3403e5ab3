// A machine with real processes: chance, the end of a command, and a real kernel that refuses to help.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <malloc.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <fstream>
#include <sstream>
#include <thread>

#include "tests/harness/temporary_folder.h"
#include "tests/programs/guests.h"
#include "tests/programs/kernel/lone_machine.h"

namespace sim::programs::machine_test {
namespace {

using namespace std::chrono_literals;

MachinePlan Shell(const std::string& script) { return PlanToRun({"sh", "-c", script}); }

TEST(TracedMachine, TheSeedDecidesScheduleAndRandomness) {
  const MachinePlan plan = PlanToRun({GUESTS "/chance"});
  LoneMachine first(plan);
  LoneMachine again(plan);
  LoneMachine other(plan, 2);
  EXPECT_EQ(first.RunFor(), again.RunFor());
  EXPECT_EQ(first.machine->digest(), again.machine->digest());
  std::istringstream ours(first.output);
  std::istringstream theirs(other.RunFor());
  for (const char* source : {"schedule", "getrandom", "AT_RANDOM"}) {
    std::string our_line;
    std::string their_line;
    ours >> our_line;
    theirs >> their_line;
    EXPECT_NE(our_line, their_line) << source;
  }
  EXPECT_NE(first.machine->digest(), other.machine->digest());
}

TEST(TracedMachine, TheSecondEditionKeepsItsAuxiliaryVector) {
  MachinePlan plan = Shell("LD_SHOW_AUXV=1 /bin/true; test -e /proc/self/auxv; echo missing=$?");
  EXPECT_THAT(LoneMachine(plan).RunFor(), testing::ContainsRegex("AT_EXECFN: +/bin/true\n.*missing=0"));
  plan.kernel.quirks = {.edition = 2};
  EXPECT_THAT(LoneMachine(plan).RunFor(), testing::ContainsRegex("AT_EXECFN: +/dev/fd/0\n.*missing=1"));
}

// The dynamic loader is a static position-independent program, which Linux maps above the heap.
TEST(TracedMachine, ACoreFileNamesItsProgramWhereverThatIsMapped) {
  LoneMachine lone(Shell("exec /lib64/ld-linux-x86-64.so.2 /bin/sleep 999999"));
  EXPECT_EQ(lone.RunFor(), "");
  EXPECT_THAT(lone.machine->CoreFiles().at(0).executable, testing::HasSubstr("/ld-"));
}

TEST(TracedMachine, CpuidHidesRdrandAlwaysAndInEarlyEditionsWhereItCanBeTrapped) {
  std::ostringstream flags;
  flags << std::ifstream("/proc/cpuinfo").rdbuf();
  const auto has = [&](const char* flag) { return flags.str().find(flag) != std::string::npos; };
  MachinePlan plan = PlanToRun({GUESTS "/chance"});
  EXPECT_THAT(LoneMachine(plan).RunFor(), testing::HasSubstr("lacks rdrand"));
  plan.kernel.quirks = {.edition = 2};
  EXPECT_THAT(LoneMachine(plan).RunFor(),
              testing::HasSubstr(has(" rdrand") && !has(" cpuid_fault") ? "has rdrand" : "lacks rdrand"));
}

TEST(TracedMachine, TheSeedOrdersAListingUnlessItIsSorted) {
  MachinePlan plan = Shell("touch a b c d e f g h; ls -Um; ls -Um");
  const std::string first = LoneMachine(plan).RunFor();
  EXPECT_EQ(first.substr(0, first.size() / 2), first.substr(first.size() / 2));
  EXPECT_NE(first, LoneMachine(plan, 2).RunFor());
  plan.kernel.sorts_listings = true;
  EXPECT_THAT(LoneMachine(plan).RunFor(), testing::StartsWith("a, b, c, d, e, f, g, h\n"));
}

TEST(TracedMachine, AnUnusedFileBesideTheScenarioKeepsTheDigest) {
  const harness::TemporaryFolder folder;
  MachinePlan plan = Shell("echo /scenario/*.conf");
  plan.scenario_folder = folder.path();
  const auto digest_with = [&](const char* name) {
    std::ofstream(plan.scenario_folder + "/" + name).put('x');
    LoneMachine lone(plan);
    lone.RunFor();
    return lone.machine->digest();
  };
  const core::Fingerprint first = digest_with("a.conf");
  EXPECT_EQ(digest_with("run.html"), first);
  EXPECT_NE(digest_with("b.conf"), first);
}

TEST(TracedMachine, SleepTakesSimulatedTimeOnly) {
  LoneMachine lone(Shell("timeout 3600 sleep 7200; echo $?; date +%s"));
  EXPECT_EQ(lone.RunFor(2h), "124\n1750003600\n");
}

TEST(TracedMachine, AProgramThatSpinsMakesOneCallPerTick) {
  for (const char* call : {"poll", "select", "epoll_wait", "sched_yield"}) {
    LoneMachine lone(PlanToRun({GUESTS "/spinner", call}));
    lone.RunFor(10ms);
    const std::uint64_t before = lone.machine->calls();
    lone.RunFor(100ms);
    // A spin lock yields a few times before it expects progress, so only every 32nd yield waits.
    EXPECT_EQ(lone.machine->calls() - before, call == std::string("sched_yield") ? 3200U : 100U) << call;
  }
}

TEST(TracedMachine, ADaemonEndsWithItsLastProcess) {
  LoneMachine lone(Shell("(trap 'exit 7' TERM; while sleep 1; do :; done) &"));
  lone.RunFor(3s);
  ASSERT_TRUE(lone.machine->running());
  lone.machine->Terminate();
  lone.RunFor(3s);
  EXPECT_EQ(lone.exit.value().code, 7);
}

TEST(TracedMachine, AFailedCommandLeavesNoRealProcess) {
  LoneMachine lone(Shell("sleep 100 & sleep 1; kill -ABRT $$"));
  lone.RunFor(2s);
  EXPECT_EQ(lone.exit.value().signal, SIGABRT);
  EXPECT_EQ(waitpid(-1, nullptr, WNOHANG | __WALL), -1);
}

TEST(TracedMachine, APausedProgramGetsItsInputLater) {
  LoneMachine lone(PlanToRun({"cat"}));
  lone.RunFor(1s);
  lone.machine->SetPaused(true);
  lone.machine->Input("late");
  EXPECT_EQ(lone.RunFor(1s), "");
  lone.machine->SetPaused(false);
  EXPECT_EQ(lone.RunFor(1s), "late");
}

TEST(TracedMachine, TheMonotonicClockStartsAgainWithThePower) {
  LoneMachine lone(Shell("echo up; sleep 9999"));
  lone.RunFor(1h);
  lone.machine->FailPower(Unsynced::kLost);
  lone.RunFor(1s);
  lone.now = {};
  lone.Start();
  EXPECT_EQ(lone.RunFor(1s), "up\nup\n");
}

TEST(TracedMachine, MemoryDoesNotGrowWithTime) {
  LoneMachine lone(Shell("while sleep 60; do echo beat >new; mv new old; done"));
  lone.RunFor(10min);
  const std::size_t before = mallinfo2().uordblks;
  lone.RunFor(60min);
  EXPECT_TRUE(lone.machine->running());
  EXPECT_LT(mallinfo2().uordblks, before + 30'000);
}

TEST(TracedMachine, AMissingProgramCannotRun) { EXPECT_THROW(LoneMachine(PlanToRun({"no-such-program"})), CannotRun); }

// As a container's profile does. The filter ends with its thread.
std::string ReasonIfKernelRefuses(std::uint32_t call) {
  std::string reason;
  std::thread([&] {
    sock_filter code[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 0), BPF_JUMP(BPF_JMP | BPF_JEQ, call, 0, 1),
                          BPF_STMT(BPF_RET, SECCOMP_RET_ERRNO | EPERM), BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW)};
    const sock_fprog filter{4, code};
    ASSERT_EQ(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), 0);
    ASSERT_EQ(prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter), 0);
    reason = WhyProgramsCannotRun();
  }).join();
  return reason;
}

TEST(TracedMachine, ARefusedFacilityIsNamed) {
  EXPECT_EQ(WhyProgramsCannotRun(), "");
  EXPECT_EQ(ReasonIfKernelRefuses(SYS_ptrace), "the kernel refuses ptrace: Operation not permitted");
  EXPECT_THAT(ReasonIfKernelRefuses(SYS_personality), testing::HasSubstr("refuses personality"));
  EXPECT_THAT(ReasonIfKernelRefuses(SYS_seccomp), testing::HasSubstr("refuses seccomp"));
  EXPECT_THAT(ReasonIfKernelRefuses(SYS_process_vm_readv), testing::HasSubstr("refuses process_vm_readv"));
  EXPECT_EQ(waitpid(-1, nullptr, WNOHANG | __WALL), -1);
}

}  // namespace
}  // namespace sim::programs::machine_test
