#include "protocols/core/pool.h"

#include <sys/mman.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <mutex>
#include <new>
#include <tuple>
#include <utility>
#include <vector>

#include "protocols/core/os.h"

namespace core::internal {

constinit thread_local FreeBlocks free_blocks = {};

namespace {

// The part of a slab that has not been cut into blocks. Until it is, it uses no physical memory.
struct Uncut {
  char* next = nullptr;
  std::size_t bytes = 0;
};

// The memory of finished threads, for reuse by new threads. A block may outlive the thread that allocated it, so no
// slab is ever returned to the system.
struct Depot {
  std::mutex mutex;
  std::vector<std::pair<FreeBlocks, Uncut>> left;
};
Depot& TheDepot() {
  static Depot& depot = *new Depot;  // never destroyed: threads may end after static destructors have run
  return depot;
}

constexpr std::size_t kHugePage = std::size_t{2} << 20;

// A run's blocks are spread over more small pages than the TLB holds. Returns the start of the first huge page.
char* AskForHugePages(char* memory, std::size_t bytes) {
  const std::size_t skipped = -reinterpret_cast<std::uintptr_t>(memory) % kHugePage;
#ifdef MADV_HUGEPAGE
  // Only a hint: after a failure the memory has small pages.
  if (bytes >= skipped + kHugePage) madvise(memory + skipped, (bytes - skipped) / kHugePage * kHugePage, MADV_HUGEPAGE);
#endif
  return memory + std::min(skipped, bytes);
}

Uncut NewSlab(std::size_t bytes) {
  return {AskForHugePages(static_cast<char*>(::operator new(bytes + kHugePage)), bytes + kHugePage), bytes};
}

// The thread's Slabs is destroyed. Destructors of other thread-local or static objects may still use the pool.
constinit thread_local bool has_finished = false;

// Cuts one thread's blocks from slabs. Each block of a cache line or more starts at a cache line.
class Slabs {
 public:
  Slabs() {
    Depot& depot = TheDepot();
    const std::lock_guard lock(depot.mutex);
    if (depot.left.empty()) return;
    std::tie(free_blocks, uncut_) = depot.left.back();
    depot.left.pop_back();
  }
  ~Slabs() {
    Depot& depot = TheDepot();
    const std::lock_guard lock(depot.mutex);
    depot.left.emplace_back(std::exchange(free_blocks, {}), uncut_);
    has_finished = true;
  }
  Slabs(const Slabs&) = delete;
  Slabs& operator=(const Slabs&) = delete;

  // `bytes` is a multiple of a cache line. A rest that is too small stays untouched.
  char* Cut(std::size_t bytes) {
    if (uncut_.bytes < bytes) {
      uncut_ = NewSlab(std::max({kSmallestSlab, taken_, bytes}));
      taken_ += uncut_.bytes;
    }
    uncut_.bytes -= bytes;
    return std::exchange(uncut_.next, uncut_.next + bytes);
  }

 private:
  static constexpr std::size_t kSmallestSlab = std::size_t{64} << 20;  // a minute of consensus under load

  Uncut uncut_;
  std::size_t taken_ = 0;  // total bytes taken from the system
};

// The first call of a thread may give it the free blocks of a finished thread.
Slabs& OwnSlabs() {
  thread_local Slabs slabs;
  return slabs;
}

// Doubles the stack's room. The old rooms are not reused, and together are smaller than the new one.
void Enlarge(FreeStack& stack, Slabs& slabs) {
  constexpr std::ptrdiff_t kLeastSlots = 64;
  const std::ptrdiff_t size = stack.top - stack.bottom;
  const std::ptrdiff_t slots = std::max(kLeastSlots, 2 * (size + FreeStack::kAhead));
  void* const room = slabs.Cut(static_cast<std::size_t>(slots) * sizeof(void*));
  void** const first = static_cast<void**>(room);
  void** const bottom = std::uninitialized_fill_n(first, FreeStack::kAhead, room);
  stack = {std::uninitialized_copy(stack.bottom, stack.top, bottom), bottom, first + slots};
}

// Sanitized code bypasses the pool (blocks.h). If we are linked with such code, we share its containers and must too.
bool IsBypassed() {
#if defined(__SANITIZE_ADDRESS__)
  return false;
#else
  return os::HasAddressSanitizer();
#endif
}

}  // namespace

void* NewBlock(std::size_t block_class) {
  const std::size_t bytes = kSmallestBlock << block_class;
  if (has_finished || IsBypassed()) return ::operator new(bytes);
  Slabs& slabs = OwnSlabs();
  if (free_blocks[block_class].top != free_blocks[block_class].bottom) return TakeBlock(bytes);
  if (bytes >= kCacheLine) return slabs.Cut(bytes);
  static_assert(2 * kSmallestBlock == kCacheLine);
  char* const two = slabs.Cut(kCacheLine);
  GiveBlock(two + bytes, bytes);
  return two;
}

void* NewLargeBlock(std::size_t bytes) {
  void* const block = ::operator new(bytes);
  AskForHugePages(static_cast<char*>(block), bytes);
  return block;
}

void GiveToFullStack(void* block, std::size_t block_class) noexcept {
  if (IsBypassed()) return ::operator delete(block);
  if (has_finished) return;  // the block is never reused
  FreeStack& stack = free_blocks[block_class];
  try {
    Slabs& slabs = OwnSlabs();
    if (stack.top == stack.end) Enlarge(stack, slabs);
  } catch (const std::bad_alloc&) {
    return;  // likewise, since a destructor cannot fail
  }
  *stack.top++ = block;
}

}  // namespace core::internal
