// One crash of a handler must not change how the next one is caught.
#include "protocols/core/guard.h"

#include <gtest/gtest.h>

#include <optional>
#include <stdexcept>
#include <thread>

#include "absl/cleanup/cleanup.h"
#include "absl/functional/function_ref.h"
#include "protocols/core/handler.h"
#include "protocols/core/os.h"

namespace core::crashes::guard_test {
namespace {

Crash CrashOfHandler(absl::FunctionRef<void()> handler) {
  const auto call = [handler] {
    Enter(0, kStart);
    handler();
    Leave();
  };
  return Guard(Guarded::kHandlers, call).value_or(Crash{.what = "returns", .handler = {}, .functions = {}});
}

// Calls the hook of `operator new` at each level, as a recursion that allocates does.
[[gnu::noinline]] int Descend(const volatile int* depth) {  // NOLINT(misc-no-recursion)
  BeforeAllocation();
  const volatile int deeper = *depth + 1;
  return deeper == 0 ? 0 : Descend(&deeper) + deeper;
}

void FailWhileUnwinding() {
  const absl::Cleanup fail = [] { Fail("fails in a destructor"); };
  throw std::runtime_error("never caught");
}

// A signal could come within malloc, whose lock the thread would then keep. So an exception must end the recursion.
TEST(CrashGuard, EndsAnOverflowBeforeItAllocatesAlsoAfterACrashDuringUnwinding) {
  const auto overflow = [] {
    const int depth = 0;
    const Crash crash = CrashOfHandler([&depth] { Descend(&depth); });
    EXPECT_EQ(crash.what, "overflows its stack");
    EXPECT_TRUE(crash.is_intact);
  };
  // The exception stays uncaught for good, so it gets a thread of its own.
  std::thread([&overflow] {
    overflow();
    os::BeginIgnoringLeaks();
    EXPECT_EQ(CrashOfHandler(FailWhileUnwinding).what, "fails in a destructor");
    os::EndIgnoringLeaks();
    overflow();
  }).join();
}

}  // namespace
}  // namespace core::crashes::guard_test
