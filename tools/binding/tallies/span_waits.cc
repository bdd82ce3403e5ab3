#include "tools/binding/tallies/span_waits.h"

#include <algorithm>
#include <cstddef>
#include <span>
#include <utility>

#include "invariants/span_ledger.h"
#include "protocols/core/check.h"
#include "protocols/core/prefetch.h"

namespace tools {

SpanWaits::SpanWaits(const sim::Plan& plan, facts::Destinations destination, std::optional<core::Fingerprint> told)
    : destination_(destination),
      told_(told),
      levels_(plan.nodes),
      legs_of_way_(static_cast<std::uint32_t>(plan.tiers.size()) + 2) {
  for (std::uint32_t tier = 0; tier < plan.tiers.size(); ++tier)
    levels_.resize(plan.tiers[tier].first + plan.tiers[tier].nodes, 1 + tier);
  exports_.front().users = 1;
}

std::uint32_t SpanWaits::LevelOf(core::NodeId node) const {
  return core::Number(node) < levels_.size() ? levels_[core::Number(node)] : 0;
}

SpanWaits::Leg* SpanWaits::WayOf(std::uint32_t span) {
  if (span >= next_span_ || places_[span / kSpansOfBlock] == kNone) return nullptr;
  Block& block = blocks_[places_[span / kSpansOfBlock]];
  const std::size_t bit = span % kSpansOfBlock;
  return ((block.open >> bit) & 1U) == 0 ? nullptr : &block.legs[bit * legs_of_way_];
}

// That of the current span. A trace waits for seconds in a sampler, so the next span's way has left the cache.
SpanWaits::Leg* SpanWaits::CurrentWay(const Index& index) {
  if (const Leg* const next = WayOf(index.LikelyNext())) {
    core::PrefetchLine(next);
    core::PrefetchLine(&next[legs_of_way_ / 2]);
    core::PrefetchLine(&next[legs_of_way_ - 1].held_until);
  }
  return WayOf(index.span());
}

void SpanWaits::Release(std::uint32_t sent) {
  if (sent != kNone && --exports_[sent].users == 0) free_exports_.push_back(sent);
}

void SpanWaits::OnExport(std::uint32_t caller, const sim::ExportWait& wait, core::TrueTime now) {
  Release(last_export_);
  if (free_exports_.empty()) {
    free_exports_.push_back(static_cast<std::uint32_t>(exports_.size()));
    exports_.emplace_back();
  }
  last_export_ = free_exports_.back();
  free_exports_.pop_back();
  exports_[last_export_].wait = wait;
  exports_[last_export_].users = 1;
  last_caller_ = caller;
  last_ended_ = now;
}

// A recorded trace may repeat a span. Its first end counts.
void SpanWaits::On(core::NodeId node, const facts::SpanEmitted& f, const Index& index, core::TrueTime now) {
  const std::uint32_t span = index.span();
  if (span < next_span_) return;
  next_span_ = span + 1;
  if (told_ && told_->high == f.content.high) told_span_ = span;
  places_.resize((span / kSpansOfBlock) + 1, kNone);
  if (places_.back() == kNone) {
    if (free_blocks_.empty()) {
      free_blocks_.push_back(static_cast<std::uint32_t>(blocks_.size()));
      blocks_.push_back({0, std::vector<Leg>(std::size_t{kSpansOfBlock} * legs_of_way_)});
    }
    places_.back() = free_blocks_.back();
    free_blocks_.pop_back();
  }
  blocks_[places_.back()].open |= std::uint64_t{1} << (span % kSpansOfBlock);
  *WayOf(span) = {core::Number(node), kNone, now};
}

// A tier may refuse the span, or lose it before its answer. So a later copy replaces the first until its sender is
// done.
void SpanWaits::On(core::NodeId node, const facts::SpanAccepted& f, const Index& index, core::TrueTime now) {
  Leg* const way = CurrentWay(index);
  const std::uint32_t level = LevelOf(node);
  if (way == nullptr || level == 0 || (f.destinations & destination_) == 0) return;
  for (std::uint32_t later = level + 1; later < legs_of_way_; ++later) {
    if (way[later].node != kNone) return;
  }
  std::uint32_t before = level - 1;
  while (way[before].node == kNone) --before;
  if (way[level].node != kNone && way[before].sent != kNone) return;
  Release(way[level].sent);
  way[level] = {core::Number(node), kNone, now};
}

void SpanWaits::On(core::NodeId node, const facts::SpanConfirmed& /*f*/, const Index& index, core::TrueTime now) {
  Leave(node, index, now);
}
void SpanWaits::On(core::NodeId node, const facts::SpanForwarded& f, const Index& index, core::TrueTime now) {
  if ((f.destinations & destination_) != 0) Leave(node, index, now);
}

// An export that is given up may have arrived.
void SpanWaits::On(core::NodeId node, const facts::SpanDropped& f, const Index& index, core::TrueTime now) {
  const Leg* const way = WayOf(index.span());
  if (f.reason != facts::DropReason::kQueueFull) return Leave(node, index, now);
  if (way != nullptr && way->arrived == now) Forget(index.span());
}
void SpanWaits::On(core::NodeId node, const facts::SpanDiscarded& f, const Index& index, core::TrueTime now) {
  if (f.reason == facts::DiscardReason::kDuplicate || (f.destinations & destination_) == 0) return;
  if (f.reason == facts::DiscardReason::kGaveUp) Leave(node, index, now);
  const Leg* const way = WayOf(index.span());
  if (way != nullptr && f.reason == facts::DiscardReason::kSampledOut && way[legs_of_way_ - 1].node == kNone)
    Forget(index.span());
}

void SpanWaits::On(core::NodeId node, const facts::TraceDecided& f, const Index& index, core::TrueTime now) {
  Decide(node, f.trace, index, now);
}
void SpanWaits::On(core::NodeId node, const facts::TraceFinalized& f, const Index& index, core::TrueTime now) {
  Decide(node, f.trace, index, now);
}
void SpanWaits::On(core::NodeId node, const facts::ProcessorChanged& f, const Index& index, core::TrueTime now) {
  if (f.change == facts::ProcessorChanged::Change::kUngrouped) Decide(node, f.trace, index, now);
}

void SpanWaits::Decide(core::NodeId node, const facts::TraceId& trace, const Index& index, core::TrueTime now) {
  const std::uint32_t number = index.Find(trace);
  if (number == invariants::Numbering::kNone) return;
  if (number >= decided_at_.size()) decided_at_.resize(number + 1);
  decided_at_[number] = now;
  deciding_levels_ |= 1U << LevelOf(node);
}

void SpanWaits::Leave(core::NodeId node, const Index& index, core::TrueTime now) {
  Leg* const way = CurrentWay(index);
  if (way == nullptr || last_caller_ != core::Number(node) || last_ended_ != now) return;
  Leg& leg = way[LevelOf(node)];
  if (leg.node == kNone || leg.sent != kNone) return;
  leg.sent = last_export_;
  ++exports_[last_export_].users;
  if (((deciding_levels_ >> LevelOf(node)) & 1U) != 0 && index.TraceOf(index.span()) < decided_at_.size())
    leg.held_until = std::min(decided_at_[index.TraceOf(index.span())], exports_[last_export_].wait.began);
  SumIfComplete(index.span());
}

void SpanWaits::OnStored(core::NodeId node, std::uint32_t span, core::TrueTime now) {
  Leg* const way = WayOf(span);
  if (way == nullptr) return;
  way[legs_of_way_ - 1] = {core::Number(node), kNone, now};
  SumIfComplete(span);
}

// A tier that stores the span exports it no further.
void SpanWaits::SumIfComplete(std::uint32_t span) {
  const Leg* const way = WayOf(span);
  const std::uint32_t store = way[legs_of_way_ - 1].node;
  if (store == kNone) return;
  for (std::uint32_t level = 0; level + 1 < legs_of_way_; ++level) {
    if (way[level].node != kNone && way[level].sent == kNone && (level == 0 || level != LevelOf(core::NodeId{store})))
      return;
  }
  Sum(span);
}

// Without its export, as after a crash, all that is known of a leg is that the span waited there.
void SpanWaits::AddSteps(const Leg& leg, core::TrueTime until, bool is_store) {
  using sim::WaitState;
  const auto add = [&](const sim::WaitStep& step, core::TrueTime end) {
    const core::Duration length = std::min(end, until) - summed_until_;
    if (length <= core::Duration{}) return;
    summed_until_ += length;
    steps_.emplace_back(step).length = length;
  };
  const auto in_queue = [&leg](const sim::WaitStep& behind) {
    return sim::WaitStep{{WaitState::kQueue, behind.reason.culprit}, leg.node, {}, behind.struck_at};
  };
  if (leg.sent == kNone) return add({{is_store ? WaitState::kReceiver : WaitState::kQueue}, leg.node}, until);
  const sim::ExportWait& wait = exports_[leg.sent].wait;
  add({{WaitState::kHeld}, leg.node}, leg.held_until);
  if (leg.arrived < wait.resumed_at) {
    add({{WaitState::kBatch}, leg.node}, std::min(wait.stop.struck_at, wait.queued_since));
    add(wait.stop.reason.state == WaitState::kPaused ? wait.stop : in_queue(wait.stop), wait.resumed_at);
  }
  add({{WaitState::kBatch}, leg.node}, wait.queued_since);
  add(in_queue(wait.queue), wait.began);
  core::TrueTime end = wait.began;
  sim::WaitStep rest{{WaitState::kReceiver}, leg.node};  // a paused node may still have an export that was given up
  for (const sim::WaitStep& step : wait.steps) {
    add(step, end += step.length);
    if (step.reason.state != WaitState::kBackOff)
      rest = step.reason.state == WaitState::kPaused ? step : sim::WaitStep{{WaitState::kReceiver}, step.node};
  }
  add(rest, until);
}

void SpanWaits::Sum(std::uint32_t span) {
  const std::span<const Leg> way(WayOf(span), legs_of_way_);
  const core::TrueTime stored = way.back().arrived;
  steps_.clear();
  summed_until_ = way.front().arrived;
  for (std::uint32_t level = 0, next = 1; next < legs_of_way_; ++next) {
    if (way[next].node == kNone) continue;
    AddSteps(way[level], std::min(way[next].arrived, stored),
             level > 0 && level == LevelOf(core::NodeId{way.back().node}));
    level = next;
  }
  CHECK(summed_until_ == stored);
  const core::Duration delay = stored - way.front().arrived;
  sums_.Add(delay, steps_);
  if (told_ ? span == told_span_ : !told_wait_ || delay > told_wait_->length) {
    told_span_ = span;
    told_wait_ = sim::Wait{way.front().arrived.time_since_epoch(), delay, steps_};
  }
  Forget(span);
}

void SpanWaits::Forget(std::uint32_t span) {
  Leg* const way = WayOf(span);
  if (way == nullptr) return;
  for (Leg& leg : std::span(way, legs_of_way_)) Release(std::exchange(leg, {}).sent);
  std::uint32_t& place = places_[span / kSpansOfBlock];
  blocks_[place].open &= ~(std::uint64_t{1} << (span % kSpansOfBlock));
  if (blocks_[place].open == 0) free_blocks_.push_back(std::exchange(place, kNone));
}

void SpanWaits::Finish(const Index& index, sim::ServiceLevels& levels) {
  for (std::uint32_t span = 0; span < next_span_; ++span) {
    if (const Leg* const way = WayOf(span); way != nullptr && way[legs_of_way_ - 1].node != kNone) Sum(span);
  }
  if (told_wait_) told_wait_->span = index.ContentOf(told_span_);
  levels.waits = std::move(sums_);
  levels.told_wait = std::move(told_wait_);
}

}  // namespace tools
