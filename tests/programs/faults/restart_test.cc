// Which ends of a process violate `restart`, which violate `no-crash`, and which a fault justifies.
#include "tests/programs/faults/register_store.h"

namespace register_store {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

sim::Report RunStarts(const std::vector<std::string>& starts, const std::string& fault, int nodes = 1) {
  return Trial{
      Scripted(starts), "", Fault(fault, "targets: 'n0'"), {"run.settle=6s", "store.nodes=" + std::to_string(nodes)}}
      .Run();
}

TEST(Restart, ThreeFailedStartsNameTheFaultAndTheTellingLine) {
  EXPECT_EQ(Verdict(RunStarts({";", "log IOException: torn;log error;log a;log b;log c;log d;exit 1"}, "crash", 2)),
            "restart: n0 does not stay up after a power failure at 0.500000s: in the first of 3 tries it exits "
            "with status 1; its log ends with | IOException: torn | ... | a | b | c | d");
  EXPECT_THAT(Verdict(RunStarts({";", "abort"}, "shutdown")),
              StartsWith("restart: n0 does not stay up after a shutdown"));
}

TEST(Restart, TheCausePrecedesTheFirstFailureEvenIfThatWasExcused) {
  const std::string faults = Fault("crash", "targets: 'n0'", "at: '100ms' lasts: '100ms'") +
                             Fault("partition", "", "at: '150ms' lasts: '1500ms'") +
                             Fault("crash", "targets: 'n0'", "at: '1350ms' lasts: '100ms'");
  const Trial trial{Scripted({";", "sleep 100;exit 1"}), "", faults, {"run.settle=8s", "store.nodes=2"}};
  EXPECT_THAT(Verdict(trial.Run()), StartsWith("restart: n0 does not stay up after a power failure at 0.1"));
}

TEST(Restart, FewerOrLaterFailuresAreCrashes) {
  EXPECT_THAT(Verdict(RunStarts({";", "abort", "abort", ";"}, "crash")),
              StartsWith("no-crash: n0 restarts after a power"));
  EXPECT_EQ(Verdict(RunStarts({";", "sleep 1500;abort"}, "crash")), "no-crash: n0 dies of SIGABRT");
}

TEST(Restart, ANodeThatIsCutOffMayExitButNotPanic) {
  const sim::Report report = RunStarts({"sleep 1200;exit 1", ";"}, "partition", 2);
  EXPECT_THAT(
      Verdict(report),
      testing::StartsWith("inconclusive: no fault had an effect: give faults[0]"));  // these nodes send no packets
  EXPECT_EQ(Judged(report, "restart"), 2U);
  EXPECT_THAT(LogOf(report, 0), HasSubstr("the fault partition, which justifies its exit"));
  for (const char* end : {"sleep 1200;abort", "sleep 1200;log panic: alone;exit 2", "sleep 4000;exit 1"})
    EXPECT_THAT(Verdict(RunStarts({end, ";"}, "partition", 2)), StartsWith("no-crash")) << end;
  EXPECT_THAT(Verdict(RunStarts({"sleep 1200;exit 1", ";"}, "clock_step", 2)), StartsWith("no-crash"));
  EXPECT_THAT(Verdict(RunStarts({"sleep 1200;exit 1", "exit 1"}, "partition", 2)), StartsWith("restart"));
}

TEST(Restart, TheRunWaitsForANodeThatClientsDoNotNeed) {
  const Trial trial{.more = Fault("crash", "targets: 'n0'", "at: '1900ms' lasts: '100ms'"),
                    .sets = {"workload.served_by=store"},
                    .before = "programs { nodes: 1 " + Scripted({";", "sleep 800;exit 1"}) + " }"};
  EXPECT_THAT(Verdict(trial.Run()), StartsWith("restart: n0"));
}

TEST(Restart, AServerThatNeverServesIsBlamedOnlyIfItServesWithoutFaults) {
  const std::string kill = Fault("crash", Param("keeps", "all"), "at: '100ms' lasts: '100ms'");
  EXPECT_THAT(Verdict(Trial{.server = Command("server starts_once"), .more = kill}.Run()), StartsWith("progress: "));
  EXPECT_THAT(Verdict(Trial{.server = Command("clock"), .more = kill}.Run()), StartsWith("inconclusive: "));
}

TEST(Restart, ARunWhoseFaultsNeverBeginShowsNothing) {
  for (const char* kind : {"crash", "pause"}) {
    EXPECT_THAT(Verdict(Trial{.more = Fault(kind, "", "when: \"Renamed 'never'\"")}.Run()),
                testing::StartsWith("inconclusive: no fault had an effect: give faults[0]"));
  }
}

TEST(Restart, AServerMustNotLeaveItsClients) {
  EXPECT_THAT(Verdict(Trial{Command("server quits")}.Run()),
              StartsWith("no-crash: n0 exits with status 0 although clients need it"));
}

}  // namespace
}  // namespace register_store
