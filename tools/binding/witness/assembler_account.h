// AssemblerAccount: the arrivals, fetches and decisions of one assembler.
// AssembledTraces judges each decision. The spans are on disk, so the account outlives the process.
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include "protocols/core/queue.h"
#include "tools/binding/witness/tier_traces.h"

namespace tools::witness {

class AssemblerAccount {
 public:
  AssemblerAccount(const tiers::AssembleConfig& config, TierTraces& tier) : config_(&config), tier_(&tier) {}

  // A restart begins every wait again.
  void Restart() { unfetched_.clear(); }

  void BeginStep(const Moment& moment) {
    const Step& step = moment.step;
    tier_->assembled().BeginStep(moment);
    if (step.cause != Step::Cause::kExport || !step.refusals.empty()) return;
    // justified-loss and sampling-policy check the spans that the receiver or a sampler discards.
    discarded_.clear();
    moment.ForEachClaim([&]<class F>(const F& f) {
      if constexpr (std::is_same_v<F, facts::SpanDiscarded>) {
        if (f.reason == DiscardReason::kRejected || f.reason == DiscardReason::kSampledOut)
          discarded_.push_back(f.content);
      }
    });
    std::ranges::sort(discarded_);
    for (const tracing::SpanSummary& span : step.request.batch.spans()) {
      if (!std::ranges::binary_search(discarded_, span.content))
        tier_->assembled().Arrive(span, tier_->Read(span.content), moment);
    }
  }

  void Add(const facts::ProcessorChanged& f, const Moment& moment) {
    tier_->Enter(f);
    if (f.change != facts::ProcessorChanged::Change::kUndecided) return;
    const auto [trace, is_new] = traces_.TryEmplace(core::FingerprintOf(f.trace));
    if (!is_new || !traces_.older.empty()) return;  // a forgotten trace would look new
    trace->first_span = moment.now;
    if (config_->lease == Duration{}) unfetched_.emplace_back(core::FingerprintOf(f.trace), moment.punctual());
  }

  void On(const facts::TraceFetched& f, const Moment& moment) {
    tier_->assembled().Fetch(f.trace, moment);
    if (const Trace* const trace = EndWait(f.trace))
      moment.TellEnded(WaitKind::kDecision, trace->first_span, std::min(config_->quiet, config_->timeout));
  }

  void On(const facts::TraceFinalized& f, const Moment& moment) {
    EndWait(f.trace);
    if (f.name.decider == moment.node()) tier_->assembled().Decide(f, moment);
  }

  void Decide(const facts::TraceDecided& f, const Moment& moment) {
    if (!f.keep) tier_->DroppedByAssembler(f.trace);
    tier_->assembled().Apply(f, moment);
  }

  // A proposal counts even if another one wins.
  void SeeProposals(const Moment& moment) {
    for (const auto& [to, message] : moment.step.exports) {
      if (!tracing::HasDecisions(message->batch)) continue;
      for (const tracing::Decision& d : tracing::DecodeDecisions(message->batch))
        tier_->assembled().Decide({collector::ToFact(d.trace), d.verdict, d.spans, d.name}, moment);
    }
  }

  // A trace must be fetched after `timeout`. It may also wait for the open round of fetches, and for the pause after
  // that.
  void EndStep(const Moment& moment) {
    for (; !unfetched_.empty() && !moment.is_draining; unfetched_.pop_front()) {
      const Trace* const trace = traces_.Find(unfetched_.front().first);
      if (trace == nullptr || trace->is_fetched) continue;
      const Duration most = config_->timeout + config_->fetch_timeout + std::min(config_->quiet, config_->timeout);
      return moment.TellWaiting(WaitKind::kDecision, unfetched_.front().second + moment.lateness, most);
    }
  }

 private:
  struct Trace {
    LocalTime first_span = kNever;
    bool is_fetched{};
  };

  // Null if no span of the trace has waited here.
  const Trace* EndWait(const facts::TraceId& id) {
    Trace* const trace = traces_.Find(core::FingerprintOf(id));
    if (trace == nullptr || trace->first_span == kNever) return nullptr;
    trace->is_fetched = true;
    return trace;
  }

  const tiers::AssembleConfig* config_;
  TierTraces* tier_;
  invariants::RecentMap<Trace> traces_;
  core::Queue<std::pair<core::Fingerprint, LocalTime>> unfetched_;  // on the punctual clock
  std::vector<core::Fingerprint> discarded_;                        // in this step
};

}  // namespace tools::witness
