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
inline constexpr std::size_t kCacheLine = 64;
inline constexpr std::size_t kMostPrefetched = 512;

struct FreeBlock {
  FreeBlock* next;
};
using FreeBlocks = std::array<FreeBlock*, kBlockClasses>;
extern constinit thread_local FreeBlocks free_blocks;
void* NewBlock(std::size_t block_class);

constexpr std::size_t BlockClass(std::size_t bytes) {
  return bytes <= kSmallestBlock ? 0 : static_cast<std::size_t>(std::bit_width((bytes - 1) / kSmallestBlock));
}

[[gnu::always_inline]] inline void* TakeBlock(std::size_t bytes) {
  const std::size_t block_class = BlockClass(bytes);
  if (block_class >= kBlockClasses) return ::operator new(bytes);
  FreeBlock* block = free_blocks[block_class];
  if (block == nullptr) return NewBlock(block_class);
  free_blocks[block_class] = block->next;
  // Prefetch the next block, which may have left the cache long ago.
  __builtin_prefetch(block->next, 1);
  if (__builtin_constant_p(bytes) != 0 && bytes <= kMostPrefetched) {  // such as a node of a journal's deque
    for (std::size_t at = kCacheLine; at < bytes; at += kCacheLine)
      __builtin_prefetch(reinterpret_cast<char*>(block->next) + at, 1);
  }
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

// Starts to load the value's first and last cache line.
template <class T>
void Prefetch(const T& value) {
  __builtin_prefetch(&value, 1);
  __builtin_prefetch(reinterpret_cast<const char*>(&value + 1) - 1, 1);
}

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
