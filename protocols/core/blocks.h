// Blocks: a memory pool for a simulation's short-lived and growing objects, so that it rarely calls the system
// allocator.
//
// Block sizes are powers of two. Blocks are cut from slabs that double in size, and return to a stack of the thread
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

#include "protocols/core/likely.h"
#include "protocols/core/prefetch.h"
#include "protocols/core/variants.h"

namespace core {
namespace internal {

inline constexpr std::size_t kSmallestBlock = 32;
inline constexpr std::size_t kBlockClasses = 16;  // 32 B … 1 MiB; larger blocks are not pooled

// The free blocks of one size, as a stack of addresses. A list that is linked through the blocks would read each block
// to find the next, and many of them left the cache long ago.
struct FreeStack {
  static constexpr std::ptrdiff_t kAhead = 4;  // this many slots below `bottom` may be read too
  void** top;
  void** bottom;
  void** end;
};
using FreeBlocks = std::array<FreeStack, kBlockClasses>;
extern constinit thread_local FreeBlocks free_blocks;
void* NewBlock(std::size_t block_class);
void* NewLargeBlock(std::size_t bytes);
void GiveToFullStack(void* block, std::size_t block_class) noexcept;

constexpr std::size_t BlockClass(std::size_t bytes) {
  const std::size_t last = (bytes - (bytes > 0 ? 1 : 0)) | (kSmallestBlock - 1);  // so that there is no branch
  return static_cast<std::size_t>(std::bit_width(last) - std::bit_width(kSmallestBlock - 1));
}

[[gnu::always_inline]] inline void* TakeBlock(std::size_t bytes) {
  const std::size_t block_class = BlockClass(bytes);
  if (Rarely(block_class >= kBlockClasses)) return NewLargeBlock(bytes);
  FreeStack& stack = free_blocks[block_class];
  if (Rarely(stack.top == stack.bottom)) return NewBlock(block_class);
  void* const block = *--stack.top;
  const char* const later = static_cast<const char*>(stack.top[-FreeStack::kAhead]);
  PrefetchLine(later);
  if (block_class > 1) PrefetchLine(later + kCacheLine);
  return block;
}

// Not inline: the destructor of every type that holds a container would repeat it.
[[gnu::noinline]] inline void GiveBlock(void* memory, std::size_t bytes) noexcept {
  const std::size_t block_class = BlockClass(bytes);
  if (block_class >= kBlockClasses) {
    ::operator delete(memory);
    return;
  }
  FreeStack& stack = free_blocks[block_class];
  if (Rarely(stack.top == stack.end)) return GiveToFullStack(memory, block_class);
  *stack.top++ = memory;
}

// Not inline: containers destroy their elements in many places.
template <class T>
[[gnu::noinline]] void RunDestructor(T* value) noexcept {
  value->~T();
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

  // A variant is copied and moved with ValueOf, which compiles faster than its constructors.
  template <class U, class From>
  requires(internal::kDistinct<U>&& std::is_same_v<U, std::remove_cvref_t<From>>) static void construct(
      U* place, From&& from) noexcept(std::is_nothrow_constructible_v<U, From>) {
    ::new (static_cast<void*>(place)) U(ValueOf(std::forward<From>(from)));
  }
  template <class U>
  requires(!std::is_trivially_destructible_v<U>) static void destroy(U* value) noexcept {
    if (NeedsDestructor(*value)) internal::RunDestructor(value);
  }

  bool operator==(const PoolAllocator&) const { return true; }
};

}  // namespace core
