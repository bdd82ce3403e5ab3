// Pool: standard containers that allocate from the pool (blocks.h), for types of which a simulation has many.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>  // re-exported for files that include this header

#include "protocols/core/blocks.h"
#include "protocols/core/list.h"
#include "protocols/core/queue.h"

namespace core {

template <class K, class V>
using Map = std::map<K, V, std::less<K>, PoolAllocator<std::pair<const K, V>>>;
template <class T>
using Set = std::set<T, std::less<T>, PoolAllocator<T>>;

}  // namespace core
