// Context: the environment of a collector's components during one step.
//
// Components have no timers. Each reports when it is next due, and the pipeline calls its Tick at that time.
#pragma once

#include <cstdint>
#include <span>
#include <utility>

#include "protocols/collector/tiers/messages.h"
#include "protocols/collector/tiers/node.h"
#include "protocols/collector/tiers/topology.h"

namespace collector::inline shipped::tiers {

using facts::DiscardReason;
using Spans = core::List<tracing::SpanRef>;

inline constexpr core::LocalTime kNever = core::LocalTime::max();

// A set of members of one tier, as a bit mask.
using Members = std::uint64_t;
constexpr Members Only(std::uint32_t member) { return Members{1} << member; }
constexpr Members AllOf(Nodes nodes) { return ~Members{} >> (kMostMembers - nodes.count); }

inline void MoveTo(Spans& to, Spans from) {
  if (to.empty()) return to.swap(from);
  for (tracing::SpanRef& span : from) to.emplace_back(std::move(span));
}

struct Context {
  Node::Env& env;
  const Tier& tier;
  core::LocalTime now;
  std::uint64_t& last_number;

  std::uint32_t member() const { return tier.nodes.MemberOf(env.self()); }
  // A unique number for a request, round or decision. Numbers also increase across restarts.
  std::uint64_t NewNumber() const { return ++last_number; }
  core::Duration DrawUpTo(core::Duration most) const {
    return core::Duration{env.Draw(static_cast<std::uint64_t>(most.count()) + 1)};
  }

  void Send(core::NodeId to, PeerMessage message) const {
    TierMessage boxed;
    boxed.content.Open() = std::move(message);
    env.Send(to, std::move(boxed));
  }
  void SendToPeers(const PeerMessage& message) const {
    for (std::uint32_t peer = 0; peer < tier.nodes.count; ++peer) {
      if (peer != member()) Send(tier.nodes[peer], message);
    }
  }
  void Write(JournalEntry entry) const {
    TierRecord boxed;
    boxed.content.Open() = std::move(entry);
    env.Write(std::move(boxed));
  }

  // Discards a span in a processor, so for all destinations.
  void Discard(const tracing::SpanRef& span, DiscardReason reason) const {
    env.Announce(facts::SpanDiscarded{span.summary().content, tier.destinations, reason});
  }
  void Discard(const Spans& spans, DiscardReason reason) const {
    for (const tracing::SpanRef& span : spans) Discard(span, reason);
  }
  // Applies a trace's decision: moves the spans to `kept`, or discards them as sampled out.
  void Follow(bool keep, Spans spans, Spans& kept) const {
    keep ? MoveTo(kept, std::move(spans)) : Discard(spans, DiscardReason::kSampledOut);
  }
  void AnnounceDecision(TraceId trace, bool keep) const {
    env.Announce(facts::TraceDecided{ToFact(trace), keep, {env.self(), NewNumber()}});
  }
};

}  // namespace collector::inline shipped::tiers
