#include "tools/findings/shrinking/protocols/trace_edits.h"

#include <algorithm>
#include <chrono>
#include <string>

#include "tools/findings/shrinking/reduce_tiers.h"

namespace scenarios {
namespace trace_edits {
namespace {

using namespace std::chrono_literals;
using faultline::scenarios::Generated;
using faultline::scenarios::Tier;
using faultline::scenarios::Traces;

void HalveTime(std::string& time, core::Duration least) {
  const core::Duration given = core::ParseDuration(time).value_or(0s);
  if (given > least) time = core::FormatDuration(std::max(given / 2, least));
}

// A huge capacity stands for an unlimited one, and 0 for the default.
std::uint32_t Halved(std::uint32_t capacity) {
  constexpr std::uint32_t kHuge = 100'000;
  return capacity < kHuge ? (capacity + 1) / 2 : capacity;
}

// --- applications ---

void OmitKindOfSpan(Traces& traces, Dice& dice) {
  if (!traces.has_generated()) return;
  Generated& generated = *traces.mutable_generated();
  for (const auto clear : {&Generated::clear_slow, &Generated::clear_slow_traces, &Generated::clear_failed_traces,
                           &Generated::clear_early_reports, &Generated::clear_shared_ids, &Generated::clear_rich}) {
    if (dice.OneIn(2)) (generated.*clear)();
  }
  if (generated.slow().empty() && generated.slow_traces().empty()) generated.clear_slow_work();
}

void ChangePace(Traces& traces, Dice& dice) {
  if (!traces.has_generated()) return;
  Generated& generated = *traces.mutable_generated();
  if (dice.OneIn(4)) return DivideTime(*generated.mutable_slow_work(), 2);
  generated.clear_spans_per_second();
  generated.set_every(dice.OneOf({"20ms..100ms", "50ms..200ms", "100ms..500ms", "200ms..1s", "500ms..2s"}));
}

// A full batch leaves at once, so small batches need no frequent timer.
void ChangeSchedule(Traces& traces, Dice& dice) {
  const auto needs_schedule = [](const Tier& tier) { return tier.has_assemble() && !tier.assemble().late_spans(); };
  if (std::ranges::any_of(traces.tiers(), needs_schedule)) return;
  traces.mutable_exporter()->set_schedule_delay(dice.OneOf({"200ms", "500ms", "1s", "2s", "5s"}));
  if (dice.OneIn(2)) traces.mutable_exporter()->set_max_batch(dice.OneOf({1, 1, 2, 4}));
}

// --- tiers ---

void TickRarely(Tier& tier, Dice& dice) {
  for (Tier::Exporter& exporter : *tier.mutable_exporters()) {
    if (!exporter.resolver().interval().empty())
      exporter.mutable_resolver()->set_interval(dice.OneOf({"500ms", "1.5s"}));
  }
  if (tier.store().has_replicate()) tier.mutable_store()->mutable_replicate()->set_interval(dice.OneOf({"1s", "2s"}));
  if (tier.has_memory_limiter() && dice.OneIn(2))
    tier.mutable_memory_limiter()->set_check_interval(dice.OneOf({"100ms", "500ms"}));
}

void HoldBriefly(Tier& tier, Dice& dice) {
  if (tier.has_batch() && dice.OneIn(2)) HalveTime(*tier.mutable_batch()->mutable_timeout(), 50ms);
  if (tier.has_groupbytrace() && dice.OneIn(2)) HalveTime(*tier.mutable_groupbytrace()->mutable_wait_duration(), 100ms);
  if (tier.has_tail_sampling() && dice.OneIn(2)) HalveTime(*tier.mutable_tail_sampling()->mutable_decision_wait(), 1s);
  for (Tier::Exporter& exporter : *tier.mutable_exporters()) {
    if (exporter.has_retry_on_failure() && !tier.durable() && dice.OneIn(2))
      HalveTime(*exporter.mutable_retry_on_failure()->mutable_max_elapsed_time(), 500ms);
  }
}

void HalveBatches(Tier& tier, Dice& dice) {
  if (tier.batch().has_send_batch_size() && dice.OneIn(2)) {
    Tier::Batch& batch = *tier.mutable_batch();
    batch.set_send_batch_size(Halved(batch.send_batch_size()));
    batch.set_send_batch_max_size(Halved(batch.send_batch_max_size()));
  }
  if (tier.store().has_replicate() && dice.OneIn(2))
    tier.mutable_store()->mutable_replicate()->set_max_batch(Halved(tier.store().replicate().max_batch()));
  for (Tier::Exporter& exporter : *tier.mutable_exporters()) {
    const Tier::QueueBatch& given = exporter.sending_queue().batch();
    if (!given.has_min_size() || given.sizer() == "bytes") continue;  // a span must still fit
    Tier::QueueBatch& batch = *exporter.mutable_sending_queue()->mutable_batch();
    batch.set_min_size(Halved(batch.min_size()));
    batch.set_max_size(Halved(batch.max_size()));
  }
}

// Only for limits at which a tier pushes back, or promises nothing.
void FillSooner(Tier& tier, Dice& dice) {
  constexpr std::uint32_t kLargeSpan = 100'000;
  if (tier.has_memory_limiter() && tier.memory_limiter().span_bytes() < kLargeSpan && dice.OneIn(2))
    tier.mutable_memory_limiter()->set_span_bytes(2 * tier.memory_limiter().span_bytes());
  if (tier.tail_sampling().block_on_overflow() && dice.OneIn(2))
    tier.mutable_tail_sampling()->set_num_traces(Halved(tier.tail_sampling().num_traces()));
  if (tier.has_groupbytrace() && !tier.durable() && dice.OneIn(2))
    tier.mutable_groupbytrace()->set_num_traces(Halved(tier.groupbytrace().num_traces()));
  if (tier.durable() && HasProcessor(tier)) return;
  for (Tier::Exporter& exporter : *tier.mutable_exporters()) {
    const Tier::SendingQueue& queue = exporter.sending_queue();
    if (queue.has_queue_size() && queue.sizer().empty() && !exporter.resolver().reroute())
      exporter.mutable_sending_queue()->set_queue_size(Halved(queue.queue_size()));
  }
}

}  // namespace
}  // namespace trace_edits

void EditTraces(SeedFile& file, Dice& dice) {
  namespace edit = trace_edits;
  edit::Traces& traces = *file.mutable_scenario()->mutable_traces();
  if (dice.OneIn(8)) return TakeOne(WithFewerSpans(file), file, dice);
  if (traces.tiers().empty() || dice.OneIn(4))
    return dice.OneOf({edit::OmitKindOfSpan, edit::ChangePace, edit::ChangeSchedule})(traces, dice);
  if (dice.OneIn(4)) return TakeOne(WithSimplerTiers(file), file, dice);
  edit::Tier& tier = dice.ElementOf(*traces.mutable_tiers());
  dice.OneOf({edit::TickRarely, edit::HoldBriefly, edit::HalveBatches, edit::FillSooner})(tier, dice);
}

}  // namespace scenarios
