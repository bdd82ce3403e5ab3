// Context: the environment of a collector's components during one step.
//
// Components have no timers. Each reports when it is next due, and the pipeline calls its Tick at that time.
#pragma once

#include <cstdint>
#include <span>
#include <utility>

#include "protocols/collector/tiers/calls.h"
#include "protocols/collector/tiers/messages.h"
#include "protocols/collector/tiers/node.h"
#include "protocols/collector/tiers/topology.h"

namespace collector::inline shipped::tiers {

using facts::DiscardReason;
using ProcessorChange = facts::ProcessorChanged::Change;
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

inline std::uint64_t BytesOf(const Spans& spans) {
  std::uint64_t bytes = 0;
  for (const tracing::SpanRef& span : spans) bytes += span.encoded_size();
  return bytes;
}

// The number and the encoded size of the spans in a component.
struct Held {
  std::uint64_t spans{};
  std::uint64_t bytes{};

  void operator+=(const Spans& more) { *this = {spans + more.size(), bytes + BytesOf(more)}; }
  void operator-=(const Spans& fewer) { *this = {spans - fewer.size(), bytes - BytesOf(fewer)}; }
};

struct Context {
  Node::Env& env;
  const Tier& tier;
  core::LocalTime now;
  std::uint64_t& last_number;
  Calls* calls = nullptr;  // needed only with tickets

  std::uint32_t member() const { return tier.nodes.MemberOf(env.self()); }
  // A unique number for a request, round or decision. Numbers also increase across restarts.
  std::uint64_t NewNumber() const { return ++last_number; }
  core::Duration DrawUpTo(core::Duration most) const {
    return core::Duration{env.Draw(static_cast<std::uint64_t>(most.count()) + 1)};
  }

  // An outer queue uses the sequence numbers of its attempts as tickets, so these must differ from them.
  Ticket NewTicket(core::LocalTime deadline = kNever) const { return {NewNumber() * kConnections, deadline}; }
  void BeginPart(Ticket ticket) const {
    if (ticket.number != 0) calls->BeginPart(ticket);
  }
  void EndPart(Ticket ticket, CallResult result) const {
    if (ticket.number != 0) calls->EndPart(ticket, result);
  }

  const core::Devices* devices() const { return env.node_context().devices; }
  core::Peer PeerAt(core::NodeId node) const { return devices() != nullptr ? devices()->PeerAt(node) : core::Peer{}; }
  bool DiskIsFull() const { return devices() != nullptr && devices()->DiskIsFull(); }

  // A processor that groups by trace copies the resource for each trace, and no later component merges the copies.
  tracing::Batch Join(const Spans& spans) const {
    return tier.groupbytrace || tier.tail_sampling ? tracing::JoinByTrace(spans) : tracing::Join(spans);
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
  void Discard(const tracing::Batch& batch, facts::Destinations destinations, DiscardReason reason) const {
    for (const auto& span : batch.spans()) env.Announce(facts::SpanDiscarded{span.content, destinations, reason});
  }
  // Announces one more copy of spans that this collector has received before.
  void Copy(const tracing::Batch& batch, facts::Destinations destinations) const {
    for (const auto& span : batch.spans()) env.Announce(facts::SpanAccepted{span.content, destinations, false});
  }
  // Applies a trace's decision: moves the spans to `kept`, or discards them as sampled out.
  void Follow(bool keep, Spans spans, Spans& kept) const {
    keep ? MoveTo(kept, std::move(spans)) : Discard(spans, DiscardReason::kSampledOut);
  }
  void Announce(ProcessorChange change, const tracing::SpanRef& span) const {
    env.Announce(facts::ProcessorChanged{change, ToFact(span.summary().trace), span.summary().content, 1});
  }
  void Announce(ProcessorChange change, TraceId trace) const {
    env.Announce(facts::ProcessorChanged{change, ToFact(trace)});
  }
  void Announce(ProcessorChange change, std::size_t spans) const {
    if (spans > 0) env.Announce(facts::ProcessorChanged{.change = change, .spans = spans});
  }

  void AnnounceDecision(TraceId trace, bool keep) const {
    env.Announce(facts::TraceDecided{ToFact(trace), keep, {env.self(), NewNumber()}});
  }
};

}  // namespace collector::inline shipped::tiers
