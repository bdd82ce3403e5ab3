// Finding where two runs diverge, as precisely as their records allow.
#include "tools/running/difference.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "tests/harness/golden.h"

namespace tools::difference_test {
namespace {

using namespace std::chrono_literals;
using scenarios::Expected;

// A run of four events.
Expected Story() {
  Expected expected;
  expected.events = 4;
  expected.ladder = {{2, 1s, "a"}, {4, 2s, "b"}};
  expected.trail.marks = {11, 12, 13, 14};
  expected.trail.changes = {"0 0.000000s n1 term=t1", "2 1.000000s n1 term=t2", "2 1.000000s n1 voted_for=n2",
                            "3 1.500000s n2 role=Leader{[..] x=1}"};
  expected.trail.changes_until = 4;
  return expected;
}

TEST(Difference, NamesEventNodeFieldAndBothValues) {
  Expected now = Story();
  now.trail.changes[1] = "2 1.000000s n1 term=t8";
  now.trail.marks = {11, 99, 98, 97};
  EXPECT_GOLDEN("difference/field", {{"another term at event 2", FirstDifference(Story(), now)}});
}

// A difference in state is reported before the later message that reveals it.
TEST(Difference, StateMayDifferBeforeTheDigestDoes) {
  Expected now = Story();
  now.trail.changes[1] = "2 1.000000s n1 term=t8";
  now.trail.marks = {11, 12, 13, 97};
  EXPECT_GOLDEN("difference/state_first",
                {{"another term at event 2, another digest at event 4", FirstDifference(Story(), now)}});
}

TEST(Difference, AValueMayHaveAnEqualsSign) {
  Expected now = Story();
  now.trail.changes[3] = "3 1.500000s n2 role=Leader{[..] x=2}";
  EXPECT_GOLDEN("difference/equals_sign", {{"another role at event 3", FirstDifference(Story(), now)}});
}

TEST(Difference, AFieldChangedInOnlyOneRunShowsItsOldValueForTheOther) {
  Expected now = Story();
  now.trail.changes.erase(now.trail.changes.begin() + 1);
  Expected shorter = Story();
  shorter.trail.changes.pop_back();
  EXPECT_GOLDEN("difference/one_run_only",
                {{"only the recorded run changes the term", FirstDifference(Story(), now)},
                 {"only the new run changes the term", FirstDifference(now, Story())},
                 {"only the recorded run ever sets the role", FirstDifference(Story(), shorter)}});
}

TEST(Difference, AnEventMayDifferBeforeAnyStateDoes) {
  Expected now = Story();
  now.trail.marks = {99, 98, 97, 96};
  now.trail.changes[1] = "2 1.000000s n1 term=t8";
  EXPECT_GOLDEN("difference/event_first",
                {{"another digest at event 1, another term at event 2", FirstDifference(Story(), now)}});
}

// Changes beyond the end of the shorter trail prove nothing.
TEST(Difference, ComparesStateOnlyUpToTheEndOfTheShorterTrail) {
  Expected now = Story();
  now.trail.changes.resize(1);
  now.trail.changes_until = 1;
  now.trail.marks = {11, 12, 13, 97};
  EXPECT_GOLDEN("difference/short_trail",
                {{"states until event 1, another digest at event 4", FirstDifference(Story(), now)}});
}

TEST(Difference, WithoutATrailIsLocatedBetweenTwoCheckpoints) {
  Expected now = Story();
  now.trail = {};
  now.ladder[1].digest = "c";
  Expected shorter = Story();
  shorter.ladder.pop_back();
  shorter.events = 3;
  shorter.trail.marks.pop_back();
  EXPECT_GOLDEN("difference/checkpoints", {{"another digest at the second checkpoint", FirstDifference(Story(), now)},
                                           {"the new run ends after event 3", FirstDifference(Story(), shorter)}});
}

TEST(Difference, ToleratesMalformedTrailLines) {
  for (const char* line : {"", "x", "2", "2 ", "2 =", "=", "2 1s=", "2 1s n1=", "99999999999999999999 1s n1 a=b"}) {
    Expected now = Story();
    now.trail.changes[1] = line;
    EXPECT_NE(FirstDifference(Story(), now), "") << line;
    EXPECT_NE(FirstDifference(now, Story()), "") << line;
  }
}

}  // namespace
}  // namespace tools::difference_test
