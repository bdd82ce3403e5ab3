// Session client: keeps one session alive, and computes until when its lease can be trusted.
//
// The request that opens a session also renews it, so the client simply resends it. An unanswered request goes to the
// next replica after `retry`. An answered one is repeated after a third of the lease.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "protocols/coordination/service.h"

namespace coordination::inline shipped {

struct RenewTimer {
  bool operator==(const RenewTimer&) const = default;
};

// How long a lease lasts on its holder's clock. That clock may be slow and the leader's fast, each by `max_drift`
// parts per million (Gray & Cheriton, "Leases", §5).
inline core::Duration TrustedPartOf(core::Duration ttl, std::uint32_t max_drift) {
  constexpr std::int64_t kMillion = 1'000'000;
  return core::Duration{
      static_cast<std::int64_t>(__int128{ttl.count()} * (kMillion - max_drift) / (kMillion + max_drift))};
}

struct SessionClient {
  SessionRequest request;  // the last that was sent
  bool open{};             // the session is not known to have ended
  bool answered{};
  Session status;           // the latest received
  std::uint32_t contact{};  // the replica that is asked
  bool congested{};         // answers arrive, but only after several retries

  const SessionId& id() const { return request.keep_alive.session; }
  bool closing() const { return std::holds_alternative<Close>(request.purpose); }

  // Each retry becomes a log entry. On a slow link these entries delay the answer, which causes more retries.
  [[nodiscard]] core::Duration Retry(const auto& config) const {
    return congested ? std::max(config.retry, config.ttl / 2) : config.retry;
  }

  // This also ends the previous session, if the service still has it. `life`, the incarnation, must be on disk, so that
  // no restart repeats an id.
  void Open(core::Epoch life, const SessionRequest::Purpose& purpose, auto& env) {
    request = {{{life, id().number + 1, env.self()}, 0, {}, env.config().ttl}, purpose};
    open = true;
    status = {};
    Send(env);
  }
  void End(auto& env) {
    if (!open || closing()) return;
    request.purpose = Close{};
    Send(env);
  }

  void On(RenewTimer, auto& env) {
    if (!answered) ++contact;
    Send(env);
  }

  // False: the status is about another session, or is outdated.
  bool Hear(NodeId from, const SessionStatus& m, auto& env) {
    if (!open || m.session.last.session != id() || m.session.changed <= status.changed) return false;
    status = m.session;
    contact = core::Number(from);
    constexpr std::uint32_t kSeveral = 3;
    if (status.live && status.last.attempt + kSeveral <= request.keep_alive.attempt) congested = true;
    if (congested && env.now() - status.last.asked < env.config().retry) congested = false;
    if (!status.live) {
      open = false;
      env.Cancel(RenewTimer{});
    } else if (!answered && status.last.attempt == request.keep_alive.attempt) {
      answered = true;
      const core::Duration pause = env.config().ttl / 3;
      env.Arm(RenewTimer{}, {pause, pause});
    }
    return true;
  }

  // The lease counts from when its last renewal was sent. A reply, or the grant to a waiter, may have been delayed for
  // any length of time (Jepsen, "etcd 3.4.3", §3.2).
  core::LocalTime Deadline(std::uint32_t max_drift) const {
    return status.last.asked + TrustedPartOf(status.last.ttl, max_drift);
  }

 private:
  void Send(auto& env) {
    KeepAlive& keep_alive = request.keep_alive;
    ++keep_alive.attempt;
    keep_alive.asked = env.now();
    answered = false;
    env.Announce(facts::LeaseRequested{id(), keep_alive.attempt, keep_alive.asked, keep_alive.ttl,
                                       env.config().max_drift, closing()});
    env.Send(NodeId{contact % env.config().Service().replicas}, Propose{request});
    env.Arm(RenewTimer{}, {Retry(env.config()), Retry(env.config())});
  }
};

}  // namespace coordination::inline shipped
