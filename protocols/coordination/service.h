// Service: one replica of the tables, over Raft, Multi-Paxos or ZAB.
//
// Any replica accepts commands for the log. The leader notifies each node when its session's row has changed, and times
// the leases. The lease timers are not replicated: a new leader starts each at the full ttl. So a change of leader can
// only lengthen a lease (Burrows, "The Chubby lock service", §2.9).
//
// The consensus protocols are boxed, so they are compiled once for all recipes (service.cc).
#pragma once

#include <cstdint>
#include <optional>
#include <variant>

#include "protocols/coordination/settings.h"
#include "protocols/coordination/tables.h"
#include "protocols/core/boxed.h"
#include "protocols/core/env.h"

namespace coordination::inline shipped {

struct LogReplica;
struct LogMessage;
struct LogRecord;

}  // namespace coordination::inline shipped

// Otherwise a file that includes boxed_definitions.h would instantiate them for incomplete types.
extern template class core::Boxed<coordination::LogReplica>;
extern template class core::Boxed<coordination::LogMessage>;
extern template class core::Boxed<coordination::LogRecord>;
extern template class core::WireBoxed<coordination::LogMessage>;
extern template class core::WireBoxed<coordination::LogRecord>;

namespace coordination::inline shipped {

// Between replicas.
struct Replicate {
  core::WireBoxed<LogMessage> content;
};
// To any replica. It has no answer: the sender proposes again until it sees the effect.
struct Propose {
  Tables::Command command;
};
// From the leader to the session's node.
struct SessionStatus {
  Session session;
};

struct Logged {
  core::WireBoxed<LogRecord> content;
  bool checkpoint{};  // of the consensus protocol
};

struct LogTimer {
  std::uint8_t kind{};  // the consensus protocol's
  bool operator==(const LogTimer&) const = default;
};
struct ExpiryTimer {
  bool operator==(const ExpiryTimer&) const = default;
};

struct Service {
  using Config = ServiceConfig;
  using Env = core::Env<Service>;
  using Message = std::variant<Replicate, Propose, SessionStatus>;
  using Record = std::variant<Logged>;
  using Fact =
      core::JoinVariants<std::variant<facts::EpochEntered, facts::LeaderElected, facts::ExpiryProposed>, Tables::Fact>;
  using Request = core::None;
  using Reply = core::None;
  using Timer = std::variant<LogTimer, ExpiryTimer>;

  // A node's session row, as the leader last saw it.
  struct Watch {
    SessionId session;
    std::uint64_t attempt{};
    std::uint64_t changed{};
    core::LocalTime expires{};
  };

  core::Boxed<LogReplica> log;
  core::Epoch leads;             // the epoch that this node believes it leads; 0: none
  std::optional<NodeId> leader;  // as far as this node knows
  core::Map<NodeId, Watch> watches;

  void Replay(const Logged& record);
  void Start(Env& env);
  void On(NodeId from, const Replicate& m, Env& env);
  void On(NodeId from, const Propose& m, Env& env);
  void On(LogTimer timer, Env& env);

  // The state as far as this replica has applied the log. Requires Start.
  const Tables& tables() const;
  core::Fingerprint DurableFingerprint() const;

  // Call it after every step.
  void WatchSessions(Env& env) {
    if (leads == core::Epoch{}) return watches.clear();
    bool changed = false;
    for (const auto& [node, session] : tables().sessions.latest) {
      Watch& watch = watches[node];
      if (watch.changed == session.changed) continue;
      const KeepAlive& last = session.last;
      const bool renewed = watch.session != last.session || watch.attempt != last.attempt;
      watch = {last.session, last.attempt, session.changed, renewed ? env.now() + last.ttl : watch.expires};
      if (!session.live) watch.expires = core::LocalTime::max();
      env.Send(node, SessionStatus{session});
      changed = true;
    }
    if (changed) ArmExpiry(env);
  }

  void On(ExpiryTimer, Env& env) {
    for (auto& [node, watch] : watches) {
      if (watch.expires > env.now()) continue;
      env.Announce(facts::ExpiryProposed{watch.session, watch.attempt, env.now()});
      env.Send(env.self(), Propose{Expire{watch.session, watch.attempt}});
      watch.expires = env.now() + env.config().election_timeout.min;  // the proposal may be lost
    }
    ArmExpiry(env);
  }

 private:
  void ArmExpiry(Env& env) const {
    core::LocalTime first = core::LocalTime::max();
    for (const auto& [node, watch] : watches) first = std::min(first, watch.expires);
    if (first == core::LocalTime::max()) return;
    const core::Duration wait = std::max(first - env.now(), core::Duration{});
    env.Arm(ExpiryTimer{}, {wait, wait});
  }
};

}  // namespace coordination::inline shipped
