// run: exit codes, order and determinism, with a fake protocol.
#include <cstdlib>
#include <stdexcept>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/format/file.h"
#include "scenarios/format/seed_file.h"
#include "tests/harness/golden.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"
#include "tools/commands/run_command.h"
#include "tools/reports/text/report_json.h"
#include "tools/reports/text/report_text.h"
#include "tools/running/campaign.h"
#include "tools/running/verdicts/verdict.h"
#include "tools/support/exit_code.h"

namespace tools::run_test {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

const std::vector<sim::Checkpoint> kLadder = {{64, 1s, core::FingerprintOf(1)}, {100, 40s, core::FingerprintOf(2)}};

sim::Report Holds(const Job& job) {
  sim::Report report;
  report.scenario = job.plan->name;
  report.seed = job.options.seed;
  report.digest = core::FingerprintOf(job.options.seed);
  report.ladder = kLadder;
  report.events = 100;
  report.simulated = 40s;
  report.messages = {.sent = 10, .delivered = 7, .lost = 1, .duplicated = 0, .cut = 2, .dead = 0};
  report.monitors = {{"log-matching", sim::Outcome::kHolds, 12'345, ""}};
  report.faults = {{"crash", 3, job.options.seed % 2}};
  for (std::uint64_t event = job.options.record_from_event; job.options.record && event < 100; ++event) {
    report.recording.push_back(std::to_string(event) + " something");
  }
  return report;
}

sim::Report Violated(const Job& job) {
  sim::Report report = Holds(job);
  report.monitors[0].outcome = sim::Outcome::kViolated;
  report.monitors[0].explanation = "n1 and n2 differ";
  report.violation = sim::Violation{"log-matching", 100, 4120ms, core::NodeId{2}, "n1 and n2 differ"};
  return report;
}

// Violated under every third seed.
sim::Report Sometimes(const Job& job) { return job.options.seed % 3 == 0 ? Violated(job) : Holds(job); }

class Runs : public testing::Test {
 protected:
  Runs() {
    options_.scenario = "story";
    options_.output.progress = false;
    options_.output.color = Color::kNever;
  }

  struct Result {
    int code;
    std::string out;
    std::string errors;
  };

  Result Run(const std::function<absl::StatusOr<sim::Report>(const Job&)>& run, SeedRange seeds,
             const std::string& more = "") {
    protocol_.name = "made-up";
    protocol_.run = run;
    Experiment experiment;
    experiment.scenario = *scenarios::ParseScenario("cluster { protocol: \"made-up\" }\n" + more,
                                                    {.name = "story", .file = "story.txtpb", .folder = "."});
    experiment.protocol = &protocol_;
    testing::internal::CaptureStdout();
    testing::internal::CaptureStderr();
    const int code = RunExperiment(options_, std::move(experiment), seeds);
    const std::string out = testing::internal::GetCapturedStdout();
    return {code, out, testing::internal::GetCapturedStderr()};
  }

  RunCommandOptions options_;
  Protocol protocol_;
};

TEST_F(Runs, ARunThatHoldsExitsWithZeroAndSuggestsANextStep) {
  const Result result = Run(Holds, {2, 2});
  EXPECT_GOLDEN("run/holds", {{"every invariant holds", harness::Exited(kAsExpected, {result.code, result.out})}});
  EXPECT_EQ(result.errors, "");
  EXPECT_THAT(result.out, HasSubstr(core::ToHex(core::FingerprintOf(std::uint64_t{2}))));
}

TEST_F(Runs, AViolationExitsWithOneAndPrintsTheLastEvents) {
  const Result result = Run(Violated, {3, 3});
  EXPECT_GOLDEN("run/violated",
                {{"log-matching is violated", harness::Exited(kUnexpected, {result.code, result.out})}});
}

TEST_F(Runs, AnExpectedViolationExitsWithZero) {
  const Result result = Run(Violated, {3, 3}, "expect { violates: \"log-matching\" }");
  EXPECT_EQ(result.code, kAsExpected);
  EXPECT_THAT(result.out, StartsWith("story                          violated, as expected"));
}

TEST_F(Runs, AViolationOtherThanTheExpectedOneExitsWithOne) {
  EXPECT_EQ(Run(Violated, {3, 3}, "expect { violates: \"vote-once\" }").code, kUnexpected);
}

TEST_F(Runs, AMissingViolationExitsWithOneIfItsMonitorMadeChecks) {
  EXPECT_EQ(Run(Holds, {3, 3}, "expect { violates: \"log-matching\" }").code, kUnexpected);
  EXPECT_EQ(Run(Holds, {3, 3}, "expect { violates: \"vote-once\" }").code, kInconclusive);
}

// A monitor that abandoned its check says why, even if it had made no checks.
TEST_F(Runs, AMonitorThatAbandonedItsCheckSaysWhy) {
  const auto gave_up = [](const Job& job) {
    sim::Report report = Holds(job);
    report.monitors.push_back({"sequential-consistency", sim::Outcome::kInconclusive, 0, "more than 7 steps"});
    return report;
  };
  EXPECT_THAT(Run(gave_up, {2, 2}).out, HasSubstr("0 checks  more than 7 steps\n"));
}

TEST_F(Runs, AMonitorWithZeroChecksExitsWithTwo) {
  const auto idle = [](const Job& job) {
    sim::Report report = Holds(job);
    report.monitors.push_back({"vote-once", sim::Outcome::kInconclusive, 0, "it made no check"});
    return report;
  };
  const Result result = Run(idle, {2, 2});
  EXPECT_EQ(result.code, kInconclusive);
  EXPECT_THAT(result.out, HasSubstr("inconclusive  0 checks"));
  EXPECT_EQ(Run(idle, {2, 2}, "expect { holds: \"log-matching\" }").code, kAsExpected);
  EXPECT_EQ(Run(idle, {2, 2}, "expect { holds: \"vote-once\" }").code, kInconclusive);
}

// The event that the monitor checks, such as a second election, did not happen and was not required to.
TEST_F(Runs, AMonitorWithNothingToCheckPassesUnlessRequiredOrNoFaultHadAnEffect) {
  bool struck = true;
  const auto quiet = [&struck](const Job& job) {
    sim::Report report = Holds(job);
    report.faults = {{"crash", 3, struck ? 2u : 0u}};
    report.monitors.push_back({"leader-completeness", sim::Outcome::kInconclusive, 0, "nobody was elected", true});
    return report;
  };
  options_.output.verbose = true;
  const Result result = Run(quiet, {2, 2});
  EXPECT_EQ(result.code, kAsExpected);
  EXPECT_THAT(result.out, HasSubstr("  leader-completeness          not exercised  nobody was elected\n"));
  EXPECT_THAT(Run(quiet, {2, 5}).out, HasSubstr("4 not exercised: nobody was elected\n"));
  EXPECT_EQ(Run(quiet, {2, 2}, "expect { holds: \"leader-completeness\" }").code, kInconclusive);
  const std::string crash = "faults { kind: \"crash\" at: \"1s\" lasts: \"1s\" }";
  EXPECT_EQ(Run(quiet, {2, 2}, crash).code, kAsExpected);
  struck = false;  // without fault effects the run did not test the scenario
  const Result idle = Run(quiet, {2, 2}, crash);
  EXPECT_EQ(idle.code, kInconclusive);
  EXPECT_THAT(idle.out,
              HasSubstr("no fault had an effect: give faults[0] (crash) another kind, other targets or more"));
}

// This applies even if each monitor has a valid reason for making no checks.
TEST_F(Runs, ARunWithZeroChecksIsInconclusive) {
  const auto nothing = [](const Job& job) {
    sim::Report report = Holds(job);
    report.monitors = {{"leader-completeness", sim::Outcome::kInconclusive, 0, "nobody was elected", true}};
    return report;
  };
  EXPECT_EQ(Run(nothing, {2, 2}).code, kInconclusive);
}

TEST_F(Runs, HintsNameInvariantsOfTheScenario) {
  const auto idle = [](const Job& job) {
    sim::Report report = Holds(job);
    report.monitors.push_back({"progress", sim::Outcome::kInconclusive, 0, "it made no check"});
    return report;
  };
  EXPECT_THAT(Run(idle, {2, 2}).out, HasSubstr("`expect { holds: \"log-matching\" }`"));
  const Result other = Run(Violated, {3, 3}, "expect { violates: \"linearizability\" }");
  EXPECT_THAT(other.out, HasSubstr("go on         faultline run story --seed 3 --set run.until=linearizability\n"));
  EXPECT_THAT(Run(Violated, {3, 3}).out, Not(HasSubstr("go on")));
}

// A monitor may make no checks under one seed if it makes some under another.
TEST_F(Runs, PooledMonitorsNeedChecksInOnlyOneRun) {
  const auto odd_seeds_judge = [](const Job& job) {
    sim::Report report = Holds(job);
    const bool judges = job.options.seed % 2 == 1;
    report.monitors.push_back({"vote-once", judges ? sim::Outcome::kHolds : sim::Outcome::kInconclusive, judges, ""});
    return report;
  };
  const std::string pooled = "expect { pooled: true }";
  EXPECT_EQ(Run(odd_seeds_judge, {1, 4}).code, kInconclusive);
  EXPECT_EQ(Run(odd_seeds_judge, {1, 4}, pooled).code, kAsExpected);
  const auto nobody_judges = [](const Job& job) {
    sim::Report report = Holds(job);
    report.monitors.push_back({"vote-once", sim::Outcome::kInconclusive, 0, "it made no check"});
    return report;
  };
  EXPECT_EQ(Run(nobody_judges, {1, 4}, pooled).code, kInconclusive);
}

// A known gap is never hidden: its reason and its count are printed.
TEST_F(Runs, AKnownGapIsCountedWithItsReasonAndExitsWithZero) {
  const std::string gap = "expect { known_gaps { monitor: \"log-matching\" reason: \"issue 7\" } }";
  const Result one = Run(Violated, {3, 3}, gap);
  EXPECT_EQ(one.code, kAsExpected);
  EXPECT_THAT(one.out, StartsWith("story                          violated, a known gap"));
  EXPECT_THAT(Run(Sometimes, {1, 9}, gap).out, HasSubstr("known gap   3 runs: issue 7\n"));
  const std::string other = "expect { known_gaps { monitor: \"vote-once\" reason: \"issue 7\" } }";
  EXPECT_EQ(Run(Violated, {3, 3}, other).code, kUnexpected);
}

// Without a majority of intact disks, only safety is required.
TEST_F(Runs, ExcusedProgressPassesAndIsCountedButExcusesNoOtherInvariant) {
  const auto excused = [](const Job& job) {
    sim::Report report = Holds(job);
    report.halted = 3;
    report.excused = "no majority has an intact disk: n0 n1 n2 (injected)";
    report.monitors.push_back({"progress", sim::Outcome::kInconclusive, 0, "it made no check"});
    return report;
  };
  const auto stuck = [&](const Job& job) {
    sim::Report report = excused(job);
    report.excused.clear();
    return report;
  };
  const auto unsafe = [&](const Job& job) {
    sim::Report report = excused(job);
    report.monitors.push_back({"vote-once", sim::Outcome::kInconclusive, 0, "it made no check"});
    return report;
  };
  const Result one = Run(excused, {2, 2});
  EXPECT_EQ(one.code, kAsExpected);
  EXPECT_THAT(one.out, HasSubstr("inconclusive, excused: no majority has an intact disk: n0 n1 n2 (injected)"));
  EXPECT_THAT(one.out, HasSubstr("3 nodes halted"));
  EXPECT_THAT(Run(excused, {2, 5}).out, HasSubstr("4 as expected  0 violated  4 inconclusive  4 excused"));
  EXPECT_EQ(Run(excused, {2, 2}, "expect { holds: \"progress\" }").code, kAsExpected);
  EXPECT_EQ(Run(stuck, {2, 2}).code, kInconclusive);
  EXPECT_EQ(Run(unsafe, {2, 2}).code, kInconclusive);
}

TEST_F(Runs, AnExhaustedEventBudgetExitsWithTwo) {
  const auto spent = [](const Job& job) {
    sim::Report report = Holds(job);
    report.cut_short = "budget of 100 events";
    return report;
  };
  const Result result = Run(spent, {2, 2});
  EXPECT_EQ(result.code, kInconclusive);
  EXPECT_THAT(result.out, HasSubstr("inconclusive: budget of 100 events"));
}

TEST_F(Runs, AnInvalidConfigurationExitsWithThree) {
  const Result result =
      Run([](const Job&) { return absl::InvalidArgumentError("election_timeout: want more"); }, {1, 1});
  EXPECT_EQ(result.code, kCouldNotRun);
  EXPECT_EQ(result.out, "");
  EXPECT_EQ(result.errors, "error: election_timeout: want more\n");
}

TEST_F(Runs, NondeterminismExitsWithFour) {
  std::uint64_t runs = 0;
  const Result result = Run(
      [&runs](const Job& job) {
        sim::Report report = Violated(job);
        report.digest = core::FingerprintOf(++runs);
        return report;
      },
      {3, 3});
  EXPECT_GOLDEN("run/not_deterministic", {{"every run of seed 3 has another digest",
                                           harness::Exited(kNotDeterministic, {result.code, result.errors})}});
}

TEST_F(Runs, AnExceptionExitsWithSeventyAndNamesTheSeed) {
  const Result result =
      Run([](const Job&) -> absl::StatusOr<sim::Report> { throw std::runtime_error("oops"); }, {9, 9});
  EXPECT_GOLDEN("run/exception",
                {{"the run of seed 9 throws", harness::Exited(kInternalError, {result.code, result.errors})}});
}

TEST_F(Runs, OutputDoesNotDependOnTheNumberOfThreads) {
  for (const bool json : {false, true}) {
    options_.output.json = json;
    options_.jobs = 1;
    const Result one = Run(Sometimes, {1, 200});
    options_.jobs = 8;
    const Result eight = Run(Sometimes, {1, 200});
    EXPECT_EQ(one.code, kUnexpected);
    EXPECT_EQ(one.code, eight.code);
    EXPECT_EQ(one.out, eight.out);
  }
}

TEST_F(Runs, SummaryMarksFaultsWithoutEffects) {
  options_.output.verbose = true;
  const Result result = Run(
      [](const Job& job) {
        sim::Report report = Holds(job);
        report.faults = {{"crash", 3, 0}, {"pause", 1, 7}};
        return report;
      },
      {1, 4});
  EXPECT_THAT(
      result.out,
      HasSubstr(
          "crash                 12 windows    0 effects             none in some run  did nothing in any run\n"));
  EXPECT_THAT(result.out,
              HasSubstr("pause                 4 windows     28 effects            at least 7 in each run\n"));
  EXPECT_THAT(result.out,
              HasSubstr("log-matching                 49,380 checks        at least 12,345 in each run  4 hold\n"));
}

TEST_F(Runs, CoverageSummarisesARoleThatNoFaultHitInOneLine) {
  const auto of_followers = [](const Job& job) {
    sim::Report report = Holds(job);
    report.coverage = {{"crash", "follower", "writing", 3}, {"pause", "follower", "steady", 1}};
    return report;
  };
  options_.output.verbose = true;
  const std::string out = Run(of_followers, {1, 4}, "expect { pooled: true }").out;
  EXPECT_THAT(out, HasSubstr("never a leader: by any fault\n"));
  EXPECT_THAT(out, HasSubstr("never a follower writing: pause\n"));
  EXPECT_THAT(out, HasSubstr("  coverage    of a follower "));
  EXPECT_THAT(out, Not(HasSubstr("of a leader")));
  EXPECT_THAT(out, HasSubstr("cells       2 of 24 fault x role x phase were met"));
}

TEST_F(Runs, TheLargestSeedsRunWithoutOverflow) {
  const std::uint64_t last = ~std::uint64_t{0};
  const Result result = Run(Holds, {last - 1, last});
  EXPECT_EQ(result.code, kAsExpected);
  EXPECT_THAT(result.out, HasSubstr("2 runs  2 as expected"));
}

TEST_F(Runs, JsonHasStableNamesAndWideNumbersAsStrings) {
  options_.output.json = true;
  const Result result = Run(Violated, {42, 42});
  EXPECT_EQ(
      result.out,
      "{\"scenario\":\"story\",\"seed\":\"42\",\"verdict\":\"violated\",\"as_expected\":false,\"digest\":\"" +
          core::ToHex(core::FingerprintOf(std::uint64_t{42})) + "\",\"ladder\":\"" +
          core::ToHex(core::FingerprintOf(kLadder)) +
          "\",\"events\":\"100\",\"simulated_ns\":\"40000000000\",\"messages\":{\"sent\":\"10\",\"delivered\":\"7\","
          "\"lost\":\"1\",\"duplicated\":\"0\",\"cut\":\"2\",\"dead\":\"0\",\"corrupted\":\"0\",\"overflowed\":\"0\","
          "\"held_back\":\"0\",\"retransmitted\":\"0\"},\"monitors\":[{\"name\":\"log-matching\","
          "\"verdict\":\"violated\",\"judged\":\"12345\",\"explanation\":\"n1 and n2 differ\"}],\"faults\":[{\"kind\":"
          "\"crash\",\"windows\":\"3\",\"effects\":\"0\"}],\"coverage\":[],\"disk\":{\"syncs\":\"0\",\"lost\":\"0\","
          "\"torn\":\"0\","
          "\"failed\":\"0\",\"damaged\":\"0\",\"found\":\"0\",\"spared\":\"0\"},\"halted\":\"0\","
          "\"violation\":{\"monitor\":\"log-matching\",\"event\":\"100\",\"time_ns\":\"4120000000\",\"node\":\"n2\","
          "\"explanation\":\"n1 and n2 differ\"},\"figures\":{\"messages_sent\":\"10\",\"events\":\"100\"}}\n");
}

TEST_F(Runs, QuietSaysNothingWhenAllIsAsExpected) {
  options_.output.quiet = true;
  EXPECT_EQ(Run(Holds, {1, 5}).out, "");
  options_.output.verbose = true;
  EXPECT_THAT(Run(Sometimes, {1, 5}).out,
              HasSubstr("  seed 3       violated      log-matching at event 100 (n2, 4.120 s)"));
}

TEST_F(Runs, FilesAreAboutTheFirstUnexpectedViolation) {
  const harness::TemporaryFolder folder;
  const std::string base = folder.Path("first");
  options_.save = base + ".seed";
  options_.recording = base + ".log";
  options_.junit = base + ".xml";
  EXPECT_EQ(Run(Sometimes, {1, 10}).code, kUnexpected);
  const auto seed = scenarios::LoadSeedFile(options_.save);
  ASSERT_TRUE(seed.ok()) << seed.status().message();
  EXPECT_EQ(seed->seed, 3u);
  EXPECT_THAT(*scenarios::ReadFile(options_.recording, 1 << 20), StartsWith("0 something\n1 something\n"));
  EXPECT_THAT(*scenarios::ReadFile(options_.junit, 1 << 20),
              HasSubstr("failure message=\"faultline run story --seed 3\""));
}

TEST(ExitCodes, TheWorstWins) {
  EXPECT_EQ(Worse(kInternalError, kNotDeterministic), kInternalError);
  EXPECT_EQ(Worse(kUnexpected, kNotDeterministic), kNotDeterministic);
  EXPECT_EQ(Worse(kInconclusive, kUnexpected), kUnexpected);
  EXPECT_EQ(Worse(kAsExpected, kInconclusive), kInconclusive);
  EXPECT_EQ(Worse(kAsExpected, kAsExpected), kAsExpected);
}

}  // namespace
}  // namespace tools::run_test
