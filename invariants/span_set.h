// SpanSet: a set of spans or traces, with one bit for each number of the SpanIndex.
#pragma once

#include <bit>
#include <cstdint>
#include <span>

#include "protocols/core/likely.h"
#include "protocols/core/list.h"

namespace invariants {

struct SpanSet {
  core::List<std::uint64_t> words;

  [[nodiscard]] bool Has(std::uint32_t span) const {
    return span / 64 < words.size() && (words[span / 64] & BitOf(span)) != 0;
  }
  // Returns false if the span was already in the set.
  bool Mark(std::uint32_t span) {
    if (core::Rarely(span / 64 >= words.size())) Grow(span / 64 + 1);
    const std::uint64_t before = words[span / 64];
    words[span / 64] = before | BitOf(span);
    return (before & BitOf(span)) == 0;
  }
  void Remove(std::uint32_t span) {
    if (span / 64 < words.size()) words[span / 64] &= ~BitOf(span);
  }

  // A few spans, as the words that hold them.
  struct Word {
    std::uint32_t index;
    std::uint64_t bits;
  };
  using Words = std::span<const Word>;
  void MarkAll(Words spans) {
    for (const auto& [index, bits] : spans) {
      if (core::Rarely(index >= words.size())) Grow(index + 1);
      words[index] |= bits;
    }
  }
  [[nodiscard]] bool HasAll(Words spans) const {
    std::uint64_t missing = 0;
    for (const auto& [index, bits] : spans) missing |= bits & ~WordAt(index);
    return missing == 0;
  }
  [[nodiscard]] std::uint64_t CountOf(Words spans) const {
    std::uint64_t count = 0;
    for (const auto& [index, bits] : spans) {
      if (const std::uint64_t common = bits & WordAt(index); common != 0)
        count += static_cast<std::uint64_t>(std::popcount(common));
    }
    return count;
  }

  void Add(const SpanSet& other) {
    if (words.size() < other.words.size()) Grow(other.words.size());
    for (std::size_t word = 0; word < other.words.size(); ++word) words[word] |= other.words[word];
  }
  void Subtract(const SpanSet& other) {
    for (std::size_t word = 0; word < words.size(); ++word) words[word] &= ~other.WordAt(word);
  }
  void Intersect(const SpanSet& other) {
    for (std::size_t word = 0; word < words.size(); ++word) words[word] &= other.WordAt(word);
  }

  [[nodiscard]] std::uint64_t Count() const {
    std::uint64_t count = 0;
    for (const std::uint64_t word : words) count += static_cast<std::uint64_t>(std::popcount(word));
    return count;
  }
  // Calls `f(span)` in ascending order.
  template <class F>
  void ForEach(F f) const {
    for (std::uint32_t word = 0; word < words.size(); ++word) {
      for (std::uint64_t rest = words[word]; rest != 0; rest &= rest - 1)
        f(word * 64 + static_cast<std::uint32_t>(std::countr_zero(rest)));
    }
  }

 private:
  static constexpr std::uint64_t BitOf(std::uint32_t span) { return std::uint64_t{1} << (span % 64); }
  [[nodiscard]] std::uint64_t WordAt(std::size_t word) const { return word < words.size() ? words[word] : 0; }
  [[gnu::noinline]] void Grow(std::size_t size) { words.resize((size + 15) / 16 * 16); }
};

}  // namespace invariants
