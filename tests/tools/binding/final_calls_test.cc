// The final reads of a workload.
#include "tools/binding/workloads/final_calls.h"

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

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

// Makes the final calls of three servers, 100 ms apart. `serves` gets the server and the number of reads so far.
struct Finale {
  std::string missed;
  core::Duration took{};
};
Finale FinaleOf(const std::function<bool(std::uint32_t, int)>& serves, bool is_silent = false) {
  using std::chrono::seconds;
  const auto generator = invariants::workloads::FindWorkload("counter")->generate({});
  const std::vector<std::uint64_t> kept;
  FinalCalls calls(
      *generator, kept,
      {.for_all = seconds(60), .to_serve = seconds(10), .takes_refusals_at_once = true, .asks_again = true});
  for (std::uint32_t node = 0; node < 3; ++node) calls.AddServer(node);
  core::TrueTime now;
  int reads = 0;
  while (const std::optional<FinalCalls::Task> task = calls.Next(now)) {
    now += std::chrono::milliseconds(100);
    calls.Note(task->call);
    const bool is_served = !task->server || serves(*task->server, reads++);
    using Outcome = core::ClientResult::Outcome;
    calls.End({.outcome = is_served ? Outcome::kOk : Outcome::kRefused, .values = {1}}, is_served || !is_silent,
              /*is_stale=*/false, now);
  }
  return {calls.Missed(), now.time_since_epoch()};
}

TEST(FinalCalls, ServersMayRefuseWhileOneLeaderServes) {
  const auto only_n1 = [](std::uint32_t node, int /*reads*/) { return node == 1; };
  EXPECT_EQ(FinaleOf(only_n1).missed, "");
  EXPECT_LT(FinaleOf(only_n1).took, std::chrono::seconds(2));
  EXPECT_EQ(FinaleOf([](std::uint32_t node, int reads) { return node == (reads == 0 ? 0U : 1U); }).missed, "")
      << "n0 has lost its office";

  EXPECT_NE(FinaleOf(only_n1, /*is_silent=*/true).missed, "");
  EXPECT_NE(FinaleOf([](std::uint32_t node, int /*reads*/) { return node < 2; }).missed, "")
      << "two serve, so all must";
  EXPECT_NE(FinaleOf([](std::uint32_t /*node*/, int /*reads*/) { return false; }).missed, "");
}

}  // namespace
}  // namespace tools::final_calls_test
