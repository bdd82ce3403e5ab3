#include "tools/binding/tallies/span_timer.h"

#include <algorithm>
#include <bit>
#include <cstddef>
#include <tuple>
#include <utility>

#include "invariants/span_ledger.h"
#include "protocols/core/check.h"
#include "protocols/core/likely.h"
#include "tools/binding/tallies/span_tally.h"

namespace tools {
namespace span_timer {
namespace {

using sim::SpanStage;

constexpr std::size_t Place(SpanStage stage) { return static_cast<std::size_t>(stage); }

invariants::SpanSet::Word WordOf(std::uint32_t span) { return {span / 64, std::uint64_t{1} << (span % 64)}; }

template <class F>
void ForEachBit(std::uint64_t bits, F f) {
  for (; bits != 0; bits &= bits - 1) f(static_cast<std::uint32_t>(std::countr_zero(bits)));
}

std::optional<SpanStage> LimitedStage(const sim::Plan& plan) {
  if (!plan.max_delay) return std::nullopt;
  const auto* const named = std::ranges::find(sim::kSpanStageNames, plan.delay_until);
  CHECK(named != sim::kSpanStageNames.end());
  return static_cast<SpanStage>(named - sim::kSpanStageNames.begin());
}

}  // namespace
}  // namespace span_timer

SpanTimer::SpanTimer(const sim::Plan& plan, Backend backend, sim::ServiceObserver* observer, SpanWaits* waits)
    : plan_(plan),
      backend_(backend),
      observer_(observer),
      waits_(waits),
      first_application_(plan.tiers.empty() ? plan.nodes : plan.tiers.back().first + plan.tiers.back().nodes),
      limited_(span_timer::LimitedStage(plan)),
      ailments_(backend.nodes),
      delays_(std::max<std::size_t>(plan.regions.size(), 1)),
      late_(delays_.size()) {}

// --- spans ---------------------------------------------------------------------------

// A recorded trace may repeat a span. Its first end counts.
void SpanTimer::On(core::NodeId node, const facts::SpanEmitted& /*f*/, std::uint32_t span, core::TrueTime now) {
  if (!emitted_.Mark(span)) return;
  const auto [word, bit] = span_timer::WordOf(span);
  if (word >= places_.size()) places_.resize(word + 1, kNone);
  if (places_[word] == kNone) {
    if (free_blocks_.empty()) {
      free_blocks_.push_back(static_cast<std::uint32_t>(blocks_.size()));
      blocks_.emplace_back();
    }
    places_[word] = free_blocks_.back();
    free_blocks_.pop_back();
    blocks_[places_[word]].word = word;
  }
  Block& block = blocks_[places_[word]];
  block.ended[span % kSpansOfBlock] = now;
  if (delays_.size() > 1)  // as sim::Network assigns them
    block.regions[span % kSpansOfBlock] =
        static_cast<std::uint8_t>((core::Number(node) - first_application_) % delays_.size());
  for (std::uint64_t& pending : block.pending) pending |= bit;
}

void SpanTimer::On(core::NodeId /*node*/, const facts::SpanConfirmed& /*f*/, std::uint32_t span, core::TrueTime now) {
  const auto [word, bit] = span_timer::WordOf(span);
  Block* const block = BlockOf(word);
  if (block == nullptr) return;
  Reach(*block, sim::SpanStage::kAcknowledged, bit, now);
  Release(*block);
}

void SpanTimer::On(core::NodeId node, const facts::SpanStored& /*f*/, std::uint32_t span, core::TrueTime now) {
  if (backend_.destination == facts::kBackend) Store(node, span_timer::WordOf(span), now);
}
void SpanTimer::OnStored(core::NodeId node, invariants::SpanSet::Words spans, core::TrueTime now) {
  for (const invariants::SpanSet::Word word : spans) {
    if (BlockOf(word.index) != nullptr) Store(node, word, now);
  }
}
void SpanTimer::On(core::NodeId node, const facts::SpanFiled& f, std::uint32_t span, core::TrueTime now) {
  if (!f.repeat) Store(node, span_timer::WordOf(span), now);
}
void SpanTimer::On(core::NodeId node, const facts::ReportMerged& /*f*/, std::uint32_t span, core::TrueTime now) {
  Store(node, span_timer::WordOf(span), now);
}

// Nobody waits for a span that a sampler has dropped on purpose.
void SpanTimer::On(core::NodeId /*node*/, const facts::SpanDiscarded& f, std::uint32_t span, core::TrueTime /*now*/) {
  if (f.reason != facts::DiscardReason::kSampledOut || (f.destinations & backend_.destination) == 0) return;
  const auto [word, bit] = span_timer::WordOf(span);
  Block* const block = BlockOf(word);
  if (block == nullptr) return;
  const std::uint64_t unstored = block->pending[span_timer::Place(sim::SpanStage::kStored)] & bit;
  block->pending[span_timer::Place(sim::SpanStage::kStored)] &= ~unstored;
  block->pending[span_timer::Place(sim::SpanStage::kEverywhere)] &= ~unstored;
  Release(*block);
}

SpanTimer::Block* SpanTimer::BlockOf(std::uint32_t word) {
  return word < places_.size() && places_[word] != kNone ? &blocks_[places_[word]] : nullptr;
}

void SpanTimer::Store(core::NodeId node, invariants::SpanSet::Word spans, core::TrueTime now) {
  const std::uint32_t replica = core::Number(node) - backend_.first;
  CatchUp(now);
  Block* const block = BlockOf(spans.index);
  if (block == nullptr || replica >= backend_.nodes) return;
  const std::uint64_t awaited = spans.bits & block->pending[span_timer::Place(sim::SpanStage::kEverywhere)];
  if (awaited == 0) return;
  const std::uint64_t unstored = awaited & block->pending[span_timer::Place(sim::SpanStage::kStored)];
  span_timer::ForEachBit(waits_ != nullptr ? unstored : 0,
                         [&](std::uint32_t bit) { waits_->OnStored(node, (spans.index * kSpansOfBlock) + bit, now); });
  Reach(*block, sim::SpanStage::kStored, awaited, now);
  if (!backend_.has_replicas) {
    Reach(*block, sim::SpanStage::kEverywhere, awaited, now);
    return Release(*block);
  }
  if (block->spreading == kNone) {
    block->spreading = spreading_count_++;
    if (spreading_.size() < spreading_count_) spreading_.emplace_back();
    spreading_[block->spreading].block = places_[spans.index];
    spreading_[block->spreading].held.assign(backend_.nodes, 0);
  }
  spreading_[block->spreading].held[replica] |= awaited;
  Spread(*block, awaited, now);
}

// Finds those of the stored `spans` that every healthy node has. Without any healthy node, there are none.
void SpanTimer::Spread(Block& block, std::uint64_t spans, core::TrueTime now) {
  Spreading& spreading = spreading_[block.spreading];
  bool has_healthy = false;
  for (std::uint32_t asked = 0; asked < backend_.nodes; ++asked) {
    if (ailments_[spreading.lagging] == 0) {
      has_healthy = true;
      spans &= spreading.held[spreading.lagging];
      if (spans == 0) return;
    }
    if (++spreading.lagging == backend_.nodes) spreading.lagging = 0;
  }
  if (!has_healthy) return;
  Reach(block, sim::SpanStage::kEverywhere, spans, now);
  if (block.pending[span_timer::Place(sim::SpanStage::kEverywhere)] ==
      block.pending[span_timer::Place(sim::SpanStage::kStored)]) {
    std::swap(spreading, spreading_[--spreading_count_]);
    blocks_[spreading.block].spreading = block.spreading;
    block.spreading = kNone;
  }
  Release(block);
}

void SpanTimer::Reach(Block& block, sim::SpanStage stage, std::uint64_t spans, core::TrueTime now) {
  std::uint64_t& pending = block.pending[span_timer::Place(stage)];
  span_timer::ForEachBit(spans & pending, [&](std::uint32_t bit) {
    const core::Duration delay = now - block.ended[bit];
    delays_[block.regions[bit]][span_timer::Place(stage)].Add(delay);
    if (observer_ != nullptr || limited_)
      Count(block, bit, {stage, block.regions[bit], block.ended[bit].time_since_epoch(), delay},
            delay > plan_.max_delay);
  });
  pending &= ~spans;
}

void SpanTimer::Count(const Block& block, std::uint32_t bit, const sim::ServiceObserver::Span& span, bool is_late) {
  if (observer_ != nullptr) observer_->OnSpan(span);
  if (span.stage != limited_) return;
  Lateness& of = late_[span.region];
  ++of.spans;
  if (!is_late) {
    of.pending += span.delay == sim::Delays::kNever ? 1 : 0;
    if (span.delay != sim::Delays::kNever) of.in_time.Mark((block.word * kSpansOfBlock) + bit);
    return;
  }
  ++of.late;
  if (span.delay <= of.latest_delay) return;
  of.latest_delay = span.delay;
  of.latest_span = (block.word * kSpansOfBlock) + bit;
}

// Frees the block if none of its spans is on its way.
void SpanTimer::Release(Block& block) {
  if (std::ranges::any_of(block.pending, [](std::uint64_t spans) { return spans != 0; })) return;
  CHECK(block.spreading == kNone);
  free_blocks_.push_back(places_[block.word]);
  places_[block.word] = kNone;
}

// --- the health of the backend's nodes -------------------------------------------------

void SpanTimer::On(core::NodeId /*node*/, const facts::StoreShared& /*f*/, std::uint32_t /*span*/,
                   core::TrueTime /*now*/) {
  if (backend_.destination == facts::kBackend) backend_.has_replicas = false;
}

void SpanTimer::On(core::NodeId node, const facts::StoreEmptied& /*f*/, std::uint32_t /*span*/, core::TrueTime now) {
  const std::uint32_t replica = core::Number(node) - backend_.first;
  if (replica >= backend_.nodes) return;
  CatchUp(now);
  for (std::uint32_t place = 0; place < spreading_count_; ++place) spreading_[place].held[replica] = 0;
}

// After a crash, a node stores its spans again.
void SpanTimer::On(core::NodeId node, const facts::Crashed& /*f*/, std::uint32_t span, core::TrueTime now) {
  On(node, facts::StoreEmptied{}, span, now);
  SetAilment(node, kDown, true, now);
}

void SpanTimer::On(core::NodeId node, const facts::Restarted& /*f*/, std::uint32_t /*span*/, core::TrueTime now) {
  SetAilment(node, kDown, false, now);
}

void SpanTimer::On(core::NodeId node, const facts::PauseChanged& f, std::uint32_t /*span*/, core::TrueTime now) {
  SetAilment(node, kPaused, f.is_paused, now);
}

// As for the count of stored spans, the latest membership of any node counts.
void SpanTimer::On(core::NodeId /*node*/, const facts::MembershipAdopted& f, std::uint32_t /*span*/,
                   core::TrueTime now) {
  if (backend_.destination != facts::kBackend || f.index < membership_) return;
  const bool is_known = membership_ && f.membership == members_;
  membership_ = f.index;
  if (is_known) return;
  members_ = f.membership;
  // A membership cannot list the learners beyond its first 64 nodes.
  for (std::uint32_t node = 0; node < std::min(backend_.nodes, core::Membership::kChangeable); ++node)
    SetAilment(core::NodeId{node}, kRemoved, !f.membership.Contains(core::NodeId{node}), now);
}

void SpanTimer::On(core::NodeId node, const facts::InCore& /*f*/, std::uint32_t /*span*/, core::TrueTime now) {
  if (backend_.destination != facts::kBackend) return;
  for (std::uint32_t other = 0; !has_core_ && other < backend_.nodes; ++other)
    SetAilment(core::NodeId{other}, kOutsideCore, true, now);
  has_core_ = true;
  SetAilment(node, kOutsideCore, false, now);
}

void SpanTimer::SetAilment(core::NodeId node, Ailment ailment, bool has_it, core::TrueTime now) {
  const std::uint32_t replica = core::Number(node) - backend_.first;
  if (replica >= backend_.nodes) return;
  CatchUp(now);
  ailments_[replica] = static_cast<std::uint8_t>(has_it ? ailments_[replica] | ailment : ailments_[replica] & ~ailment);
  changed_at_ = now;
}

// Nodes that fail together do so one by one, and the last of them must not count as all healthy ones. So the spans are
// looked at only once time has moved on. The loop runs backwards, since a finished block trades places with the last.
void SpanTimer::CatchUp(core::TrueTime now) {
  if (core::Usually(now <= changed_at_)) return;
  const core::TrueTime then = std::exchange(changed_at_, core::TrueTime::max());
  for (std::uint32_t left = spreading_count_; left > 0; --left) {
    Block& block = blocks_[spreading_[left - 1].block];
    const std::uint64_t unstored = block.pending[span_timer::Place(sim::SpanStage::kStored)];
    Spread(block, block.pending[span_timer::Place(sim::SpanStage::kEverywhere)] & ~unstored, then);
  }
}

// --- the end -----------------------------------------------------------------------------

void SpanTimer::CountUnreturned(const invariants::SpanSet& lost, const invariants::SpanSet& unknown) {
  if (limited_.value_or(sim::SpanStage::kAcknowledged) == sim::SpanStage::kAcknowledged) return;
  for (Lateness& of : late_) {
    unknown.ForEach([&](std::uint32_t span) { of.pending += of.in_time.Has(span) ? 1 : 0; });
    lost.ForEach([&](std::uint32_t span) {
      if (!of.in_time.Has(span)) return;
      ++of.late;
      ++of.vanished;
      of.latest_span = span;
    });
  }
}

// A region that misses the limit comes before one that may yet miss it.
sim::LateSpans SpanTimer::WorstLateness(const invariants::SpanIndex& index) const {
  constexpr std::uint64_t kBillion = 1'000'000'000;
  const auto worst = std::ranges::max_element(late_, {}, [this](const Lateness& of) {
    const auto share = [&of](std::uint64_t spans) { return spans * kBillion / std::max<std::uint64_t>(of.spans, 1); };
    const bool misses = of.late * kBillion > (kBillion - plan_.delay_share.parts_per_billion) * of.spans;
    return std::tuple(misses, share(misses ? of.late : of.late + of.pending), of.spans);
  });
  sim::LateSpans late = static_cast<const sim::LateSpans&>(*worst);
  if (late_.size() > 1) late.region = static_cast<std::uint32_t>(worst - late_.begin());
  if (worst->latest_span != kNone) late.latest = index.ContentOf(worst->latest_span);
  late.stage = limited_.value_or(sim::SpanStage{});
  return late;
}

void SpanTimer::Finish(const invariants::SpanSet& lost, const invariants::SpanIndex& index, core::TrueTime now,
                       sim::ServiceLevels& levels) {
  CatchUp(core::TrueTime::max());
  for (const std::uint32_t place : places_) {
    for (std::size_t stage = 0; place != kNone && stage < sim::kSpanStageNames.size(); ++stage) {
      const Block& block = blocks_[place];
      span_timer::ForEachBit(block.pending[stage], [&](std::uint32_t bit) {
        const bool is_lost = lost.Has((block.word * kSpansOfBlock) + bit);
        delays_[block.regions[bit]][stage].Add(sim::Delays::kNever);
        Count(block, bit,
              {static_cast<sim::SpanStage>(stage), block.regions[bit], block.ended[bit].time_since_epoch(),
               sim::Delays::kNever, is_lost},
              is_lost || now - block.ended[bit] > plan_.max_delay);
      });
    }
  }
  sim::SpanDelays& delays = levels.delays.emplace();
  delays.has_replicas = backend_.has_replicas;
  for (std::size_t region = 0; region < delays_.size(); ++region) {
    for (std::size_t stage = 0; stage < delays.stages.size(); ++stage) delays.stages[stage].Add(delays_[region][stage]);
    if (delays_.size() > 1) delays.regions.push_back({plan_.regions[region].name, delays_[region]});
  }
  if (limited_) levels.late_spans = WorstLateness(index);
}

}  // namespace tools
