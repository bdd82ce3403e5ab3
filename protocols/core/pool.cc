#include "protocols/core/pool.h"

#include <algorithm>
#include <mutex>
#include <new>
#include <utility>
#include <vector>

namespace core::internal {

constinit thread_local FreeBlocks free_blocks = {};

namespace {

// The free lists of finished threads, for reuse by new threads. A block may outlive the thread that allocated it, so no
// slab is ever returned to the system.
struct Depot {
  std::mutex mutex;
  std::vector<FreeBlocks> left;
};
Depot& TheDepot() {
  static Depot& depot = *new Depot;  // never destroyed: threads may end after static destructors have run
  return depot;
}

// Cuts one thread's blocks from slabs. The untouched part of a slab uses no physical memory.
class Slabs {
 public:
  Slabs() {
    Depot& depot = TheDepot();
    const std::lock_guard lock(depot.mutex);
    if (depot.left.empty()) return;
    free_blocks = depot.left.back();
    depot.left.pop_back();
  }
  ~Slabs() {
    CutRest();
    Depot& depot = TheDepot();
    const std::lock_guard lock(depot.mutex);
    depot.left.push_back(std::exchange(free_blocks, {}));
  }
  Slabs(const Slabs&) = delete;
  Slabs& operator=(const Slabs&) = delete;

  void* Cut(std::size_t bytes) {
    if (rest_ < bytes) {
      CutRest();
      rest_ = std::max(kSmallestSlab, taken_);
      next_ = static_cast<char*>(::operator new(rest_));
      taken_ += rest_;
    }
    rest_ -= bytes;
    return std::exchange(next_, next_ + bytes);
  }

 private:
  static constexpr std::size_t kSmallestSlab = std::size_t{64} << 20;  // a minute of consensus under load

  // Splits the rest of the slab into the largest free blocks that fit.
  void CutRest() {
    for (std::size_t block_class = kBlockClasses; block_class-- > 0;) {
      const std::size_t bytes = kSmallestBlock << block_class;
      for (; rest_ >= bytes; rest_ -= bytes) GiveBlock(std::exchange(next_, next_ + bytes), bytes);
    }
  }

  char* next_ = nullptr;
  std::size_t rest_ = 0;   // bytes left after next_
  std::size_t taken_ = 0;  // total bytes taken from the system
};

}  // namespace

void* NewBlock(std::size_t block_class) {
  thread_local Slabs slabs;
  if (free_blocks[block_class] != nullptr) return TakeBlock(kSmallestBlock << block_class);  // from a finished thread
  return slabs.Cut(kSmallestBlock << block_class);
}

}  // namespace core::internal
