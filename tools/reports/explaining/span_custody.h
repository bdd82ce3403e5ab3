// SpanCustody: the copies of one span that a node holds, counted for each destination.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <set>

#include "protocols/core/facts/tier_facts.h"

namespace tools::story {

struct SpanCustody {
  std::array<int, facts::kMostTiers + 1> copies{};
  bool has_released = false;           // a copy was delivered, stored or dropped
  bool was_written = false;            // to the node's journal
  bool was_deleted = false;            // from there
  std::set<std::uint64_t> requests{};  // that have it in a persistent queue

  void Add(facts::Destinations destinations, int count) {
    for (std::size_t bit = 0; bit < copies.size(); ++bit) {
      if ((destinations & (1U << bit)) != 0) copies[bit] = std::max(copies[bit] + count, 0);
    }
  }
  [[nodiscard]] facts::Destinations owed() const {
    facts::Destinations destinations = 0;
    for (std::size_t bit = 0; bit < copies.size(); ++bit) destinations |= copies[bit] > 0 ? 1U << bit : 0;
    return destinations;
  }
};

}  // namespace tools::story
