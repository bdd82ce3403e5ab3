// AssembledTraces: the arrivals of spans at the assemblers of one tier, and their consequences for each decision.
//
// An arrival is an export that the network delivered and the assembler acknowledged. A decision counts when it first
// shows: as a proposal on the wire, or as the decider's own final decision. The decider must know each span that
// arrived before it last asked its peers. A later span may have missed the answer, and a restart may have lost an
// earlier one.
//
// A wait is measured in true time. An assembler has only its own clock, so any gain of that clock counts too.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <tuple>
#include <vector>

#include "protocols/tracing/decision.h"
#include "tools/binding/witness/policy_oracle.h"

namespace tools::witness {

class AssembledTraces {
 public:
  AssembledTraces(const tiers::Tier& tier, const PolicyOracle& oracle)
      : tier_(&tier), config_(&tier.assemble.value()), oracle_(&oracle), members_(tier.nodes.count) {}

  void BeginStep(const Moment& moment) {
    Member& member = members_[MemberOf(moment)];
    member.clock = moment.now;
    if (moment.step.Is(sim::Lifecycle::kStart)) ++member.starts;
  }

  void Arrive(const tracing::SpanSummary& span, const Gathered& read, const Moment& moment) {
    traces_[collector::ToFact(span.trace)].arrivals.push_back(
        {span.content, span.id.value, span.parent.value, read, Now(moment)});
  }

  void Fetch(const facts::TraceId& id, const Moment& moment) {
    Trace& trace = traces_[id];
    std::erase_if(trace.fetches, [&](const Fetched& fetch) { return fetch.at.member == MemberOf(moment); });
    trace.fetches.push_back({Now(moment), moment.punctual(), trace.arrivals.size()});
  }

  // Reports the waits before a decision of this assembler. A proposal that is sent again is ignored.
  void Decide(const facts::TraceFinalized& f, const Moment& moment) {
    Trace& trace = traces_[f.trace];
    if (std::ranges::count(trace.decisions, f.name, &Decision::name) > 0) return;
    const Fetched fetch = FetchBefore(trace, moment);
    std::vector<Span> spans = SpansOf(trace, fetch, moment);
    if (f.spans >= spans.size()) {
      for (Span& span : spans) span.is_known = true;
    }
    Duration held{};
    for (const Arrival& arrival : trace.arrivals) {
      if (arrival.at.member == MemberOf(moment)) held = std::max(held, Since(arrival.at, moment));
    }
    const auto tell = [&](Wait wait, Duration waited, Duration least) {
      moment.Tell(facts::DecisionTimed{wait, f.trace, moment.node(), waited, least});
    };
    if (f.verdict == Verdict::kUnknown && config_->lease == Duration{})  // or the wait began with the lock's request
      tell(Wait::kSilentPeer, Since(fetch.at, moment), config_->fetch_timeout);
    if (f.verdict == Verdict::kUnknown || f.verdict == Verdict::kTimedOut) {
      tell(Wait::kTimeout, held, config_->timeout);
    } else {
      TellQuiet(f, spans, moment);
      if (!MayBeWhole(spans) && !MayBeMalformed(spans)) tell(Wait::kMissingSpan, held, config_->timeout);
    }
    trace.decisions.push_back(Expected(f, spans));
  }

  // Compares a decision with the policies, at its decider and wherever it is adopted.
  void Apply(const facts::TraceDecided& f, const Moment& moment) {
    for (const Decision& decision : traces_[f.trace].decisions) {
      if (decision.name == f.name && decision.wanted != Truth::kUnknown)
        moment.Tell(facts::DecisionSeen{f.trace, f.keep, decision.wanted == Truth::kYes, decision.spans});
    }
  }

 private:
  using Verdict = facts::TraceVerdict;
  using Wait = facts::DecisionTimed::Wait;

  struct Member {
    LocalTime clock{};  // at its last step
    std::uint32_t starts{};
  };
  struct Instant {
    core::TrueTime time{};
    LocalTime clock{};
    std::uint32_t member{}, starts{};
  };
  struct Arrival {
    core::Fingerprint content;
    std::uint64_t id{}, parent{};
    Gathered read;
    Instant at;
  };
  struct Fetched {
    Instant at;
    LocalTime punctual{};
    std::size_t arrivals{};  // before it
  };
  struct Decision {
    facts::DecisionName name;
    Truth wanted{};
    std::uint64_t spans{};
  };
  struct Trace {
    std::vector<Arrival> arrivals;
    std::vector<Fetched> fetches;  // the last of each member
    std::vector<Decision> decisions;
  };

  struct Age {
    Duration time{};
    std::uint32_t member{};
  };
  // A span at the time of a decision. At each member, only its first arrival counts.
  struct Span {
    const Arrival* first = nullptr;
    Age oldest{};
    Age youngest{Duration::max()};  // among the arrivals that the decider must know
    bool is_known{};

    [[nodiscard]] std::uint64_t id() const { return first->id; }
    [[nodiscard]] bool has_ended() const { return first->read.end != 0; }
  };

  [[nodiscard]] std::uint32_t MemberOf(const Moment& moment) const { return tier_->nodes.MemberOf(moment.node()); }
  [[nodiscard]] Instant Now(const Moment& moment) const {
    return {moment.panel.now(), moment.now, MemberOf(moment), members_[MemberOf(moment)].starts};
  }
  [[nodiscard]] Duration Since(const Instant& at, const Moment& moment) const {
    return std::max<Duration>(moment.panel.now() - at.time, members_[at.member].clock - at.clock);
  }

  // The answers may take `fetch_timeout`, and a proposal may wait as long for the one before it. An older fetch excuses
  // no span.
  [[nodiscard]] Fetched FetchBefore(const Trace& trace, const Moment& moment) const {
    constexpr std::chrono::milliseconds kRounding{1};
    for (const Fetched& fetch : trace.fetches) {
      const bool is_recent = moment.punctual() - fetch.punctual <= 2 * config_->fetch_timeout + kRounding;
      const bool is_own = fetch.at.member == MemberOf(moment) && fetch.at.starts == members_[fetch.at.member].starts;
      if (is_own && is_recent) return fetch;
    }
    return {Now(moment), moment.punctual(), trace.arrivals.size()};
  }

  // Sorted by id.
  [[nodiscard]] std::vector<Span> SpansOf(const Trace& trace, const Fetched& fetch, const Moment& moment) const {
    std::vector<const Arrival*> sorted;
    sorted.reserve(trace.arrivals.size());
    for (const Arrival& arrival : trace.arrivals) sorted.push_back(&arrival);
    std::ranges::sort(sorted, {}, [](const Arrival* a) { return std::tuple(a->id, a->content, a->at.member, a); });
    std::vector<Span> spans;
    Age age;
    for (const Arrival* arrival : sorted) {
      const bool is_new = spans.empty() || spans.back().first->content != arrival->content;
      if (is_new || age.member != arrival->at.member) age = {Since(arrival->at, moment), arrival->at.member};
      Span& span = is_new ? spans.emplace_back(Span{arrival, age}) : spans.back();
      if (age.time > span.oldest.time) span.oldest = age;
      const bool is_late = arrival >= trace.arrivals.data() + fetch.arrivals;
      if (is_late || arrival->at.starts != members_[age.member].starts) continue;
      span.is_known = true;
      if (age.time < span.youngest.time) span.youngest = age;
    }
    return spans;
  }

  // Each span that the decider must know has to be old enough, and so have as many spans as it says that it knew.
  void TellQuiet(const facts::TraceFinalized& f, const std::vector<Span>& spans, const Moment& moment) const {
    std::vector<Age> ages;
    Age least{Duration::max()};
    for (const Span& span : spans) {
      ages.push_back(span.oldest);
      if (span.youngest.time < least.time) least = span.youngest;
    }
    if (ages.empty()) return;
    std::ranges::stable_sort(ages, std::greater(), &Age::time);
    const Age& last = ages[std::clamp<std::size_t>(f.spans, 1, ages.size()) - 1];
    if (last.time < least.time) least = last;
    moment.Tell(facts::DecisionTimed{Wait::kQuiet, f.trace, tier_->nodes[least.member], least.time, config_->quiet});
  }

  // Null if no span with this id has ended.
  static const Span* EndedWith(std::uint64_t id, const std::vector<Span>& spans) {
    const std::span with_id(std::ranges::lower_bound(spans, id, {}, &Span::id),
                            std::ranges::upper_bound(spans, id, {}, &Span::id));
    const auto ended = std::find_if(with_id.begin(), with_id.end(), std::mem_fn(&Span::has_ended));
    return ended != with_id.end() ? &*ended : nullptr;
  }
  static bool MayBeWhole(const std::vector<Span>& spans) {
    return std::ranges::all_of(spans, [&](const Span& span) {
      if (!span.is_known) return true;
      if (!span.has_ended()) return EndedWith(span.id(), spans) != nullptr;
      return span.first->parent == 0 || EndedWith(span.first->parent, spans) != nullptr;
    });
  }
  // Whether the spans have two roots, two ends for one id, a child that starts too early, or a cycle.
  [[nodiscard]] bool MayBeMalformed(const std::vector<Span>& spans) const {
    const auto skew = static_cast<std::uint64_t>(config_->max_clock_skew.count());
    std::size_t roots = 0;
    for (const Span& span : spans) {
      if (!span.has_ended()) continue;
      if (span.first->parent == 0) ++roots;
      if (roots > 1 || EndedWith(span.id(), spans) != &span) return true;
      const Span* above = EndedWith(span.first->parent, spans);
      if (above != nullptr && span.first->read.start + skew < above->first->read.start) return true;
      for (std::size_t depth = 0; above != nullptr; above = EndedWith(above->first->parent, spans)) {
        if (++depth > spans.size()) return true;
      }
    }
    return false;
  }

  // A further span can only make a trace more wanted. So the decider must keep a trace that the spans it must know make
  // wanted, and drop one that all spans leave unwanted. After a peer's silence it must keep the trace.
  [[nodiscard]] Decision Expected(const facts::TraceFinalized& f, const std::vector<Span>& spans) const {
    if (f.verdict == Verdict::kUnknown) return {f.name, Truth::kYes, f.spans};
    Gathered known, all;
    for (const Span& span : spans) {
      oracle_->Add(span.first->read, all);
      if (span.is_known) oracle_->Add(span.first->read, known);
    }
    const bool is_adjusted = config_->adjust_clocks && f.verdict == Verdict::kComplete && config_->policies.latency;
    if (is_adjusted) known.end = 0;  // the corrected latency is unknown
    if (known.spans > 0 && oracle_->Evaluate({f.trace, known}).wanted() == Truth::kYes)
      return {f.name, Truth::kYes, known.spans};
    const bool is_unwanted = !is_adjusted && oracle_->Evaluate({f.trace, all}).wanted() == Truth::kNo;
    return {f.name, is_unwanted ? Truth::kNo : Truth::kUnknown, all.spans};
  }

  const tiers::Tier* tier_;
  const tiers::AssembleConfig* config_;
  const PolicyOracle* oracle_;
  std::vector<Member> members_;
  std::map<facts::TraceId, Trace> traces_;  // like the assemblers, it forgets none
};

}  // namespace tools::witness
