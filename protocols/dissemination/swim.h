// SWIM (Das, Gupta & Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process Group Membership Protocol",
// DSN 2002): each member keeps its own view of which members are up. A member probes one other member per period, so
// its load does not grow with the cluster. Membership updates are piggybacked on the probes and their answers.
//
// Packets get lost, so silence only raises a suspicion. The suspect learns of it and refutes it with a higher
// incarnation, which only the suspect itself may issue. If it does not refute in time, it is declared dead. A dead
// member is remembered and returns only with a higher incarnation, so old gossip cannot revive it.
//
// To a slow member, all others seem silent. So a member that misses answers, or is suspected, lengthens its timeouts. A
// suspicion that no other member confirms also lasts longer (Dadgar, Phillips & Currey, "Lifeguard: Local Health
// Awareness for More Accurate Failure Detection", 2018).
//
// Dead members are not probed. But whole tables are exchanged with all members in turn, dead or not. This reunites the
// sides of a partition, and repairs the updates that gossip missed.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "protocols/convergence/replica.h"
#include "protocols/core/env.h"
#include "protocols/core/facts.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/order.h"
#include "protocols/core/pool.h"
#include "protocols/dissemination/swim/config.h"
#include "protocols/dissemination/swim/messages.h"
#include "protocols/dissemination/swim/rumours.h"
#include "protocols/dissemination/swim/view.h"

namespace swim::inline shipped {

using core::Number;
using core::RequestId;

inline constexpr std::string_view kSummary = "SWIM: membership and failure detection (probes, suspicion, refutation)";

// The probe of this period, until it is answered.
struct Probe {
  ProbeId id;
  NodeId target{};
  Incarnation incarnation;     // the target's, in our view when the probe began
  bool indirect{};             // others have been asked to probe as well
  core::List<NodeId> helpers;  // the helpers that have not responded
};

enum class Alarm : std::uint8_t { kProbe, kTimeout, kNack, kSuspicion, kGossip, kPushPull };

struct Node {
  using Message = swim::Message;
  using Record = std::variant<Incarnated>;
  using Fact = std::variant<facts::ViewRecovered, facts::IncarnationTaken, facts::MemberAnswered, facts::MemberAccused,
                            facts::MemberDeclaredDead, facts::MemberSeen>;
  using Request = swim::Request;
  using Reply = swim::Reply;
  static constexpr bool kMajorityServes = true;  // each node answers by itself
  struct Timer {
    Alarm alarm{};
    NodeId member{};  // kNack: the member that we probe for; kSuspicion: the suspect
    bool operator==(const Timer&) const = default;
  };
  using Config = swim::Config;
  using Env = core::Env<Node>;

  std::optional<Incarnation> incarnation;  // durable; none: the node has never started
  // Volatile.
  std::vector<View> views;  // by node number; our own entry is our claim about ourselves
  Rumours rumours;
  convergence::PeerShuffle probing;     // the order of probe targets
  convergence::PeerShuffle exchanging;  // the order of table exchanges
  std::optional<Probe> probe;
  std::uint64_t probes{};              // since this node started
  core::Map<NodeId, ProbeId> relayed;  // unanswered PingReqs, by requester
  std::uint32_t health{};              // Lifeguard's local health multiplier minus one; 0 is healthy
  bool leaving{};
  bool has_new_disk{};

  void Replay(const Incarnated& record) { incarnation = record.incarnation; }
  void OnReplaced(const core::Replacement& /*replacement*/) { has_new_disk = true; }
  // The durable fields, for the check that recovery restores them.
  core::Fingerprint DurableFingerprint() const { return core::FingerprintOf(incarnation); }

  // All members start out assuming that all are alive, so a first start sends nothing. A restart always raises the
  // incarnation, which refutes any claim about the previous one. A new disk has none, so the node starts over, and a
  // peer's table tells it which one to pass (see HearOfSelf).
  void Start(Env& env) {
    views.assign(env.config().nodes, View{});
    env.Announce(facts::ViewRecovered{env.config().nodes, env.config().LeastSuspicion()});
    const bool again = incarnation.has_value();
    TakeIncarnation(again ? *incarnation + 1 : Incarnation{}, env);
    env.Arm({Alarm::kProbe, {}}, env.config().probe_interval);
    env.Arm({Alarm::kGossip, {}}, env.config().gossip_interval);
    env.Arm({Alarm::kPushPull, {}}, env.config().PushPullInterval());
    if (again || has_new_disk) ExchangeTables(env);
  }

  void On(RequestId id, const Request&, Env& env) {
    Reply reply;
    for (std::uint32_t member = 0; member < views.size(); ++member) {
      if (views[member].MayBeUp()) reply.members.push_back(NodeId{member});
    }
    env.Reply(id, std::move(reply));
  }
  template <class Draw>
  static Request RandomRequest(Draw&&, std::uint64_t) {
    return {};
  }

  void On(const Timer& timer, Env& env) {
    switch (timer.alarm) {
      case Alarm::kProbe:
        return ProbeNext(env);
      case Alarm::kTimeout:
        return AskOthers(env);
      case Alarm::kNack:
        return TellSilence(timer.member, env);
      case Alarm::kSuspicion:
        return DeclareDead(timer.member, env);
      case Alarm::kGossip:
        return Tell(env);
      case Alarm::kPushPull:
        env.Arm(timer, env.config().PushPullInterval());
        return ExchangeTables(env);
    }
  }

  // --- probes (SWIM, §3.1; in turn, §4.3) -------------------------------------------------------------

  void ProbeNext(Env& env) {
    if (probe) MissAnswer(env);
    const std::int64_t pace = 1 + health;
    const core::Between& interval = env.config().probe_interval;
    env.Arm({Alarm::kProbe, {}}, {interval.min * pace, interval.max * pace});
    const std::optional<NodeId> target = NextToProbe(env);
    if (!target) return;
    probe = Probe{{*incarnation, ++probes}, *target, ViewOf(*target).incarnation, false, {}};
    env.Send(*target, Ping{probe->id, std::nullopt, NewsFor(*target, env)});
    const core::Duration timeout = env.config().probe_timeout * pace;
    env.Arm({Alarm::kTimeout, {}}, {timeout, timeout});
  }

  void On(NodeId from, const Ping& m, Env& env) {
    Hear(m.updates, env);
    env.Send(from, Ack{m.probe, m.origin, NewsFor(from, env)});
  }

  // An answer after the probe timeout still counts, if it arrives within the period.
  void On(NodeId from, const Ack& m, Env& env) {
    Hear(m.updates, env);
    if (m.origin) return PassOn(*m.origin, m.probe, env);
    if (!probe || probe->id != m.probe || (from != probe->target && !probe->indirect)) return;
    env.Announce(facts::MemberAnswered{probe->target});
    probe.reset();
    env.Cancel({Alarm::kTimeout, {}});
    if (health > 0) --health;
  }

  // Only our path to the target may be broken, so other members probe it indirectly.
  void AskOthers(Env& env) {
    if (!probe) return;
    probe->helpers = Some(env.config().indirect_probes.value_or(0), probe->target, env);
    probe->indirect = !probe->helpers.empty();
    for (const NodeId helper : probe->helpers) {
      env.Send(helper, PingReq{probe->id, probe->target, NewsFor(helper, env)});
    }
  }

  // We track only a member's latest request, since it has abandoned the earlier one.
  void On(NodeId from, const PingReq& m, Env& env) {
    Hear(m.updates, env);
    if (!IsOther(m.target, env) || !IsOther(from, env)) return;
    relayed[from] = m.probe;
    env.Send(m.target, Ping{m.probe, from, NewsFor(m.target, env)});
    // so the Nack arrives in time (Lifeguard, LHA-Probe)
    const core::Duration wait = env.config().probe_timeout * 4 / 5;
    env.Arm({Alarm::kNack, from}, {wait, wait});
  }
  void TellSilence(NodeId origin, Env& env) {
    const auto at = relayed.find(origin);
    if (at == relayed.end()) return;
    env.Send(origin, Nack{at->second, NewsFor(origin, env)});
    relayed.erase(at);
  }
  void On(NodeId from, const Nack& m, Env& env) {
    Hear(m.updates, env);
    if (probe && probe->id == m.probe) std::erase(probe->helpers, from);
  }

  // --- gossip ------------------------------------------------------------------------------------------

  void Tell(Env& env) {
    env.Arm({Alarm::kGossip, {}}, env.config().gossip_interval);
    if (rumours.empty()) return;
    // A leaving member sends no probes to piggyback on.
    const std::uint32_t least = leaving ? 1 : 0;
    const core::List<NodeId> others = Some(std::max(env.config().fan_out.value_or(0), least), env.self(), env);
    if (others.empty() && leaving) rumours.Clear();  // there is nobody to tell
    for (const NodeId other : others) {
      Claims news = NewsFor(other, env);
      if (!news.empty()) env.Send(other, Gossip{std::move(news)});
    }
  }
  void On(NodeId, const Gossip& m, Env& env) { Hear(m.updates, env); }

  void ExchangeTables(Env& env) {
    if (env.config().nodes > 1 && !leaving) env.Send(exchanging.Next(env), PushPull{Table()});
  }
  void On(NodeId from, const PushPull& m, Env& env) {
    Import(m.table, env);
    env.Send(from, PushPullReply{Table()});
  }
  void On(NodeId, const PushPullReply& m, Env& env) { Import(m.table, env); }

  // --- leaving -----------------------------------------------------------------------------------------

  // Leaving is not a failure: the member announces it itself, and no other member can.
  void Drain(Env& env) {
    leaving = true;
    probe.reset();
    env.Cancel({Alarm::kProbe, {}});
    env.Cancel({Alarm::kTimeout, {}});
    View& own = views[Number(env.self())];
    own.status = Status::kLeft;
    AnnounceView(env.self(), env);
    rumours.Clear();
    rumours.Add(env.self());
  }
  bool Drained() const { return leaving && rumours.empty(); }
  // Members that missed the announcement will detect a failure as usual.
  void Stop(Env&) {}

 private:
  static constexpr std::uint64_t kMostIncarnations = std::uint64_t{1} << 62;  // a claim this high is corrupt

  const View& ViewOf(NodeId member) const { return views[Number(member)]; }
  bool IsOther(NodeId member, const Env& env) const { return Number(member) < views.size() && member != env.self(); }
  Claim ClaimAbout(NodeId member) const {
    const View& view = ViewOf(member);
    return {member, view.incarnation, view.status, view.accusers};
  }

  // --- incoming claims ---------------------------------------------------------------------------------

  void Hear(const Claims& claims, Env& env) {
    for (const Claim& claim : claims) Hear(claim, env);
  }
  void Hear(const Claim& claim, Env& env) {
    if (!IsSane(claim)) return;
    if (claim.member == env.self()) return HearOfSelf(claim, env);
    Believe(claim, env);
  }

  bool IsSane(const Claim& claim) const {
    const auto is_witness = [&](NodeId accuser) { return Number(accuser) < views.size() && accuser != claim.member; };
    return Number(claim.member) < views.size() && claim.status <= Status::kLeft &&
           claim.incarnation.value < kMostIncarnations &&
           std::all_of(claim.accusers.begin(), claim.accusers.end(), is_witness);
  }

  // A peer's table may be as old as the partition that has just healed. So its dead members are only suspected here,
  // which gives live ones time to refute (memberlist, mergeState).
  void Import(const Claims& table, Env& env) {
    for (Claim claim : table) {
      if (claim.status == Status::kDead) claim.status = Status::kSuspect;
      Hear(claim, env);
    }
  }

  // Refutes a claim about this node, unless it is outdated: any newer claim than our own is wrong. A claim with an
  // incarnation that we have not reached dates from before a disk loss.
  void HearOfSelf(const Claim& claim, Env& env) {
    if (leaving || !ViewOf(env.self()).IsBefore(claim)) return;
    TakeIncarnation(claim.incarnation + 1, env);
    Worsen(1, env);  // a suspicion means that we did not answer in time (Lifeguard, LHA-Probe)
  }
  void TakeIncarnation(Incarnation next, Env& env) {
    const Incarnated record{next};
    Replay(record);
    env.Write(record);
    env.Announce(facts::IncarnationTaken{next});
    views[Number(env.self())] = View{next, Status::kAlive, {}, {}};
    if (next != Incarnation{}) rumours.Add(env.self());
  }

  void Believe(const Claim& claim, Env& env) {
    View& view = views[Number(claim.member)];
    const bool suspected = view.status == Status::kSuspect;
    const News news = view.Take(claim, env.config().MostAccusers());
    if (news == News::kNone) return;
    if (!leaving) rumours.Add(claim.member);
    if (news == News::kChanged) {
      view.suspect_since = env.now();
      AnnounceView(claim.member, env);
    }
    if (view.status == Status::kSuspect) {
      AwaitRefutation(claim.member, env);
    } else if (suspected) {
      env.Cancel({Alarm::kSuspicion, claim.member});
    }
  }
  void AnnounceView(NodeId member, Env& env) {
    const View& view = ViewOf(member);
    env.Announce(facts::MemberSeen{member, view.incarnation, view.status, env.now()});
  }

  // --- suspicion (SWIM, §4.2; Lifeguard, LHA-Suspicion) ----------------------------------------------------------

  // The target has answered neither directly nor through a helper.
  void MissAnswer(Env& env) {
    // A helper that sent no Nack either points to a problem at this node rather than at the target.
    Worsen(probe->indirect ? static_cast<std::uint32_t>(probe->helpers.size()) : 1, env);
    Accuse(*probe, env);
    probe.reset();
  }
  void Accuse(const Probe& missed, Env& env) {
    const View& view = ViewOf(missed.target);
    // The target may have refuted meanwhile, with a higher incarnation.
    if (!view.MayBeUp() || view.incarnation != missed.incarnation) return;
    env.Announce(facts::MemberAccused{missed.target, missed.incarnation});
    Believe({missed.target, missed.incarnation, Status::kSuspect, {env.self()}}, env);
  }
  // The timeout counts from the first suspicion; confirmations do not restart it.
  void AwaitRefutation(NodeId member, Env& env) {
    const View& view = ViewOf(member);
    const core::LocalTime deadline = view.suspect_since + env.config().SuspicionOf(view.accusers.size());
    const core::Duration rest = std::max(deadline - env.now(), core::Duration{});
    env.Arm({Alarm::kSuspicion, member}, {rest, rest});
  }
  void DeclareDead(NodeId member, Env& env) {
    const View& view = ViewOf(member);
    if (view.status != Status::kSuspect || leaving) return;
    env.Announce(facts::MemberDeclaredDead{member, view.incarnation, env.now()});
    Believe({member, view.incarnation, Status::kDead, {}}, env);
  }

  void Worsen(std::uint32_t by, Env& env) { health = std::min(health + by, env.config().max_health.value_or(0)); }

  // --- choosing peers and updates ---------------------------------------------------------------------------

  // The next member in turn that may be up. The only such member may be first in this round and last in the next, so
  // the search covers two rounds (memberlist 8c0d992).
  std::optional<NodeId> NextToProbe(Env& env) {
    for (std::uint32_t tries = 2 * (env.config().nodes - 1); tries > 0; --tries) {
      const NodeId next = probing.Next(env);
      if (ViewOf(next).MayBeUp()) return next;
    }
    return std::nullopt;
  }
  // Up to `most` random other members that may be up, excluding `but`.
  core::List<NodeId> Some(std::size_t most, NodeId but, Env& env) {
    core::List<NodeId> some;
    for (std::uint32_t number = 0; number < views.size(); ++number) {
      const NodeId member{number};
      if (views[number].MayBeUp() && member != but && member != env.self()) some.push_back(member);
    }
    most = std::min(most, some.size());
    for (std::size_t place = 0; place < most; ++place) {
      std::swap(some[place], some[place + env.Draw(some.size() - place)]);
    }
    some.resize(most);
    return some;
  }

  void PassOn(NodeId origin, const ProbeId& answered, Env& env) {
    if (!IsOther(origin, env)) return;
    const auto at = relayed.find(origin);
    if (at != relayed.end() && at->second == answered) {
      relayed.erase(at);
      env.Cancel({Alarm::kNack, origin});
    }
    env.Send(origin, Ack{answered, std::nullopt, NewsFor(origin, env)});
  }

  // The updates to piggyback on a message to `to`. If we do not consider it alive, that claim goes first, so that it
  // can refute it (Lifeguard's buddy system).
  Claims NewsFor(NodeId to, Env& env) {
    const bool doubted = Number(to) < views.size() && ViewOf(to).status != Status::kAlive;
    Claims news;
    if (doubted) news.push_back(ClaimAbout(to));
    const std::size_t room = env.config().max_updates - news.size();
    for (const NodeId member : rumours.Take(to, room, env.config().MostTransmissions())) {
      news.push_back(ClaimAbout(member));
    }
    return news;
  }
  Claims Table() const {
    Claims table;
    for (std::uint32_t member = 0; member < views.size(); ++member) {
      if (!views[member].IsInitial()) table.push_back(ClaimAbout(NodeId{member}));
    }
    return table;
  }
};
static_assert(core::Node<Node>);

}  // namespace swim::inline shipped
