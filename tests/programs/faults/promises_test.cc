// A server holds only if a promise from before its faults was kept after them.
#include <algorithm>
#include <array>
#include <cstdlib>
#include <random>
#include <set>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "invariants/workloads/workload.h"
#include "sim/results/promise_counts.h"
#include "tests/harness/workspace.h"
#include "tests/programs/faults/register_store.h"
#include "tools/running/verdicts/verdict.h"

namespace register_store::promises_test {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::StartsWith;

// A scenario of the guest model_store.
struct Case {
  std::string model = "register";
  std::string habits{};
  std::string workload{};  // further fields of the workload
  std::string program{};   // likewise
  std::string faults = "faults { kind: 'crash' at: '600ms' lasts: '300ms' }";
  std::string think = "20ms..100ms";
  std::uint64_t seed = 1;

  [[nodiscard]] std::string Text() const {
    return absl::Substitute(R"(
      cluster { programs { nodes: 1 recovery_timeout: "300ms" command: "'$0/model_store' $1 $2" $3 } }
      workload { clients: 2 think: "$4" timeout: "300ms" model: "$5" $6 client { command: "'$0/model_store' client" } }
      $7
      run { duration: "1500ms" }
    )",
                            GUESTS, model, habits, program, think, model == "register" ? "" : model, workload, faults);
  }
  [[nodiscard]] sim::Report Run() const {
    scenarios::AllowPrograms(true);
    const absl::Cleanup forbid = [] { scenarios::AllowPrograms(false); };
    const auto experiment = tools::Prepare(scenarios::ParseScenario(Text(), {}, {}).value(), "");
    return tools::Run(experiment.value(), {.seed = seed, .confirms = false, .seeks_causes = false}).value();
  }
};

TEST(Promises, LaterWritesCoverNoLoss) {
  for (const char* keys : {"keys: 1", "keys: 100000"}) {
    for (const char* model : {"register", "set", "counter"}) {
      Case one{model, "", absl::StrCat("consistency: 'none' reads: '0%' ", keys)};
      one.faults = "faults { kind: 'shutdown' at: '200ms' lasts: '100ms' }";
      one.think = "5ms..10ms";  // over 100 writes follow the fault
      SCOPED_TRACE(one.Text());
      EXPECT_EQ(Verdict(one.Run()), "holds");
      one.habits = "forgets";
      EXPECT_THAT(Verdict(one.Run()), HasSubstr("is lost"));
    }
  }
}

TEST(Promises, AWriteBetweenTheFirstAndTheLastStaysUntouched) {
  for (const char* keys : {"keys: 1", "keys: 100000"}) {
    Case one{.workload = absl::StrCat("consistency: 'none' reads: '0%' ", keys), .think = "5ms..10ms"};
    one.faults = "faults { kind: 'shutdown' at: '500ms' lasts: '100ms' }";
    EXPECT_EQ(Verdict(one.Run()), "holds") << keys;
    one.habits = "loses_middle";
    EXPECT_THAT(Verdict(one.Run()), HasSubstr("is lost")) << keys;
  }
}

TEST(Promises, TheLastWriteBeforeACrashStaysUntouched) {
  Case one{.habits = "loses_last", .workload = "consistency: 'none' reads: '0%' keys: 1"};
  one.faults = "faults { kind: 'crash' when: 'Replied #12' lasts: '100ms' params { key: 'keeps' value: 'synced' } }";
  EXPECT_THAT(Verdict(one.Run()), StartsWith("durability"));
}

TEST(Promises, ACrashBeforeTheFirstWriteTestsNothing) {
  Case one{.habits = "forgets warms_up"};
  EXPECT_THAT(Verdict(one.Run()), testing::AllOf(StartsWith("inconclusive"), HasSubstr("ready {}")));
  one.faults += "faults { kind: 'pause' at: '1300ms' lasts: '100ms' }";
  EXPECT_TRUE(tools::IsUntested(one.Run())) << "a later pause does not make up for it";
  one.program = "ready {}";
  EXPECT_EQ(one.Run().outcome, sim::Outcome::kViolated);
}

TEST(Promises, ALaterCrashCoversNeitherAnotherProgramNorAnOperation) {
  const std::string late = "at: '1300ms' lasts: '100ms'";
  Case one{.habits = "forgets warms_up", .program = "} programs { nodes: 1 command: 'sleep 99'"};
  one.faults = Fault("crash", "targets: 'n0'", "at: '500ms' lasts: '100ms'") + Fault("crash", "targets: 'n1'", late);
  EXPECT_THAT(Verdict(one.Run()), HasSubstr("before the power failure at 0.5"));
  one = {.habits = "warms_up", .program = "operations { name: 'upgrade' stops: true begin: 'rm log' }"};
  one.faults = Fault("operation", Param("name", "upgrade"), "at: '200ms' lasts: '100ms'") + Fault("crash", "", late);
  EXPECT_THAT(Verdict(one.Run()), HasSubstr("before the operation upgrade"));
}

TEST(Promises, AnActBeforeTheFirstChangeTestsNothing) {
  const std::string early = "at: '10ms' lasts: '900ms'", crash = Fault("crash", "", "at: '1300ms' lasts: '100ms'");
  Case one{.habits = "",
           .program = "operations { name: 'erase' begin: 'true' } variables { key: 'v' values: ['a', 'b'] }"};
  one.faults = Fault("operation", Param("name", "erase"), early);
  EXPECT_THAT(Verdict(one.Run()), HasSubstr("no change was acknowledged before the operation erase"));
  one.faults = Fault("shutdown", "", early) + crash;
  EXPECT_THAT(Verdict(one.Run()), HasSubstr("no change was acknowledged before the shutdown"));
  one.faults = Fault("change_parameter", Param("set", "v=b"), "at: '0s' lasts: '1ms'") +
               Fault("change_parameter", Param("set", "v=b"), "at: '1300ms' lasts: '100ms'");
  EXPECT_THAT(Verdict(one.Run()), HasSubstr("no change was acknowledged before the change of v"));
}

TEST(Promises, ANodeThatHasNotServedHasPromisedNothing) {
  Case one{.program = R"(} programs { nodes: 1
    command: "bash -c 'sleep 1; exec 3<>/dev/tcp/n0/7000; echo \\\"f\\\":\\\"read\\\" >&3; read -u 3; sleep 99'")"};
  one.faults = Fault("crash", "targets: 'all'", "at: '500ms' lasts: '100ms'");
  EXPECT_THAT(Verdict(one.Run()), HasSubstr("n1 had read no request before the power failure"));
}

TEST(Promises, TheHolderOfAMutexMayReleaseIt) {
  EXPECT_THAT(Verdict(Case{.model = "mutex", .habits = "denies", .faults = ""}.Run()),
              StartsWith("lock-exclusion: a lock is lost"));
}

TEST(Promises, TheFinalCallsTryTheUsedLocks) {
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    const Case one{.model = "lock",
                   .habits = "forgets",
                   .faults = Fault("crash", "", "at: '1400ms' lasts: '100ms'"),
                   .seed = seed};
    EXPECT_THAT(Verdict(one.Run()), StartsWith("lock-exclusion")) << seed;
  }
}

TEST(Promises, ALeaseHasALength) {
  for (const char* model : {"lock", "mutex"}) {
    Case one{.model = model, .habits = "grants_all", .workload = "consistency: 'lease'", .faults = ""};
    EXPECT_THAT(Verdict(one.Run()), testing::AllOf(StartsWith("inconclusive"), HasSubstr("workload.lease")));
    one.workload += "lease: '2s'";
    EXPECT_THAT(Verdict(one.Run()), StartsWith("lock-exclusion: a held lock is granted again"));
    one.habits = "";
    EXPECT_EQ(Verdict(one.Run()), "holds");
  }
  EXPECT_THAT(Trial{.sets = {"workload.lease=2s"}}.Error(), HasSubstr("only locks"));
}

TEST(Promises, OnlyALeaseThatHasEndedMayBeForgotten) {
  Case one{"mutex", "forgets", "consistency: 'lease' lease: '30s'"};
  for (one.seed = 1; one.seed <= 3; ++one.seed) EXPECT_THAT(Verdict(one.Run()), StartsWith("lock-exclusion"));
  one.workload = "consistency: 'lease' lease: '250ms'";  // the server is down for longer
  EXPECT_EQ(Verdict(one.Run()), "holds");
}

TEST(Promises, ADenialNeedsALowBalance) {
  EXPECT_THAT(Verdict(Case{.model = "bank", .habits = "denies", .faults = ""}.Run()),
              testing::ContainsRegex("^bank-total: .* is denied, but account"));
}

TEST(Promises, ALockMayBelongToASession) {
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    EXPECT_EQ(Verdict(Case{.model = "mutex", .habits = "sessions", .faults = "", .seed = seed}.Run()), "holds");
    EXPECT_EQ(Verdict(Case{.model = "lock", .habits = "sessions", .program = "ready {}", .seed = seed}.Run()), "holds");
  }
}

TEST(Promises, OnlyAChangeMakesAServerReady) {
  for (const auto& workload : invariants::workloads::Workloads()) {
    const sim::Report report = Case{std::string(workload.name), "warms_up", "", "ready {}"}.Run();
    EXPECT_EQ(Verdict(report), "holds") << workload.name;
    EXPECT_GT(report.programs->storm_began, 900ms) << workload.name;
  }
}

TEST(Promises, ALateTestForReadinessHarmsNothing) {
  for (const char* model : {"queue", "bank", "mutex"})
    EXPECT_EQ(Verdict(Case{model, "dawdles", "keys: 1 reads: '20%'", "ready {}", ""}.Run()), "holds") << model;
}

class PromiseCommands : public testing::Test, public harness::Workspace {};

TEST_F(PromiseCommands, AShrunkClientStillHoldsOneLockAtATime) {
  Write("a.txtpb", Case{.model = "mutex", .habits = "grants_all", .faults = ""}.Text());
  Exits(1, "fuzz a.txtpb --allow-programs --runs 1 --jobs 1");
  Write("fixed.seed", absl::StrReplaceAll(Read("found/latest/smallest.seed"), {{"grants_all", "sessions"}}));
  EXPECT_THAT(Exits(0, "replay fixed.seed --allow-programs --expect holds"), HasSubstr("FIXED"));
}

TEST_F(PromiseCommands, UntestedRunsFailOnlyIfNoRunIsTested) {
  Case one{.habits = "warms_up"};
  Write("never.txtpb", one.Text());
  one.faults = "faults { kind: 'crash' every: '800ms..1400ms' lasts: '50ms' }";
  Write("sometimes.txtpb", one.Text());
  EXPECT_THAT(Exits(2, "run never.txtpb --allow-programs --seeds 1..2"), HasSubstr("2 untested"));
  EXPECT_THAT(Exits(0, "run sometimes.txtpb --allow-programs --seeds 1..8"), HasSubstr("untested"));
  EXPECT_THAT(Exits(2, "fuzz never.txtpb --allow-programs --runs 2 --corpus never"), HasSubstr("untested    2 runs"));
  EXPECT_THAT(Exits(0, "fuzz sometimes.txtpb --allow-programs --runs 8 --corpus sometimes"), HasSubstr("untested"));
  Exits(2, "sweep never.txtpb --allow-programs --vary workload.keys=1,2 --seeds 1..1");
  Exits(2, "merge never --allow-programs");
  Exits(0, "merge sometimes --allow-programs");
}

TEST_F(PromiseCommands, TheReportCountsThemAndASavedRunRepeats) {
  Write("a.txtpb", Case{}.Text());
  EXPECT_THAT(
      Exits(0, "run a.txtpb --allow-programs --save a.seed"),
      testing::ContainsRegex("durability +[0-9]+ writes acknowledged before the power failure at 0.600 s, [1-9]"));
  EXPECT_THAT(Exits(0, "run a.txtpb --allow-programs --format json"), testing::ContainsRegex(R"("kept":"[1-9])"));
  EXPECT_THAT(Exits(0, "replay a.seed --allow-programs"), HasSubstr("digest equal"));
}

// --- the property over all combinations ---

enum Feature : std::uint8_t { kWorkload, kCrash, kKeys, kReady, kSetUp, kOperation, kStart, kFeatures };
using Values = std::array<std::vector<std::string>, kFeatures>;
using Choice = std::array<std::size_t, kFeatures>;

Values AllValues() {
  Values values{{
      {"register linearizable", "register sequential", "register none"},
      {"kind: 'crash'", "kind: 'crash'" + Param("keeps", "all"), "kind: 'zone_failure'" + Param("keeps", "synced"),
       "kind: 'shutdown'", "kind: 'hang'", "kind: 'crash_at_storage_op'" + Param("restart", "100ms"),
       "kind: 'hazard'" + Param("chance", "100%") + Param("down", "100ms")},
      {"keys: 1", "keys: 4", "keys: 100000"},
      {"", "ready {}", "ready { logged: 'listening' }"},
      {"", "", "setup: 'touch log'", "bootstrap: 'true'"},
      {"", "operations { name: 'work' begin: 'true' }", "operations { name: 'work' stops: true }"},
      {"", "starts_late", "warms_up"},
  }};
  for (const auto& workload : invariants::workloads::Workloads()) {
    for (const std::string_view consistency : workload.consistencies)
      values[kWorkload].push_back(std::string(workload.name) + " " + std::string(consistency));
  }
  return values;
}

// Each workload meets each crash once. Meanwhile every other feature goes through its values from a drawn one on.
std::vector<Choice> ChoicesOf(const Values& values, std::mt19937& dice) {
  std::vector<Choice> choices;
  for (std::size_t workload = 0; workload < values[kWorkload].size(); ++workload) {
    Choice choice{workload};
    for (std::size_t feature = kCrash; feature < kFeatures; ++feature) choice[feature] = dice();
    for (std::size_t crash = 0; crash < values[kCrash].size(); ++crash) {
      for (std::size_t feature = kCrash; feature < kFeatures; ++feature)
        choice[feature] = (choice[feature] + 1) % values[feature].size();
      choices.push_back(choice);
    }
  }
  return choices;
}

void ExpectEveryPair(const Values& values, const std::vector<Choice>& choices) {
  for (std::size_t one = 0; one < kFeatures; ++one) {
    for (std::size_t other = 0; other < one; ++other) {
      std::set<std::pair<std::size_t, std::size_t>> pairs;
      for (const Choice& choice : choices) pairs.emplace(choice[one], choice[other]);
      EXPECT_EQ(pairs.size(), values[one].size() * values[other].size()) << "features " << one << " and " << other;
    }
  }
}

Case CaseOf(const Values& values, const Choice& choice, std::mt19937& dice) {
  const auto value = [&](Feature feature) { return values[feature][choice[feature]]; };
  const std::size_t space = value(kWorkload).find(' ');
  Case one{value(kWorkload).substr(0, space), value(kStart),
           absl::StrCat("consistency: '", value(kWorkload).substr(space + 1), "' ", value(kKeys)),
           absl::StrCat(value(kReady), " ", value(kSetUp), " ", value(kOperation)),
           absl::StrCat("faults { ", value(kCrash), " at: '", 500 + dice() % 700, "ms' lasts: '300ms' }")};
  if (!value(kOperation).empty())
    one.faults +=
        Fault("operation", Param("name", "work"), absl::StrCat("at: '", 300 + dice() % 150, "ms' lasts: '50ms'"));
  one.seed = dice();
  return one;
}

// FAULTLINE_PROPERTY_SEED draws other combinations.
TEST(Promises, AServerThatForgetsNeverPassesAndItsTwinIsNeverBlamed) {
  const char* const seed = std::getenv("FAULTLINE_PROPERTY_SEED");
  std::mt19937 dice(seed == nullptr ? 1 : std::atoi(seed));
  const Values values = AllValues();
  const std::vector<Choice> choices = ChoicesOf(values, dice);
  ExpectEveryPair(values, choices);
  std::size_t held = 0, found = 0;
  for (const Choice& choice : choices) {
    Case one = CaseOf(values, choice, dice);
    SCOPED_TRACE(absl::StrCat(one.Text(), "seed ", one.seed));
    const sim::Report twin = one.Run();
    EXPECT_FALSE(twin.violation) << Verdict(twin);
    held += twin.as_expected ? 1 : 0;
    one.habits += " forgets";
    const sim::Report forgetful = one.Run();
    // A fault that waits for a storage operation may meet none.
    EXPECT_FALSE(forgetful.as_expected && forgetful.programs->nodes.front().starts > 1);
    found += forgetful.violation ? 1 : 0;
  }
  // In the other cases, mostly, the crash comes during a slow start.
  EXPECT_GT(held, choices.size() * 2 / 3);
  EXPECT_GT(found, choices.size() * 2 / 3);
  std::cout << choices.size() << " cases: " << held << " twins hold, " << found << " losses are found\n";
}

}  // namespace
}  // namespace register_store::promises_test
