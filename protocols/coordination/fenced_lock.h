// A lock with a lease and a fencing token (Burrows, "The Chubby lock service", §2.4 and §2.8).
//
// The first nodes run the service, the last one is the resource, and the workers in between take the lock for their
// clients. The lease ensures progress when a holder dies. Safety depends only on the token, regardless of clocks and
// pauses.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>

#include "protocols/coordination/callers.h"
#include "protocols/coordination/critical_section.h"
#include "protocols/coordination/session_client.h"
#include "protocols/coordination/with_service.h"

namespace fenced_lock::inline shipped {

using namespace std::chrono_literals;
using coordination::Nodes;
using core::NodeId;

inline constexpr std::string_view kSummary =
    "a lock service with leases, and a resource that checks fencing tokens (Chubby)";

struct Config : coordination::SessionSettings {
  core::Between work{10ms, 50ms};
  std::uint32_t writes = 1;
  bool fence = true;  // not a parameter: lease_lock.h turns it off

  template <class F>
  static void ForEachParameter(F&& f) {
    f("work", &Config::work, coordination::kWorkHelp);
    f("writes", &Config::writes, coordination::kWritesHelp);
    f("max_drift", &Config::max_drift, "maximum clock drift that holders assume, in parts per million");
    SessionSettings::ForEachParameter(f);
  }

  NodeId ResourceNode() const { return NodeId{nodes - 1}; }
  Nodes Others() const { return NodesBefore(coordination::LastNodes(nodes, 1)); }
  coordination::ServiceConfig Service() const { return ServiceAmong(Others()); }
  Nodes Workers() const { return WorkersAmong(Others(), replicas); }

  std::uint32_t Unreplicated() const { return 1; }
  // A majority of the replicas, and one worker.
  std::uint32_t Electorate() const { return std::min(Service().replicas, 2 * Workers().count - 1); }
  core::Duration Section() const { return retry + coordination::Times(writes, work.max + retry / 2); }
  core::Duration RecoveryTimeout() const { return Election() + ttl + Section(); }
  core::Needs Needs() const {
    core::Needs needs = NeedsFor(coordination::Times(Others().count, Section())).Prompt();
    if (2 * work.max > ttl) needs.obstacle = "work is above half of `ttl`, and a holder works only within its lease";
    return needs;
  }

  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    SessionSettings::Randomize(round_trip, draw);
    work.max = retry / static_cast<std::int64_t>(1 + draw(4));
    work.min = work.max / 4;
    writes = draw(4) == 0 ? 2 + static_cast<std::uint32_t>(draw(4)) : 1;
    max_drift = draw(2) == 0 ? 1'000 : 20'000;
  }
};

struct Durable {
  core::Epoch life;
  coordination::Resource resource;

  void Replay(const Durable& record) { *this = record; }
};

struct Recipe {
  using Config = fenced_lock::Config;
  using Message = std::variant<coordination::Forwarded, coordination::Access, coordination::AccessReply>;
  using Record = std::variant<Durable>;
  using Fact = std::variant<facts::EpochEntered, facts::LeaderElected, facts::LeaseRequested, facts::SessionRenewed,
                            facts::ExpiryProposed, facts::SessionEnded, facts::LockQueued, facts::LockGranted,
                            facts::LockEntered, facts::LeaseTrusted, facts::ResourceAccessed, facts::AccessRefused,
                            facts::CounterAccessed>;
  using Request = coordination::Job;
  using Reply = coordination::Done;  // the counter
  using Timer = std::variant<coordination::RenewTimer, coordination::WorkTimer, coordination::ResendTimer>;

  Durable durable;
  coordination::Callers callers;
  coordination::SessionClient session;
  std::optional<coordination::CriticalSection> section;

  void Start(auto& env) {
    if (!env.config().Workers().Contains(env.self())) return;
    ++durable.life;
    env.Write(durable);
  }

  void On(core::RequestId id, const Request&, auto& env) {
    if (callers.Take(id, env.config().Workers(), env)) Advance(env);
  }
  void On(NodeId, const coordination::Forwarded& m, auto& env) { On(m.request, {}, env); }

  void On(NodeId from, const coordination::SessionStatus& m, auto& env) {
    if (session.Hear(from, m, env)) Advance(env);
  }
  void On(coordination::RenewTimer timer, auto& env) { session.On(timer, env); }

  void On(NodeId from, const coordination::Access& m, auto& env) {
    if (!durable.resource.On(from, m, env)) return;
    env.Write(durable);
    AnnounceCounter(m, env);
  }
  void On(NodeId, const coordination::AccessReply& m, auto& env) {
    if (section) section->On(m, env);
    Advance(env);
  }
  void On(coordination::WorkTimer timer, auto& env) {
    if (section) section->On(timer, env);
  }
  void On(coordination::ResendTimer timer, auto& env) {
    if (section) section->On(timer, env);
    Advance(env);
  }

  template <class Draw>
  static Request RandomRequest(Draw&&, std::uint64_t) {
    return {};
  }
  static bool IsRefusal(const Reply& reply) { return !reply.result.has_value(); }

  std::string_view StateName(const Config& config, NodeId self) const {
    if (self == config.ResourceNode()) return "resource";
    if (section) return "holding";
    if (Wants()) return "waiting";
    return core::Number(self) < config.Service().replicas ? "" : "idle";
  }

 private:
  bool Wants() const { return session.open && !session.closing(); }

  void Advance(auto& env) {
    if (section && section->working()) return;
    if (section && (section->over() || !session.open)) Leave(env);
    if (!section && Wants() && session.status.granted) Enter(env);
    if (section) {
      const auto until = section->Advance(session.Deadline(env.config().max_drift), env);
      if (until) env.Announce(facts::LeaseTrusted{session.id(), *until});
    } else if (!Wants() && !callers.waiting.empty()) {
      session.Open(durable.life, coordination::Acquire{coordination::kTheLock}, env);
    }
  }

  void Enter(auto& env) {
    const auto token = env.config().fence ? std::optional(session.status.number) : std::nullopt;
    section = coordination::CriticalSection{{session.id(), token}};
    callers.BeginServing();
    env.Announce(facts::LockEntered{coordination::kTheLock, session.id()});
  }

  void Leave(auto& env) {
    callers.Answer(section->result(), env);
    section.reset();
    session.End(env);
  }

  // A recipe that extends this one may have its own list of facts.
  template <class N>
  void AnnounceCounter([[maybe_unused]] const coordination::Access& access, [[maybe_unused]] core::Env<N>& env) const {
    if constexpr (core::AlternativeOf<facts::CounterAccessed, typename N::Fact>)
      env.Announce(facts::CounterAccessed{access.holder, access.number > 0, durable.resource.value});
  }
};

using Node = coordination::WithService<Recipe>;
static_assert(core::Node<Node>);

}  // namespace fenced_lock::inline shipped
