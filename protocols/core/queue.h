// Queue: a std::deque that allocates from the pool (blocks.h).
#pragma once

#include <deque>

#include "protocols/core/blocks.h"

namespace core {

template <class T>
using Queue = std::deque<T, PoolAllocator<T>>;

}  // namespace core
