// Pipeline: the components of one collector. Spans pass through the configured ones in this order:
//
//   receiver -> memory_limiter -> groupbytrace -> tail_sampling or assemble -> batch -> each exporter, and the store
//
// The receiver acknowledges an export as soon as a processor, or every queue, has it. An acknowledgement covers only
// one hop (OTLP specification, "Protocol Details").
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <string>
#include <utility>

#include "protocols/collector/tiers/assembler.h"
#include "protocols/collector/tiers/batcher.h"
#include "protocols/collector/tiers/exporter.h"
#include "protocols/collector/tiers/group_by_trace.h"
#include "protocols/collector/tiers/hand_over.h"
#include "protocols/collector/tiers/lease_table.h"
#include "protocols/collector/tiers/memory_limiter.h"
#include "protocols/collector/tiers/replica.h"
#include "protocols/collector/tiers/store.h"

namespace collector::inline shipped::tiers {

struct Pipeline {
  enum class Phase : std::uint8_t {
    kRunning,
    kLeaving,  // the receiver is closed; shards are handed over
    kClosing,  // the processors are flushed; the queues send their last requests
  };
  struct Process {
    Phase phase{};
    std::uint64_t last_number{};
    core::LocalTime timer = kNever;  // the deadline of the armed timer
    facts::CollectorLevel level;     // after the last step
  };

  Process process;
  MemoryLimiter limiter;
  GroupByTrace groups;
  HandOver hand_over;
  TailSampler sampler;
  Assembler assembler;
  LeaseTable leases;
  Batcher batcher;
  core::List<Exporter> exporters;
  Store store;
  Replica replica;
  core::Map<std::uint64_t, Enqueued> recovered;  // from the journal, until Start

  void Replay(const Enqueued& record) {
    recovered[record.request] = record;
    process.last_number = record.request;
  }
  void Replay(const Dequeued& record) { recovered.erase(record.request); }
  void Replay(const Filed& record) { store.Replay(record); }
  void Replay(const Update& record) { replica.Replay(record); }
  void Replay(const ShardMoved& record) { hand_over.Replay(record); }
  void Replay(const Buffered& record) { assembler.Replay(record); }
  void Replay(const Finalized& record) { assembler.Replay(record); }
  void Replay(const Released& record) { assembler.Replay(record); }

  void Start(const Context& context) {
    const Tier& tier = context.tier;
    // Start above the numbers of every earlier incarnation. The machine's monotonic clock outlives the process.
    const auto started = static_cast<std::uint64_t>(context.now.time_since_epoch().count());
    process.last_number = std::max(process.last_number, started << 5) + context.env.Draw(1 << 21);
    const MemoryLimiterConfig limit = tier.memory_limiter.value_or(MemoryLimiterConfig{});
    context.env.Announce(facts::CollectorStarted{static_cast<std::uint32_t>(&tier - context.env.config().tiers.data()),
                                                 tier.destinations, tier.decides(), limit.soft_limit,
                                                 limit.check_interval, tier.assemble && tier.assemble->late_spans});
    if (tier.durable) context.env.Announce(facts::DeliveryPromised{});
    if (const auto& sampling = tier.tail_sampling; sampling && sampling->caches())
      context.env.Announce(facts::DecisionsCached{sampling->sampled_cache_size, sampling->non_sampled_cache_size});
    if (tier.hands_over()) hand_over.Start(context);
    assembler.Start(context);
    tier.replicates() ? replica.Start(context) : store.Start(context);
    for (std::uint32_t place = 0; place < tier.exporters.size(); ++place)
      exporters.emplace_back().Start(place, context);
    for (const auto& [request, record] : std::exchange(recovered, {})) {
      Exporter& exporter = exporters[record.in.exporter];
      exporter.queues[record.in.queue].Restore(record, exporter.RouteOf(record.in.queue, context), context);
    }
    ForEachQueue(context, [&](SendingQueue& queue, const Route& route) { queue.Start(route, context); });
  }

  void On(core::NodeId from, const Export& m, const Context& context) {
    if (const std::optional<core::Refusal> refusal = Refuse(from, context)) {
      return context.env.Send(from, ExportRefused{m.sequence, refusal->permanent, refusal->retry_after});
    }
    Spans spans, rejected;
    for (tracing::SpanRef& span : tracing::Split(m.batch)) {
      const bool oversized = context.tier.max_span_size > 0 && span.encoded_size() > context.tier.max_span_size;
      (span.summary().valid && !oversized ? spans : rejected).emplace_back(std::move(span));
    }
    // One full queue fails the export. The other queues still take it, so the retry duplicates it there.
    const bool taken = context.tier.decides() || context.tier.batch ||
                       std::ranges::all_of(exporters, [&](const Exporter& e) { return e.HasRoom(spans, context); });
    for (const tracing::SpanSummary& span : m.batch.spans()) {
      context.env.Announce(
          facts::SpanAccepted{span.content, context.tier.destinations, taken && !context.tier.replicates()});
    }
    context.Discard(rejected, DiscardReason::kRejected);
    const ExportAnswer answer{m.sequence, taken ? ExportStatus::kOk : ExportStatus::kUnavailable, rejected.size()};
    if (context.tier.replicates()) return replica.Add(spans, {from, answer, m.batch}, context);
    context.tier.groupbytrace ? groups.Add(std::move(spans), context) : Sample(std::move(spans), context);
    context.env.Send(from, answer);
  }

  void On(core::NodeId from, const Response& m, const Context& context) {
    ForEachQueue(context, [&](SendingQueue& queue, const Route& route) { queue.On(from, m, route, context); });
  }
  void On(core::NodeId from, const Probe& m, const Context& context) const {
    if (process.phase == Phase::kRunning) context.Send(from, {Ready{m.round}});
  }
  void On(core::NodeId from, const Ready& m, const Context&) {
    for (Exporter& exporter : exporters) exporter.On(from, m);
  }
  void On(core::NodeId from, const Heartbeat& m, const Context& context) { hand_over.On(from, m, context); }
  void On(core::NodeId, const TakeShard& m, const Context& context) {
    if (process.phase != Phase::kClosing) hand_over.On(m, sampler, context);
  }
  void On(core::NodeId from, const Pull& m, const Context& context) { replica.On(from, m, context); }
  void On(core::NodeId from, const Push& m, const Context& context) { replica.On(from, m, context); }
  void On(core::NodeId from, const Acquire& m, const Context& context) { leases.On(from, m, context); }
  template <core::AlternativeOf<std::variant<Fetch, Fetched, Granted, DecisionsLogged>> M>
  void On(core::NodeId from, const M& m, const Context& context) {
    assembler.On(from, m, context);
  }

  void Tick(const Context& context) {
    process.timer = kNever;
    ForEachQueue(context, [&](SendingQueue& queue, const Route& route) { queue.Tick(route, context); });
    if (process.phase == Phase::kClosing) return;
    for (Exporter& exporter : exporters) exporter.Tick(context);
    if (replica.due <= context.now) replica.Tick(context);
    hand_over.Tick(sampler, context);
    Sample(groups.Tick(context), context);
    Batch(sampler.DecideUntil(context.now, context), context);
    if (assembler.due() <= context.now) assembler.Tick(context);
  }

  void Drain(const Context& context) {
    if (process.phase != Phase::kRunning) return;
    process.phase = Phase::kLeaving;
    if (context.tier.hands_over()) hand_over.Leave(context);
  }
  bool Drained() const { return process.phase == Phase::kClosing && process.timer == kNever; }
  // Spans that are only in memory are dropped and counted.
  void Stop(const Context& context) {
    process.phase = Phase::kClosing;
    groups.pending.DiscardAll(DiscardReason::kShutdown, context);
    sampler.pending.DiscardAll(DiscardReason::kShutdown, context);
    context.Discard(std::exchange(batcher, {}).spans, DiscardReason::kShutdown);
    ForEachQueue(context, [&](SendingQueue& queue, const Route& route) {
      if (!route.config.persistent) queue.DiscardAll(DiscardReason::kShutdown, route, context);
    });
  }

  // Runs after every handler.
  void EndStep(const Context& context) {
    if (process.phase == Phase::kRunning)
      assembler.Release(context, [&](Spans kept) { Batch(std::move(kept), context); });
    if (process.phase == Phase::kLeaving && (!context.tier.hands_over() || hand_over.HasLeft(context))) Close(context);
    // The wait may end at the deadline, too late for an export. A peer that appears in time still gets the decisions.
    if (process.phase == Phase::kLeaving && hand_over.WaitsForPeer(context)) Flush(context);
    process.level = Level(context);
    context.env.Announce(process.level);
    const core::LocalTime due = NextDue(context);
    if (std::exchange(process.timer, due) == due) return;
    if (due == kNever) return context.env.Cancel({});
    const core::Duration wait = std::max(due, context.now) - context.now;
    context.env.Arm({}, {wait, wait});
  }

  void AppendTo(std::string& text) const { text += core::Texts(process.phase, ", ", process.level.owed, " spans"); }

 private:
  std::optional<core::Refusal> Refuse(core::NodeId sender, const Context& context) {
    const bool forwarded = context.tier.hands_over() && context.tier.nodes.Contains(sender);
    // Members that leave together may have swapped shards, and the spans must follow.
    const bool stays = process.phase == Phase::kLeaving && forwarded && hand_over.WaitsForPeer(context);
    if (process.phase != Phase::kRunning && !stays) return core::Refusal{};
    const auto& limit = context.tier.memory_limiter;
    const std::uint64_t own = process.level.in_memory;
    if (limit && limiter.Refuses(own + hand_over.SpansToForward(), context.now, *limit)) {
      // Two members that are full of spans for each other would deadlock, so those spans do not count against a peer.
      if (!forwarded || own >= limit->soft_limit) return core::Refusal{limit->permanent, limit->retry_after};
    }
    return context.env.Refuse();
  }

  void Sample(Spans spans, const Context& context) {
    if (spans.empty()) return;
    if (context.tier.hands_over()) spans = hand_over.KeepOwn(spans, context);
    if (context.tier.tail_sampling) spans = sampler.Add(std::move(spans), context);
    if (context.tier.assemble) spans = assembler.Add(spans, context);
    Batch(std::move(spans), context);
  }
  void Batch(Spans spans, const Context& context) {
    const auto& config = context.tier.batch;
    if (!config) return FanOut(spans, context);
    batcher.Add(std::move(spans), context.now, *config);
    while (batcher.IsReady(context.now, *config)) FanOut(batcher.Cut(*config), context);
  }
  void FanOut(const Spans& spans, const Context& context) {
    for (Exporter& exporter : exporters) exporter.Offer(spans, context);
    if (context.tier.store) store.Add(spans, context);
  }

  // Components stop in the order of the pipeline, so that each can flush into the next.
  void Close(const Context& context) {
    const Tier& tier = context.tier;
    const auto close = [&](SendingQueue& queue, const Route& route) { queue.Close(route, context); };
    process.phase = Phase::kClosing;
    if (tier.exporters_stop_first) ForEachQueue(context, close);
    groups.pending.DiscardAll(DiscardReason::kShutdown, context);  // it has no flush (contrib #50007)
    Flush(context);
    sampler.pending.DiscardAll(DiscardReason::kShutdown, context);
    ForEachQueue(context, close);
  }
  void Flush(const Context& context) {
    const auto& sampling = context.tier.tail_sampling;
    if (sampling && !sampling->drop_pending_traces_on_shutdown) Batch(sampler.DecideUntil(kNever, context), context);
    while (!batcher.spans.empty()) FanOut(batcher.Cut(*context.tier.batch), context);
  }

  facts::CollectorLevel Level(const Context& context) {
    facts::CollectorLevel level{.queue_room = INT32_MAX, .at = context.now};
    level.undecided = groups.pending.spans + sampler.pending.spans + assembler.spans;
    level.in_memory = level.undecided + batcher.spans.size();
    level.owed = level.in_memory * static_cast<std::uint64_t>(std::popcount(context.tier.destinations));
    ForEachQueue(context, [&](const SendingQueue& queue, const Route& route) {
      level.owed += queue.spans * static_cast<std::uint64_t>(std::popcount(route.destinations));
      if (!route.config.persistent) level.in_memory += queue.spans;
      level.queue_room = std::min(level.queue_room, std::int64_t{route.config.queue_size} - queue.requests);
      if (queue.requests < level.queue_used) return;
      level.queue_used = queue.requests;
      level.queue_size = route.config.queue_size;
    });
    level.memory = level.in_memory * 1024;
    level.in_memory -= hand_over.SpansToForward();  // see Refuse
    return level;
  }

  core::LocalTime NextDue(const Context& context) {
    core::LocalTime due = kNever;
    ForEachQueue(context, [&](const SendingQueue& queue, const Route&) { due = std::min(due, queue.due()); });
    if (process.phase == Phase::kClosing) return due;
    for (const Exporter& exporter : exporters) due = std::min(due, exporter.resolver.due);
    return std::min(
        {due, groups.pending.due(), hand_over.due, sampler.pending.due(), assembler.due(), batcher.due, replica.due});
  }

  template <class F>
  void ForEachQueue(const Context& context, F f) {
    for (Exporter& exporter : exporters) {
      for (std::uint32_t i = 0; i < exporter.queues.size(); ++i) f(exporter.queues[i], exporter.RouteOf(i, context));
    }
    for (std::uint32_t i = 0; i < hand_over.shards.size(); ++i)
      f(hand_over.shards[i].forwarding, hand_over.RouteOf(i, context));
  }
};

}  // namespace collector::inline shipped::tiers
