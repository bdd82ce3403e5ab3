// Under any thread schedule, each work item runs once, and all items finish before the caller continues.
#include "tools/support/workers.h"

#include <unistd.h>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <thread>
#include <vector>

#include "gtest/gtest.h"

namespace tools::workers_test {
namespace {

TEST(Workers, RunEachItemOnceAndFinishAllBeforeReturning) {
  for (const std::uint32_t jobs : {1u, 2u, 5u}) {
    Workers workers(jobs);
    for (std::size_t count = 0; count < 200; ++count) {
      std::vector<int> done(count);  // indexed by item: no two threads share an element
      workers.Do(count, [&](std::size_t place) { ++done[place]; });
      EXPECT_EQ(done, std::vector<int>(count, 1)) << jobs << " jobs";
    }
  }
}

// Two items that wait for each other finish only if they run concurrently.
TEST(Workers, RunItemsConcurrently) {
  Workers workers(2);
  std::atomic<int> here = 0;
  workers.Do(2, [&](std::size_t) {
    ++here;
    while (here < 2) std::this_thread::yield();
  });
  EXPECT_EQ(here, 2);
}

TEST(Workers, StartReturnsAtOnceAndTheDestructorWaits) {
  std::atomic<bool> returned = false;
  std::atomic<int> begun = 0, done = 0;
  const std::function<void(std::size_t)> work = [&](std::size_t) {
    ++begun;
    while (!returned) std::this_thread::yield();
    ++done;
  };
  {
    Workers workers(2);
    workers.Start(1, work);
    while (begun == 0) std::this_thread::yield();
    returned = true;
  }
  EXPECT_EQ(done, 1);
}

// A worker that missed the shutdown would block the destructor.
TEST(Workers, ShutDownWithoutHavingRunAnything) {
  EXPECT_EXIT(
      {
        alarm(60);
        { const Workers workers(4); }
        _exit(0);
      },
      testing::ExitedWithCode(0), "");
}

}  // namespace
}  // namespace tools::workers_test
