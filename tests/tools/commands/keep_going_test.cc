// `run --keep-going`: the most frequent violation does not hide the others.
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"

namespace keep_going_test {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

// Without fsync, seed 1 first violates vote-once, and then other invariants.
harness::Result Play(const std::string& more) {
  return harness::Faultline("run volatile_votes --seed 1 --set expect.violates= " + more);
}
constexpr const char* kGap =
    " --set 'expect.known_gaps[0].monitor=vote-once' --set 'expect.known_gaps[0].reason=no fsync'";

TEST(KeepGoing, ReportsEveryViolatedInvariantAndTheFirstSetsTheVerdict) {
  EXPECT_THAT(Play("").out, Not(ContainsRegex("epoch-monotone +violated")));
  const harness::Result all = Play("--keep-going");
  EXPECT_EQ(all.code, 1) << all.out;
  EXPECT_THAT(all.out, ContainsRegex("epoch-monotone +violated"));
  EXPECT_THAT(all.out, HasSubstr("VIOLATED  vote-once"));
}

TEST(KeepGoing, AKnownGapHidesNoLaterViolation) {
  EXPECT_EQ(Play(kGap).code, 0);
  const harness::TemporaryFolder folder;
  const std::string file = folder.Path("later.seed");
  const harness::Result later = Play("--keep-going --save " + file + kGap);
  EXPECT_EQ(later.code, 1) << later.out;
  EXPECT_THAT(later.out, Not(HasSubstr("VIOLATED  vote-once")));
  EXPECT_THAT(harness::Faultline("replay " + file).out, HasSubstr("REPRODUCED"));
}

}  // namespace
}  // namespace keep_going_test
