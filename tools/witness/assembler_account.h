// AssemblerAccount: when and how one assembler must decide (docs/development/collector.md). Its spans are on disk, so
// the account outlives the process.
#pragma once

#include <algorithm>
#include <utility>

#include "protocols/core/queue.h"
#include "tools/witness/tier_traces.h"

namespace tools::witness {

class AssemblerAccount {
 public:
  AssemblerAccount(const tiers::AssembleConfig& config, TierTraces& tier) : config_(&config), tier_(&tier) {}

  // A restart begins every wait again.
  void Restart() { unfetched_.clear(); }

  void Add(const facts::ProcessorChanged& f, const Moment& moment) {
    tier_->Enter(f);
    if (f.change != facts::ProcessorChanged::Change::kUndecided) return;
    const auto [trace, is_new] = traces_.TryEmplace(core::FingerprintOf(f.trace));
    if (!is_new || !traces_.older.empty()) return;  // a forgotten trace would look new
    trace->first_span = moment.now;
    if (config_->lease == Duration{}) unfetched_.emplace_back(core::FingerprintOf(f.trace), moment.punctual());
  }

  void On(const facts::TraceFetched& f, const Moment& moment) {
    EndWait(f.trace, std::min(config_->quiet, config_->timeout), moment);
  }

  void On(const facts::TraceFinalized& f, const Moment& moment) {
    const bool timed_out = f.verdict == facts::TraceVerdict::kTimedOut || f.verdict == facts::TraceVerdict::kUnknown;
    const Duration least = timed_out ? config_->timeout : config_->quiet;
    EndWait(f.trace, f.name.decider == moment.node() ? least : Duration{}, moment);
    last_ = f;
  }

  // Compares a decision with the policies, if the decider had all spans that have reached the tier. A trace with the
  // verdict `unknown` must be kept instead, since a silent peer may hold a wanted span.
  void Decide(const facts::TraceDecided& f, const Moment& moment) {
    if (last_.verdict == facts::TraceVerdict::kUnknown)
      return moment.Tell(facts::DecisionSeen{f.trace, f.keep, true, last_.spans});
    if (!f.keep) tier_->DroppedByAssembler(f.trace);
    const Gathered* const all = tier_->AllOf(f.trace);
    if (all == nullptr || all->spans != last_.spans) return;
    const bool is_adjusted =
        config_->adjust_clocks && last_.verdict == facts::TraceVerdict::kComplete && config_->policies.latency;
    Gathered spans = *all;
    if (is_adjusted) spans.end = 0;  // the corrected latency is unknown
    const Truth wanted = tier_->oracle().Evaluate({f.trace, spans}).wanted();
    if (wanted == Truth::kYes || (wanted == Truth::kNo && !is_adjusted))
      moment.Tell(facts::DecisionSeen{f.trace, f.keep, wanted == Truth::kYes, spans.spans});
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

  void EndWait(const facts::TraceId& id, Duration least, const Moment& moment) {
    Trace* const trace = traces_.Find(core::FingerprintOf(id));
    if (trace == nullptr || trace->first_span == kNever) return;
    trace->is_fetched = true;
    moment.TellEnded(WaitKind::kDecision, trace->first_span, least);
  }

  const tiers::AssembleConfig* config_;
  TierTraces* tier_;
  invariants::RecentMap<Trace> traces_;
  core::Queue<std::pair<core::Fingerprint, LocalTime>> unfetched_;  // on the punctual clock
  facts::TraceFinalized last_;
};

}  // namespace tools::witness
