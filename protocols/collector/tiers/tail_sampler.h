// The tail sampling processor (opentelemetry-collector-contrib, processor/tailsamplingprocessor).
//
// A trace is decided `decision_wait` after its first span, based on the spans at this collector. The last `num_traces`
// traces stay in memory, decided or not; a newer one evicts the oldest. A late span follows a decision that is in
// memory or in a cache. Otherwise it reopens the trace and may get the opposite decision (contrib #14760). Nothing is
// on disk.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "protocols/collector/tiers/policies.h"
#include "protocols/collector/tiers/trace_buffer.h"

namespace collector::inline shipped::tiers {

// An LRU set of trace ids.
struct DecisionCache {
  core::Map<TraceId, std::uint64_t> used;
  core::Map<std::uint64_t, TraceId> by_use;
  std::uint64_t uses{};

  bool Use(TraceId trace) {
    const auto at = used.find(trace);
    if (at == used.end()) return false;
    by_use.erase(std::exchange(at->second, ++uses));
    by_use.emplace_hint(by_use.end(), uses, trace);
    return true;
  }
  void Put(TraceId trace, std::uint32_t size) {
    if (size == 0) return;
    used.try_emplace(trace, 0);
    Use(trace);
    if (used.size() <= size) return;
    used.erase(by_use.begin()->second);
    by_use.erase(by_use.begin());
  }
};

struct TailSampler {
  TraceBuffer pending;
  core::Map<TraceId, bool> decided;  // true: keep
  core::Queue<TraceId> in_memory;    // the oldest first
  DecisionCache sampled;
  DecisionCache non_sampled;

  // Returns the late spans of kept traces.
  Spans Add(Spans spans, const Context& context) {
    Spans kept;
    for (tracing::SpanRef& span : spans) {
      const TraceId trace = span.summary().trace;
      if (const std::optional<bool> keep = Recall(trace)) {
        context.Follow(*keep, {span}, kept);
      } else if (pending.Add(std::move(span), context.now + context.tier.tail_sampling->decision_wait)) {
        Admit(trace, context);
      }
    }
    return kept;
  }

  // Decides the traces that are due by `time`, and returns the spans of those that are kept.
  Spans DecideUntil(core::LocalTime time, const Context& context) {
    Spans kept;
    while (!pending.empty() && pending.due() <= time) {
      const TraceId trace = pending.oldest();
      Spans spans = pending.Take(trace);
      const bool keep = Keeps(context.tier.tail_sampling->policies, OutlinesOf(spans));
      Remember({trace, keep}, context);
      context.AnnounceDecision(trace, keep);
      context.Follow(keep, std::move(spans), kept);
    }
    return kept;
  }

  // --- for a hand-over ---

  core::List<Sampled> Decisions() const {
    core::List<Sampled> all;
    for (const auto& [use, trace] : sampled.by_use) all.push_back({trace, true});
    for (const auto& [use, trace] : non_sampled.by_use) all.push_back({trace, false});
    for (const auto& [trace, keep] : decided) {
      if (!(keep ? sampled : non_sampled).used.contains(trace)) all.push_back({trace, keep});
    }
    return all;
  }
  // An adopted decision evicts no trace. If memory is full, it goes only into a cache.
  void Adopt(const Sampled& decision, const Context& context) {
    if (Recall(decision.trace)) return;
    if (in_memory.size() >= context.tier.tail_sampling->num_traces) return Cache(decision, context);
    in_memory.push_front(decision.trace);
    Remember(decision, context);
  }
  template <class Predicate>
  Spans TakePendingIf(Predicate is_wanted) {
    Spans taken;
    core::EraseIf(in_memory, [&](TraceId trace) {
      if (!pending.traces.contains(trace) || !is_wanted(trace)) return false;
      MoveTo(taken, pending.Take(trace));
      return true;
    });
    return taken;
  }

 private:
  std::optional<bool> Recall(TraceId trace) {
    if (sampled.Use(trace)) return true;
    if (non_sampled.Use(trace)) return false;
    const auto at = decided.find(trace);
    return at == decided.end() ? std::nullopt : std::optional(at->second);
  }

  void Remember(const Sampled& decision, const Context& context) {
    decided[decision.trace] = decision.keep;
    Cache(decision, context);
  }
  void Cache(const Sampled& decision, const Context& context) {
    const TailSamplingConfig& config = *context.tier.tail_sampling;
    if (decision.keep) return sampled.Put(decision.trace, config.sampled_cache_size);
    non_sampled.Put(decision.trace, config.non_sampled_cache_size);
  }

  void Admit(TraceId trace, const Context& context) {
    in_memory.push_back(trace);
    if (in_memory.size() <= context.tier.tail_sampling->num_traces) return;
    context.Discard(pending.Take(in_memory.front()), DiscardReason::kEvicted);  // "dropped too early"
    decided.erase(in_memory.front());
    in_memory.pop_front();
  }
};

}  // namespace collector::inline shipped::tiers
