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
#include "protocols/core/prefetch.h"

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

// For a long list that grows at its end: starts to load the memory that later elements will take.
template <class T>
void PrefetchRoom(const List<T>& list) {
  constexpr std::size_t kAhead = 1 + 3 * kCacheLine / sizeof(T);
  if (list.capacity() - list.size() > kAhead) Prefetch(list.data()[list.size() + kAhead]);
}

}  // namespace core
