// Hints that start to load memory ahead of its use. The address need not be valid.
#pragma once

#include <cstddef>

namespace core {

inline constexpr std::size_t kCacheLine = 64;

// Use this instead of __builtin_prefetch. GCC finds that a function which only prefetches has no effect, and deletes
// its calls. The empty asm is such an effect.
[[gnu::always_inline]] inline void PrefetchLine(const void* address) {
  __builtin_prefetch(address);
  asm volatile("" : :);
}

// The value's first three cache lines and its last.
template <class T>
[[gnu::always_inline]] inline void Prefetch(const T& value) {
  const char* const bytes = reinterpret_cast<const char*>(&value);
  PrefetchLine(bytes);
  if constexpr (sizeof(T) > kCacheLine) PrefetchLine(bytes + kCacheLine);
  if constexpr (sizeof(T) > 2 * kCacheLine) PrefetchLine(bytes + (2 * kCacheLine));
  PrefetchLine(bytes + sizeof(T) - 1);
}

}  // namespace core
