#include "invariants/span_index.h"

#include <algorithm>
#include <array>
#include <utility>

#include "protocols/core/check.h"
#include "protocols/core/prefetch.h"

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
  return HighOf(number) == key.high && (number < halved_ || lows_[number / kBlock][number % kBlock] == key.low);
}

core::Fingerprint Numbering::KeyOf(std::uint32_t number) const {
  if (number >= size_) return {0, 0};
  return {HighOf(number), number < halved_ ? 0 : lows_[number / kBlock][number % kBlock]};
}

// The key's slot, or the free slot where it would be inserted.
inline std::uint32_t Numbering::SlotOf(const core::Fingerprint& key) const {
  const std::uint32_t tag = SlotTagOf(key.high, mask_);
  std::uint32_t slot = FirstSlotOf(key.high, mask_);
  for (; SlotAt(slot) != 0; slot = (slot + 1) & mask_) {
    const std::uint32_t place = SlotAt(slot) ^ tag;
    if (place <= mask_ && Is(place - 1, key)) break;
  }
  return slot;
}

std::uint32_t Numbering::Find(const core::Fingerprint& key) const {
  if (size_ == 0) return kNone;
  return Is(last_, key) ? last_ : (SlotAt(SlotOf(key)) & mask_) - 1;
}

[[gnu::flatten]] std::uint32_t Numbering::Add(const core::Fingerprint& key) {
  if (core::Rarely(size_ >= room_)) Grow();
  std::uint32_t& follower = followers_[last_ % kGuesses];
  if (core::Usually(size_ > 0 && Is(follower, key))) return last_ = follower;
  if (recent_.empty()) return last_ = follower = AddToSlots(key);
  std::uint32_t& recent = recent_[FirstSlotOf(key.high, kGuesses - 1)];
  core::PrefetchLine(&SlotAt(FirstSlotOf(key.high, mask_)));
  const bool plausible = (recent & ~mask_) == SlotTagOf(key.high, mask_);
  follower = plausible && Is(recent & mask_, key) ? recent & mask_ : AddToSlots(key);
  recent = SlotTagOf(key.high, mask_) | follower;
  return last_ = follower;
}

std::uint32_t Numbering::AddAfter(std::uint32_t earlier, const core::Fingerprint& key) {
  if (core::Rarely(size_ >= room_)) Grow();
  last_ = followers_[earlier % kGuesses] = AddToSlots(key);
  if (!recent_.empty()) recent_[FirstSlotOf(key.high, kGuesses - 1)] = SlotTagOf(key.high, mask_) | last_;
  return last_;
}

void Numbering::Prefetch(const core::Fingerprint& key) const {
  if (size_ == 0) return;
  const std::uint32_t slot = FirstSlotOf(key.high, mask_);
  core::PrefetchLine(&slots_[slot / kBlock][slot % kBlock]);
  if (!recent_.empty()) core::PrefetchLine(&recent_[FirstSlotOf(key.high, kGuesses - 1)]);
}

void Numbering::PrefetchFound(const core::Fingerprint& key) const {
  const std::uint32_t number = (SlotAt(FirstSlotOf(key.high, mask_)) & mask_) - 1;
  if (number >= size_) return;
  core::PrefetchLine(&highs_[number / kBlock][number % kBlock]);
  core::PrefetchLine(&followers_[number % kGuesses]);
  if (number >= halved_) core::PrefetchLine(&lows_[number / kBlock][number % kBlock]);
}

[[gnu::noinline]] std::uint32_t Numbering::AddToSlots(const core::Fingerprint& key) {
  std::uint32_t& slot = SlotAt(SlotOf(key));
  if (slot != 0) return (slot & mask_) - 1;
  slot = SlotTagOf(key.high, mask_) | (size_ + 1);
  if (size_ % kBlock == 0) {
    for (auto* halves : {&highs_, &lows_}) halves->emplace_back().reserve(kBlock);
    if (size_ - halved_ > whole_)
      lows_[std::exchange(halved_, halved_ + kBlock) / kBlock] = core::List<std::uint64_t>();
  }
  highs_.back().push_back(key.high);
  lows_.back().push_back(key.low);
  return size_++;
}

[[gnu::noinline]] void Numbering::Grow() {
  CHECK(mask_ < UINT32_MAX);
  // A collision costs a mispredicted branch, so a table stays sparse while it fits in a cache.
  constexpr std::uint32_t kFewestSlots = 256, kMostSparse = 16'384;
  mask_ = std::max(kFewestSlots, (mask_ + 1) * (mask_ + 1 < kMostSparse ? 4 : 2)) - 1;
  room_ = mask_ < kMostSparse ? mask_ / 4 : mask_ / 4 * 3;
  slots_.assign(mask_ / kBlock + 1, core::List<std::uint32_t>(mask_ % kBlock + 1));
  followers_.resize(std::min(mask_, kGuesses - 1) + 1);
  if (mask_ >= kGuesses - 1) recent_ = core::List<std::uint32_t>(kGuesses);
  for (std::uint32_t number = 0; number < size_; ++number) {
    core::PrefetchLine(&SlotAt(FirstSlotOf(HighOf(std::min(number + 16, size_ - 1)), mask_)));
    const std::uint64_t high = HighOf(number);
    std::uint32_t slot = FirstSlotOf(high, mask_);
    while (SlotAt(slot) != 0) slot = (slot + 1) & mask_;
    SlotAt(slot) = SlotTagOf(high, mask_) | (number + 1);
  }
}

core::Fingerprint Numbering::fingerprint() const {
  return core::FingerprintOf(std::pair(core::FingerprintOf(highs_), core::FingerprintOf(lows_)));
}

void SpanIndex::Select(const facts::TraceId& trace) { trace_ = traces_.Add(KeyOfTrace(trace)); }
std::uint32_t SpanIndex::Find(const facts::TraceId& trace) const { return traces_.Find(KeyOfTrace(trace)); }

facts::TraceId SpanIndex::IdOf(std::uint32_t trace) const {
  const core::Fingerprint key = traces_.KeyOf(trace);
  return {key.high ^ Scattered(key.low), key.low};
}

void SpanIndex::Select(core::NodeId application, const facts::SpanEmitted& f) {
  std::uint32_t& last = last_emitted_[application];
  span_ = last = spans_.AddAfter(last, f.content);
  SetTrace(f.trace);
}

// `in_run_` is empty between calls.
[[gnu::flatten]] void SpanIndex::Number(StoredRun& run) {
  run.words.clear();
  in_run_.resize((spans_.size() + run.spans.size()) / 64 + 1);
  std::uint64_t* const in_run = in_run_.data();
  std::uint64_t repeats = 0;
  for (StoredRun::Span& span : run.spans) {
    const std::uint32_t number = span.number = spans_.Add(span.fact->content);
    std::uint64_t& word = in_run[number / 64];
    const std::uint64_t bit = std::uint64_t{1} << number % 64;
    if (core::Rarely(word == 0)) run.words.emplace_back().index = number / 64;
    repeats |= word & bit;
    word |= bit;
  }
  run.has_repeats = repeats != 0;
  for (SpanSet::Word& word : run.words) word.bits = std::exchange(in_run_[word.index], 0);
  run.selected = &span_;
}

void SpanIndex::Prefetch(const facts::TraceId& trace) const { traces_.Prefetch(KeyOfTrace(trace)); }

// A trace above the bound is possible too, since the distance is taken modulo 2^32.
void SpanIndex::SetTrace(const facts::TraceId& trace) {
  trace_ = traces_.AddAfter(trace_, KeyOfTrace(trace));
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
