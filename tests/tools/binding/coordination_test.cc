// End-to-end tests of locks, transfers, sagas and barriers.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <initializer_list>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "protocols/core/params.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"

namespace coordination_test {
namespace {

using namespace std::chrono_literals;
using harness::Faultline;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

// The string value of the first JSON field with this name.
std::string Field(const std::string& json, const std::string& name) {
  const std::string key = "\"" + name + "\":\"";
  const std::size_t begin = json.find(key);
  if (begin == std::string::npos) return "";
  return json.substr(begin + key.size(), json.find('"', begin + key.size()) - begin - key.size());
}
std::int64_t Number(const std::string& json, const std::string& name) {
  return std::strtoll(Field(json, name).c_str(), nullptr, 10);
}

// The scenarios' comments have the arithmetic.
TEST(Coordination, ALeaseWithoutFencingBreaksAtThePredictedPause) {
  const std::string margin = " --margin 'faults[0].lasts=1s..3s' --format json";
  const core::Duration theory = 2s - 20ms + 5ms;
  const core::Duration found =
      core::ParseDuration(Field(Faultline("run paused_holder:no_fence" + margin).out, "breaks_at")).value();
  EXPECT_LE(std::chrono::abs(found - theory), theory / 100);
  EXPECT_THAT(Faultline("run paused_holder" + margin).out,
              testing::AllOf(HasSubstr("\"holds\""), Not(HasSubstr("breaks"))));
}

TEST(Coordination, ALeaseWithoutFencingBreaksAtThePredictedDrift) {
  const std::string margin =
      " --margin 'faults[0].params.by=0%..10%' --set workload.clients=6 --seeds 1..2 --format json";
  constexpr std::int64_t kBillion = 1'000'000'000, kTheory = kBillion - kBillion * 975 / 1025;
  const std::int64_t found =
      core::ParsePartsPerBillion(Field(Faultline("run drifting_holder:no_fence" + margin).out, "breaks_at")).value();
  EXPECT_LE(std::abs(found - kTheory), kTheory / 100);
  EXPECT_THAT(Faultline("run drifting_holder" + margin).out,
              testing::AllOf(HasSubstr("\"holds\""), Not(HasSubstr("breaks"))));
}

TEST(Coordination, TheFenceRefusesTheLateWrite) {
  for (const std::string scenario : {"paused_holder", "drifting_holder"})
    EXPECT_GT(Number(Faultline("run " + scenario + " --format json").out, "AccessRefused"), 0) << scenario;
}

TEST(Coordination, CollectorsRefuseADeposedLeader) {
  EXPECT_GT(Number(Faultline("run two_leaders --format json").out, "TermRefused"), 0);
}

TEST(Coordination, NodesThatDisagreeOnRolesDoNotCrashTheProgram) {
  for (const std::string setting : {"replicas=1", "replicas=2", "replicas=6", "consensus=zab"}) {
    const std::string fault =
        " --set faults[0].kind=change_parameter --set faults[0].every=300ms --set faults[0].lasts=100ms --set "
        "faults[0].params.set=";
    EXPECT_LE(Faultline(absl::StrCat("run missing_party --seeds 1..5 --set run.max_events=100000 --set faults=", fault,
                                     setting))
                  .code,
              2)
        << setting;
  }
}

TEST(Coordination, FuzzBreaksTheUnsafeLocksAndExplainShowsTheFault) {
  for (const std::string protocol : {"lease_lock", "redlock"}) {
    const harness::TemporaryFolder corpus;
    // The first cause may be the lost update that follows from two holders.
    const harness::Result found =
        Faultline("fuzz --runs 100 --max-violations 2 --protocol " + protocol + " --corpus " + corpus.Path("c"));
    EXPECT_EQ(found.code, 1);
    EXPECT_THAT(found.out, ContainsRegex("VIOLATED  mutual-exclusion[^\n]*\n[^\n]*\n  shrunk  [0-9]+ -> [1-3] fault"));
    const std::string files = corpus.Path("c") + "/violations/mutual-exclusion-*/smallest.seed";
    EXPECT_THAT(Faultline("explain --no-odds $(ls " + files + " | head -n 1)").out,
                ContainsRegex("fault begins: [a-z_]+.*served the holder"));
  }
}

TEST(Coordination, FuzzSkipsTheUnsafeLocksByDefault) {
  const harness::TemporaryFolder corpus;
  const harness::Result result = Faultline("fuzz --seeds 13..13 --verbose --corpus " + corpus.Path("c"));
  EXPECT_EQ(result.code, 0);
  EXPECT_THAT(result.out,
              testing::AllOf(HasSubstr("fenced_lock"), Not(HasSubstr("redlock")), Not(HasSubstr("lease_lock"))));
}

TEST(Coordination, ABlockedTransactionIsReportedWithItsDuration) {
  const core::Duration local{Number(Faultline("run coordinator_crash --format json").out, "longest_blocked_ns")};
  EXPECT_GT(local, 5s) << "blocked for as long as the coordinator is down";
  EXPECT_LT(local, 5300ms);
  const core::Duration replicated{
      Number(Faultline("run coordinator_crash:replicated --format json").out, "longest_blocked_ns")};
  EXPECT_LT(replicated, 1500ms) << "blocked for one election only";
  EXPECT_THAT(Faultline("run coordinator_crash").out,
              ContainsRegex("blocked +1 transaction with 2 locks, longest by coordinator n2 for 5\\."));
  EXPECT_THAT(Faultline("run coordinator_crash --set faults=").out, ContainsRegex("blocked +no transaction"));
}

TEST(Coordination, CompareShowsALocalDecisionBesideTheReplicatedOnes) {
  const harness::Result result = Faultline("compare transfers --set run.duration=8s --verbose");
  EXPECT_EQ(result.code, 0) << result.out;
  EXPECT_THAT(result.out, ContainsRegex("two_phase_commit:decision=( +(raft|local|multi_paxos|zab)){4}\n"));
  for (const char* word : {"raft", "local", "multi_paxos", "zab", "atomicity", "locks held", "messages per commit"})
    EXPECT_THAT(result.out, HasSubstr(word));
  const std::string json = Faultline("compare transfers --seeds 1..3 --format json").out;
  EXPECT_GT(Number(json.substr(json.find("decision=local")), "longest_blocked_ns"),
            3 * Number(json, "longest_blocked_ns"));
}

TEST(Coordination, TheHistoryOfARunIsCheckedAgainstItsModel) {
  const harness::TemporaryFolder folder;
  const std::string file = folder.Path("history.jsonl");
  for (const auto& [scenario, model] :
       std::initializer_list<std::pair<std::string, std::string>>{{"paused_holder", "resource"},
                                                                  {"coordinator_crash", "bank"},
                                                                  {"lost_payment", "saga"},
                                                                  {"missing_party", "barrier"},
                                                                  {"two_leaders", "barrier"}}) {
    EXPECT_THAT(Faultline(absl::StrCat("run ", scenario, " --history ", file)).out, HasSubstr("--model " + model));
    EXPECT_EQ(Faultline(absl::StrCat("check ", file, " --model ", model)).code, 0) << scenario;
    EXPECT_EQ(Faultline(absl::StrCat("check ", file, " --model ", model, " --consistency all")).code, 0) << scenario;
  }
  Faultline("run paused_holder:no_fence --history " + file);
  const harness::Result broken = Faultline("check " + file + " --model resource");
  EXPECT_EQ(broken.code, 1);
  EXPECT_THAT(broken.out, HasSubstr("came between two accesses"));
  EXPECT_THAT(Faultline("check " + file).out, HasSubstr("judge by resource"));
  EXPECT_EQ(Faultline("check " + file + " --model resource --consistency linearizable").code, 3);
  EXPECT_EQ(Faultline("check " + file + " --consistency atomicity").code, 3);
}

TEST(Coordination, ATooShortClientTimeoutIsReportedButIsNotAViolation) {
  const harness::Result result = Faultline("run missing_party --set faults= --set workload.timeout=10ms");
  EXPECT_THAT(result.out, HasSubstr("clients time out after 10ms"));
  EXPECT_NE(result.code, 1);
}

}  // namespace
}  // namespace coordination_test
