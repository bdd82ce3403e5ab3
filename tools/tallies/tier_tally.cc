#include "tools/tallies/tier_tally.h"

#include <algorithm>
#include <optional>
#include <string>

#include "invariants/span_ledger.h"
#include "protocols/collector/tiers/topology.h"

namespace tools {

struct TierTally::State {
  using Ledger = invariants::SpanLedger;
  using Fate = Ledger::Fate;

  // A trace as the deciding tier sees it.
  struct Trace {
    core::TrueTime arrived{};
    std::optional<facts::TraceDecided> decision{};  // the first
    core::Duration waited{};
    std::optional<facts::TraceVerdict> verdict{};
    bool split = false, late = false, twice = false, contradicted = false;
  };

  const collector::tiers::Topology& topology;
  collector::tiers::Nodes deciders{};
  core::FingerprintMap<core::None> arrived{};  // spans, at the deciders
  core::FingerprintMap<Trace> traces{};

  Trace& TraceOf(const facts::TraceId& id, core::TrueTime now) {
    return *traces.TryEmplace(core::FingerprintOf(id), {.arrived = now}).first;
  }

  void On(core::NodeId node, const facts::SpanAccepted& f, core::TrueTime now, const Ledger& ledger) {
    const Ledger::Span* span = deciders.Contains(node) ? ledger.spans.Find(f.content) : nullptr;
    if (span == nullptr || !arrived.TryEmplace(f.content).second) return;
    Trace& trace = TraceOf(span->trace, now);
    if (trace.decision) trace.late = true;
  }
  void On(core::NodeId, const facts::TraceDecided& f, core::TrueTime now, const Ledger&) {
    Trace& trace = TraceOf(f.trace, now);
    if (!trace.decision) {
      trace.decision = f;
      trace.waited = now - trace.arrived;
    }
    trace.split |= f.name.decider != trace.decision->name.decider;
    trace.twice |= f.name != trace.decision->name;
    trace.contradicted |= f.keep != trace.decision->keep;
  }
  void On(core::NodeId, const facts::TraceFinalized& f, core::TrueTime now, const Ledger&) {
    Trace& trace = TraceOf(f.trace, now);
    if (!trace.verdict) trace.verdict = f.verdict;
  }

  std::string TierOf(core::NodeId node) const {
    for (const collector::tiers::Tier& tier : topology.tiers) {
      if (tier.nodes.Contains(node)) return tier.name;
    }
    return "application";
  }

  sim::DestinationCounts CountSpans(const Ledger& ledger, const std::string& name,
                                    facts::Destinations destination) const {
    sim::DestinationCounts counts;
    counts.name = name;
    for (const auto& [content, span] : ledger.spans) {
      const Fate fate = span.FateAt(destination);
      counts.stored += fate == Fate::kStored;
      counts.sampled_out += fate == Fate::kSampledOut;
      counts.in_flight += fate == Fate::kInFlight;
      if (fate != Fate::kLost) continue;
      const auto loss = span.LastLoss(destination);
      ++counts.lost[{TierOf(loss.at), std::string(facts::kDiscardReasonNames[static_cast<std::size_t>(loss.reason)])}];
    }
    return counts;
  }

  static void CountFates(const Ledger& ledger, sim::TraceCounts& counts) {
    const auto bit = [](Fate fate) { return 1U << static_cast<unsigned>(fate); };
    core::FingerprintMap<unsigned> fates;  // of the spans of each trace
    for (const auto& [content, span] : ledger.spans)
      fates[core::FingerprintOf(span.trace)] |= bit(span.FateAt(facts::kBackend));
    for (const auto& [trace, met] : fates) {
      if ((met & bit(Fate::kInFlight)) != 0) {
        ++counts.in_flight;
      } else if ((met & bit(Fate::kStored)) != 0) {
        ++(met == bit(Fate::kStored) ? counts.whole : counts.partial);
      } else {
        ++(met == bit(Fate::kSampledOut) ? counts.sampled_out : counts.lost);
      }
    }
  }

  void CountDecisions(sim::TierCounts& counts) const {
    constexpr std::array kVerdicts{"complete", "malformed", "timed_out", "unknown"};
    __int128 waited = 0;
    for (const auto& [id, trace] : traces) {
      ++(trace.decision ? counts.decisions : counts.traces.undecided);
      counts.traces.split += trace.split;
      counts.traces.late += trace.late;
      counts.traces.decided_twice += trace.twice;
      counts.traces.contradicted += trace.contradicted;
      if (trace.verdict) ++counts.verdicts[kVerdicts[static_cast<std::size_t>(*trace.verdict)]];
      waited += trace.waited.count();
      counts.longest_decision = std::max(counts.longest_decision, trace.waited);
    }
    if (counts.decisions > 0)
      counts.mean_decision = core::Duration{static_cast<std::int64_t>(waited / counts.decisions)};
  }
};

TierTally::TierTally(const collector::tiers::Topology& topology) : state_(std::make_unique<State>(State{topology})) {
  for (const collector::tiers::Tier& tier : topology.tiers) {
    if (tier.decides()) state_->deciders = tier.nodes;
  }
}
TierTally::~TierTally() = default;

void TierTally::On(core::NodeId node, const Fact& fact, core::TrueTime now, const invariants::SpanLedger& ledger) {
  core::Visit([&](const auto& f) { state_->On(node, f, now, ledger); }, fact);
}

sim::TierCounts TierTally::Counts(const invariants::SpanLedger& ledger) const {
  sim::TierCounts counts;
  counts.decides = state_->deciders.count > 0;
  counts.destinations.push_back(state_->CountSpans(ledger, "backend", facts::kBackend));
  for (const collector::tiers::Tier& tier : state_->topology.tiers) {
    counts.tiers.push_back({tier.name, tier.nodes.first, tier.nodes.count});
    if (tier.store) counts.destinations.push_back(state_->CountSpans(ledger, tier.name, tier.store->destination));
  }
  State::CountFates(ledger, counts.traces);
  state_->CountDecisions(counts);
  return counts;
}

void AddTierCounts(const sim::TierCounts& run, sim::TierCounts& sum) {
  sum.destinations.resize(run.destinations.size());
  for (std::size_t i = 0; i < run.destinations.size(); ++i) {
    const sim::DestinationCounts& from = run.destinations[i];
    sim::DestinationCounts& to = sum.destinations[i];
    to.name = from.name;
    to.stored += from.stored;
    to.sampled_out += from.sampled_out;
    to.in_flight += from.in_flight;
    for (const auto& [cause, spans] : from.lost) to.lost[cause] += spans;
  }
  for (const auto& [name, field] : kTraceCountFields) sum.traces.*field += run.traces.*field;
  for (const auto& [verdict, traces] : run.verdicts) sum.verdicts[verdict] += traces;
  sum.tiers = run.tiers;
  sum.decides = run.decides;
  if (run.decisions == 0) return;
  sum.decisions += run.decisions;
  const __int128 excess = __int128{(run.mean_decision - sum.mean_decision).count()} * run.decisions;
  sum.mean_decision += core::Duration{static_cast<std::int64_t>(excess / sum.decisions)};
  sum.longest_decision = std::max(sum.longest_decision, run.longest_decision);
}

}  // namespace tools
