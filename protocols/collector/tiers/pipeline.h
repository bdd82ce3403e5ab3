// Pipeline: the components of one collector. Spans pass through the configured ones in this order:
//
//   receiver -> memory_limiter -> groupbytrace -> tail_sampling or assemble -> batch -> each exporter, and the store
//
// A probabilistic sampler may stand at several places after the limiter.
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
#include "protocols/collector/tiers/failover.h"
#include "protocols/collector/tiers/group_by_trace.h"
#include "protocols/collector/tiers/hand_over.h"
#include "protocols/collector/tiers/head_sampler.h"
#include "protocols/collector/tiers/lease_table.h"
#include "protocols/collector/tiers/memory_limiter.h"
#include "protocols/collector/tiers/outbox.h"
#include "protocols/collector/tiers/receiver.h"
#include "protocols/collector/tiers/replica.h"
#include "protocols/collector/tiers/round_robin.h"
#include "protocols/collector/tiers/store.h"

namespace collector::inline shipped::tiers {

struct Pipeline {
  enum class Phase : std::uint8_t {
    kRunning,
    kLeaving,  // the receiver is closed; shards are handed over, and then the processors flush
    kClosing,  // the processors are flushed; the queues send their last requests
  };
  struct Process {
    Phase phase{};
    std::uint64_t last_number{};
    core::LocalTime timer = kNever;  // the deadline of the armed timer
    facts::CollectorLevel level;     // after the last step
    Calls calls{};
    Receiver receiver{};
    Outbox outbox{};
    Failover failover{};
    std::uint64_t requests{};  // that were given to the exporters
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
    sampler.started = batcher.timer_reset = context.now;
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

  void On(core::NodeId from, const Export& m, const Context& step) {
    const Context context = WithCalls(step);
    const Tier& tier = context.tier;
    const bool too_large = m.batch.encoded_size() > tier.max_export_bytes && !tier.nodes.Contains(from);
    if (const std::optional<core::Refusal> refusal = too_large ? core::Refusal{true} : Refuse(from, context)) {
      return context.env.Send(from, ExportRefused{m.sequence, refusal->permanent, refusal->retry_after});
    }
    Spans spans, rejected;
    spans.reserve(m.batch.spans().size());
    for (tracing::SpanRef& span : tracing::Split(m.batch)) {
      const bool oversized = tier.max_span_size > 0 && span.encoded_size() > tier.max_span_size;
      (span.summary().valid && !oversized ? spans : rejected).emplace_back(std::move(span));
    }
    const Spans unsampled = TakeUnsampled(spans, HeadSamplerConfig::Place::kFirst, tier);
    const bool taken = TakesAtOnce(spans, context);
    for (const tracing::SpanSummary& span : m.batch.spans())
      context.env.Announce(facts::SpanAccepted{span.content, tier.destinations, taken});
    context.Discard(rejected, DiscardReason::kRejected);
    DiscardUnsampled(unsampled, context);
    const ExportAnswer answer{m.sequence, ExportStatus::kOk, rejected.size()};
    if (tier.replicates()) return replica.Add(spans, {from, answer, m.batch}, context);
    if (taken) {
      Group(std::move(spans), context);
      return context.env.Send(from, answer);
    }
    if (tier.decides() || tier.batch) return process.receiver.Stall({from, answer, m.batch, std::move(spans)});
    // One full queue fails the export. The other queues still take it, so the retry duplicates it there.
    const Ticket ticket = context.NewTicket(context.now + tier.sender_timeout);
    FanOut(spans, ticket, context);
    process.receiver.exporting.push_back({from, answer, m.batch, {}, ticket.number});
  }

  void On(core::NodeId from, const Response& m, const Context& context) {
    ForEachQueue(context, [&](SendingQueue& queue, const Route& route) { queue.On(from, m, route, context); });
    ShortenJournal(context);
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
    if (!process.outbox.blocked()) {
      Sample(groups.Tick(context), context);
      BatchByTrace(sampler.DecideUntil(context.now, context), context);
      Batch({}, context);
    }
    if (assembler.due() <= context.now) assembler.Tick(context);
  }

  void Drain(const Context& context) {
    if (process.phase != Phase::kRunning) return;
    process.phase = Phase::kLeaving;
    if (context.tier.hands_over()) hand_over.Leave(context);
  }
  bool Drained() const { return process.phase == Phase::kClosing && process.timer == kNever; }
  void Stop(const Context& context) {
    if (Drained()) context.env.Announce(facts::CollectorDrained{FlushesEverything(context.tier)});
    LoseMemory(DiscardReason::kShutdown, context);
  }

  // Runs after every handler.
  void EndStep(const Context& step) {
    const Context context = WithCalls(step);
    if (process.phase == Phase::kRunning)
      assembler.Release(context, [&](Spans kept) { PassOnAssembled(std::move(kept), context); });
    Advance(context);
    if (process.phase == Phase::kLeaving) Leave(context);
    process.level = Level(context);
    if (const std::uint64_t limit = context.tier.memory.container_limit; limit > 0 && process.level.memory > limit) {
      LoseMemory(DiscardReason::kOutOfMemory, context);
      process.level = Level(context);
      if (context.devices() != nullptr) context.devices()->Kill(kRestartAfterKill);
    }
    context.env.Announce(process.level);
    const core::LocalTime due = NextDue();
    if (std::exchange(process.timer, due) == due) return;
    if (due == kNever) return context.env.Cancel({});
    const core::Duration wait = std::max(due, context.now) - context.now;
    context.env.Arm({}, {wait, wait});
  }

  template <int kPlace>
  void On(core::NodeId /*from*/, const Vacant<kPlace>& /*m*/, const Context& /*context*/) const {}

  void AppendTo(std::string& text) const { text += core::Texts(process.phase, ", ", process.level.owed, " spans"); }

 private:
  static constexpr core::Duration kRestartAfterKill = std::chrono::seconds(10);  // Kubernetes' first back-off

  Context WithCalls(Context context) {
    context.calls = &process.calls;
    return context;
  }

  std::optional<core::Refusal> Refuse(core::NodeId sender, const Context& context) {
    const bool forwarded = context.tier.hands_over() && context.tier.nodes.Contains(sender);
    // Members that leave together may have swapped shards, and the spans must follow.
    const bool stays = process.phase == Phase::kLeaving && forwarded && hand_over.WaitsForPeer(context);
    if (process.phase != Phase::kRunning && !stays) return core::Refusal{};
    const auto& limit = context.tier.memory_limiter;
    const std::uint64_t own = process.level.in_memory;
    if (limit && limiter.Refuses(process.level.memory / context.tier.memory.span_bytes, context.now, *limit)) {
      // Two members that are full of spans for each other would deadlock, so those spans do not count against a peer.
      if (!forwarded || own >= limit->soft_limit) return core::Refusal{limit->permanent, limit->retry_after};
    }
    return context.env.Refuse();
  }

  bool TakesAtOnce(const Spans& spans, const Context& context) const {
    if (context.tier.replicates()) return false;
    if (spans.empty()) return true;
    if (context.tier.decides() || context.tier.batch)
      return process.receiver.stalled.empty() && Admissible(spans, context) == spans.size();
    return std::ranges::all_of(exporters, [&](const Exporter& exporter) {
      return !HasTurn(context.tier, exporter.place, process.requests) || exporter.HasRoom(spans, context);
    });
  }
  // How many of the spans the first processor can take now.
  std::size_t Admissible(const Spans& spans, const Context& context) const {
    // An assembler must tell its peers of every span that has arrived, so it never stalls one.
    if (process.outbox.blocked() && !context.tier.assemble) return 0;
    const auto& sampling = context.tier.tail_sampling;
    return sampling && sampling->block_on_overflow ? sampler.Admissible(spans, *sampling) : spans.size();
  }

  void Group(Spans spans, const Context& context) {
    context.tier.groupbytrace ? groups.Add(std::move(spans), context) : Sample(std::move(spans), context);
  }
  void Sample(Spans spans, const Context& context) {
    if (spans.empty()) return;
    if (context.tier.hands_over()) spans = hand_over.KeepOwn(spans, context);
    if (context.tier.tail_sampling) spans = sampler.Add(std::move(spans), context);
    if (context.tier.assemble) spans = assembler.Add(spans, context);
    if (context.tier.tail_sampling || context.tier.groupbytrace) return BatchByTrace(std::move(spans), context);
    Batch(std::move(spans), context);
  }
  // A standby must journal the spans that a full queue refuses, before the assembler records that they have left.
  void PassOnAssembled(Spans spans, const Context& context) {
    Batch(std::move(spans), context);
    process.failover.Resume(exporters, context);
  }
  // Each trace is a request of its own (tailsamplingprocessor, releaseSampledTrace; groupbytrace, onTraceReleased).
  void BatchByTrace(Spans spans, const Context& context) {
    for (auto first = spans.begin(), last = first; first != spans.end(); first = last) {
      while (last != spans.end() && last->summary().trace == first->summary().trace) ++last;
      Spans trace(std::move_iterator{first}, std::move_iterator{last});
      context.tier.batch ? Batch(std::move(trace), context) : Release(std::move(trace), context);
    }
  }
  void Batch(Spans spans, const Context& context) {
    const auto& config = context.tier.batch;
    if (!config) return FanOut(spans, {}, context);
    DiscardUnsampled(TakeUnsampled(spans, HeadSamplerConfig::Place::kBeforeBatch, context.tier), context);
    context.Announce(ProcessorChange::kBatched, spans.size());
    batcher.Add(std::move(spans), context.now, *config);
    while (batcher.IsReady(context.now, *config)) CutBatch(context);
  }

  void CutBatch(const Context& context) {
    Spans batch = batcher.Cut(*context.tier.batch);
    context.Announce(ProcessorChange::kCut, batch.size());
    Release(std::move(batch), context);
  }
  void Release(Spans request, const Context& context) {
    DiscardUnsampled(TakeUnsampled(request, HeadSamplerConfig::Place::kLast, context.tier), context);
    if (!request.empty()) process.outbox.Add(std::move(request));
  }
  void FanOut(const Spans& spans, Ticket ticket, const Context& context) {
    for (std::uint32_t place = 0; place < exporters.size(); ++place) {
      if (HasTurn(context.tier, place, process.requests))
        process.failover.Offer(exporters, place, spans, ticket, context);
    }
    if (!spans.empty()) ++process.requests;
    if (context.tier.store) store.Add(spans, context);
  }

  // Resumes the callers that are no longer blocked.
  void Advance(const Context& context) {
    Receiver& receiver = process.receiver;
    for (bool more = true; more;) {
      for (Exporter& exporter : exporters) exporter.Relay(context);
      process.failover.Resume(exporters, context);
      process.outbox.Send(context, [&](const Spans& spans, Ticket ticket) { FanOut(spans, ticket, context); });
      more = std::exchange(process.calls.news, false);
      if (more) receiver.AnswerExported(context);
      const std::size_t count = receiver.stalled.empty() ? 0 : Admissible(receiver.stalled.front().spans, context);
      if (count > 0) Group(receiver.Take(count, context), context);
      more = more || count > 0;
    }
  }

  // Components stop in the order of the pipeline, so that each can flush into the next.
  void Leave(const Context& context) {
    if (!process.receiver.idle()) return;
    if (context.tier.hands_over() && !hand_over.HasLeft(context)) {
      // The wait may end at the deadline, too late for an export. A peer that appears in time still gets the decisions.
      if (hand_over.WaitsForPeer(context)) Flush(context);
      return;
    }
    if (context.tier.exporters_stop_first) CloseExporters(context);
    groups.pending.DiscardAll(DiscardReason::kShutdown, context);  // it has no flush (contrib #50007)
    Flush(context);
    sampler.pending.DiscardAll(DiscardReason::kShutdown, context);
    if (!process.outbox.idle() || !process.failover.attempts.empty()) return;
    if (HasUnattendedRequest(context)) return;
    process.phase = Phase::kClosing;
    CloseExporters(context);
  }
  void Flush(const Context& context) {
    const auto& sampling = context.tier.tail_sampling;
    if (sampling && !sampling->drop_pending_traces_on_shutdown)
      BatchByTrace(sampler.DecideUntil(kNever, context), context);
    while (!batcher.spans.empty()) CutBatch(context);
    Advance(context);
  }
  static bool FlushesEverything(const Tier& tier) {
    const bool drops_pending = tier.tail_sampling && tier.tail_sampling->drop_pending_traces_on_shutdown;
    return !drops_pending && !tier.groupbytrace && !tier.exporters_stop_first;
  }
  // An assembler or a reroute does not wait for its request. Closing a full queue would drop it.
  bool HasUnattendedRequest(const Context& context) {
    bool found = false;
    ForEachQueue(context, [&](const SendingQueue& queue, const Route&) {
      for (const SendingQueue::Request& request : queue.blocked) found = found || request.ticket.number == 0;
    });
    return found;
  }
  void CloseExporters(const Context& context) {
    for (Exporter& exporter : exporters) exporter.Close(context);
  }
  // Spans that are only in memory are dropped and counted.
  void LoseMemory(DiscardReason reason, const Context& context) {
    process.phase = Phase::kClosing;
    process.receiver.DiscardAll(reason, context);
    groups.pending.DiscardAll(reason, context);
    sampler.pending.DiscardAll(reason, context);
    context.Discard(std::exchange(batcher, {}).spans, reason);
    process.outbox.DiscardAll(reason, context);
    process.failover.DiscardAll(reason, context);
    ForEachQueue(context, [&](SendingQueue& queue, const Route& route) {
      route.config.persistent ? queue.Close(route, context, reason) : queue.DiscardAll(reason, route, context);
    });
  }

  // The simulator keeps the journal in its own memory, which must not grow with the spans that have passed.
  void ShortenJournal(const Context& context) {
    constexpr std::uint64_t kWorthwhile = 1 << 20;
    std::uint64_t obsolete = 0;
    bool needed = !context.tier.journals_only_queues();
    ForEachQueue(context, [&](const SendingQueue& queue, const Route& route) {
      obsolete += queue.room.deleted_bytes;
      needed = needed || (route.config.persistent && queue.requests > 0) || !queue.room.undeleted.empty();
    });
    if (needed || obsolete < kWorthwhile || context.DiskIsFull()) return;
    context.env.Write(QueuesEmptied{});
    ForEachQueue(context, [](SendingQueue& queue, const Route&) { queue.room.deleted_bytes = 0; });
  }

  facts::CollectorLevel Level(const Context& context) {
    facts::CollectorLevel level{.queue_room = INT32_MAX, .at = context.now};
    const Held stalled = process.receiver.held, released = process.outbox.held;
    level.undecided = groups.pending.spans + sampler.pending.spans + assembler.spans;
    level.in_memory = level.undecided + batcher.spans.size() + stalled.spans + released.spans;
    level.owed = level.in_memory * static_cast<std::uint64_t>(std::popcount(context.tier.destinations));
    level.owed += process.failover.Owed(context);
    std::uint64_t bytes = groups.pending.bytes + sampler.pending.bytes + batcher.bytes + stalled.bytes + released.bytes;
    ForEachQueue(context, [&](const SendingQueue& queue, const Route& route) {
      level.owed += queue.spans * static_cast<std::uint64_t>(std::popcount(route.destinations));
      level.in_memory += route.config.persistent ? 0 : queue.spans;
      bytes += route.config.persistent ? 0 : queue.room.bytes;
      if (route.config.enabled) AddQueue(queue.room, route.config.queue_size, level);
    });
    const std::size_t traces =
        groups.pending.traces.size() + sampler.pending.traces.size() + assembler.undecided.size();
    level.memory = context.tier.memory.HeapOf(level.in_memory, bytes, traces);
    level.in_memory -= hand_over.SpansToForward();  // see Refuse
    return level;
  }
  static void AddQueue(const QueuePlaces& room, std::uint32_t size, facts::CollectorLevel& level) {
    level.queue_room = std::min(level.queue_room, size - static_cast<std::int64_t>(room.used));
    if (level.queue_size > 0 && room.used * level.queue_size <= std::uint64_t{level.queue_used} * size) return;
    level.queue_used = static_cast<std::uint32_t>(room.used);
    level.queue_size = size;
  }

  core::LocalTime NextDue() const {
    core::LocalTime due = kNever;
    for (const Exporter& exporter : exporters) {
      for (const SendingQueue& queue : exporter.queues) due = std::min(due, queue.due());
    }
    for (const HandOver::Shard& shard : hand_over.shards) due = std::min(due, shard.forwarding.due());
    if (process.phase == Phase::kClosing) return due;
    for (const Exporter& exporter : exporters) due = std::min(due, exporter.resolver.due);
    if (!process.outbox.blocked()) due = std::min({due, groups.pending.due(), sampler.due(), batcher.due});
    return std::min({due, process.outbox.due(), hand_over.due, assembler.due(), replica.due});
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
