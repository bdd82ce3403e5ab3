#include "invariants/span_index.h"

#include <algorithm>
#include <array>
#include <utility>

#include "protocols/core/check.h"

namespace invariants {
namespace {

std::uint64_t Scattered(std::uint64_t word) {
  const core::Product product = core::Multiply(word, 0x9E3779B97F4A7C15);
  return product.high ^ product.low;
}
std::uint32_t FirstSlotOf(std::uint64_t high, std::uint32_t mask) {
  return static_cast<std::uint32_t>(Scattered(high)) & mask;
}
std::uint32_t SlotTagOf(std::uint64_t high, std::uint32_t mask) { return static_cast<std::uint32_t>(high) & ~mask; }

// The high half of a recorded id may be zero, so the key mixes the low half into it.
core::Fingerprint KeyOfTrace(const facts::TraceId& trace) { return {trace.high ^ Scattered(trace.low), trace.low}; }

}  // namespace

inline bool Numbering::Is(std::uint32_t number, const core::Fingerprint& key) const {
  return highs_[number] == key.high && (size_ - number > whole_ || lows_[number] == key.low);
}

// The key's slot, or the free slot where it would be inserted.
inline std::uint32_t Numbering::SlotOf(const core::Fingerprint& key) const {
  const std::uint32_t mask = Mask(), tag = SlotTagOf(key.high, mask);
  std::uint32_t slot = FirstSlotOf(key.high, mask);
  for (; slots_[slot] != 0; slot = (slot + 1) & mask) {
    const std::uint32_t place = slots_[slot] ^ tag;
    if (place <= mask && Is(place - 1, key)) break;
  }
  return slot;
}

std::uint32_t Numbering::Find(const core::Fingerprint& key) const {
  return size_ == 0 ? kNone : (slots_[SlotOf(key)] & Mask()) - 1;
}

std::uint32_t Numbering::Add(const core::Fingerprint& key) {
  if (core::Rarely(size_ >= slots_.size() / 8 * 7)) Grow();
  std::uint32_t& slot = slots_[SlotOf(key)];
  if (slot != 0) return (slot & Mask()) - 1;
  slot = SlotTagOf(key.high, Mask()) | (size_ + 1);
  highs_.Set(size_, key.high);
  lows_.Set(size_, key.low);
  if (size_ >= whole_) lows_.Set(size_ - whole_, 0);
  return size_++;
}

void Numbering::Grow() {
  const std::size_t count = std::max<std::size_t>(64, 2 * slots_.size());
  CHECK(count - 1 <= UINT32_MAX);
  slots_ = std::vector<std::uint32_t>();  // frees the old slots first
  slots_.resize(count);
  const std::uint32_t mask = Mask();
  for (std::uint32_t number = 0; number < size_; ++number) {
    __builtin_prefetch(&slots_[FirstSlotOf(highs_[number + 16], mask)]);
    const std::uint64_t high = highs_[number];
    std::uint32_t slot = FirstSlotOf(high, mask);
    while (slots_[slot] != 0) slot = (slot + 1) & mask;
    slots_[slot] = SlotTagOf(high, mask) | (number + 1);
  }
}

core::Fingerprint Numbering::fingerprint() const {
  return core::FingerprintOf(std::pair(highs_.fingerprint(), lows_.fingerprint()));
}

void SpanIndex::Select(const facts::TraceId& trace) { trace_ = traces_.Add(KeyOfTrace(trace)); }
std::uint32_t SpanIndex::Find(const facts::TraceId& trace) const { return traces_.Find(KeyOfTrace(trace)); }

facts::TraceId SpanIndex::IdOf(std::uint32_t trace) const {
  const core::Fingerprint key = traces_.KeyOf(trace);
  return {key.high ^ Scattered(key.low), key.low};
}

// A trace above the bound is possible too, since the distance is taken modulo 2^32.
void SpanIndex::SetTrace(const facts::TraceId& trace) {
  Select(trace);
  const std::uint32_t page = span_ / Column::kPage;
  if (page >= bounds_.size()) bounds_.resize(page + 1, traces_.size() + Column::kPage);
  below_bound_.Set(span_, std::uint64_t{bounds_[page] - trace_} + 1);
}

std::uint32_t SpanIndex::TraceOf(std::uint32_t span) const {
  const std::uint64_t below = below_bound_[span];
  return below == 0 ? Numbering::kNone : bounds_[span / Column::kPage] - static_cast<std::uint32_t>(below - 1);
}

core::Fingerprint SpanIndex::fingerprint() const {
  return core::FingerprintOf(std::array{spans_.fingerprint(), traces_.fingerprint(), below_bound_.fingerprint(),
                                        core::FingerprintOf(carried_)});
}

}  // namespace invariants
