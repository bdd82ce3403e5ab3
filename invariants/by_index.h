// ByIndex: one value for each log index or slot. Lookups must be cheap, since invariants receive millions of facts.
//
// It grows in blocks, so values never move. The blocks are reused from run to run (protocols/core/pool.h).
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "protocols/core/pool.h"

namespace invariants {

template <class T>
struct ByIndex {
  static constexpr std::uint64_t kBlock = std::bit_floor(std::max<std::size_t>(16'384 / sizeof(T), 1));

  core::List<core::List<T>> blocks;  // kBlock values each, except the last
  std::uint64_t count{};

  std::uint64_t size() const { return count; }
  bool empty() const { return count == 0; }
  const T& operator[](std::uint64_t place) const { return blocks[place / kBlock][place % kBlock]; }
  T& operator[](std::uint64_t place) { return blocks[place / kBlock][place % kBlock]; }
  const T& back() const { return blocks.back().back(); }

  void push_back(T value) { NextBlock().emplace_back(std::move(value)); }
  // Grows with default values if `place` is past the end.
  T& At(std::uint64_t place) {
    if (count <= place) [[unlikely]]
      return GrowPast(place);
    return (*this)[place];
  }
  // Like At, but faster, because it grows by several values at once. So `size` may then be more than `place` + 1.
  T& Reach(std::uint64_t place) {
    if (count <= place) [[unlikely]]
      return GrowByStrides(place);
    return (*this)[place];
  }
  // Keeps only the first `size` values.
  void CutTo(std::uint64_t size) {
    if (size >= count) return;
    count = size;
    blocks.resize((size + kBlock - 1) / kBlock);
    if (size % kBlock != 0) blocks.back().resize(size % kBlock);
  }

 private:
  // Counts one more value, and returns the block to which the caller must append it.
  core::List<T>& NextBlock() {
    if (count++ % kBlock == 0) [[unlikely]]
      blocks.emplace_back().reserve(kBlock);
    core::PrefetchRoom(blocks.back());
    return blocks.back();
  }
  [[gnu::noinline]] T& GrowPast(std::uint64_t place) {
    if (place == count && count % kBlock != 0 && blocks.back().size() < blocks.back().capacity()) {
      ++count;  // the usual case calls nothing, and so saves no registers
      core::PrefetchRoom(blocks.back());
      return blocks.back().emplace_back();
    }
    return GrowFar(place);
  }
  [[gnu::noinline]] T& GrowFar(std::uint64_t place) {
    while (count <= place) NextBlock().emplace_back();
    return blocks.back().back();
  }
  [[gnu::noinline]] T& GrowByStrides(std::uint64_t place) {
    constexpr std::uint64_t kStride = std::max<std::uint64_t>(kBlock / 32, 1);  // small, since most runs are short
    while (count <= place) {
      if (count % kBlock == 0) blocks.emplace_back().reserve(kBlock);
      core::List<T>& block = blocks.back();
      const std::uint64_t more = kStride - count % kStride;
      block.resize(block.size() + more);
      count += more;
      core::PrefetchRoom(block);
    }
    return (*this)[place];
  }
};

}  // namespace invariants
