// A set of nodes, as bits: small, comparable, and ordered by number.
#pragma once

#include <cstddef>
#include <cstdint>

#include "protocols/core/likely.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"

namespace invariants {

struct NodeSet {
  std::uint64_t first{};             // nodes 0 to 63, usually the whole cluster
  core::List<std::uint64_t> others;  // 64 nodes in each word

  bool Contains(core::NodeId node) const {
    const std::size_t word = core::Number(node) / 64;
    if (word == 0) return (first & BitOf(node)) != 0;
    return word <= others.size() && (others[word - 1] & BitOf(node)) != 0;
  }
  // Returns false if the node was already in the set.
  bool Insert(core::NodeId node) {
    const std::size_t word = core::Number(node) / 64;
    std::uint64_t& bits = core::Usually(word == 0) ? first : OtherWord(word);
    const bool fresh = (bits & BitOf(node)) == 0;
    bits |= BitOf(node);
    return fresh;
  }
  void Remove(core::NodeId node) {
    const std::size_t word = core::Number(node) / 64;
    if (word > others.size()) return;
    (word == 0 ? first : others[word - 1]) &= ~BitOf(node);
  }

 private:
  [[gnu::noinline]] std::uint64_t& OtherWord(std::size_t word) {
    if (word > others.size()) others.resize(word);
    return others[word - 1];
  }
  static constexpr std::uint64_t BitOf(core::NodeId node) { return std::uint64_t{1} << (core::Number(node) % 64); }
};

}  // namespace invariants
