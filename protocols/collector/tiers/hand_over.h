// Hand-over: each trace has one sampler, even if the balancers' member lists differ. The OpenTelemetry Collector has no
// equivalent.
//
// Shard s consists of the traces that are routed to member s when all members are listed. A shard has one owner, and
// the other members forward its spans there. Only the owner can transfer a shard, and it journals the transfer first,
// so there are never two owners. (Ownership is a token, as in Raymond, "A Tree-Based Algorithm for Distributed Mutual
// Exclusion", 1989.) A member that shuts down transfers its shards to a ready peer, with their decisions and pending
// spans. Shard s moves back when member s is ready again.
//
// A member with a damaged disk forgets transfers, so a shard can have two owners or none. Heartbeats repair both cases:
// the highest Ownership that any member knows wins.
//
// Not promised: one decision across a crash. The owner's spans and decisions are lost, and its shards wait for its
// restart.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "protocols/collector/tiers/routing.h"
#include "protocols/collector/tiers/sending_queue.h"
#include "protocols/collector/tiers/tail_sampler.h"

namespace collector::inline shipped::tiers {

struct HandOver {
  static constexpr core::Duration kHeartbeat = kHandOverHeartbeat;

  struct Shard {
    Ownership known;
    bool unconfirmed{};             // we transferred it, and the new owner may not know yet
    core::List<Sampled> decisions;  // sent with the transfer
    SendingQueue forwarding;
    Ownership offered;                // above `known` while a peer's transfer to us is on its way
    core::LocalTime denied = kNever;  // since when the owner's heartbeats are below `known`
  };
  core::List<Shard> shards;
  core::List<core::LocalTime> ready_until;  // by member
  core::LocalTime due = kNever;
  bool leaving{};

  void Replay(const ShardMoved& record) {
    AddShards(record.shard + 1);
    shards[record.shard].known = record.to;
  }

  void Start(const Context& context) {
    AddShards(context.tier.nodes.count);
    for (Shard& shard : shards) shard.unconfirmed = shard.known.epoch > 0 && shard.known.owner != context.member();
    ready_until.resize(shards.size());
    due = context.now;
  }

  Route RouteOf(std::uint32_t shard, const Context& context) const {
    return {context.tier.forwarding,
            {context.tier.nodes.first + shards[shard].known.owner, 1},
            context.tier.destinations,
            {static_cast<std::uint32_t>(context.tier.exporters.size()), shard}};
  }

  std::uint64_t SpansToForward() const {
    std::uint64_t spans = 0;
    for (const Shard& shard : shards) spans += shard.forwarding.spans;
    return spans;
  }

  // Forwards the spans of other members' shards, and returns the rest.
  Spans KeepOwn(const Spans& spans, const Context& context) {
    Spans own;
    core::List<Spans> shares = RouteSpans(spans, AllOf(context.tier.nodes));
    for (std::uint32_t shard = 0; shard < shares.size(); ++shard) {
      Owns(shard, context) ? MoveTo(own, std::move(shares[shard])) : Forward(shard, shares[shard], context);
    }
    return own;
  }

  void Tick(TailSampler& sampler, const Context& context) {
    if (due > context.now) return;
    due = context.now + kHeartbeat;
    Heartbeat heartbeat{!leaving, {}};
    for (std::uint32_t number = 0; number < shards.size(); ++number) {
      const Shard& shard = shards[number];
      if (const auto next = NextOwner(number, context)) PassOn(number, *next, sampler, context);
      if (shard.unconfirmed) {
        context.Send(context.tier.nodes[shard.known.owner], {TakeShard{number, shard.known.epoch, shard.decisions}});
      }
      heartbeat.shards.push_back(shard.known);
    }
    context.SendToPeers({std::move(heartbeat)});
  }

  void On(const TakeShard& m, TailSampler& sampler, const Context& context) {
    if (Ownership{m.epoch, context.member()} <= shards[m.shard].known) return;
    Move({m.shard, {m.epoch, context.member()}}, context);
    Confirm(shards[m.shard]);
    for (const Sampled& decision : m.decisions) sampler.Adopt(decision, context);
    due = context.now;
  }

  void On(core::NodeId from, const Heartbeat& m, const Context& context) {
    const std::uint32_t peer = context.tier.nodes.MemberOf(from);
    if (m.ready && WaitsForPeer(context)) due = context.now;
    ready_until[peer] = m.ready ? context.now + 3 * kHeartbeat : context.now;
    for (std::uint32_t number = 0; number < shards.size(); ++number) {
      Shard& shard = shards[number];
      const Ownership claim = m.shards[number];
      if (claim.owner == context.member()) shard.offered = std::max(shard.offered, claim);
      if (shard.known.owner == peer && claim < shard.known && !shard.unconfirmed) RemindOwner(number, context);
      // Trust only the owner's own heartbeat: it proves that the shard and its decisions have arrived there.
      if (claim.owner != peer || claim < shard.known) continue;
      if (Owns(number, context)) Move({number, claim}, context);
      shard.known = claim;
      Confirm(shard);
    }
  }

  void Leave(const Context& context) {
    leaving = true;
    due = context.now;
  }
  // A peer may be restarting, so a leaving member waits for one until it is stopped.
  bool WaitsForPeer(const Context& context) const { return leaving && !ReadyMemberFrom(0, context); }
  // Whether nothing is left to transfer, or the tier has no other member.
  bool HasLeft(const Context& context) const {
    if (shards.size() == 1) return true;
    return std::none_of(shards.begin(), shards.end(), [&](const Shard& shard) {
      return shard.known.owner == context.member() || shard.offered > shard.known || shard.unconfirmed ||
             shard.forwarding.requests > 0;
    });
  }

 private:
  void AddShards(std::uint32_t count) {
    for (auto next = static_cast<std::uint32_t>(shards.size()); next < count; ++next)
      shards.emplace_back().known.owner = next;
  }
  bool Owns(std::uint32_t shard, const Context& context) const { return shards[shard].known.owner == context.member(); }

  std::optional<std::uint32_t> ReadyMemberFrom(std::uint32_t first, const Context& context) const {
    for (std::uint32_t i = 0; i < context.tier.nodes.count; ++i) {
      const std::uint32_t member = (first + i) % context.tier.nodes.count;
      if (ready_until[member] > context.now) return member;
    }
    return std::nullopt;
  }
  std::optional<std::uint32_t> NextOwner(std::uint32_t shard, const Context& context) const {
    if (!Owns(shard, context)) return std::nullopt;
    const std::optional<std::uint32_t> ready = ReadyMemberFrom(shard, context);
    return leaving || ready == shard ? ready : std::nullopt;
  }

  void PassOn(std::uint32_t number, std::uint32_t to, TailSampler& sampler, const Context& context) {
    const auto belongs = [&](TraceId trace) { return RouteTrace(trace, AllOf(context.tier.nodes)) == number; };
    Shard& shard = shards[number];
    Move({number, {shard.known.epoch + 1, to}}, context);
    shard.unconfirmed = true;
    shard.decisions = sampler.Decisions();
    core::EraseIf(shard.decisions, [&](const Sampled& decision) { return !belongs(decision.trace); });
    const Spans undecided = sampler.TakePendingIf(belongs);
    for (const tracing::SpanRef& span : undecided) context.Announce(ProcessorChange::kHandedOver, span);
    Forward(number, undecided, context);
  }

  // A denial that lasts is no reordered heartbeat: the owner has forgotten a transfer that it confirmed.
  void RemindOwner(std::uint32_t number, const Context& context) {
    Shard& shard = shards[number];
    shard.denied = std::min(shard.denied, context.now);
    if (context.now - shard.denied < kHeartbeat / 2) return;
    context.Send(context.tier.nodes[shard.known.owner], {TakeShard{number, shard.known.epoch, {}}});
  }

  void Move(const ShardMoved& record, const Context& context) {
    Replay(record);
    context.Write({record});
  }
  static void Confirm(Shard& shard) {
    shard.unconfirmed = false;
    shard.denied = kNever;
    shard.decisions.clear();
  }
  void Forward(std::uint32_t shard, const Spans& spans, const Context& context) {
    if (!spans.empty()) shards[shard].forwarding.Offer(tracing::Join(spans), RouteOf(shard, context), context);
  }
};

}  // namespace collector::inline shipped::tiers
