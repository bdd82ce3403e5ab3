// ByNode: one value for each node, indexed by node number. Lookups must be cheap: invariants receive millions of facts.
#pragma once

#include "protocols/core/pool.h"
#include "protocols/core/types.h"

namespace invariants {

template <class T>
struct ByNode {
  core::List<T> values;

  // A node that is looked up for the first time has a default value.
  [[gnu::always_inline]] T& operator[](core::NodeId node) {
    if (core::Number(node) >= values.size()) [[unlikely]]
      GrowTo(node);
    return values[core::Number(node)];
  }

 private:
  [[gnu::cold, gnu::noinline]] void GrowTo(core::NodeId node) { values.resize(core::Number(node) + 1); }
};

}  // namespace invariants
