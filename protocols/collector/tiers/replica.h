// Replica: a store that spreads traces to all nodes of its tier, in every region, without consensus (Petersen et al.,
// "Flexible Update Propagation for Weakly Consistent Replication", 1997, §2).
//
// A replica stamps the new spans of an export and pushes them to its peers as an update. Each writer's updates are
// applied in order, so a version vector identifies the updates that a replica has. Replicas send their vectors
// periodically, and any peer answers with the missing updates. A replica that lost its disk just has an empty vector.
//
// Each incarnation is a new writer, because a damaged disk may have lost update numbers that peers still have.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "protocols/collector/tiers/trace_records.h"
#include "protocols/core/fingerprint_map.h"
#include "protocols/core/quorum.h"

namespace collector::inline shipped::tiers {

struct Replica {
  // An export that is on this disk, but not yet on enough others.
  struct Unanswered {
    core::NodeId sender{};
    ExportAnswer answer;
    tracing::Batch batch;
    Versions needs{};
  };

  core::Map<Writer, core::List<Update>> logs;
  Versions versions;                            // the lengths of `logs`
  core::FingerprintMap<Versions::Count> index;  // by span: the first update that had it
  TraceRecords records;
  Writer self;
  clocks::HybridClock clock;
  core::List<Versions> peers;  // by member: its last reported version vector
  core::List<Unanswered> unanswered;
  core::LocalTime due = kNever;

  void Replay(const Update& update) {
    logs[update.writer].push_back(update);
    versions.Tick(update.writer);
    for (const tracing::SpanSummary& span : update.batch.spans())
      index.TryEmplace(span.content, {update.writer, update.number});
    clock.last = std::max(clock.last, update.time);
  }

  void Start(const Context& context) {
    self = {context.env.self(), context.NewNumber()};
    peers.resize(context.tier.nodes.count);
    due = context.now;
    context.env.Announce(facts::ReplicaStarted{});
    for (const auto& [writer, log] : logs) {
      for (const Update& update : log) records.Merge(update, context);
    }
  }

  // `spans` are the export's spans that were not rejected.
  void Add(const Spans& spans, Unanswered request, const Context& context) {
    Spans fresh;
    for (const tracing::SpanRef& span : spans) {
      const auto [update, is_new] = index.TryEmplace(span.summary().content, {self, versions[self] + 1});
      request.needs.Raise(update->process, update->events);
      context.env.Announce(facts::SpanFiled{span.summary().content, context.tier.destinations, !is_new});
      if (is_new) fresh.push_back(span);
    }
    if (!fresh.empty()) {
      const Update update = Stamp(tracing::Join(fresh), context);
      Apply(update, context);
      context.SendToPeers({Push{{update}, true}});
    }
    // A new attempt on a connection means that the sender has abandoned the earlier ones.
    core::EraseIf(unanswered, [&](const Unanswered& old) {
      return old.sender == request.sender && old.answer.sequence <= request.answer.sequence &&
             old.answer.sequence % kConnections == request.answer.sequence % kConnections;
    });
    unanswered.push_back(std::move(request));
    Answer(context);
  }

  void Tick(const Context& context) {
    due = context.now + ConfigIn(context).interval;
    context.SendToPeers({Pull{versions}});
  }

  void On(core::NodeId from, const Pull& m, const Context& context) {
    peers[context.tier.nodes.MemberOf(from)] = m.versions;  // replaced, not joined: the peer may have lost its disk
    Answer(context);
    Push push;
    for (const auto& [writer, log] : logs) {
      for (auto next = m.versions[writer]; next < log.size() && push.updates.size() < ConfigIn(context).max_batch;
           ++next) {
        push.updates.push_back(log[next]);
      }
    }
    if (!push.updates.empty()) context.Send(from, {std::move(push)});
  }

  // Answers with a Pull, which acknowledges the updates and requests more. A duplicate gets no answer, because each
  // answer would start another exchange. The writer's own push is always answered: the writer waits for that, even if a
  // peer delivered the update first.
  void On(core::NodeId from, const Push& m, const Context& context) {
    bool answers = m.unasked;
    for (const Update& update : m.updates) {
      const std::uint64_t have = versions[update.writer];
      answers = answers || update.number > have;
      if (update.number == have + 1) Apply(update, context);
    }
    if (answers) context.Send(from, {Pull{versions}});
  }

 private:
  static const ReplicateConfig& ConfigIn(const Context& context) { return *context.tier.store->replicate; }

  Update Stamp(const tracing::Batch& batch, const Context& context) {
    Update update{self, versions[self] + 1, clock.Tick(self.node, context.env.wall()), context.NewNumber(), batch};
    context.last_number += batch.spans().size();
    if (!ConfigIn(context).last_write_wins) return update;
    update.time.wall = context.env.wall();
    for (const tracing::SpanSummary& span : batch.spans()) update.seen.Join(records.traces[span.trace].seen);
    return update;
  }

  // Applies an update with its original stamp, whether local or from a peer.
  void Apply(const Update& update, const Context& context) {
    Replay(update);
    context.Write({update});
    records.Merge(update, context);
  }

  bool IsSafe(const Versions& needs, const Context& context) const {
    const Tier& tier = context.tier;
    const Nodes cluster = tier.nodes.InRegionOf(self.node, tier.regions);  // the whole tier, unless it is regional
    const std::uint32_t regions = std::max(tier.regions, tier.occupied_regions);
    std::uint32_t near = 0, far = 0;
    for (std::uint32_t member = 0; member < peers.size(); ++member) {
      if (member != context.member() && !peers[member].Covers(needs)) continue;
      near += cluster.Contains(tier.nodes[member]);
      far += member % regions != context.member() % regions;
    }
    const ReplicateConfig::Acks acks = ConfigIn(context).acks;
    if (acks == ReplicateConfig::Acks::kRemote && regions > 1 && far == 0) return false;
    return acks == ReplicateConfig::Acks::kNode || near >= core::Majority(cluster.count);
  }

  void Answer(const Context& context) {
    core::EraseIf(unanswered, [&](const Unanswered& request) {
      if (!IsSafe(request.needs, context)) return false;
      // The delivery promise starts now. It is announced on a second copy of each span, which is then discarded,
      // because the first was stored or rejected on arrival.
      for (const tracing::SpanSummary& span : request.batch.spans()) {
        const auto reason = index.Find(span.content) != nullptr ? DiscardReason::kDuplicate : DiscardReason::kRejected;
        context.env.Announce(facts::SpanAccepted{span.content, context.tier.destinations, true});
        context.env.Announce(facts::SpanDiscarded{span.content, context.tier.destinations, reason});
      }
      context.env.Send(request.sender, request.answer);
      return true;
    });
  }
};

}  // namespace collector::inline shipped::tiers
