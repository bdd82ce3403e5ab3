// The final reads of a workload.
#include "tools/workloads/final_calls.h"

#include <chrono>

#include "gtest/gtest.h"

namespace tools::final_calls_test {
namespace {

TEST(FinalCalls, AnEmptyPollThatSkipsACompactionMovesOn) {
  const auto generator = invariants::workloads::FindWorkload("stream")->generate({});
  const std::vector<std::uint64_t> kept;
  FinalCalls calls(*generator, kept, {std::chrono::seconds(60), std::chrono::seconds(10), std::chrono::seconds(10)});
  calls.AddServer(0);
  ASSERT_EQ(calls.Next({})->call.function, core::ClientCall::Function::kSend);
  calls.Note({core::ClientCall::Function::kSend});
  calls.End({.values = {7}}, /*is_answer=*/true, /*is_stale=*/false, {});
  ASSERT_EQ(calls.Next({})->call.steps.at(0).value, 0);
  calls.End({.values = {5}}, /*is_answer=*/true, /*is_stale=*/true, {});
  const FinalCalls::Task next = *calls.Next(core::TrueTime{std::chrono::seconds(11)});
  EXPECT_EQ(next.call.steps.at(0).value, 5);
  EXPECT_FALSE(next.is_final) << "the new watch has had no time to catch up";
}

}  // namespace
}  // namespace tools::final_calls_test
