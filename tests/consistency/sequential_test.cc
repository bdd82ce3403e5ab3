// Sequential consistency where an order must be searched for.
//
// Among millions of random histories, saturation refuted every inconsistent one without the search. So this file
// constructs a history that needs the search. It uses the idea by which Gibbons & Korach ("Testing Shared Memories",
// 1997) prove the problem NP-complete.
//
// Key x has two writes, 1 and 2, and a reader of 1. Either 2 comes before 1, or the reader comes before 2. Keys y and z
// have the same choice. The marker keys a to f add constraints: a marker is written after a write, and read before the
// operations that must follow that write. They put each key's 1 before the other keys' 2, and each key's 2 before the
// other keys' readers of 1.
//
// If 2 comes before 1 on both x and y, then y=1, x=2, x=1, y=2, y=1 is a cycle. If the readers come before 2 on both,
// the cycle is: reader of x, x=2, reader of y, y=2, reader of x. So no two keys may make the same choice, but there are
// three keys and two choices.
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

TEST(SequentialSearch, RejectsThreeKeysWithConflictingWriteOrders) {
  EXPECT_EQ(
      Judge("p0: w(x,1) w(a,1) | p1: w(y,1) w(b,1) | p2: w(z,1) w(c,1) |"
            "p3: r(b)=1 r(c)=1 w(x,2) w(d,1) | p4: r(a)=1 r(c)=1 w(y,2) w(e,1) | p5: r(a)=1 r(b)=1 w(z,2) w(f,1) |"
            "p6: r(e)=1 r(f)=1 r(x)=1 | p7: r(d)=1 r(f)=1 r(y)=1 | p8: r(d)=1 r(e)=1 r(z)=1"),
      Verdict::kViolated);
}

// The crashed write still comes after its session's reads.
TEST(SequentialSearch, RejectsThreeConflictingKeysWithACrashedWrite) {
  EXPECT_EQ(Judge("p0: w(x,1) w(a,1) | p1: w(y,1) w(b,1) | p2: w(z,1) w(c,1) |"
                  "p3: r(b)=1 r(c)=1 w(x,2)? | p4: r(a)=1 r(c)=1 w(y,2) w(e,1) | p5: r(a)=1 r(b)=1 w(z,2) w(f,1) |"
                  "p6: r(e)=1 r(f)=1 r(x)=1 | p7: r(x)=2 r(f)=1 r(y)=1 | p8: r(x)=2 r(e)=1 r(z)=1"),
            Verdict::kViolated);
}

// Without the reader of z, only two keys must choose. The search has to backtrack to find the order.
TEST(SequentialSearch, BacktracksToFindAnOrderForTwoKeys) {
  EXPECT_EQ(
      Judge("p0: w(x,1) w(a,1) | p1: w(y,1) w(b,1) | p2: w(z,1) w(c,1) |"
            "p3: r(b)=1 r(c)=1 w(x,2) w(d,1) | p4: r(a)=1 r(c)=1 w(y,2) w(e,1) | p5: r(a)=1 r(b)=1 w(z,2) w(f,1) |"
            "p6: r(e)=1 r(f)=1 r(x)=1 | p7: r(d)=1 r(f)=1 r(y)=1 | p8: r(d)=1 r(e)=1"),
      Verdict::kHolds);
}

// --- versions that replicas reported ----------------------------------------------------------

// Versions are only hints: whatever they say, the verdict equals the oracle's.
TEST(SequentialVersions, ArbitraryVersionsDoNotChangeTheVerdict) {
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

// Some writes timed out, but their values were read. The versions of these reads say when the writes took effect.
TEST(SequentialVersions, LogPositionsKeepTheSearchWithinItsStepLimit) {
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
