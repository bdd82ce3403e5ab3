// The engine's faults, applied to a real server.
#include <map>
#include <set>
#include <thread>

#include "sim/faults/fault.h"
#include "tests/programs/faults/register_store.h"

namespace register_store {
namespace {

using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

// The first verdict of four seeds that is not "holds".
std::string UnderCrashes(const std::string& variant, const std::string& keeps) {
  const Trial trial{.server = Command("server " + variant),
                    .more = Fault("crash", Param("keeps", keeps), "every: '150ms..250ms' lasts: '5ms'"),
                    .sets = {"workload.think=5ms..30ms", "workload.timeout=100ms"}};
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    const sim::Report report = trial.Run({.seed = seed});
    EXPECT_GT(report.disk.syncs, 0U);
    if (Verdict(report) == "holds") continue;
    EXPECT_GT(report.disk.lost, 0U);
    return Verdict(report);
  }
  return "holds";
}

TEST(MachineFaults, EachMissingSyncLosesDataInAPowerFailureButNotInAKill) {
  for (const char* mistake : {"no_file_sync", "no_directory_sync", "early_reply"}) {
    EXPECT_THAT(UnderCrashes(mistake, "random"), StartsWith("linearizability")) << mistake;
    EXPECT_EQ(UnderCrashes(mistake, "all"), "holds") << mistake;
  }
}

TEST(MachineFaults, TheCorrectServerLosesNothing) {
  for (const char* keeps : {"random", "synced", "all"}) EXPECT_EQ(UnderCrashes("correct", keeps), "holds") << keeps;
}

TEST(MachineFaults, APowerFailureAfterAKillStillLosesThePageCache) {
  const std::string faults =
      Fault("crash", Param("keeps", "all")) + Fault("crash", Param("keeps", "synced"), "at: '1s' lasts: '10ms'");
  const sim::Report report = Trial{.server = Command("server no_file_sync"), .more = faults}.Run();
  EXPECT_GT(report.disk.lost, 0U);
  EXPECT_THAT(LogOf(report, 0), HasSubstr("1.000000s  -- loses power"));
}

TEST(MachineFaults, EachKindHasAnEffectOrIsRefused) {
  const std::set<std::string> refused{"add_member",    "bit_rot",       "clock_bound_violated", "export_refusal",
                                      "fault_point",   "header_damage", "latent_sector_error",  "misdirected_write",
                                      "phantom_write", "remove_member", "transfer_leadership"};
  std::map<std::string, std::string> params{{"partition", Param("outsiders", "true")},
                                            {"fault_point", Param("name", "rare")}};
  for (const char* kind : {"connection_reset", "hazard", "packet_corruption"}) params[kind] = Param("chance", "20%");
  for (const sim::FaultKind* kind : sim::FaultKinds()) {
    const std::string name(kind->name);
    SCOPED_TRACE(name);
    if (kind->traits.needs_programs || name == "change_parameter") continue;  // operator_test.cc
    const Trial trial{.more = Fault(name, "targets: 'store'" + params[name]),
                      .sets = {"workload.keys=4", "workload.think=20ms..40ms"}};
    if (refused.contains(name)) {
      EXPECT_THAT(trial.Error(), HasSubstr(name + " does not apply to programs"));
      continue;
    }
    const sim::Report report = trial.Run();
    EXPECT_GT(report.faults.at(0).effects, 0U);
    EXPECT_THAT(Verdict(report), StartsWith(name == "wipe" ? "linearizability" : "holds"));
  }
}

TEST(MachineFaults, RolesAndTheJournalsSettingsAreRefused) {
  EXPECT_THAT(Trial{.more = Fault("pause", "targets: 'leader'")}.Error(), HasSubstr("their roles are unknown"));
  EXPECT_THAT(Trial{.sets = {"cluster.disk.order=barrier"}}.Error(), HasSubstr("does not apply to programs"));
}

// A connect that times out gives EINPROGRESS, and a read EAGAIN; see SO_SNDTIMEO in socket(7).
TEST(MachineFaults, TheKernelAnswersUnlessTheWholeMachineStops) {
  const auto seen_by_client = [](const std::string& fault) { return LogOf(Trial{.more = fault}.Run(), 1); };
  const auto is_silent = testing::AllOf(HasSubstr("in progress"), Not(HasSubstr("refused")));
  EXPECT_THAT(seen_by_client(Fault("crash", Param("keeps", "all"))), HasSubstr("refused"));
  EXPECT_THAT(seen_by_client(Fault("pause")), testing::AllOf(HasSubstr("unavailable"), Not(HasSubstr("in progress"))));
  EXPECT_THAT(seen_by_client(Fault("crash")), is_silent);
  EXPECT_THAT(seen_by_client(Fault("vm_pause")), is_silent);
  EXPECT_THAT(seen_by_client(Fault("connection_reset", Param("chance", "20%") + Param("links", "client"))),
              HasSubstr("reset"));
  EXPECT_THAT(seen_by_client(Fault("partition")), Not(HasSubstr("ends operation")));
}

TEST(MachineFaults, OnlyAPowerFailureRestartsTheMonotonicClock) {
  const auto log = [](const std::string& fault) { return LogOf(Trial{Command("clock"), "", fault}.Run(), 0); };
  EXPECT_THAT(log(Fault("crash", Param("keeps", "all"))), HasSubstr("up 101, wall 1767225601"));
  EXPECT_THAT(log(Fault("crash")), HasSubstr("up 100, wall 1767225601"));
  EXPECT_THAT(log(Fault("clock_step", Param("by", "100s"))), testing::ContainsRegex("up 101, wall 1767225[57]01"));
}

TEST(MachineFaults, AFaultJustifiesTheExitThatItCauses) {
  for (const auto& [kind, words] : {std::pair{"sync_error", "Input/output error"},
                                    {"disk_full", "No space left"},
                                    {"shutdown", "dies of SIGTERM"}}) {
    const sim::Report report = Trial{.more = Fault(kind)}.Run();
    EXPECT_EQ(Verdict(report), "holds");
    EXPECT_THAT(LogOf(report, 0), HasSubstr(words));
    EXPECT_EQ(report.programs->nodes[0].starts, 2U);
  }
}

TEST(MachineFaults, ALyingSyncLosesDataOfTheCorrectServer) {
  const std::string faults = Fault("sync_lie") + Fault("crash", Param("keeps", "synced"), "at: '1400ms' lasts: '10ms'");
  EXPECT_THAT(Verdict(Trial{.more = faults, .sets = {"workload.keys=6"}}.Run()), StartsWith("linearizability"));
}

TEST(MachineFaults, ASwarmHoldsAndRepeatsOnAnotherThreadWhileItIsObserved) {
  const Trial trial{.more = "swarm {}"};
  std::set<core::Fingerprint> digests;
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    const sim::Report report = trial.Run({.seed = seed});
    sim::Report again;
    std::thread([&] { again = trial.Run({.seed = seed, .record = true, .trail = true, .causes = true}); }).join();
    EXPECT_EQ(Verdict(report), "holds");
    EXPECT_FALSE(report.windows.empty());
    EXPECT_EQ(report.digest, again.digest);
    EXPECT_TRUE(digests.insert(report.digest).second);
  }
}

}  // namespace
}  // namespace register_store
