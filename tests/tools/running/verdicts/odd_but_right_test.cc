// Correct behaviours that look wrong must not be reported as violations. tests/mutants/not_bugs.tsv lists them.
// Most are tested by conversations; these need whole runs.
#include <set>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"
#include "tools/inputs/histories/history_file.h"

namespace odd_but_right_test {
namespace {

using testing::HasSubstr;
using testing::Not;

harness::Result Play(const std::string& scenario, const std::string& more = "") {
  return harness::Faultline("run " FAULTLINE_SOURCE_DIR "/tests/testdata/verdicts/" + scenario + ".txtpb --verbose " +
                            more);
}

// SWIM, §4.2: the suspected member learns of the suspicion and refutes it.
TEST(OddButRight, AFalseSuspicionIsRefuted) {
  const harness::Result run = Play("refuted_suspicion");
  EXPECT_EQ(run.code, 0) << run.out;
  EXPECT_THAT(run.out, Not(HasSubstr(" 0 MemberAccused")));
  EXPECT_THAT(run.out, HasSubstr(" 0 MemberDeclaredDead"));
}

// Raft, §8: a client that timed out on a write does not know its outcome. The write may still take effect, once.
TEST(OddButRight, ATimedOutWriteIsReadLater) {
  const harness::TemporaryFolder folder;
  const std::string file = folder.Path("history.jsonl");
  const harness::Result run = Play("late_effect", "--history " + file);
  EXPECT_EQ(run.code, 0) << run.out;
  const absl::StatusOr<consistency::History> history = tools::ReadHistory(file);
  ASSERT_TRUE(history.ok()) << history.status();
  std::set<consistency::ValueId> given_up;
  int read_later = 0;
  for (const consistency::Operation& o : history->operations) {
    const bool is_unknown = o.outcome == consistency::Outcome::kUnknown;
    if (o.function == consistency::Function::kWrite && is_unknown) given_up.insert(o.argument);
    if (o.function == consistency::Function::kRead && !is_unknown)
      read_later += static_cast<int>(given_up.count(o.result));
  }
  EXPECT_GT(read_later, 0);
}

// Garcia-Molina & Salem, "Sagas", §1: others may see a step that is compensated later.
TEST(OddButRight, AStepOfASagaIsSeenBeforeItIsCompensated) {
  const harness::Result check = harness::Faultline("check --consistency all " FAULTLINE_SOURCE_DIR
                                                   "/tests/testdata/histories/compensated_saga.jsonl");
  EXPECT_EQ(check.code, 0) << check.out;
}

}  // namespace
}  // namespace odd_but_right_test
