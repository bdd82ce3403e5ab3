// Blocks: a memory pool for a simulation's short-lived and growing objects, so that it rarely calls the system
// allocator.
//
// Block sizes are powers of two. Blocks are cut from slabs that double in size, and return to a free list of the thread
// that frees them. Addresses are never observed, so reuse changes no result. Under AddressSanitizer the pool is
// disabled, so that a use after free is detected.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <new>
#include <type_traits>
#include <utility>

namespace core {
namespace internal {

inline constexpr std::size_t kSmallestBlock = 32;
inline constexpr std::size_t kBlockClasses = 16;  // 32 B … 1 MiB; larger blocks are not pooled

struct FreeBlock {
  FreeBlock* next;
};
using FreeBlocks = std::array<FreeBlock*, kBlockClasses>;
extern constinit thread_local FreeBlocks free_blocks;
void* NewBlock(std::size_t block_class);

constexpr std::size_t BlockClass(std::size_t bytes) {
  return bytes <= kSmallestBlock ? 0 : static_cast<std::size_t>(std::bit_width((bytes - 1) / kSmallestBlock));
}

inline void* TakeBlock(std::size_t bytes) {
  const std::size_t block_class = BlockClass(bytes);
  if (block_class >= kBlockClasses) return ::operator new(bytes);
  FreeBlock* block = free_blocks[block_class];
  if (block == nullptr) return NewBlock(block_class);
  free_blocks[block_class] = block->next;
  // Prefetch the next block, which may have left the cache long ago.
  __builtin_prefetch(block->next, 1);
  return block;
}

inline void GiveBlock(void* memory, std::size_t bytes) {
  const std::size_t block_class = BlockClass(bytes);
  if (block_class >= kBlockClasses) {
    ::operator delete(memory);
    return;
  }
  auto* block = static_cast<FreeBlock*>(memory);
  block->next = free_blocks[block_class];
  free_blocks[block_class] = block;
}

}  // namespace internal

template <class T>
struct PoolAllocator {
  using value_type = T;

  PoolAllocator() = default;
  template <class U>
  PoolAllocator(const PoolAllocator<U>&) {}

#if defined(__SANITIZE_ADDRESS__)
  T* allocate(std::size_t n) { return static_cast<T*>(::operator new(n * sizeof(T))); }
  void deallocate(T* p, std::size_t) { ::operator delete(p); }
#else
  T* allocate(std::size_t n) { return static_cast<T*>(internal::TakeBlock(n * sizeof(T))); }
  void deallocate(T* p, std::size_t n) { internal::GiveBlock(p, n * sizeof(T)); }
#endif

  // Not inline: deques and maps destroy their elements in many places.
  template <class U>
  requires(!std::is_trivially_destructible_v<U>) [[gnu::noinline]] static void destroy(U* value) noexcept {
    value->~U();
  }

  bool operator==(const PoolAllocator&) const { return true; }
};

}  // namespace core
