// StoredRun: consecutive SpanStored facts of one node, which each invariant takes in one call.
//
// A node stores a whole export at once, and after a restart it stores every export again. These facts therefore
// outnumber all others together. The spans of an export have nearby numbers, so a few words hold them as a set. The
// spans 1, 3 and 64 are the word 0 with the bits 0b1010, and the word 1 with the bit 0b1.
#pragma once

#include <cstddef>
#include <cstdint>

#include "invariants/span_set.h"
#include "protocols/core/facts/span_facts.h"
#include "protocols/core/list.h"

namespace invariants {

struct StoredRun {
  struct Span {
    const facts::SpanStored* fact;
    std::uint32_t number;  // in the SpanIndex
  };
  core::List<Span> spans;
  core::List<SpanSet::Word> words;    // the same spans
  bool has_repeats = false;           // of a span
  std::uint32_t* selected = nullptr;  // the value of SpanIndex::span, which a handler sets before each fact
  mutable std::size_t broken_at = 0;  // the position of the violation that a handler has just reported

  [[nodiscard]] std::uint32_t size() const { return static_cast<std::uint32_t>(spans.size()); }
};

}  // namespace invariants
