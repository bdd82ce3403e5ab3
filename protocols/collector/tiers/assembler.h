// Assembler: collectors that each hold part of a trace finalise it exactly once, without routing by trace id.
//
// In each round, a collector fetches the outlines of its quiet traces from its peers and proposes a decision for each.
// Several collectors may propose for one trace; the first proposal in the backend's log wins (proposer.h). Each
// collector then exports or drops its own spans, including late ones, according to that decision. A span is on disk
// before it is acknowledged, and a decision is on disk before it is applied. Decisions are never forgotten.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "protocols/collector/tiers/assembly.h"
#include "protocols/collector/tiers/proposer.h"

namespace collector::inline shipped::tiers {

struct Assembler {
  struct Round {
    std::uint64_t number{};  // 0: none is open
    core::List<TraceId> traces;
    Members answered{};
  };

  core::Map<TraceId, Assembly> undecided;
  core::Map<TraceId, tracing::Decision> decided;
  core::List<TraceId> to_release;  // decided, with spans still in `undecided`
  std::uint64_t spans{};           // in `undecided`
  Round round;
  core::LocalTime round_due{};  // when the open round ends, or the next begins
  Proposer proposer;

  void Replay(const Buffered& record) {
    for (const tracing::SpanRef& span : tracing::Split(record.batch)) Buffer(span, {});
  }
  void Replay(const Finalized& record) {
    decided[record.decision.trace] = record.decision;
    to_release.push_back(record.decision.trace);
  }
  // Keeps dropped spans, so that they are dropped again after Start: a crash may have lost their announcement.
  void Replay(const Released&) {
    for (const TraceId trace : std::exchange(to_release, {})) {
      if (decided[trace].keep) Take(trace);
    }
  }

  // Announces all decisions again: a crash may have lost the announcement of one that reached the disk.
  void Start(const Context& context) {
    for (auto& [trace, assembly] : undecided) {
      if (decided.contains(trace)) to_release.push_back(trace);
      assembly.first_span = assembly.last_span = context.now;
      for (const tracing::SpanRef& span : assembly.spans) {
        context.env.Announce(facts::SpanAccepted{span.summary().content, context.tier.destinations, false});
      }
    }
    for (const auto& [trace, decision] : decided) Announce(decision, context);
  }

  // Returns the late spans of kept traces.
  Spans Add(const Spans& arrived, const Context& context) {
    Spans kept, buffered;
    for (const tracing::SpanRef& span : arrived) {
      if (const auto known = decided.find(span.summary().trace); known != decided.end()) {
        context.Announce(ProcessorChange::kFollowed, span);
        context.Follow(known->second.keep, {span}, kept);
      } else if (Buffer(span, context.now)) {
        context.Announce(ProcessorChange::kUndecided, span);
        buffered.push_back(span);
      } else {
        context.Discard(span, DiscardReason::kDuplicate);
      }
    }
    if (!buffered.empty()) context.Write({Buffered{tracing::Join(buffered)}});
    return kept;
  }

  // Driven by a timer, not by the next span, so that a trace whose last span is lost also times out.
  core::LocalTime due() const { return undecided.empty() ? kNever : std::min(round_due, proposer.due()); }
  void Tick(const Context& context) {
    if (round_due <= context.now) round.number == 0 ? BeginRound(context) : EndRound(context);
    proposer.Tick(context);
  }

  void On(core::NodeId from, const Fetch& m, const Context& context) const {
    Fetched answer{m.round, {}, {}};
    for (const TraceId trace : m.traces) {
      if (const auto known = decided.find(trace); known != decided.end()) {
        answer.decisions.push_back(known->second);
      } else if (const auto held = undecided.find(trace); held != undecided.end()) {
        const Assembly& assembly = held->second;
        answer.parts.push_back(
            {trace, assembly.IsQuiet(context.now, *context.tier.assemble), OutlinesOf(assembly.spans)});
      }
    }
    context.Send(from, {std::move(answer)});
  }

  void On(core::NodeId from, const Fetched& m, const Context& context) {
    for (const tracing::Decision& decision : m.decisions) Finalize(decision, context);
    if (m.round != round.number) return;
    for (const Part& part : m.parts) {
      if (!decided.contains(part.trace)) undecided[part.trace].fetched.push_back(part);
    }
    Heard(context.tier.nodes.MemberOf(from), context);
  }

  void On(core::NodeId, const Granted& m, const Context& context) {
    if (m.round == round.number) Collect(m.traces, context);
  }

  void On(core::NodeId from, const DecisionsLogged& m, const Context& context) {
    for (const tracing::Decision& decision : tracing::DecodeDecisions(m.decisions)) Finalize(decision, context);
    proposer.Answered(from, context);
  }

  // Passes on the spans of newly kept traces. A persistent queue journals them before the assembler records their
  // release.
  template <class PassOn>
  void Release(const Context& context, PassOn pass_on) {
    if (to_release.empty()) return;
    Spans kept;
    for (const TraceId trace : to_release) context.Follow(decided[trace].keep, Take(trace), kept);
    pass_on(std::move(kept));
    Replay(Released{});
    context.Write({Released{}});
  }

 private:
  static constexpr int kRoundsPerWait = 4;

  bool Buffer(const tracing::SpanRef& span, core::LocalTime now) {
    const bool fresh = undecided[span.summary().trace].Add(span, now);
    spans += fresh;
    return fresh;
  }

  Spans Take(TraceId trace) {
    Spans taken = std::move(undecided[trace].spans);
    undecided.erase(trace);
    spans -= taken.size();
    return taken;
  }

  void BeginRound(const Context& context) {
    const AssembleConfig& config = *context.tier.assemble;
    core::List<TraceId> ripe;
    for (const auto& [trace, assembly] : undecided) {
      if (assembly.state != Assembly::State::kActive) continue;
      if (assembly.IsQuiet(context.now, config) || assembly.IsOverdue(context.now, config)) ripe.push_back(trace);
    }
    if (ripe.empty()) return EndRound(context);
    round.number = context.NewNumber();
    round_due = context.now + config.fetch_timeout;
    if (config.lease.count() > 0) return context.Send(context.tier.nodes[0], {Acquire{round.number, ripe}});
    Collect(ripe, context);
  }

  void Collect(const core::List<TraceId>& traces, const Context& context) {
    round = {context.NewNumber(), traces, 0};
    for (const TraceId trace : traces) {
      if (decided.contains(trace)) continue;
      undecided[trace].state = Assembly::State::kCollecting;
      context.env.Announce(facts::TraceFetched{ToFact(trace)});
    }
    context.SendToPeers({Fetch{round.number, traces}});
    Heard(context.member(), context);
  }

  void Heard(std::uint32_t member, const Context& context) {
    round.answered |= Only(member);
    if (round.answered == AllOf(context.tier.nodes)) EndRound(context);
  }

  void EndRound(const Context& context) {
    const AssembleConfig& config = *context.tier.assemble;
    // A peer that did not answer may hold spans.
    const bool all_answered = round.answered == AllOf(context.tier.nodes);
    for (const TraceId trace : round.traces) {
      if (decided.contains(trace)) continue;
      if (const auto decision = undecided[trace].Conclude(all_answered, context)) Propose(*decision, context);
    }
    round = {};
    round_due = context.now + std::min(config.quiet, config.timeout) / kRoundsPerWait;
  }

  void Propose(tracing::Decision decision, const Context& context) {
    decision.name = {context.env.self(), context.NewNumber()};
    const bool alone = context.tier.nodes.count == 1 || context.tier.assemble->lease.count() > 0;
    if (alone) return Finalize(decision, context);
    proposer.open[decision.trace] = decision;
  }

  void Finalize(const tracing::Decision& decision, const Context& context) {
    if (decided.contains(decision.trace)) return;
    Replay(Finalized{decision});
    context.Write({Finalized{decision}});
    proposer.open.erase(decision.trace);
    Announce(decision, context);
  }

  static void Announce(const tracing::Decision& decision, const Context& context) {
    context.env.Announce(
        facts::TraceFinalized{ToFact(decision.trace), decision.verdict, decision.spans, decision.name});
    context.env.Announce(facts::TraceDecided{ToFact(decision.trace), decision.keep, decision.name});
  }
};

}  // namespace collector::inline shipped::tiers
