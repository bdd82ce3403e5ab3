// Client programs, exits, logs, and the runs that cannot go on.
#include <algorithm>
#include <atomic>

#include "tests/programs/faults/register_store.h"
#include "tools/programs/console.h"

namespace register_store {
namespace {

using testing::AllOf;
using testing::Contains;
using testing::HasSubstr;
using testing::StartsWith;

TEST(ClientPrograms, AskTheProgramThatServesAndLeaveAHistory) {
  tools::RecordedHistory recorded;
  const Trial trial{.sets = {"workload.served_by=store"},
                    .before = "programs { name: 'once' nodes: 2 command: 'true' }"};
  const sim::Report report = trial.Run({.record = true, .history = &recorded});
  EXPECT_EQ(Verdict(report), "holds");
  EXPECT_EQ(report.requests->answered, report.requests->sent);
  EXPECT_EQ(recorded.history.operations.size(), report.requests->sent);
  EXPECT_EQ(recorded.history.operations.at(0).replica, 2);
  EXPECT_EQ(report.programs->nodes[0].starts, 1U);
  EXPECT_THAT(report.recording,
              AllOf(Contains(HasSubstr("n2 logs: ready")), Contains(HasSubstr("n0 exits with status 0"))));
  std::vector<std::string> checked;
  checked.reserve(report.monitors.size());
  for (const sim::MonitorReport& monitor : report.monitors) {
    if (!monitor.no_occasion) checked.push_back(monitor.name);
  }
  EXPECT_THAT(checked, testing::ElementsAre("durability", "linearizability", "no-crash", "progress"));
}

TEST(ClientPrograms, AFailedWriteMustNotBeRead) {
  const auto under = [](const std::string& promise) {
    return Verdict(Trial{.client = Command("client denies"), .sets = {"workload.consistency=" + promise}}.Run());
  };
  EXPECT_THAT(under("linearizable"), StartsWith("linearizability"));
  EXPECT_THAT(under("sequential"), StartsWith("sequential-consistency"));
  EXPECT_THAT(under("none"), StartsWith("inconclusive: no write was acknowledged"));
}

TEST(ClientPrograms, AStuckOneIsRestartedAndGetsNoStaleOperation) {
  const sim::Report report = Trial{.client = Command("client sticks")}.Run({.record = true});
  EXPECT_EQ(Verdict(report), "holds");
  EXPECT_EQ(report.programs->nodes[1].starts, 2U);
  const auto connects = [](const std::string& line) { return line.find("->n0 Syn{") != std::string::npos; };
  EXPECT_EQ(static_cast<std::uint64_t>(std::ranges::count_if(report.recording, connects)), report.requests->answered);
}

TEST(ClientPrograms, TheirMistakesAreErrors) {
  EXPECT_THAT(Trial{.client = Command("client babbles")}.Error(), AllOf(HasSubstr("invalid line"), HasSubstr("hello")));
  EXPECT_THAT(Trial{.client = Command("client rambles")}.Error(), HasSubstr("longer than 1 MiB"));
  EXPECT_THAT(Trial{.client = Command("typo")}.Error(), AllOf(HasSubstr("(client) exits"), HasSubstr("no such role")));
}

TEST(Supervision, AFatalSignalViolatesNoCrashAndQuotesTheLog) {
  EXPECT_THAT(Verdict(Trial{Command("server aborts")}.Run()),
              AllOf(StartsWith("no-crash: n0 dies of SIGABRT"), HasSubstr("panic: \\x1b[2Jtired")));
}

TEST(Supervision, ProgramsThatAllExitAtOnceShowNothing) {
  for (const std::string& faults : {std::string(), Fault("crash")})
    EXPECT_THAT(Verdict(Trial{"command: 'true'", "", faults}.Run()), StartsWith("inconclusive: every program exited"));
}

TEST(Supervision, AFailureAtTheFirstStartIsAnError) {
  EXPECT_THAT(Trial{Command("typo")}.Error(),
              AllOf(HasSubstr("n0 (store) exits with status 2"), HasSubstr("no such role")));
}

TEST(Supervision, ProgressIsOwedOnlyByAServerThatHasServed) {
  EXPECT_THAT(Verdict(Trial{.server = Command("clock"), .sets = {"workload.think=1s"}}.Run()),
              StartsWith("inconclusive"));
  const Trial trial{.server = Command("server stalls"), .sets = {"workload.think=500ms"}};
  EXPECT_THAT(Verdict(trial.Run()), StartsWith("progress"));
  const Trial wiped{trial.server, trial.client, Fault("wipe", "", "at: '1ms' lasts: '1ms'"), trial.sets};
  EXPECT_THAT(Verdict(wiped.Run()), AllOf(StartsWith("inconclusive"), HasSubstr("a wiped disk")));
}

TEST(Supervision, ARunEndsWhenAllAreServedUnlessItHasATimeToSettle) {
  EXPECT_EQ(Trial{}.Run().simulated, std::chrono::seconds(3));
  EXPECT_EQ(Trial{.sets = {"run.settle=5s"}}.Run().simulated, std::chrono::seconds(7));
}

TEST(Supervision, AnUnknownCallALoopAndTheBudgetAreUnsupported) {
  const auto unsupported = [](const char* why) {
    return AllOf(StartsWith("inconclusive: unsupported: n0"), HasSubstr(why));
  };
  EXPECT_THAT(Verdict(Trial{Command("unknown_call")}.Run()), unsupported("lookup_dcookie"));
  EXPECT_THAT(Verdict(Trial{Command("count")}.Run()), unsupported("without"));
  EXPECT_THAT(Verdict(Trial{Command("spin")}.Run()), StartsWith("inconclusive: no read was acknowledged"));
  EXPECT_THAT(Verdict(Trial{Command("clock"), "", "", {"run.max_calls=10"}}.Run()), unsupported("run.max_calls"));
}

TEST(Supervision, AnInterruptEndsTheRunAtTheNextStep) {
  std::atomic<bool> stop = true;
  const sim::Report report = Trial{}.Run({.stop = &stop});
  EXPECT_EQ(report.cut_short, "stopped");
  EXPECT_EQ(report.events, 0U);
}

TEST(Failures, AreToldApartByTheirWholeFatalLine) {
  const auto details_of = [](const std::string& why) {
    const std::string program =
        "programs { name: 'srv' nodes: 1 command: \"sh -c 'sleep 2; echo FATAL \\\\| " + why + "; exit 3'\" }";
    return Trial{.sets = {"workload.served_by=store"}, .before = program}.Run().violation.value().details;
  };
  const core::Details corrupt = details_of("entry 17 is corrupt");
  EXPECT_EQ(corrupt.signature, "FATAL | entry * is corrupt");
  EXPECT_EQ(corrupt.exit_status, 3);
  EXPECT_EQ(corrupt.unquoted, "n0 exits with status 3");
  EXPECT_EQ(details_of("a snapshot is missing").signature, "FATAL | a snapshot is missing");
}

TEST(Failures, AreNamedByTheLastComplaintIfNoLineIsFatal) {
  const auto fatal_line = [](std::vector<std::string> lines) {
    return tools::programs::LogExcerpt{.lines = std::move(lines)}.FatalLine();
  };
  EXPECT_EQ(fatal_line({"error: no peer", "  [ERROR] no node id", "  [INFO] exit code 1"}), "  [ERROR] no node id");
  EXPECT_EQ(fatal_line({"loaded", "Bad file format", "monotonic clock: posix"}), "Bad file format");
  EXPECT_EQ(fatal_line({"loaded", "giving up"}), "giving up");
}

TEST(Console, QuotesAPanicAboveItsStack) {
  tools::programs::Console console;
  console.Print(2, "ready\npanic: bad index\nf()\ng()\nmain()\n", {}, [](const std::string&) {});
  EXPECT_EQ(console.LastLines(2).Text("|"), "|panic: bad index|...|g()|main()");
}

TEST(Console, KeepsBothEndsOfALongLog) {
  tools::programs::Console console;
  for (int line = 0; line < 400; ++line)
    console.Print(2, "line " + std::to_string(line) + std::string(5000, '.') + "\n", {}, [](const std::string&) {});
  EXPECT_LT(console.Text().size(), 400'000U);
  EXPECT_THAT(console.Text(), AllOf(HasSubstr("line 0."), HasSubstr("lines are left out"), HasSubstr("line 399.")));
}

}  // namespace
}  // namespace register_store
