#include "tools/binding/tallies/tier_tally.h"

#include <algorithm>
#include <string>

#include "invariants/answer_view.h"
#include "invariants/span_ledger.h"
#include "protocols/collector/tiers/topology.h"

namespace tools {

struct TierTally::State {
  using Ledger = invariants::SpanLedger;
  using Fate = Ledger::Fate;

  using Column = invariants::Column;

  const collector::tiers::Topology& topology;
  collector::tiers::Nodes deciders{};
  Column arrived{};  // by span: it has reached the deciding tier
  // The other columns are by trace.
  Column undecided_since{};                       // nanoseconds, plus 1
  Column decided{}, kept{}, decider{}, number{};  // the first decision
  Column finalized{}, split{}, late{}, twice{}, contradicted{};
  invariants::ByNode<std::uint64_t> first_numbers{};  // `number` counts from its decider's first, to need fewer bits
  std::array<std::uint64_t, 4> verdicts{};
  __int128 waited = 0;
  core::Duration longest{};

  static std::uint64_t Stamp(core::TrueTime now) {
    return static_cast<std::uint64_t>(now.time_since_epoch().count()) + 1;
  }
  void Meet(std::uint32_t trace, core::TrueTime now) {
    if (!decided.Has(trace) && !undecided_since.Has(trace)) undecided_since.Set(trace, Stamp(now));
  }

  void On(core::NodeId node, const facts::SpanAccepted& f, core::TrueTime now, const Ledger& ledger) {
    if (!deciders.Contains(node)) return;
    const std::uint32_t span = ledger.index().Find(f.content), trace = ledger.index().TraceOf(span);
    if (trace == invariants::Numbering::kNone || !arrived.Mark(span)) return;
    Meet(trace, now);
    if (decided.Has(trace)) late.Mark(trace);
  }
  void On(core::NodeId, const facts::TraceDecided& f, core::TrueTime now, const Ledger& ledger) {
    const std::uint32_t trace = ledger.index().Find(f.trace);
    if (trace == invariants::Numbering::kNone) return;
    std::uint64_t& first = first_numbers[f.name.decider];
    if (first == 0) first = (f.name.number - 1) | 1;
    Meet(trace, now);
    if (decided.Mark(trace)) {
      if (f.keep) kept.Mark(trace);
      decider.Set(trace, core::Number(f.name.decider));
      number.Set(trace, f.name.number - first);
      const core::Duration wait{Stamp(now) - undecided_since.Set(trace, 0)};
      waited += wait.count();
      longest = std::max(longest, wait);
      return;
    }
    if (core::Number(f.name.decider) != decider[trace]) split.Mark(trace);
    if (split.Has(trace) || f.name.number - first != number[trace]) twice.Mark(trace);
    if (f.keep != kept.Has(trace)) contradicted.Mark(trace);
  }
  void On(core::NodeId, const facts::TraceFinalized& f, core::TrueTime now, const Ledger& ledger) {
    const std::uint32_t trace = ledger.index().Find(f.trace);
    if (trace == invariants::Numbering::kNone) return;
    Meet(trace, now);
    if (finalized.Mark(trace)) ++verdicts[static_cast<std::size_t>(f.verdict)];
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
    ledger.spans.ForEachRecord([&](const Ledger::Span& span, std::uint64_t count) {
      const Fate fate = span.FateAt(destination);
      if (fate == Fate::kStored) counts.stored += count;
      if (fate == Fate::kSampledOut) counts.sampled_out += count;
      if (fate == Fate::kInFlight) counts.in_flight += count;
      if (fate != Fate::kLost) return;
      const auto loss = span.LastLoss(destination);
      counts.lost[{TierOf(loss.at), std::string(facts::kDiscardReasonNames[static_cast<std::size_t>(loss.reason)])}] +=
          count;
    });
    return counts;
  }

  // The backend has acknowledged the spans of both sets.
  void CountFates(const Ledger& ledger, const invariants::SpanSet& unreturned, const invariants::SpanSet& unknown,
                  sim::TraceCounts& counts) const {
    const auto bit = [](Fate fate) { return 1U << static_cast<unsigned>(fate); };
    Column fates;  // of the spans of each trace
    invariants::SpanSet with_unknown;
    for (std::uint32_t at = 0; at < ledger.index().size(); ++at) {
      const std::uint32_t trace = ledger.index().TraceOf(at);
      if (unknown.Has(at)) with_unknown.Mark(trace);
      if (const Ledger::Span* span = ledger.spans.Peek(at))
        fates.Set(trace,
                  fates[trace] | bit(unreturned.Has(at) ? Fate::kLost : span->FateAt(topology.MainDestination())));
    }
    counts.undecided = undecided_since.Count();
    fates.ForEach([&](std::uint32_t trace, std::uint64_t met) {
      // A probabilistic sampler has dropped it first.
      if (met == bit(Fate::kSampledOut) && undecided_since.Has(trace)) --counts.undecided;
      if ((met & bit(Fate::kInFlight)) != 0) {
        ++counts.in_flight;
      } else if ((met & bit(Fate::kStored)) != 0) {
        ++(met != bit(Fate::kStored) ? counts.partial : with_unknown.Has(trace) ? counts.unknown : counts.whole);
      } else {
        ++(met == bit(Fate::kSampledOut) ? counts.sampled_out : counts.lost);
      }
    });
  }

  void CountDecisions(sim::TierCounts& counts) const {
    constexpr std::array kVerdicts{"complete", "malformed", "timed_out", "unknown"};
    counts.decisions = decided.Count();
    counts.traces.split = split.Count();
    counts.traces.late = late.Count();
    counts.traces.decided_twice = twice.Count();
    counts.traces.contradicted = contradicted.Count();
    for (std::size_t verdict = 0; verdict < verdicts.size(); ++verdict) {
      if (verdicts[verdict] > 0) counts.verdicts[kVerdicts[verdict]] = verdicts[verdict];
    }
    counts.longest_decision = longest;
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
  if (state_->topology.MainDestination() == facts::kBackend)
    counts.destinations.push_back(state_->CountSpans(ledger, "backend", facts::kBackend));
  for (const collector::tiers::Tier& tier : state_->topology.tiers) {
    counts.tiers.push_back({tier.name, tier.nodes.first, tier.nodes.count});
    if (tier.store) counts.destinations.push_back(state_->CountSpans(ledger, tier.name, tier.store->destination));
  }
  state_->CountFates(ledger, {}, {}, counts.traces);
  state_->CountDecisions(counts);
  return counts;
}

sim::TraceCounts TierTally::CountsByAnswers(const invariants::LogViews& logs) const {
  sim::TierCounts counts;
  state_->CountFates(logs.ledger(), logs.answers()->NeverReturned(), logs.answers()->Unknown(), counts.traces);
  state_->CountDecisions(counts);
  return counts.traces;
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
    to.unknown += from.unknown;
    for (const auto& [cause, spans] : from.lost) to.lost[cause] += spans;
  }
  for (const auto& [name, field] : kTraceCountFields) sum.traces.*field += run.traces.*field;
  for (const auto& [verdict, traces] : run.verdicts) sum.verdicts[verdict] += traces;
  sum.traces.decided_too_early += run.traces.decided_too_early;
  sum.tiers = run.tiers;
  sum.decides = run.decides;
  if (run.decisions == 0) return;
  sum.decisions += run.decisions;
  const __int128 excess = __int128{(run.mean_decision - sum.mean_decision).count()} * run.decisions;
  sum.mean_decision += core::Duration{static_cast<std::int64_t>(excess / sum.decisions)};
  sum.longest_decision = std::max(sum.longest_decision, run.longest_decision);
}

}  // namespace tools
