// Pool: once it is warm, the short lists in messages allocate no memory from the system.
#include "protocols/core/pool.h"

#include <algorithm>
#include <atomic>
#include <bit>
#include <cstdint>
#include <cstdlib>
#include <new>
#include <thread>
#include <utility>
#include <vector>

#include "gtest/gtest.h"

namespace {
std::atomic<std::uint64_t> allocations{0};
}

// Counts the allocations of the whole test program, except under sanitizers, which have their own operators. If these
// are inlined, GCC 12 reports a mismatch.
#if !defined(__SANITIZE_ADDRESS__)
[[gnu::noinline]] void* operator new(std::size_t bytes) {
  allocations.fetch_add(1, std::memory_order_relaxed);
  void* memory = std::malloc(bytes);
  if (memory == nullptr) throw std::bad_alloc();
  return memory;
}
[[gnu::noinline]] void operator delete(void* memory) noexcept { std::free(memory); }
[[gnu::noinline]] void operator delete(void* memory, std::size_t) noexcept { std::free(memory); }
#endif

namespace core::pool_test {
namespace {

TEST(Pool, BlocksComeInPowersOfTwo) {
  EXPECT_EQ(internal::BlockClass(1), 0u);
  EXPECT_EQ(internal::BlockClass(32), 0u);
  EXPECT_EQ(internal::BlockClass(33), 1u);
  EXPECT_EQ(internal::BlockClass(64), 1u);
  EXPECT_EQ(internal::BlockClass(65), 2u);
  EXPECT_EQ(internal::BlockClass(1024 * 1024), internal::kBlockClasses - 1);
  EXPECT_EQ(internal::BlockClass(1024 * 1024 + 1), internal::kBlockClasses) << "too large to pool";
  for (std::size_t bytes = 1; bytes <= 1024 * 1024; ++bytes) {
    ASSERT_GE(internal::kSmallestBlock << internal::BlockClass(bytes), bytes);
  }
}

#if !defined(__SANITIZE_ADDRESS__)

TEST(Pool, ReusesAFreedBlock) {
  void* first = internal::TakeBlock(100);
  internal::GiveBlock(first, 100);
  void* second = internal::TakeBlock(128);
  EXPECT_EQ(first, second);
  void* third = internal::TakeBlock(128);
  EXPECT_NE(second, third);
  internal::GiveBlock(second, 128);
  internal::GiveBlock(third, 128);
}

TEST(Pool, ABlockSpansNoMoreCacheLinesThanItNeeds) {
  std::vector<List<char>> kept;
  for (std::size_t i = 0; i < 1000; ++i) {
    const std::size_t bytes = internal::kSmallestBlock << i % 5;
    const auto address = std::bit_cast<std::uintptr_t>(kept.emplace_back(bytes).data());
    ASSERT_EQ(address % std::min(bytes, kCacheLine), 0U) << bytes << " bytes";
  }
}

// The stack of free blocks grows several times.
TEST(Pool, ReturnsEachOfManyFreedBlocksOnce) {
  constexpr std::size_t kBytes = 200;
  std::vector<void*> freed(5000);
  for (void*& block : freed) block = internal::TakeBlock(kBytes);
  for (void* block : freed) internal::GiveBlock(block, kBytes);
  std::vector<void*> taken(freed.size());
  for (void*& block : taken) block = internal::TakeBlock(kBytes);
  std::reverse(taken.begin(), taken.end());
  EXPECT_EQ(taken, freed);
  for (void* block : taken) internal::GiveBlock(block, kBytes);
}

TEST(Pool, KeepsTheBlocksOfAThreadThatOnlyFreed) {
  constexpr std::size_t kBytes = 3000;
  void* const block = internal::TakeBlock(kBytes);
  std::thread([block] { internal::GiveBlock(block, kBytes); }).join();
  std::thread([block] {
    void* const taken = internal::TakeBlock(kBytes);
    EXPECT_EQ(taken, block);
    internal::GiveBlock(taken, kBytes);
  }).join();
}

// The holder is constructed before the thread first uses the pool, so it is destroyed after the pool's own state.
TEST(Pool, MayBeUsedWhileAThreadEnds) {
  struct Holder {
    Holder() = default;
    Holder(const Holder&) = delete;
    Holder& operator=(const Holder&) = delete;
    ~Holder() { *copy = list; }
    List<int> list;
    List<int>* copy = nullptr;
  };
  List<int> copy;
  std::thread([&copy] {
    thread_local Holder holder;
    holder.copy = &copy;
    holder.list.assign(3000, 7);
  }).join();
  std::thread([] { const std::vector<List<int>> others(100, List<int>(3000, 8)); }).join();
  EXPECT_EQ(copy, List<int>(3000, 7));
}

// Lists of many sizes are created, copied and destroyed, as in a run.
void Traffic() {
  std::vector<List<std::uint64_t>> flying;
  flying.reserve(32);
  for (std::uint64_t round = 0; round < 1000; ++round) {
    flying.emplace_back(round % 60 + 1, round);
    flying.push_back(flying.back());
    if (flying.size() >= 30) flying.clear();
  }
}

TEST(Pool, AWarmPoolAllocatesNothing) {
  Traffic();
  const std::uint64_t before = allocations;
  Traffic();
  EXPECT_LE(allocations - before, 1u) << "only the vector that holds the lists allocates";
}

// The data that a run keeps grows over time, in small pieces.
TEST(Pool, SmallBlocksAreAllocatedFromSlabs) {
  constexpr std::size_t kPieces = 100'000;
  std::vector<List<std::uint64_t>> kept;
  kept.reserve(kPieces + 1);
  kept.emplace_back(1);  // the first slab
  const std::uint64_t before = allocations;
  for (std::size_t i = 0; i < kPieces; ++i) kept.emplace_back(i % 20 + 1, i);
  EXPECT_LE(allocations - before, 1u) << "two slabs hold all lists";
  for (std::size_t i = 0; i < kPieces; ++i) ASSERT_EQ(kept[i + 1].back(), i) << "no two lists share memory";
}

TEST(Pool, ANewThreadReusesTheBlocksOfAFinishedThread) {
  std::uint64_t asked[2];
  for (std::uint64_t& count : asked) {
    std::thread([&count] {
      const std::uint64_t before = allocations;
      for (std::size_t size = 1; size < 100'000; size *= 2) List<std::uint64_t> list(size);
      count = allocations - before;
    }).join();
  }
  EXPECT_EQ(asked[1], 0u);
}

TEST(Pool, LargeBlocksBypassThePool) {
  const std::uint64_t before = allocations;
  for (int i = 0; i < 3; ++i) List<char> large(2'000'000);
  EXPECT_EQ(allocations - before, 3u);
}

#endif

TEST(Pool, AListMayBeDestroyedOnAnotherThread) {
  List<int> list(50, 7);
  std::thread([moved = std::move(list)]() mutable {
    List<int> copy = moved;
    moved.clear();
    EXPECT_EQ(copy.back(), 7);
  }).join();
}

}  // namespace
}  // namespace core::pool_test
