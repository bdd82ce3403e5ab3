// A program's crash has a stack, and a core file. tests/programs/servers/crashes.sh tries C, Go and the debuggers.
#include <chrono>
#include <filesystem>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "tests/harness/workspace.h"
#include "tests/programs/guests.h"
#include "tools/programs/go_traceback.h"

namespace crashes_test {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

auto NamesWithLine(const std::string& function) { return HasSubstr("    in " + function + " (crasher.cc:"); }

class CrashesOfPrograms : public testing::Test, public harness::Workspace {
 protected:
  CrashesOfPrograms() { std::filesystem::copy_file(GUESTS "/crasher", Path("crasher")); }

  void Server(const std::string& script, const std::string& more = "") const {
    Write("t.sh", script);
    Write("s.txtpb",
          "cluster { programs { nodes: 1 command: 'sh {{scenario}}/t.sh' } } run { duration: '9s' settle: '9s' } " +
              more);
  }
  [[nodiscard]] std::string Save() const { return Exits(1, "run s.txtpb --allow-programs --save s.seed"); }
  // Types the command that the report suggests.
  [[nodiscard]] std::string WriteCores(const std::string& report, int code = 0, const std::string& more = "") const {
    const std::string option = report.substr(report.find("--break-at"));
    return Exits(code, "replay s.seed --allow-programs " + option.substr(0, option.find('\n')) + more);
  }
  [[nodiscard]] bool HasCore(int process) const {
    return std::filesystem::exists(Path("s.cores/n0." + std::to_string(process) + ".core"));
  }
};

TEST_F(CrashesOfPrograms, ATestNamesTheFunctionOfItsThread) {
  for (const std::string way :
       {"WriteToNull", "Abort", "Throw", "CallNull", "Recurse", "WriteToClosedPipe", "FaultWithHandler"})
    EXPECT_THAT(Exits(1, "run -- ./crasher " + way), AllOf(NamesWithLine(way), Not(NamesWithLine("main")))) << way;
}

TEST_F(CrashesOfPrograms, AnExitOrAnExpectedCrashHasNoStack) {
  const auto has_no_place = Not(testing::AnyOf(HasSubstr("    in "), HasSubstr("--break-at")));
  EXPECT_THAT(Exits(1, "run -- ./crasher Exit"), has_no_place);
  EXPECT_THAT(Exits(1, "run -- sh -c './crasher Abort; exit 1'"), has_no_place);
  EXPECT_THAT(Exits(1, "run -- sh -c './crasher Abort; exit $?'"), NamesWithLine("Abort"));
}

TEST_F(CrashesOfPrograms, EveryReportHasTheStack) {
  Server("exec /scenario/crasher Throw late", "faults { kind: 'pause' at: '1s' lasts: '100ms' }");
  const auto has_place = AllOf(NamesWithLine("Throw"), HasSubstr("--break-at"));
  EXPECT_THAT(Save(), has_place);
  EXPECT_THAT(Exits(0, "replay s.seed --allow-programs"), has_place);
  EXPECT_THAT(Exits(1, "fuzz s.txtpb --allow-programs --runs 1 --shrink-events 1"), has_place);
  EXPECT_THAT(Exits(0, "explain s.seed --allow-programs"), NamesWithLine("Throw"));
  const auto has_list = testing::ContainsRegex(R"("stack":\[[^]]*"Throw \(crasher.cc:)");
  EXPECT_THAT(Exits(1, "run s.txtpb --allow-programs --format json"), has_list);
  EXPECT_THAT(Exits(0, "replay s.seed --allow-programs --format json"), has_list);
  EXPECT_THAT(Exits(0, "explain s.seed --allow-programs --format json"), has_list);
  Exits(0, "view s.seed --allow-programs -o page.html");
  EXPECT_THAT(Read("page.html"), has_list);
}

TEST_F(CrashesOfPrograms, BadAddressesInTwoFunctionsAreTwoFindings) {
  Write("t.sh",
        "read id </proc/sys/kernel/random/uuid; case $id in [0-7]*) exec ./crasher WriteToNull; esac; exec ./crasher "
        "CallNull");
  EXPECT_THAT(Exits(1, "fuzz --keep-going --runs 20 --no-shrink -- sh t.sh"),
              AllOf(NamesWithLine("WriteToNull"), NamesWithLine("CallNull")));
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator(Path("found/violations")), {}), 2);
}

// In both cases the violation comes seconds after the crash.
TEST_F(CrashesOfPrograms, ACrashAfterARestartOrOfAChildKeepsItsPlace) {
  Server("exec /scenario/crasher WriteToNull again",
         "faults { kind: 'crash' at: '1s' lasts: '1s' params { key: 'keeps' value: 'all' } }");
  std::string report = Save();
  EXPECT_THAT(report, AllOf(HasSubstr("restarts after"), NamesWithLine("WriteToNull")));
  EXPECT_THAT(WriteCores(report), HasSubstr("SIGSEGV"));

  Server("/scenario/crasher Abort late; read never");
  report = Save();
  EXPECT_THAT(report, AllOf(HasSubstr("has a process"), NamesWithLine("Abort")));
  EXPECT_THAT(WriteCores(report), HasSubstr("SIGABRT"));
  EXPECT_TRUE(HasCore(100) && HasCore(101));
}

TEST_F(CrashesOfPrograms, ABreakEndsTheRunUnlessTheStatusNeedsItsOutcome) {
  Server("/scenario/crasher Abort late; read never");
  const std::string report = Save();
  EXPECT_THAT(WriteCores(report), Not(HasSubstr("REPRODUCED")));
  EXPECT_THAT(WriteCores(report, 1, " --expect holds"), HasSubstr("REPRODUCED"));
  EXPECT_THAT(WriteCores(report, 1, " --bisect"), HasSubstr("REPRODUCED"));
  Write("t.sh", "/scenario/crasher Abort late; echo changed; read never");
  EXPECT_THAT(WriteCores(report, 1), HasSubstr("DIVERGED"));
}

std::vector<std::string> FramesOfGo(const std::string& output, core::Duration later = {}) {
  tools::programs::GoTraceback traceback;
  for (const absl::string_view line : absl::StrSplit(output, '\n')) traceback.Read({line.data(), line.size()}, {});
  return traceback.Take(later);
}

TEST(GoTraceback, HasTheOwnFramesOfTheFirstGoroutineOfARecentCrash) {
  const std::string goroutines = R"(
goroutine 0 [idle]:
other.idle()
 /src/idle.go:1

goroutine 7 gp=0xc000 m=0 [running]:
panic({0x4f, 0xc0})
 /go/src/runtime/panic.go:884 +0x212
example.org/a/bank.(*Bank).Pay(...)
 /my src/bank.go:12
main.serve.func1({0x1, 0x2})
 /src/main.go:30 +0x1d fp=0xc0 sp=0xc0 pc=0x45
created by main.serve
 /src/main.go:28 +0x25

goroutine 1 [sleep]:
main.main()
 /src/main.go:40 +0x1d
)";
  for (const std::string crash : {"panic: no money", "fatal error: stack overflow", "SIGABRT: abort"}) {
    EXPECT_THAT(FramesOfGo(crash + goroutines + "SIGQUIT: quit"),
                ElementsAre("bank.(*Bank).Pay (bank.go:12)", "main.serve.func1 (main.go:30)"));
  }
  EXPECT_THAT(FramesOfGo("http: panic serving 10.0.0.1:80: no money" + goroutines), IsEmpty());
  EXPECT_THAT(FramesOfGo("panic: no money" + goroutines, std::chrono::minutes(1)), IsEmpty());
}

}  // namespace
}  // namespace crashes_test
