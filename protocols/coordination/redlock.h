// Known to break: a lock that is a key on a majority of independent stores (Redis, "Distributed Locks with Redis").
//
// A store answers before the key is durable, and expires the key by its wall clock. So a restart or a clock step frees
// a lock that is still held. The stores also share no counter that could serve as a fencing token (Kleppmann, "How to
// do distributed locking").
//
// A store saves its key every `save_every`. After a crash it lags by up to that time, like an asynchronous replica
// after a failover. `stores=1` models just that failover.
//
// The first nodes are the stores, the last one is the resource.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>

#include "protocols/coordination/callers.h"
#include "protocols/coordination/critical_section.h"
#include "protocols/core/env.h"
#include "protocols/core/quorum.h"

namespace redlock::inline shipped {

using namespace std::chrono_literals;
using coordination::Nodes;
using core::NodeId;
using facts::SessionId;

inline constexpr std::string_view kSummary =
    "known to break: a lock on a majority of stores that persist it asynchronously (Redlock)";

struct Config {
  static constexpr bool kKnownBad = true;

  std::uint32_t nodes = 5;
  std::uint32_t stores = 3;
  core::Duration ttl = 1s;
  core::Duration save_every = 1s;
  core::Duration retry = 100ms;
  core::Between work{10ms, 50ms};
  std::uint32_t writes = 1;

  template <class F>
  static void ForEachParameter(F&& f) {
    f("stores", &Config::stores, "number of nodes that store the key (the first nodes)");
    f("ttl", &Config::ttl, "time until the key expires; it is not renewed");
    f("save_every", &Config::save_every, "how far a store's disk, or its replica, may lag");
    f("retry", &Config::retry, coordination::kRetryHelp);
    f("work", &Config::work, coordination::kWorkHelp);
    f("writes", &Config::writes, "writes in one critical section");
  }

  NodeId ResourceNode() const { return NodeId{nodes - 1}; }
  Nodes Others() const { return NodesBefore(coordination::LastNodes(nodes, 1)); }
  Nodes Stores() const { return {0, std::min(stores, Others().count)}; }
  Nodes Workers() const { return WorkersAmong(Others(), stores); }

  std::uint32_t Unreplicated() const { return 1; }
  std::uint32_t Electorate() const { return std::min(Stores().count, 2 * Workers().count - 1); }
  core::Duration Section() const { return 2 * retry + coordination::Times(writes, work.max + retry / 2); }
  core::Duration RecoveryTimeout() const { return ttl + Section(); }
  core::Needs Needs() const {
    return {.drift = {}, .clients = {}, .request = coordination::Times(Others().count, Section())};
  }

  template <class Draw>
  void Randomize(core::Duration round_trip, Draw&& draw) {
    retry = coordination::RetryFor(round_trip);
    stores = 1 + 2 * static_cast<std::uint32_t>(draw(3));
    ttl = retry * static_cast<std::int64_t>(4 + draw(6));
    save_every = draw(2) == 0 ? 1s : retry;
    work.max = retry / static_cast<std::int64_t>(1 + draw(4));
    work.min = work.max / 4;
  }
};

// SET key holder NX PX ttl
struct Set {
  SessionId holder;
  core::Duration ttl{};
};
struct SetReply {
  SessionId holder;
  bool granted{};
};
// Deletes the key if it still names this holder.
struct Unlock {
  SessionId holder;
};

struct Key {
  SessionId holder;
  core::WallTime expires{};
};
struct Durable {
  static constexpr bool kCheckpoint = true;
  core::Epoch life;
  std::optional<Key> saved;
  coordination::Resource resource;
};

struct SaveTimer {
  bool operator==(const SaveTimer&) const = default;
};
// Ends an attempt, or the pause after one.
struct AttemptTimer {
  bool operator==(const AttemptTimer&) const = default;
};

struct Node {
  using Config = redlock::Config;
  using Env = core::Env<Node>;
  using Message =
      std::variant<Set, SetReply, Unlock, coordination::Forwarded, coordination::Access, coordination::AccessReply>;
  using Record = std::variant<Durable>;
  using Fact = std::variant<facts::LockEntered, facts::ResourceAccessed, facts::AccessRefused>;
  using Request = coordination::Job;
  using Reply = coordination::Done;  // the counter
  using Timer = std::variant<SaveTimer, AttemptTimer, coordination::WorkTimer, coordination::ResendTimer>;
  static constexpr bool kMajorityServes = true;

  struct Attempt {
    SessionId holder;
    core::LocalTime deadline{};
    core::Set<NodeId> grants;
  };

  Durable durable;
  std::optional<Key> key;  // of a store
  bool unsaved{};
  coordination::Callers callers;
  std::uint64_t attempts{};
  std::optional<Attempt> attempt;
  bool backing_off{};
  std::optional<coordination::CriticalSection> section;

  void Replay(const Durable& record) { durable = record; }
  core::Fingerprint DurableFingerprint() const { return core::FingerprintOf(durable); }
  std::string_view StateName(const Config& config, NodeId self) const {
    if (self == config.ResourceNode()) return "resource";
    if (section) return "holding";
    if (attempt) return "waiting";
    if (!config.Stores().Contains(self)) return "idle";
    return key ? "store with key" : "store";
  }

  void Start(Env& env) {
    key = durable.saved;
    ++durable.life;
    env.Write(durable);
  }

  void On(const Timer& timer, Env& env) {
    core::Visit([&](const auto& kind) { Expired(kind, env); }, timer);
  }

  // --- a store ---------------------------------------------------------------------

  void On(NodeId from, const Set& m, Env& env) {
    if (!key || key->expires <= env.wall()) Store(Key{m.holder, env.wall() + m.ttl}, env);
    env.Send(from, SetReply{m.holder, key->holder == m.holder});
  }
  void On(NodeId, const Unlock& m, Env& env) {
    if (key && key->holder == m.holder) Store(std::nullopt, env);
  }

  // --- a worker --------------------------------------------------------------------

  void On(core::RequestId id, const Request&, Env& env) {
    if (callers.Take(id, env.config().Workers(), env)) Advance(env);
  }
  void On(NodeId, const coordination::Forwarded& m, Env& env) { On(m.request, {}, env); }

  void On(NodeId from, const SetReply& m, Env& env) {
    if (!m.granted) return;
    if (!attempt || m.holder != attempt->holder) return env.Send(from, Unlock{m.holder});
    attempt->grants.insert(from);
    if (section || attempt->grants.size() < core::Majority(env.config().Stores().count)) return;
    section = coordination::CriticalSection{{attempt->holder, std::nullopt}};
    callers.BeginServing();
    env.Cancel(AttemptTimer{});
    env.Announce(facts::LockEntered{coordination::kTheLock, attempt->holder});
    Advance(env);
  }

  void On(NodeId, const coordination::AccessReply& m, Env& env) {
    if (section) section->On(m, env);
    Advance(env);
  }

  // --- the resource ----------------------------------------------------------------

  void On(NodeId from, const coordination::Access& m, Env& env) {
    if (durable.resource.On(from, m, env)) env.Write(durable);
  }

  template <class Draw>
  static Request RandomRequest(Draw&&, std::uint64_t) {
    return {};
  }
  static bool IsRefusal(const Reply& reply) { return !reply.result.has_value(); }

 private:
  void Store(std::optional<Key> value, Env& env) {
    key = value;
    if (!unsaved) env.Arm(SaveTimer{}, {env.config().save_every, env.config().save_every});
    unsaved = true;
  }
  void Expired(SaveTimer, Env& env) {
    durable.saved = key;
    unsaved = false;
    env.Write(durable);
  }

  void Expired(AttemptTimer, Env& env) {
    if (attempt) return GiveBack(env);
    backing_off = false;
    Advance(env);
  }
  template <class SectionTimer>
  void Expired(SectionTimer timer, Env& env) {
    if (section) section->On(timer, env);
    Advance(env);
  }

  void Advance(Env& env) {
    if (section) {
      section->Advance(attempt->deadline, env);
      if (section->busy()) return;
      callers.Answer(section->result(), env);
      section.reset();
      GiveBack(env);
    } else if (!attempt && !backing_off && !callers.waiting.empty()) {
      Try(env);
    }
  }

  // The algorithm's validity time: the ttl, minus the time to acquire and 1% for drift.
  void Try(Env& env) {
    const Config& config = env.config();
    attempt = Attempt{{durable.life, ++attempts, env.self()}, env.now() + config.ttl - config.ttl / 100, {}};
    for (std::uint32_t store = 0; store < config.Stores().count; ++store)
      env.Send(NodeId{store}, Set{attempt->holder, config.ttl});
    env.Arm(AttemptTimer{}, {config.retry / 2, config.retry / 2});
  }

  // A random pause keeps rivals from splitting the stores again.
  void GiveBack(Env& env) {
    for (std::uint32_t store = 0; store < env.config().Stores().count; ++store)
      env.Send(NodeId{store}, Unlock{attempt->holder});
    attempt.reset();
    backing_off = true;
    env.Arm(AttemptTimer{}, {env.config().retry / 10, env.config().retry});
  }
};
static_assert(core::Node<Node>);

}  // namespace redlock::inline shipped
