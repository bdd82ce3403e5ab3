// CHECK: a failed internal assertion stops the program and prints its location.
#include "protocols/core/check.h"

#include <thread>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "protocols/core/failed_check.h"

namespace core::check_test {
namespace {

TEST(Check, EvaluatesItsConditionOnce) {
  int evaluated = 0;
  CHECK(++evaluated == 1);
  EXPECT_EQ(evaluated, 1) << "the condition is evaluated once, in release builds too";
}

TEST(CheckDeathTest, NamesTheConditionTheSeedAndTheEvent) {
  ThisThreadsCheckContext() = {42, 7};
  EXPECT_EXIT(CHECK(1 + 1 == 3), testing::ExitedWithCode(70),
              "CHECK\\(1 \\+ 1 == 3\\) failed at .*check_test.cc:[0-9]+\n.*seed 42, after event 7");
  ThisThreadsCheckContext() = {};
}

TEST(CheckDeathTest, ThrowsOnlyWhileItsThreadHasACatcher) {
  const auto fail = [] { CHECK(1 + 1 == 3); };
  {
    const CatchChecks catcher;
    { const CatchChecks another; }
    try {
      fail();
      FAIL() << "the failed CHECK returned";
    } catch (const FailedCheck& failed) {
      EXPECT_THAT(failed.what(), testing::MatchesRegex("CHECK\\(1 \\+ 1 == 3\\) failed at .*check_test.cc:[0-9]+"));
    }
    EXPECT_EXIT(std::thread(fail).join(), testing::ExitedWithCode(70), "");
  }
  EXPECT_EXIT(fail(), testing::ExitedWithCode(70), "");
}

TEST(Check, EachThreadHasItsOwnContext) {
  ThisThreadsCheckContext() = {42, 7};
  std::uint64_t seed = 1;
  std::thread([&] { seed = ThisThreadsCheckContext().seed; }).join();
  EXPECT_EQ(seed, 0u);
  ThisThreadsCheckContext() = {};
}

}  // namespace
}  // namespace core::check_test
