// List: a std::vector that allocates from the pool (blocks.h).
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <iterator>
#include <limits>
#include <memory>
#include <stdexcept>
#include <utility>
#include <vector>

#include "protocols/core/blocks.h"

namespace core {

template <class T>
using List = std::vector<T, PoolAllocator<T>>;

// Replaces std::erase_if, whose unrolled search inlines the predicate eight times.
template <class Container, class Predicate>
std::size_t EraseIf(Container& values, Predicate predicate) {
  if constexpr (requires { values.data(); }) {
    auto kept = values.begin();
    for (auto& value : values) {
      if (predicate(value)) continue;
      if (&*kept != &value) *kept = std::move(value);
      ++kept;
    }
    const auto erased = static_cast<std::size_t>(values.end() - kept);
    values.erase(kept, values.end());
    return erased;
  } else {
    return erase_if(values, predicate);
  }
}

namespace internal {

// Like emplace_back, which compiles the code that grows the list once for each type of argument: for every message,
// record and fact of a protocol. Here all share one copy. The arguments must not refer to elements of the list.
template <class T, class... Parts>
void EmplaceBack(List<T>& list, Parts&&... parts) {
  if constexpr (std::is_nothrow_constructible_v<T, Parts...>) {
    ::new (static_cast<void*>(&list.emplace_back(ConstructedLater{}))) T(std::forward<Parts>(parts)...);
  } else {
    list.emplace_back(std::forward<Parts>(parts)...);
  }
}

}  // namespace internal

// For a long list that grows at its end: starts to load the memory that later elements will take.
template <class T>
void PrefetchRoom(const List<T>& list) {
  constexpr std::size_t kAhead = 1 + 3 * internal::kCacheLine / sizeof(T);
  if (list.capacity() - list.size() > kAhead) Prefetch(list.data()[list.size() + kAhead]);
}

}  // namespace core
