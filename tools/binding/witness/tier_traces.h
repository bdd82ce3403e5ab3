// TierTraces: the spans that have reached any collector of the tier that samples, gathered by trace.
//
// Assemblers decide together, so each of their traces is gathered from its first span. A sampler's account gathers its
// own traces, and one comes here only when it is dropped.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <set>

#include "invariants/recent_map.h"
#include "protocols/tracing/span_ref.h"
#include "sim/results/counts.h"
#include "tools/binding/witness/assembled_traces.h"
#include "tools/binding/witness/policy_oracle.h"

namespace tools::witness {

class TierTraces {
 public:
  // `late`: how many further traces may begin before the last span of a trace arrives.
  TierTraces(const tiers::Tier& tier, std::size_t late) : oracle_(tier) {
    constexpr std::size_t kMostKept = 1 << 20;
    traces_.kept = std::clamp(late, traces_.kept, kMostKept);
    if (tier.assemble) assembled_ = std::make_unique<AssembledTraces>(tier, oracle_);
  }

  [[nodiscard]] const PolicyOracle& oracle() const { return oracle_; }
  AssembledTraces& assembled() { return *assembled_; }  // only if the tier assembles

  void Receive(const tracing::Batch& batch) {
    constexpr std::uint64_t kMostFraming = 15;  // the tags and lengths of a resource, a scope and a span
    const std::size_t readable = oracle_.reads_content() ? decoded_.Cut(batch) : 0;
    const core::List<tracing::SpanRef> located =
        oracle_.reads_sizes() ? tracing::Split(batch) : core::List<tracing::SpanRef>();
    for (const tracing::SpanSummary& span : batch.spans()) spans_.Prefetch(span.content);
    for (std::size_t i = 0; i < batch.spans().size(); ++i) {
      const tracing::SpanSummary& summary = batch.spans()[i];
      Gathered& span = spans_.TryEmplace(summary.content).first->read;
      span = {.start = summary.start_nanos,
              .end = summary.end_nanos,
              .has_root = summary.parent.value == 0,
              .is_unknown = summary.start_nanos == 0 || std::max(summary.start_nanos, summary.end_nanos) > INT64_MAX};
      if (const auto decoded = i < readable ? decoded_.SpanAt(i) : std::nullopt) oracle_.ReadContent(*decoded, span);
      if (located.empty()) continue;
      span.bytes = located[i].encoded_size();
      span.envelope_bytes = located[i].envelope_size() + kMostFraming;
    }
  }

  // A received span reaches a sampler or an assembler.
  Gathered Enter(const facts::ProcessorChanged& f) {
    Span* const span = spans_.Find(f.content);
    const Gathered read = span != nullptr ? span->read : Gathered{.is_unknown = true};
    if (span != nullptr && std::exchange(span->has_entered, true)) return read;
    const core::Fingerprint key = core::FingerprintOf(f.trace);
    Trace* const trace = assembled_ ? traces_.TryEmplace(key).first : traces_.Find(key);
    if (trace == nullptr) return read;
    oracle_.Add(read, trace->spans);
    if (!trace->was_unwanted) return read;
    if (WantedWith(f.trace, trace->spans) == Truth::kYes) {
      decided_too_early_.insert(f.trace);
    } else {
      decided_too_early_.erase(f.trace);
    }
    return read;
  }

  // The fields of a received span that the policies read.
  Gathered Read(const core::Fingerprint& content) {
    const Span* const span = spans_.Find(content);
    return span != nullptr ? span->read : Gathered{.is_unknown = true};
  }

  void DroppedBySampler(const facts::TraceId& id, const Gathered& spans) {
    if (WantedWith(id, spans) != Truth::kNo) return;
    const auto [trace, is_new] = traces_.TryEmplace(core::FingerprintOf(id));
    if (is_new) *trace = {spans, true};
  }
  void DroppedByAssembler(const facts::TraceId& id) {
    Trace* const trace = traces_.Find(core::FingerprintOf(id));
    if (trace != nullptr && WantedWith(id, trace->spans) == Truth::kNo) trace->was_unwanted = true;
  }

  // Counts the dropped traces that the policies want because of a span that arrived later.
  void CountEarlyDecisions(sim::TierCounts& counts) const {
    constexpr std::size_t kMostNamed = 100;
    counts.traces.decided_too_early += decided_too_early_.size();
    for (const facts::TraceId& trace : decided_too_early_) {
      if (counts.decided_too_early.size() < kMostNamed) counts.decided_too_early.push_back(core::Text(trace));
    }
  }

 private:
  struct Span {
    Gathered read;
    bool has_entered{};
  };
  struct Trace {
    Gathered spans;
    bool was_unwanted{};  // no policy wanted the trace when it was dropped
  };

  [[nodiscard]] Truth WantedWith(const facts::TraceId& id, const Gathered& spans) const {
    return oracle_.Evaluate({id, spans}).wanted();
  }

  PolicyOracle oracle_;
  std::unique_ptr<AssembledTraces> assembled_;
  DecodedExport decoded_;
  invariants::RecentMap<Span> spans_;
  invariants::RecentMap<Trace, 2 * invariants::kRecentKeys> traces_;  // a late span comes long after its trace began
  std::set<facts::TraceId> decided_too_early_;
};

}  // namespace tools::witness
