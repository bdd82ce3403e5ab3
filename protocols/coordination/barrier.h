// Workers that meet at a barrier after each round of work (Hunt et al., "ZooKeeper", §2.4).
//
// The first nodes run the service. All workers are parties, so one missing worker stops every round: the others time
// out after `wait`. A client's request starts a round at one worker, which calls the others once the barrier has
// counted it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <variant>

#include "protocols/coordination/callers.h"
#include "protocols/coordination/party.h"
#include "protocols/coordination/with_service.h"

namespace barrier::inline shipped {

using coordination::Nodes;
using core::NodeId;

inline constexpr std::string_view kSummary = "a barrier with generations, sessions and a leave phase (ZooKeeper)";

struct Config : coordination::PartySettings {
  coordination::ServiceConfig Service() const { return ServiceAmong({0, nodes}); }
  Nodes Workers() const { return WorkersAmong(Nodes{0, nodes}, replicas); }

  std::uint32_t Unreplicated() const { return Workers().count; }
  std::uint32_t Electorate() const { return Service().replicas; }
  core::Duration RecoveryTimeout() const { return Election() + ttl + wait; }
  core::Needs Needs() const { return NeedsFor(2 * Round() + ttl / 3).Prompt(); }
};

// The sender waits in this generation.
struct Call {
  std::uint64_t generation{};
};

struct Durable {
  core::Epoch life;

  void Replay(const coordination::Booted& record) { life = record.life; }
};

struct Recipe {
  using Config = barrier::Config;
  using Message = std::variant<coordination::Forwarded, Call>;
  using Record = std::variant<coordination::Booted>;
  using Fact = core::JoinVariants<coordination::PartyFact, std::variant<facts::EpochEntered, facts::LeaderElected>>;
  using Request = coordination::Job;
  using Reply = coordination::Done;  // the generation
  using Timer = std::variant<coordination::RenewTimer, coordination::GiveUpTimer, coordination::WorkTimer>;

  Durable durable;
  coordination::Callers callers;
  coordination::Party party;
  bool working{};
  std::uint64_t called{};  // the latest generation in which another party waited
  std::uint64_t passed{};  // the latest generation that this party has passed

  void Start(auto& env) {
    if (!env.config().Workers().Contains(env.self())) return;
    durable.Replay({durable.life + 1});
    env.Write(coordination::Booted{durable.life});
  }

  void On(core::RequestId id, const Request&, auto& env) {
    if (callers.Take(id, env.config().Workers(), env)) BeginRound(env);
  }
  void On(NodeId, const coordination::Forwarded& m, auto& env) { On(m.request, {}, env); }

  void On(NodeId, const Call& m, auto& env) {
    called = std::max(called, m.generation);
    BeginRound(env);
  }

  void On(coordination::WorkTimer, auto& env) {
    working = false;
    callers.BeginServing();
    party.Await(durable.life, {{}, env.config().Workers().count}, env);
  }

  void On(NodeId from, const coordination::SessionStatus& m, auto& env) {
    using News = coordination::Party::News;
    const News news = party.Hear(from, m, env);
    if (news == News::kNone) return;
    if (news == News::kCounted) return CallOthers(env);  // with each renewal, since a call may be lost
    if (news == News::kPassed) passed = party.generation();
    if (news == News::kGaveUp) called = 0;
    callers.Answer(news == News::kPassed ? std::optional(passed) : std::nullopt, env);
    BeginRound(env);
  }
  void On(coordination::RenewTimer timer, auto& env) { party.session.On(timer, env); }
  void On(coordination::GiveUpTimer timer, auto& env) { party.On(timer, env); }

  template <class Draw>
  static Request RandomRequest(Draw&&, std::uint64_t) {
    return {};
  }
  static bool IsRefusal(const Reply& reply) { return !reply.result.has_value(); }

 private:
  void BeginRound(auto& env) {
    if (working || party.waiting || (callers.waiting.empty() && called <= passed)) return;
    working = true;
    env.Arm(coordination::WorkTimer{}, env.config().work);
  }

  void CallOthers(auto& env) const {
    const Nodes workers = env.config().Workers();
    for (std::uint32_t worker = 0; worker < workers.count; ++worker) {
      if (workers[worker] != env.self()) env.Send(workers[worker], Call{party.generation()});
    }
  }
};

using Node = coordination::WithService<Recipe>;
static_assert(core::Node<Node>);

}  // namespace barrier::inline shipped
