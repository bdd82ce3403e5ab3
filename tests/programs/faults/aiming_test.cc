// Faults that are aimed at the actions and roles of programs, and stalls of threads.
#include "absl/strings/str_join.h"
#include "scenarios/format/seed_file.h"
#include "sim/programs/plan.h"
#include "tests/programs/faults/register_store.h"
#include "tools/running/verdicts/verdict.h"

namespace register_store::aiming {
namespace {

using namespace std::chrono_literals;
using core::NodeId;
using sim::programs::Action;
using sim::programs::Moment;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

std::string Actor(const std::string& arguments) { return "command: \"'" GUESTS "/actor' " + arguments + "\""; }

std::string At(const std::string& when, const std::string& kind = "crash",
               const std::string& more = "targets: 'trigger'") {
  return Fault(kind, more, "when: \"" + when + "\" lasts: '50ms'");
}

std::vector<Moment> MomentsOf(const sim::Report& report, Action action) {
  std::vector<Moment> moments = report.programs->moments;
  std::erase_if(moments, [action](const Moment& moment) { return moment.action != action; });
  return moments;
}

// The moments of the first process.
std::string FirstLife(const sim::Report& report) {
  std::string text;
  for (const Moment& moment : report.programs->moments) {
    if (moment.action == Action::kStarted && !text.empty()) break;
    if (moment.action == Action::kLoggedRarely) continue;
    text.append(sim::programs::kActionNames[static_cast<std::size_t>(moment.action)]).append(" '" + moment.text + "' ");
  }
  return text;
}

sim::Report RunFiles(const std::string& faults) { return Trial{Actor("files"), "", faults}.Run({.record = true}); }

TEST(Aiming, TheRecordingHasEachActionOnTheDisk) {
  const sim::Report report = RunFiles("");
  const std::string recording = absl::StrJoin(report.recording, "\n");
  EXPECT_THAT(recording, testing::ContainsRegex("n0 creates a.tmp.*n0 writes a.tmp 0..5.*n0 begins a sync of a.tmp.*"
                                                "n0 ends a sync of a.tmp.*n0 resizes a.tmp to 2.*"
                                                "n0 renames a.tmp to b.log.*n0 removes b.log"));
  EXPECT_THAT(recording, Not(HasSubstr("scratch")));
  const Moment write = MomentsOf(report, Action::kWrote).at(0);
  EXPECT_EQ(write.size, 5U);
  EXPECT_THAT(recording, testing::ContainsRegex("\n" + std::to_string(write.event) + " [^ ]*  n0 writes"));
  EXPECT_TRUE(Trial{}.Run().programs->moments.empty());
}

TEST(Aiming, ACrashLandsBeforeTheNextCall) {
  EXPECT_EQ(FirstLife(RunFiles(At("Started"))), "Started '' ");
  for (const std::string when : {"Created 'a.tmp'", "Wrote 'a.tmp'", "SyncBegan 'a.tmp'", "Synced 'a.tmp'",
                                 "Truncated 'a.tmp'", "Renamed 'b.log'", "Removed 'b.log'", "Logged 'step 2'"})
    EXPECT_THAT(FirstLife(RunFiles(At(when))), testing::EndsWith(when + " "));
  EXPECT_GT(RunFiles(At("SyncBegan", "crash", Param("keeps", "synced"))).disk.lost, 0U);
  EXPECT_EQ(RunFiles(At("Synced", "crash", Param("keeps", "synced"))).disk.lost, 0U);
}

TEST(Aiming, TheProgramMeetsAnyOtherFaultInItsNextCall) {
  const sim::Report report = RunFiles(At("Wrote", "sync_error"));
  EXPECT_THAT(LogOf(report, 0), testing::AllOf(HasSubstr("sync of a.tmp that fails"), HasSubstr("step 5")));
  EXPECT_TRUE(MomentsOf(report, Action::kSynced).empty());
}

TEST(Aiming, ALineIsRareThreeTimesInTheWholeCluster) {
  const sim::Report report = Trial{Actor("files"), "", "", {"cluster.nodes=2"}}.Run({.trail = true});
  EXPECT_EQ(MomentsOf(report, Action::kLogged).size(), 10U);
  EXPECT_EQ(MomentsOf(report, Action::kLoggedRarely).size(), 3U);
}

TEST(Aiming, ANodeCrashesAgainWhileItRecovers) {
  const std::string crash = Fault("crash", "", "at: '1s' lasts: '100ms'");
  EXPECT_EQ(RunFiles(crash + At("Started @1s +5ms")).windows.at(1).begin, 1105ms);
  const sim::Report report = RunFiles(crash + At("Recovering '*.log'"));
  EXPECT_EQ(report.windows.at(0).begin, MomentsOf(report, Action::kRenamed).at(1).time);
  const sim::Report served = Trial{.more = At("Started")}.Run({.trail = true});
  for (const Moment& moment : MomentsOf(served, Action::kRecovering)) EXPECT_LT(moment.time, 1050ms);
}

TEST(Aiming, TheMomentsPredictATriggerAndWaitingChangesNothing) {
  // Any planned fault makes the clients keep their first key, so this run has one that never begins.
  const sim::Report calm = Trial{.more = At("Logged 'never'")}.Run({.trail = true});
  EXPECT_EQ(Trial{.more = At("Wrote 'n*w' n0 #4 +2ms")}.Run().windows.at(0).begin,
            MomentsOf(calm, Action::kWrote).at(3).time + 2ms);
  EXPECT_EQ(Trial{.more = At("Wrote 'other'")}.Run().digest, calm.digest);
}

TEST(Aiming, AReplyBelongsToTheMemberThatAnswered) {
  const sim::Report report =
      Trial{.server = Command("server early_reply"),
            .client = Command("client prefers_n1"),
            .more = At("Replied 'write'", "crash", "targets: 'trigger'" + Param("keeps", "synced")),
            .before = "programs { nodes: 1 recovery_timeout: '1s' " + Command("clock") + " }"}
          .Run();
  EXPECT_THAT(report.windows.at(0).nodes, ElementsAre(NodeId{1}));
  EXPECT_GT(report.disk.lost, 0U);
}

sim::Report Replay(const scenarios::SeedFile& file, std::uint64_t seed) {
  const auto experiment = tools::Prepare(scenarios::ParseSeedFile(scenarios::PrintSeedFile(file), "x.seed").value());
  return tools::Run(experiment.value(), {.seed = seed, .record = true}).value();
}

std::vector<std::string> LinesBeforePause(const sim::Report& report) {
  const auto is_pause = testing::Matches(HasSubstr("fault pause begins"));
  return {report.recording.begin(), std::find_if(report.recording.begin(), report.recording.end(), is_pause)};
}

TEST(Aiming, ASeedFileReplaysAndALaterWindowLeavesTheEarlierRunAlone) {
  scenarios::AllowPrograms(true);
  const absl::Cleanup forbid = [] { scenarios::AllowPrograms(false); };
  const Trial trial{.more = At("Removed") + At("Started +1500ms", "pause") +
                            At("Renamed #2", "crash", "targets: 'all'") +
                            At("Wrote", "crash", "every: '100ms..400ms'") + At("Replied", "clog", "every: '300ms'"),
                    .sets = {"run.order=random", "cluster.threads.stall=10%"}};
  const tools::Experiment experiment = trial.Prepare().value();
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    const sim::Report report = tools::Run(experiment, {.seed = seed, .record = true}).value();
    scenarios::SeedFile file = scenarios::SeedFileOf(experiment.scenario, report, {}, "");
    file.set_name("aimed");
    ASSERT_GT(file.windows_size(), 3);
    EXPECT_EQ(Replay(file, seed).digest, report.digest);

    ASSERT_EQ(file.windows(0).kind(), "pause");
    file.mutable_windows()->DeleteSubrange(0, 1);
    std::vector<std::string> without = Replay(file, seed).recording;
    without.resize(LinesBeforePause(report).size());
    EXPECT_EQ(without, LinesBeforePause(report));
  }
}

TEST(Aiming, OnlyATypedTriggerThatNeverFiresIsInconclusive) {
  sim::Plan plan;
  plan.programs = std::make_shared<sim::programs::ProgramsPlan>();
  plan.faults.emplace_back().when.emplace();
  sim::Report report = Trial{.more = At("Removed")}.Run();
  report.monitors.push_back({"of-restarts", sim::Outcome::kInconclusive, 0, "no node restarted"});
  report.monitors.back().no_occasion = true;
  EXPECT_EQ(tools::VerdictOf(plan, report).outcome, sim::Outcome::kInconclusive);
  plan.typed_faults = 0;
  EXPECT_EQ(tools::VerdictOf(plan, report).outcome, sim::Outcome::kHolds);
}

// n3 has no roles.
sim::Report RunRota(const std::string& faults) {
  const std::string rota = "programs { recovery_timeout: '1s' " + Actor("rota {{number}}") +
                           " roles { leader: 'node * leads' follower: 'follows' candidate: 'stands' } }";
  return Trial{Command("clock"), "", faults, {}, rota}.Run();
}

TEST(Aiming, LogLinesGiveTheRoles) {
  for (const auto& [role, node] : {std::pair<std::string, NodeId>{"leader", NodeId{1}}, {"candidate", NodeId{2}}}) {
    const sim::Report report = RunRota(Fault("crash", "targets: '" + role + "'", "at: '1500ms' lasts: '10ms'"));
    EXPECT_THAT(report.windows.at(0).nodes, ElementsAre(node));
    EXPECT_EQ(report.coverage.at(0).role, role);
    EXPECT_EQ(Verdict(report), "holds");
  }
  EXPECT_THAT(RunRota(Fault("clog", "targets: 'current_leader'")).windows.at(0).nodes,
              ElementsAre(NodeId{0}, NodeId{1}));
  EXPECT_THAT(RunRota(At("LeaderElected #2")).windows.at(0).nodes, ElementsAre(NodeId{1}));
  const sim::Report report = RunRota(Fault("clog", "targets: 'follower'", "every: '40ms' lasts: '1ms'"));
  for (std::size_t i = 0; i < 20; ++i)
    EXPECT_THAT(report.windows.at(i).nodes, ElementsAre(testing::AnyOf(NodeId{1}, NodeId{2})));
}

TEST(Aiming, AStallLetsAnotherThreadOvertakeAWrite) {
  const auto run = [](const std::string& set) {
    return Trial{Actor("handover"), "", "", {"cluster.threads." + set}}.Run();
  };
  const sim::Report calm = run("stall=0%"), stalled = run("stall=20%");
  EXPECT_THAT(LogOf(calm, 0), Not(HasSubstr("overtaken")));
  EXPECT_EQ(calm.programs->nodes[0].stalls, 0U);
  EXPECT_THAT(LogOf(stalled, 0), testing::AllOf(HasSubstr("overtaken"), HasSubstr("50 written")));
  EXPECT_GT(stalled.programs->nodes[0].stalls, 0U);
  EXPECT_EQ(run("preempt=6.25%").digest, calm.digest);
  EXPECT_NE(run("preempt=100%").digest, calm.digest);
}

TEST(Aiming, MistakesAreRefused) {
  for (const auto& [when, words] : {std::pair{"SyncBegun", "SyncBegan"},
                                    {"Packet 'x'", "only an action"},
                                    {"Wrote n1", "no member"},
                                    {"Started 'x'", "no text"},
                                    {"Replied 'ok'", "'read'"},
                                    {"LeaderElected", "`roles`"},
                                    {"Wrote n0->n1", "no message"}})
    EXPECT_THAT(Trial{.more = At(when)}.Error(), HasSubstr(words));
  EXPECT_THAT(Trial{Actor("") + " roles { leader: '' }"}.Error(), HasSubstr("roles.leader[0]: want a pattern"));
  EXPECT_THAT(Trial{Actor("") + " roles { follower: 'x' }"}.Error(), HasSubstr("for `leader`"));
  for (const std::string set : {"preempt=0%", "stall=101%", "stall_time=2s"})
    EXPECT_THAT(Trial{.sets = {"cluster.threads." + set}}.Error(), HasSubstr("want"));
}

TEST(Aiming, ProtocolsHaveNoPatternsOrThreads) {
  const auto parse = [](const std::string& rest) {
    return scenarios::ParseScenario("cluster { protocol: 'raft' " + rest, {}, {});
  };
  EXPECT_THAT(parse("threads {} }").status().ToString(), HasSubstr("needs cluster.programs"));
  EXPECT_THAT(tools::Prepare(parse("}" + At("LeaderElected 'x'")).value(), "").status().ToString(),
              HasSubstr("only an action"));
}

}  // namespace
}  // namespace register_store::aiming
