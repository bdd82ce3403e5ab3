// Where two builds part: the comparison of their steps, and `explain --baseline`.
#include "tools/reports/explaining/parting.h"

#include <chrono>
#include <filesystem>
#include <numeric>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/workspace.h"

namespace parting_test {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::ElementsAre;
using testing::Field;
using testing::HasSubstr;
using testing::Not;
using tools::FindParting;
using tools::Parting;
using tools::StepDifference;
using tools::StepEffect;
using tools::StepRecording;
using Before = StepDifference::Before;
using Kind = StepEffect::Kind;

// n0 and n1 take turns to answer a Ping, once a second.
StepRecording Pings(std::uint64_t events) {
  StepRecording run{.fields = {"count"}, .steps = {{.places = {0, 1}, .input = "the run starts"}}};
  for (std::uint64_t event = 1; event <= events; ++event) {
    const std::string number = std::to_string(event);
    run.steps.push_back({event,
                         std::chrono::seconds(event),
                         {static_cast<std::uint32_t>(event % 2)},
                         "n" + std::to_string(event % 2) + " hears Ping{" + number + "}",
                         {{Kind::kWrites, "Seen", "writes Seen{" + number + "}"},
                          {Kind::kSends, "Pong", "sends Pong{" + number + " ok}"}}});
  }
  return run;
}

std::vector<std::uint64_t> UpTo(std::uint64_t last) {
  std::vector<std::uint64_t> events(last);
  std::iota(events.begin(), events.end(), 1);
  return events;
}

auto At(std::uint64_t event) { return Field(&StepDifference::event, event); }

TEST(Parting, EqualRunsHaveNone) {
  const Parting parting = FindParting(Pings(50), Pings(50), UpTo(50));
  EXPECT_TRUE(parting.is_empty());
  EXPECT_EQ(parting.compared, 50);
}

TEST(Parting, ShowsWhatEachBuildDidAndWhatHadDifferedBefore) {
  StepRecording now = Pings(9);
  now.steps[3].effects.erase(now.steps[3].effects.begin());
  now.steps[5].effects[1].text = "sends Pong{5 no}";
  const Parting parting = FindParting(Pings(9), now, UpTo(9));
  ASSERT_THAT(parting.differences, ElementsAre(At(3), At(5)));
  EXPECT_EQ(parting.differences[0].before, Before::kNothing);
  EXPECT_EQ(parting.differences[0].effects.back().side, StepDifference::Side::kBaseline);
  EXPECT_EQ(parting.differences[0].effects.back().text, "writes Seen{3}");
  EXPECT_EQ(parting.differences[1].before, Before::kState);
}

TEST(Parting, PrefersADifferenceInTheCausalPast) {
  StepRecording now = Pings(9);
  for (const std::size_t event : {2U, 7U}) now.steps[event].effects.pop_back();
  const Parting parting = FindParting(Pings(9), now, std::vector<std::uint64_t>{1, 3, 5, 7, 9});
  EXPECT_THAT(parting.differences, ElementsAre(At(2), At(7)));
  ASSERT_NE(parting.suspect(), nullptr);
  EXPECT_EQ(parting.suspect()->event, 7);
}

TEST(Parting, AHarmlessFieldInEveryMessageHidesNoWrongOne) {
  StepRecording now = Pings(90);
  now.fields.emplace_back("debug");
  for (std::size_t event = 1; event <= 90; ++event) {
    now.steps[event].effects[1].text = "sends Pong{" + std::to_string(event) + (event == 60 ? " no 7}" : " ok 7}");
    now.steps[event].effects.push_back({Kind::kChanges, "debug", "changes debug: 7"});
  }
  const Parting parting = FindParting(Pings(90), now, UpTo(90));
  EXPECT_THAT(parting.differences, ElementsAre(AllOf(At(1), Field(&StepDifference::repeats, 88)), At(60)));
  EXPECT_THAT(parting.unshared_fields, ElementsAre("debug"));
}

TEST(Parting, IsEarlyIfMostStepsCannotBeCompared) {
  const auto shifted_from = [](std::size_t first) {
    StepRecording now = Pings(90);
    for (std::size_t event = first; event <= 90; ++event) now.steps[event].time += std::chrono::milliseconds(1);
    return FindParting(Pings(90), now, UpTo(90));
  };
  EXPECT_TRUE(shifted_from(5).is_early());
  EXPECT_FALSE(shifted_from(5).is_empty());
  EXPECT_FALSE(shifted_from(80).is_early());
}

// A setting stands in for an edit of the code.
class Baseline : public testing::Test, public harness::Workspace {
 protected:
  Baseline() {
    Write("s.txtpb", R"(cluster { protocol: "raft" nodes: 3 config { key: "reads" value: "lease" } }
      workload { clients: 10 keys: 1 timeout: "300ms" } run { duration: "3s" settle: "1s" }
      faults { kind: "partition" at: "2s" lasts: "1s" targets: "leader" }
      faults { kind: "vm_pause" at: "2s" lasts: "500ms" targets: "leader" params { key: "asleep" value: "100%" } })");
    Exits(1, "run s.txtpb --seeds 1..200 --save s.seed");
    WriteProgram("earlier",
                 "[ $1 = explain ] && shift && set -- explain " + kFix + " \"$@\"\nexec " FAULTLINE_PROGRAM " \"$@\"");
  }
  void WriteProgram(const std::string& name, const std::string& script) const {
    Write(name, "#!/bin/sh\n" + script + "\n");
    std::filesystem::permissions(Path(name), std::filesystem::perms::owner_all);
  }

  static inline const std::string kFix = "--set cluster.config.reads=index";
};

TEST_F(Baseline, AProgramAndItsRecordingShowTheSameStep) {
  const std::string told = Exits(0, "explain s.seed --baseline earlier");
  EXPECT_THAT(told, AllOf(HasSubstr("VIOLATED"), ContainsRegex("baseline +earlier violates nothing"),
                          HasSubstr("the first difference; in the violation's causal past; same input and state"),
                          HasSubstr("    - sends Heartbeat{"), ContainsRegex("leads to +the violation"),
                          HasSubstr("a difference proves no cause")));
  Exits(0, "explain s.seed --recording before " + kFix);
  const std::string recorded = Exits(0, "explain s.seed --baseline before");
  EXPECT_EQ(recorded.substr(recorded.find("differs")), told.substr(told.find("differs")));
  EXPECT_THAT(Exits(0, "explain s.seed --baseline before --format json"), HasSubstr(R"("only_baseline":["changes )"));
}

TEST_F(Baseline, TheSameBuildDoesNotDiffer) {
  EXPECT_THAT(Exits(0, "explain s.seed --baseline " FAULTLINE_PROGRAM),
              HasSubstr("no step differs up to the violation"));
  Exits(0, "replay s.seed --recording plain");
  EXPECT_THAT(Exits(0, "explain s.seed --baseline plain"), HasSubstr("no step differs up to the violation"));
}

TEST_F(Baseline, ARecordingOfRunShowsLessAndSaysSo) {
  Faultline("run s.txtpb --seed 1 --recording plain " + kFix);
  EXPECT_THAT(Exits(0, "explain s.txtpb --seed 1 --baseline plain"),
              AllOf(ContainsRegex("\n(differs|parts) "), HasSubstr("lacks the sends, records and changes")));
}

TEST_F(Baseline, AStepShowsItsRecordsAndTimers) {
  Exits(0, "explain leader_crash --recording before --set cluster.config.election_timeout=1s..2s");
  EXPECT_THAT(Read("before"), HasSubstr("\"writes "));
  EXPECT_THAT(Exits(0, "explain leader_crash --baseline before"),
              AllOf(ContainsRegex("- n0 sets the timer Election to fire in 1"), HasSubstr("too early to tell")));
}

TEST_F(Baseline, RefusesAnotherReleaseAnotherSeedAndOtherFiles) {
  const auto refusal = [&](const std::string& baseline) {
    return Exits(3, "explain s.txtpb --seed 1 --baseline " + baseline);
  };
  WriteProgram("old", "echo faultline 0.4.0+f09f4312");
  EXPECT_THAT(refusal("old"), HasSubstr("old is of faultline 0.4.0, and this build of faultline"));
  Write("old.steps", R"({"faultline":"0.4.0","steps":"1"})");
  EXPECT_THAT(refusal("old.steps"), HasSubstr("build both versions of your code with"));
  WriteProgram("other", "echo hello");
  EXPECT_THAT(refusal("other"), HasSubstr("other is no build of faultline"));
  Exits(0, "explain s.txtpb --seed 2 --recording two");
  EXPECT_THAT(refusal("two"), HasSubstr("two has the run of seed 2, not of seed 1"));
  const std::string whole = Read("two");
  Write("cut", whole.substr(0, whole.find('\n', whole.size() / 2) + 1));
  EXPECT_THAT(refusal("cut"), HasSubstr("record it again"));
  EXPECT_THAT(refusal("s.txtpb"), HasSubstr("s.txtpb:1: want a program, or a file that --recording has written"));
  Exits(3, "explain s.txtpb --recording s.txtpb");
  EXPECT_THAT(refusal("''"), HasSubstr("--baseline: want a path"));
}

TEST_F(Baseline, ALongRunKeepsItsResultAndSaysThatItsEndWasNotCompared) {
  const std::string run =
      "explain sync_off --set 'faults[0].at=150s' --set run.duration=152s --set workload.think=500ms";
  // Heartbeats make many events, and change little state.
  const std::string busy = " --set cluster.config.heartbeat=2ms --set cluster.disk.sync_latency=20s";
  EXPECT_THAT(Exits(0, run + busy + " --baseline " FAULTLINE_PROGRAM),
              AllOf(HasSubstr("no step differs among those compared"), Not(HasSubstr("violates nothing"))));
}

TEST_F(Baseline, MergeNamesTheCommandForItsClearestRun) {
  Exits(0, "fuzz leader_crash --runs 50 --corpus main");
  Exits(0, "fuzz leader_crash --runs 50 --corpus slow --set cluster.config.election_timeout=1s..2s");
  const std::string report = Exits(0, "merge slow --baseline main");
  const std::size_t begin = report.find(" explain leader_crash"), end = report.find("EARLIER-BUILD");
  ASSERT_LT(begin, end) << report;
  WriteProgram("main-build",
               "for word; do shift; case $word in --set=*) ;; *) set -- \"$@\" \"$word\" ;; esac; done\n"
               "exec " FAULTLINE_PROGRAM " \"$@\"");
  EXPECT_THAT(Exits(0, report.substr(begin, end - begin) + "main-build"),
              AllOf(HasSubstr("sets the timer Election"), Not(HasSubstr("causal past"))));
}

}  // namespace
}  // namespace parting_test
