// SamplerAccount: the traces at one tail sampler, and when and how it must decide about each
// (opentelemetry-collector-contrib, processor/tailsamplingprocessor).
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <optional>

#include "protocols/core/check.h"
#include "tools/binding/witness/tier_traces.h"
#include "tools/binding/witness/trace_memory.h"

namespace tools::witness {

class SamplerAccount {
 public:
  SamplerAccount(const tiers::TailSamplingConfig& config, TierTraces& tier)
      : config_(&config), tier_(&tier), memory_(config.num_traces) {}

  TraceMemory& memory() { return memory_; }

  void Add(const facts::ProcessorChanged& f, const Moment& moment) {
    ExpectNoDecision(moment);
    const Gathered span = tier_->Enter(f);
    TraceMemory::Trace* trace = memory_.Find(f.trace);
    if (trace == nullptr || trace->is_decided) trace = &Open(f.trace, moment);
    tier_->oracle().Add(span, trace->spans);
    if (config_->wait_after_root > Duration{} && (span.has_root || span.is_unknown)) {
      LocalTime& first = past_.TryEmplace(core::FingerprintOf(f.trace)).first->first_root;
      first = std::min(first, moment.now);
      if (span.has_root) rooted_.push_back({{f.trace, trace->arrival}, moment.now});
    }
    if (!config_->span_ingest) return;
    ingested_ = {f.trace, {}};
    tier_->oracle().Add(span, ingested_->span);
    ingested_->span.spans = trace->spans.spans;
  }

  // A late span makes a cached decision the newest. Any other decision must still be in memory.
  void Follow(const facts::ProcessorChanged& f, const Moment& moment) {
    ExpectNoDecision(moment);
    tier_->Enter(f);
    Past* const past = past_.Find(core::FingerprintOf(f.trace));
    if (past != nullptr && past->use != 0) {
      past->use = ++UsesOf(past->keep);
      return;
    }
    for (std::uint64_t& uses : uses_) ++uses;
    // A peer may have handed the decision over, and this account may have forgotten that it is cached.
    const bool may_know = memory_.Find(f.trace) != nullptr || config_->hand_over || !past_.older.empty();
    if (!may_know) moment.TellAmount(Amount::kFollowersOfForgotten, 1, 0);
  }

  [[nodiscard]] LossGround GroundOfSize(const facts::TraceId& id) {
    const TraceMemory::Trace* const trace = memory_.Find(id);
    if (trace == nullptr || config_->maximum_trace_bytes == 0) return {Ground::kSetting};
    const Gathered& spans = trace->spans;
    return {Ground::kSize, spans.is_unknown ? UINT64_MAX : spans.bytes + spans.envelope_bytes,
            config_->maximum_trace_bytes + 1};
  }
  void DropForSize(const facts::TraceDecided& f) {
    ingested_.reset();
    Remember(f);
  }

  void Decide(const facts::TraceDecided& f, const Moment& moment) {
    if (ingested_ && ingested_->trace != f.trace) ExpectNoDecision(moment);
    const PolicyOracle::Result at_once = TakeIngested(moment);
    const TraceMemory::Trace* const trace = memory_.Find(f.trace);
    if (trace == nullptr) return;
    if (!f.keep) tier_->DroppedBySampler(f.trace, trace->spans);
    const Truth is_early = std::max(at_once.keeps, at_once.drops);
    if (is_early == Truth::kNo && !moment.is_draining) TellWaited(f.trace, *trace, moment);
    const Truth wanted = config_->span_ingest
                             ? at_once.wanted()
                             : tier_->oracle().Evaluate({f.trace, trace->spans, &limiters_, moment.now}).wanted();
    if (wanted != Truth::kUnknown)
      moment.Tell(facts::DecisionSeen{f.trace, f.keep, wanted == Truth::kYes, trace->spans.spans});
    Remember(f);
    if (config_->span_ingest && is_early == Truth::kNo) memory_.Remove(f.trace);  // it has expired
  }

  void EndStep(bool may_work, const Moment& moment) {
    ExpectNoDecision(moment);
    memory_.TellOverflow(moment);
    while (!rooted_.empty() && memory_.IfUndecided(rooted_.front().first) == nullptr) rooted_.pop_front();
    const TraceMemory::Trace* const oldest = memory_.OldestUndecided();
    if (!may_work || oldest == nullptr) return;
    moment.TellWaiting(WaitKind::kDecision, oldest->since, LeastWait() + kTick);
    if (!rooted_.empty())
      moment.TellWaiting(WaitKind::kDecision, rooted_.front().second, InTicks(config_->wait_after_root) + kTick);
  }

 private:
  static constexpr Duration kTick = std::chrono::seconds(1);

  struct Past {
    LocalTime first_root = kNever;
    std::uint64_t use{};  // the number of its last use in its cache; 0: it is in none
    bool keep{};
  };
  // With `span-ingest`, the policies see each span alone, with the count of its trace.
  struct Ingested {
    facts::TraceId trace;
    Gathered span;
  };

  static Duration InTicks(Duration wait) { return wait - wait % kTick; }
  [[nodiscard]] Duration LeastWait() const { return std::max(InTicks(config_->decision_wait), kTick); }
  [[nodiscard]] std::uint32_t CacheSize(bool keep) const {
    return keep ? config_->sampled_cache_size : config_->non_sampled_cache_size;
  }
  std::uint64_t& UsesOf(bool keep) { return uses_[keep ? 1 : 0]; }

  // A sampler may reopen a decided trace only if its memory or cache had to forget it. Caches are exempt with
  // `hand_over`, which fills them with a peer's decisions.
  TraceMemory::Trace& Open(const facts::TraceId& id, const Moment& moment) {
    if (memory_.Find(id) != nullptr) moment.Tell(facts::TraceReopened{id, memory_.size() - 1, config_->num_traces});
    Past* const past = past_.Find(core::FingerprintOf(id));
    CHECK(past == nullptr || past->use <= UsesOf(past->keep));
    if (past != nullptr && past->use != 0 && !config_->hand_over)
      moment.Tell(facts::TraceReopened{id, UsesOf(past->keep) - std::exchange(past->use, 0), CacheSize(past->keep)});
    memory_.Remove(id);
    return memory_.Open(id, moment.now);
  }

  void Remember(const facts::TraceDecided& f) {
    if (TraceMemory::Trace* const trace = memory_.Find(f.trace)) trace->is_decided = true;
    if (CacheSize(f.keep) == 0) return;
    memory_.Remove(f.trace);
    Past& past = *past_.TryEmplace(core::FingerprintOf(f.trace)).first;
    past = {past.first_root, ++UsesOf(f.keep), f.keep};
  }

  void TellWaited(const facts::TraceId& id, const TraceMemory::Trace& trace, const Moment& moment) {
    if (config_->wait_after_root > Duration{} && moment.now - trace.since < LeastWait()) {
      const Past* const past = past_.Find(core::FingerprintOf(id));
      if (past == nullptr && !past_.older.empty()) return;
      if (past != nullptr && past->first_root != kNever)
        return moment.TellEnded(WaitKind::kDecision, past->first_root, InTicks(config_->wait_after_root));
    }
    moment.TellEnded(WaitKind::kDecision, trace.since, LeastWait());
  }

  // Evaluates the policies for the last span alone. With a `drop` policy, no trace is kept early, since a later span
  // may match that policy.
  PolicyOracle::Result TakeIngested(const Moment& moment) {
    if (!ingested_) return {};
    PolicyOracle::Result result = tier_->oracle().Evaluate({ingested_->trace, ingested_->span, &limiters_, moment.now});
    ingested_.reset();
    if (tier_->oracle().may_drop()) result.keeps = Truth::kNo;
    return result;
  }
  void ExpectNoDecision(const Moment& moment) {
    if (!ingested_) return;
    const facts::DecisionSeen passed_over{ingested_->trace, false, true, ingested_->span.spans};
    if (TakeIngested(moment).wanted() == Truth::kYes) moment.Tell(passed_over);
  }

  const tiers::TailSamplingConfig* config_;
  TierTraces* tier_;
  TraceMemory memory_;
  core::Queue<std::pair<TraceMemory::Stay, LocalTime>> rooted_;
  invariants::RecentMap<Past> past_;
  std::array<std::uint64_t, 2> uses_{};
  PolicyOracle::Limiters limiters_;
  std::optional<Ingested> ingested_;  // the last span, until it is known whether a decision follows
};

}  // namespace tools::witness
