// Behaviours that look wrong and are right must stay green. tests/README.md has the list; most of them are
// conversations, these are whole runs.
#include <set>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"
#include "tools/history_file.h"

namespace odd_but_right_test {
namespace {

using testing::HasSubstr;
using testing::Not;

harness::Result Play(const std::string& scenario, const std::string& more = "") {
  return harness::Faultline("run " FAULTLINE_SOURCE_DIR "/tests/testdata/verdicts/" + scenario + ".txtpb " + more);
}

// SWIM, §4.2: the member hears of it and contradicts.
TEST(OddButRight, AFalseSuspicionIsRefuted) {
  const harness::Result run = Play("refuted_suspicion");
  EXPECT_EQ(run.code, 0) << run.out;
  EXPECT_THAT(run.out, Not(HasSubstr(" 0 MemberAccused")));
  EXPECT_THAT(run.out, HasSubstr(" 0 MemberDeclaredDead"));
}

// Raft, §8: a client that gave up on a write does not know whether it takes effect, and it may, once.
TEST(OddButRight, AWriteThatItsClientGaveUpOnIsReadLater) {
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
