// Sequential consistency where an order must be searched for.
//
// Of millions of random histories none was refuted by the search alone: saturation is that good. So here is one made
// for it, by the idea with which Gibbons & Korach ("Testing Shared Memories", 1997) prove that the question is
// NP-complete.
//
// Key x has two writes, 1 and 2, and a reader of 1. Either 2 comes before 1, or the reader before 2. So it is for y and
// z. Sessions and markers (a to f: written behind a write, read before what must come after it) ask that the 1 of each
// key comes before the 2 of the others, and the 2 of each before the reader of 1 of the others. Now if 2 comes before 1
// on both x and y, then y=1, x=2, x=1, y=2, y=1 is a cycle; and if the readers come before 2 on both, then the reader
// of x, x=2, the reader of y, y=2, the reader of x is one. So no two keys may choose alike, and there are three of
// them.
#include <cstdint>
#include <string_view>

#include "gtest/gtest.h"
#include "invariants/consistency/check.h"
#include "invariants/consistency/id_table.h"
#include "tests/consistency/brute_force.h"
#include "tests/consistency/long_history.h"
#include "tests/consistency/notation.h"
#include "tests/consistency/random_history.h"

namespace consistency::sequential_test {
namespace {

Verdict Judge(std::string_view notation) {
  return Check(FromNotation(notation), *FindModel("register"), Consistency::kSequential).verdict;
}

TEST(SequentialSearch, OfThreeNoTwoMayChooseAlike) {
  EXPECT_EQ(
      Judge("p0: w(x,1) w(a,1) | p1: w(y,1) w(b,1) | p2: w(z,1) w(c,1) |"
            "p3: r(b)=1 r(c)=1 w(x,2) w(d,1) | p4: r(a)=1 r(c)=1 w(y,2) w(e,1) | p5: r(a)=1 r(b)=1 w(z,2) w(f,1) |"
            "p6: r(e)=1 r(f)=1 r(x)=1 | p7: r(d)=1 r(f)=1 r(y)=1 | p8: r(d)=1 r(e)=1 r(z)=1"),
      Verdict::kViolated);
}

// It comes after its session's reads all the same.
TEST(SequentialSearch, NorIfOneWriteCrashed) {
  EXPECT_EQ(Judge("p0: w(x,1) w(a,1) | p1: w(y,1) w(b,1) | p2: w(z,1) w(c,1) |"
                  "p3: r(b)=1 r(c)=1 w(x,2)? | p4: r(a)=1 r(c)=1 w(y,2) w(e,1) | p5: r(a)=1 r(b)=1 w(z,2) w(f,1) |"
                  "p6: r(e)=1 r(f)=1 r(x)=1 | p7: r(x)=2 r(f)=1 r(y)=1 | p8: r(x)=2 r(e)=1 r(z)=1"),
            Verdict::kViolated);
}

// Without the reader of z there are two, and the search has to go back for it.
TEST(SequentialSearch, OfTwoTheyMayDiffer) {
  EXPECT_EQ(
      Judge("p0: w(x,1) w(a,1) | p1: w(y,1) w(b,1) | p2: w(z,1) w(c,1) |"
            "p3: r(b)=1 r(c)=1 w(x,2) w(d,1) | p4: r(a)=1 r(c)=1 w(y,2) w(e,1) | p5: r(a)=1 r(b)=1 w(z,2) w(f,1) |"
            "p6: r(e)=1 r(f)=1 r(x)=1 | p7: r(d)=1 r(f)=1 r(y)=1 | p8: r(d)=1 r(e)=1"),
      Verdict::kHolds);
}

// --- versions that replicas told --------------------------------------------------------------

// They are believed only as far as they explain the history: whatever they say, the verdict is the oracle's.
TEST(SequentialVersions, MakeNoWrongHistoryRight) {
  constexpr std::uint64_t kHistories = 5000;
  int violated = 0;
  for (std::uint64_t seed = 1; seed <= kHistories; ++seed) {
    History history = RandomHistory(ModelKind::kRegister, seed, {.most_operations = 7, .unique_values = true});
    std::uint64_t version = 0, step = seed;
    for (Operation& operation : history.operations) {
      step = Mix(step, seed);
      version += step % 3 == 0;
      if (operation.outcome == Outcome::kOk) operation.version = step % 5 == 0 ? step % 4 : version + 1;
    }
    const Verdict right =
        BruteForce(history, ModelKind::kRegister, Consistency::kSequential) ? Verdict::kHolds : Verdict::kViolated;
    const Verdict said = Check(history, *FindModel("register"), Consistency::kSequential).verdict;
    ASSERT_EQ(said, right) << "seed " << seed << "\n" << ToNotation(history);
    violated += right == Verdict::kViolated;
  }
  EXPECT_GT(violated, 500);
}

// Some writers gave up waiting, and others read what they wrote: the versions of these reads say when it was written.
TEST(SequentialVersions, LeadStraightToTheOrderOfALog) {
  LongShape shape;
  shape.clients = 12;
  shape.keys = 16;
  shape.operations = 4'000;
  History history = FollowerHistory(shape, 40, true, 1);
  for (std::size_t i = 0; i < history.operations.size(); i += 7) {
    Operation& write = history.operations[i];
    if (write.function != Function::kWrite) continue;
    write.outcome = Outcome::kUnknown;
    write.returned = kNever;
    write.version = 0;
  }
  Options options;
  options.max_steps = 100 * history.operations.size();  // as in a run
  EXPECT_EQ(Check(history, *FindModel("register"), Consistency::kSequential, options).verdict, Verdict::kHolds);
  for (Operation& operation : history.operations) operation.version = 0;
  EXPECT_EQ(Check(history, *FindModel("register"), Consistency::kSequential, options).verdict, Verdict::kInconclusive);
}

}  // namespace
}  // namespace consistency::sequential_test
