// A fact that stands for many others, so that a restart need not cost as much as the whole run before it.
#pragma once

#include <cstdint>

#include "protocols/core/facts/update_facts.h"

namespace facts {

// Means the same as UpdateKnown for each of `count` consecutive names. Triggers, recordings and all invariants that do
// not handle it get those instead. It comes last among a node's facts, so that the others keep their numbers.
struct UpdatesKnown {
  UpdateName first;
  std::uint16_t count{};

  [[nodiscard]] UpdateName operator[](std::uint64_t place) const { return {first.node, first.number + place}; }
};

}  // namespace facts
