// Misbehaviour of guarded foreign code, including misuse of its heap, that must not terminate the simulator.
#include "protocols/foreign/guard.h"

#include <bit>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "protocols/foreign/heap.h"

// Named like the functions of a C library.
// NOLINTBEGIN(readability-identifier-naming)
extern "C" [[gnu::noinline]] int guard_test_read(const volatile int* at) { return *at + 1; }
extern "C" [[gnu::noinline]] int guard_test_recurse(const volatile int* depth) {  // NOLINT(misc-no-recursion)
  const volatile int deeper = *depth + 1;
  return deeper == 0 ? 0 : guard_test_recurse(&deeper) + deeper;
}
// NOLINTEND(readability-identifier-naming)

namespace foreign::guard_test {
namespace {

using testing::HasSubstr;
using testing::Optional;
using testing::StartsWith;

void ReadWild() { guard_test_read(std::bit_cast<const int*>(std::uintptr_t{64})); }

TEST(Guard, ACallThatReturnsHasNotCrashed) {
  EXPECT_EQ(Guard([] {}), std::nullopt);
}

TEST(Guard, ReportsEverySegmentationFaultWithItsFunction) {
  for (int i = 0; i < 3; ++i) EXPECT_THAT(Guard(ReadWild), Optional(std::string("gets SIGSEGV in guard_test_read")));
}

TEST(Guard, CatchesAStackOverflowOnAnotherThread) {
  std::optional<std::string> crash;
  std::thread([&crash] {
    const int depth = 0;
    crash = Guard([&depth] { guard_test_recurse(&depth); });
  }).join();
  EXPECT_THAT(crash, Optional(StartsWith("gets SIGSEGV in guard_test_recurse")));
}

TEST(Guard, AnAbortAnExceptionAndAFailureEndTheCall) {
  EXPECT_THAT(Guard([] { std::abort(); }), Optional(StartsWith("gets SIGABRT")));
  EXPECT_THAT(Guard([] { throw std::runtime_error("no"); }), Optional(std::string("throws \"no\"")));
  EXPECT_THAT(Guard([] { Fail("gives up"); }), Optional(StartsWith("gives up")));
}

TEST(GuardDeathTest, ACrashOutsideAGuardNamesTheRunAndTheFunction) {
  EXPECT_EXIT((ReportCrashes(), ReadWild()), testing::ExitedWithCode(70),
              "internal error: SIGSEGV\n  in the run of seed [0-9]+, after event .*guard_test_read");
}

TEST(GuardDeathTest, ExitOrEndlessLoopEndsTheProgramWithAMessage) {
  EXPECT_EXIT(Guard([] { std::exit(0); }), testing::ExitedWithCode(70), "a foreign library calls exit");
  const auto spin = [] {
    for (const int zero = 0; guard_test_read(&zero) == 1;) continue;
  };
  // On a new thread: a child process does not inherit timers.
  EXPECT_EXIT(std::thread([&spin] { Guard(spin); }).join(), testing::ExitedWithCode(70), "does not return");
}

std::optional<std::string> WithHeap(void (*call)()) {
  Heap heap;
  const Heap::Use use(heap);
  return Guard(call);
}

TEST(ForeignHeap, BlocksAreAlignedAndKeepTheirBytesWhenTheyGrow) {
  Heap heap;
  const Heap::Use use(heap);
  void* block = Copy("abc");
  for (std::size_t size = 3; size < 1'000'000; size = size * 2 + 1) {
    block = Realloc(block, size);
    EXPECT_EQ(reinterpret_cast<std::uintptr_t>(block) % 16, 0U);
    EXPECT_EQ(std::memcmp(block, "abc", 3), 0);
  }
  EXPECT_EQ(*New<std::uint64_t>(), 0U);
  EXPECT_EQ(Calloc(SIZE_MAX, 2), nullptr);
}

TEST(ForeignHeap, NewAndFreedMemoryReadsTheSameInEveryRun) {
  Heap heap;
  const Heap::Use use(heap);
  for (int i = 0; i < 100; ++i) {
    auto* word = static_cast<std::uint32_t*>(Malloc(4));
    EXPECT_EQ(*word, 0xa5a5a5a5U);
    *word = 7;
    Free(word);
    EXPECT_EQ(*word, 0xddddddddU);
  }
}

TEST(ForeignHeap, MisuseEndsTheCall) {
  const auto free_twice = [] {
    void* block = Malloc(8);
    Free(block);
    Free(block);
  };
  EXPECT_THAT(WithHeap(free_twice), Optional(HasSubstr("frees a block twice")));
  EXPECT_THAT(WithHeap([] { Free(std::memset(Malloc(8), 0, 9)); }), Optional(HasSubstr("written past a block")));
  EXPECT_THAT(WithHeap([] { Free(New<char>(64) + 32); }), Optional(HasSubstr("did not allocate")));
  EXPECT_THAT(WithHeap([] { Free(std::bit_cast<void*>(std::uintptr_t{1})); }), Optional(HasSubstr("did not allocate")));
  const auto write_after_free = [] {
    char* block = New<char>(8);
    Free(block);
    *block = 1;
    for (int i = 0; i < 100; ++i) Free(Malloc(8));
  };
  EXPECT_THAT(WithHeap(write_after_free), Optional(HasSubstr("written to a freed block")));
}

}  // namespace
}  // namespace foreign::guard_test
