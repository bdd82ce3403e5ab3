// The scenes that the shrinker builds from long runs of programs.
#include <gmock/gmock.h>

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/programs/report.h"
#include "tools/shrinking/programs/script_scenes.h"

namespace shrinking_scenes_test {
namespace {

using namespace std::chrono_literals;
using sim::programs::Action;
using sim::programs::Moment;
using testing::ElementsAre;
using testing::IsEmpty;
using tools::scripts::Election;
using tools::scripts::Script;
using enum sim::SentRequest::Operation;

constexpr core::NodeId kN0{0}, kN1{1}, kN2{2};

scenarios::SeedFile Frame() {
  scenarios::SeedFile file;
  file.mutable_scenario()->mutable_cluster()->set_nodes(5);
  file.mutable_scenario()->mutable_cluster()->add_programs();
  file.mutable_scenario()->mutable_workload()->set_clients(6);
  return file;
}

std::vector<std::string> Lines(const Script& script) {
  std::vector<std::string> lines;
  lines.reserve(script.faults.size() + script.requests.size());
  for (const auto& one : script.faults) {
    lines.push_back(absl::StrCat(
        one.kind, " ", one.targets.empty() ? absl::StrCat("n", core::Number(one.nodes[0])) : one.targets[0], " ",
        one.begin / 1ms, "..", one.end / 1ms, one.when ? " " + FormatTrigger(*one.when) : ""));
  }
  for (const auto& one : script.requests)
    lines.push_back(absl::StrCat(one.may_write() ? "write" : "read", " k", one.key, " n", one.node, " ", one.at / 1ms));
  return lines;
}

// n2 is cut off 10 ms after its election, while a read waits at n1.
Script StaleRead() {
  Script script{.frame = Frame(), .key = 7, .ready = 1s, .elections = {{1s, kN0}, {20s, kN2}, {21s, kN0}}};
  script.faults = {{{"pause", 0, 0, 5s, 6s, {kN0}, {}}}, {{"partition", 0, 0, 20010ms, 21900ms, {kN2}, {}}}};
  script.faults[1].when = sim::ParseTrigger("Replied 'write' #9 @15s").value();
  script.requests = {{{0, 1, 19s, 0, 1, kRead}, false}, {{1, 1, 19s, 0, 2, kWrite}}, {{1, 2, 21s, 0, 0, kWrite}}};
  return script;
}

std::vector<Script> ScenesUnder(const std::vector<Election>& elections) {
  return FailoverScenes(StaleRead(), 5, [&](const Script&) { return elections; });
}

TEST(FailoverScenes, FollowTheTimesAndWinnersOfTheRehearsals) {
  const std::vector<Script> scenes = ScenesUnder({{1s, kN1}, {3s, kN0}, {4s, kN1}});
  EXPECT_THAT(Lines(scenes.at(0)),
              ElementsAre("crash leader 2000..2100", "slow_cpu n2 3000..3100",
                          "partition n0 3010..4300 Replied 'write' @2.9s", "write k7 n0 2900", "read k7 n2 2900",
                          "write k7 n0 2950", "read k7 n2 2950", "write k7 n1 4100", "read k7 n0 4200"));
  EXPECT_EQ(scenes.back().storm, 5800ms);
  EXPECT_EQ(scenes.back().seed, 5U);
}

TEST(FailoverScenes, SkipASeedWhoseElectionsAreMissingOrLate) {
  EXPECT_THAT(ScenesUnder({}), IsEmpty());
  EXPECT_THAT(ScenesUnder({{1s, kN1}, {3s, kN0}}), IsEmpty());
  EXPECT_THAT(ScenesUnder({{1s, kN1}, {3s, kN0}, {5s, kN1}}), IsEmpty());
}

TEST(FailoverScenes, CostNoRunIfTheLeaderWasLongInOffice) {
  Script script = StaleRead();
  script.elections[1].time = 10s;
  const auto rehearse = [](const Script&) {
    ADD_FAILURE();
    return std::vector<Election>();
  };
  EXPECT_THAT(FailoverScenes(script, 5, rehearse), IsEmpty());
}

// As at the end of a shutdown, n4 is killed and started in one instant.
Script FailedRestartAfter(const Moment& last) {
  sim::Plan plan;
  plan.nodes = 5;
  sim::Report report;
  report.violation = {"restart", 0, 9s, core::NodeId{4}, "n4 does not start again"};
  report.violation->details.cause_at = 6s + 7ns;
  report.sent = {{}};
  report.programs = std::make_shared<sim::programs::ProgramsReport>();
  report.programs->moments = {{0, 2s, 4, Action::kSynced, "copy.1"}, {0, 3s, 4, Action::kStarted},
                              {0, 4s, 4, Action::kSynced, "copy.2"}, last,
                              {0, 5s, 1, Action::kWrote, "log"},     {0, 6s + 7ns, 4, Action::kStarted},
                              {0, 7s, 4, Action::kWrote, "log"}};
  consistency::History history;
  history.keys = {"k0"};
  history.operations = {{.outcome = consistency::Outcome::kOk, .returned_ns = 1s / 1ns}};
  return tools::scripts::ScriptOf(Frame(), plan, report, history);
}

TEST(CatchUpScenes, LetANodeMissAWriteAndKillItAtItsLastStep) {
  const Script scene = CatchUpScenes(FailedRestartAfter({0, 5s, 4, Action::kSynced, "copy.3"})).at(0);
  EXPECT_THAT(Lines(scene),
              ElementsAre("crash n0 0..2100", "crash n0 2100..2200 Synced 'copy.*' n0 #2 @2.1s", "write k0 n1 2000"));
  EXPECT_EQ(scene.nodes(), 3U);
}

TEST(CatchUpScenes, DoNotApplyToANodeThatServedAgain) {
  EXPECT_THAT(CatchUpScenes(FailedRestartAfter({0, 5s, 4, Action::kReplied, "read"})), IsEmpty());
}

}  // namespace
}  // namespace shrinking_scenes_test
