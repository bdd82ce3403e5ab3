// The shrinker for programs, on stores with planted mistakes.
#include <atomic>

#include "tests/programs/faults/register_store.h"
#include "tools/findings/shrinking/shrinker.h"
#include "tools/findings/stored_signature.h"
#include "tools/programs/shrinking/program_trials.h"
#include "tools/programs/shrinking/script_guesses.h"
#include "tools/reports/text/explain_text.h"

namespace shrinking_test {
namespace {

using register_store::Command;
using register_store::Fault;
using register_store::Param;
using register_store::Trial;
using scenarios::SeedFile;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using tools::ShrinkOutcome;

std::string Noise() {
  return Fault("pause", "", "every: '300ms' lasts: '50ms'") + Fault("clock_step", "", "every: '700ms' lasts: '50ms'");
}

Trial LostWrite() {
  return {
      .server = Command("server early_reply"),
      .more = Noise() + Fault("crash", Param("keeps", "synced"), "when: \"Replied 'write' @1500ms\" lasts: '100ms'")};
}

Trial FailedRestart() {
  return {.server = "command: \"'" GUESTS
                    "/snapshot_store' {{interval}} {{idle}}\""
                    " variables { key: 'interval' values: ['1000', '15', '4'] value: '15' }"
                    " variables { key: 'idle' values: ['a', 'b'] value: 'b' }",
          .more = Noise() + Fault("crash", "", "when: 'Renamed @2s' lasts: '100ms'"),
          .sets = {"run.duration=5s", "workload.consistency=none"}};
}

class ShrinkingPrograms : public testing::Test {
 protected:
  ~ShrinkingPrograms() override { scenarios::AllowPrograms(false); }

  static SeedFile Found(const Trial& trial) {
    for (std::uint64_t seed = 1; seed < 20; ++seed) {
      const sim::Report report = trial.Run({.seed = seed});
      scenarios::AllowPrograms(true);
      if (!report.violation) continue;
      SeedFile file = scenarios::SeedFileOf(trial.Prepare()->scenario, report, {}, "test");
      file.set_name("store");
      return file;
    }
    throw std::runtime_error("no seed shows the mistake");
  }
  static ShrinkOutcome Shrunk(const SeedFile& file, const tools::ShrinkOptions& options = {}) {
    return tools::Shrink(file, options, [](const ShrinkOutcome&) {}).value();
  }
  static std::string Cause(const ShrinkOutcome& outcome) {
    return tools::CauseText(outcome.last.file, tools::Ablate(outcome.last, outcome.monitor, {}));
  }
  static void ExpectReplays(const ShrinkOutcome& outcome) {
    const SeedFile file = tools::RecordedResult(outcome, "test").value();
    EXPECT_EQ(file.expected().monitor(), outcome.monitor);
    EXPECT_EQ(tools::Recorded(file, "test")->expected().digest(), file.expected().digest());
  }
};

TEST_F(ShrinkingPrograms, ALostWriteNeedsOneWriteAndACrashAtItsReply) {
  const ShrinkOutcome outcome = Shrunk(Found(LostWrite()));
  EXPECT_GT(scenarios::SizeOf(outcome.first.file).requests, 20U);
  EXPECT_EQ(outcome.last.file.windows_size(), 1);
  EXPECT_EQ(outcome.last.file.requests().request_size(), 1);
  EXPECT_EQ(outcome.monitor, "durability");
  EXPECT_TRUE(outcome.finished);
  EXPECT_LT(outcome.runs, 60U);
  EXPECT_THAT(Cause(outcome), AllOf(HasSubstr("when Replied 'write'"), HasSubstr("c0 asks n0 to write k")));
  ExpectReplays(outcome);
}

TEST_F(ShrinkingPrograms, AFaultIsNotNecessaryIfTheProgramFailsToStartWithoutIt) {
  const Trial trial{.server = "command: \"sh -c 'sleep 0.8; kill -SEGV $$'\"",
                    .client = "",
                    .more = Fault("pause", "", "at: '200ms' lasts: '100ms'")};
  EXPECT_THAT(Cause(Shrunk(Found(trial))),
              AllOf(HasSubstr("unknown"), HasSubstr("4 ended with an error"), Not(HasSubstr("necessary"))));
}

TEST_F(ShrinkingPrograms, TimesOfTheResultCountFromTheStormAfterASetUp) {
  Trial trial = LostWrite();
  trial.server += " setup: 'sleep 3'";
  const ShrinkOutcome outcome = Shrunk(Found(trial));
  ASSERT_EQ(outcome.last.file.windows_size(), 1);
  EXPECT_LT(core::ParseDuration(outcome.last.file.windows(0).begin()).value(), std::chrono::seconds(2));
  ExpectReplays(outcome);
}

TEST_F(ShrinkingPrograms, AFailedRestartMovesToTheFirstSnapshotOfTheShortestInterval) {
  const ShrinkOutcome outcome = Shrunk(Found(FailedRestart()));
  EXPECT_EQ(outcome.monitor, "restart");
  EXPECT_EQ(outcome.last.file.windows_size(), 1);
  EXPECT_EQ(outcome.last.file.requests().request_size(), 4);
  EXPECT_EQ(outcome.last.file.scenario().workload().consistency(), "none");
  EXPECT_THAT(Cause(outcome), AllOf(HasSubstr("when Renamed 'snapshot'"), HasSubstr("keeps=all  necessary"),
                                    HasSubstr("store.variables.interval  4\n"), Not(HasSubstr("idle"))));
  ExpectReplays(outcome);
}

TEST_F(ShrinkingPrograms, ACrashBetweenTwoFailedRestartsIsNoSuspect) {
  Trial trial = FailedRestart();
  trial.more += Fault("crash", "", "when: 'Started #2 @2s' lasts: '100ms'");
  const tools::scripts::Script script = tools::TryPrograms(Found(trial), {}).script.value_or(tools::scripts::Script{});
  ASSERT_EQ(std::ranges::count_if(script.faults, &tools::scripts::Fault::is_crash), 2);
  EXPECT_EQ(GuessCause(script).faults.at(0).when.value_or(sim::Trigger{}).what, "Renamed");
}

TEST_F(ShrinkingPrograms, TheBudgetEndsTheSearchAlikeForAnyNumberOfJobs) {
  const SeedFile found = Found(LostWrite());
  const ShrinkOutcome one = Shrunk(found, {1, 250'000}), three = Shrunk(found, {3, 250'000});
  EXPECT_FALSE(one.finished);
  EXPECT_EQ(one.runs, three.runs);
  EXPECT_EQ(scenarios::PrintSeedFile(*one.recorded), scenarios::PrintSeedFile(*three.recorded));
  ExpectReplays(one);
}

TEST_F(ShrinkingPrograms, AStopKeepsTheBestResultWithoutAnotherRun) {
  const SeedFile found = Found(LostWrite());
  std::atomic<bool> stop = false;
  std::uint64_t runs = 0;
  const auto outcome = tools::Shrink(found, {.stop = &stop}, [&](const ShrinkOutcome& so_far) {
    if (so_far.last.file.windows_size() == 1 && !stop.exchange(true)) runs = so_far.runs;
  });
  EXPECT_FALSE(outcome->finished);
  EXPECT_EQ(outcome->runs, runs);
  EXPECT_EQ(outcome->recorded->windows_size(), 1);
  ExpectReplays(*outcome);
  ExpectReplays(Shrunk(found, {.stop = &stop}));
}

TEST_F(ShrinkingPrograms, AStatedOperationIsCheckedAndIndependentOfTheSeed) {
  SeedFile file = Shrunk(Found(LostWrite()), {.max_events = 1}).first.file;
  const auto original = tools::TryPrograms(file, {}).script.value().requests;
  file.set_seed("77");
  file.mutable_scenario()->mutable_workload()->set_reads("100%");
  EXPECT_GT(tools::TryPrograms(file, {}).report.disk.syncs, original.size() / 2);

  auto& request = *file.mutable_requests()->mutable_request(0);
  request.set_key(2);
  EXPECT_THAT(tools::TryPrograms(file, {}).status.ToString(), HasSubstr("want another number than workload.keys"));
  file.clear_tests_promises();
  EXPECT_THAT(tools::TryPrograms(file, {}).status.ToString(), HasSubstr("want a number below workload.keys"));
  request.set_operation("erase");
  EXPECT_THAT(tools::TryPrograms(file, {}).status.ToString(), HasSubstr("want read or write"));
}

std::string StoredSignature(const std::string& monitor, const std::string& explanation) {
  faultline::scenarios::Expected expected;
  expected.set_monitor(monitor);
  expected.set_explanation(explanation);
  return monitor + ": " + tools::StoredSignatureOf(expected);
}

TEST(Signature, HasTheFatalMessageWithoutItsNumbers) {
  const auto of = [](const std::string& lines) {
    return StoredSignature("restart", "n1 exits with status 2; its log ends with | " + lines);
  };
  EXPECT_EQ(of("ready | entry 17 is missing"), "restart: entry * is missing");
  EXPECT_EQ(of("elected | panic: term 0x1f | bye"), "restart: panic: term *");
  EXPECT_EQ(of("12:00 C | no snapshot | ... | main.go:3"), "restart: * C | no snapshot");
  EXPECT_EQ(of("Traceback (most recent call last): | ... |   f() | KeyError: 3"), "restart: KeyError: *");
  EXPECT_EQ(StoredSignature("assertions", "n2 fails its assertion \"a\"; details: 7"),
            "assertions: fails its assertion \"a\"");
  EXPECT_TRUE(tools::FailsAlike({"linearizability"}, tools::Failure{"durability"}));
  EXPECT_FALSE(tools::FailsAlike({"progress"}, tools::Failure{"durability"}));
}

}  // namespace
}  // namespace shrinking_test
