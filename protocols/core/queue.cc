#include "protocols/core/queue.h"

namespace core::internal {

void ChunkRing::Add(std::size_t chunk, std::size_t first, std::size_t count, std::size_t bytes) {
  if (slots == nullptr || count > mask) {
    constexpr std::size_t kFewestSlots = kSmallestBlock / sizeof(void*);
    const std::size_t room = std::max(2 * count, kFewestSlots);
    const ChunkRing larger{PoolAllocator<void*>().allocate(room), room - 1};
    std::fill_n(larger.slots, room, nullptr);
    for (std::size_t i = 0; i < count; ++i) std::swap(larger[first + i], (*this)[first + i]);
    if (slots != nullptr) Free(bytes);
    *this = larger;
  }
  void*& slot = (*this)[chunk];
  if (slot != nullptr) return;  // left by a constructor that threw
  slot = PoolAllocator<char>().allocate(bytes);
  // The chunks of a long queue, such as a journal, leave the cache before they are reused.
  constexpr std::size_t kLong = 8;
  if (count >= kLong) PrefetchBytes(slot, bytes);
}

void ChunkRing::Drop(std::size_t chunk, std::size_t bytes) const noexcept {
  PoolAllocator<char>().deallocate(static_cast<char*>(std::exchange((*this)[chunk], nullptr)), bytes);
}

void ChunkRing::Free(std::size_t bytes) const noexcept {
  for (std::size_t chunk = 0; chunk <= mask; ++chunk) {
    if (slots[chunk] != nullptr) Drop(chunk, bytes);
  }
  PoolAllocator<void*>().deallocate(slots, mask + 1);
}

}  // namespace core::internal
