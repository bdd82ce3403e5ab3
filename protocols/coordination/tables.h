// Tables: the machine that the coordination service replicates.
//
// Duplicate and late commands are harmless, so the machine does not need the consensus protocol's client sessions.
// Commands have no results: the leader notifies a node when its row has changed (service.h).
#pragma once

#include <cstdint>
#include <optional>
#include <variant>

#include "protocols/coordination/barrier_table.h"
#include "protocols/coordination/decision_record.h"
#include "protocols/coordination/lock_table.h"
#include "protocols/coordination/session_table.h"
#include "protocols/core/variants.h"

namespace coordination::inline shipped {

// The purposes of a session.
struct Acquire {
  std::uint32_t lock{};
};
struct Arrive {
  BarrierName barrier;
  std::uint32_t parties{};
};
// Releases the lock, leaves the barrier, or stops waiting for either.
struct Close {};

struct SessionRequest {
  using Purpose = std::variant<Acquire, Arrive, Close>;
  KeepAlive keep_alive;
  Purpose purpose;
};
// Replicas share no clock, so an expiry is a command like any other.
struct Expire {
  SessionId session;
  std::uint64_t attempt{};  // the last that the proposer has seen
};

struct Tables {
  using Command = std::variant<SessionRequest, Expire, Lead, Commit, Forget>;
  using Result = core::None;
  using Fact = std::variant<facts::SessionRenewed, facts::SessionEnded, facts::LockQueued, facts::LockGranted,
                            facts::PartyCounted, facts::BarrierReleased, facts::CommitRecorded, facts::CommitForgotten>;
  static constexpr bool kIdempotent = true;

  SessionTable sessions;
  LockTable locks;
  BarrierTable barriers;
  DecisionRecord decisions;

  template <class Announce>
  Result Apply(const Command& command, Announce&& announce) {
    core::Visit([&](const auto& alternative) { On(alternative, announce); }, command);
    return {};
  }

  // The tables are small: a snapshot has them in one part.
  using Part = Tables;
  template <class F>
  void ForEachPart(F&& f) const {
    f(*this);
  }
  template <class Announce>
  void Clear(Announce&&) {
    *this = {};
  }
  template <class Announce>
  void Add(const Part& part, Announce&& announce) {
    *this = part;
    for (const auto& [node, session] : sessions.latest) {
      if (session.live)
        announce(facts::SessionRenewed{0, session.last.session, session.last.attempt, session.last.ttl});
    }
  }

 private:
  template <class Announce>
  void On(const SessionRequest& request, Announce&& announce) {
    const SessionId& id = request.keep_alive.session;
    if (!sessions.IsNews(request.keep_alive)) return;
    Session& session = sessions.latest[id.node];
    const bool opens = id != session.last.session;
    if (opens) {
      End(session, std::nullopt, announce);
      session = {.last = {}, .live = true};
    }
    sessions.Renew(session, request.keep_alive, announce);
    if (std::holds_alternative<Close>(request.purpose)) return End(session, std::nullopt, announce);
    if (!opens) return;
    if (const auto* acquire = std::get_if<Acquire>(&request.purpose))
      locks.Enqueue(acquire->lock, id, sessions, announce);
    if (const auto* arrive = std::get_if<Arrive>(&request.purpose))
      barriers.Arrive(arrive->barrier, arrive->parties, id, sessions, announce);
  }

  // A renewal that reached the log first wins, since its sender already relies on it.
  template <class Announce>
  void On(const Expire& command, Announce&& announce) {
    Session* session = sessions.Find(command.session);
    if (session != nullptr && session->last.attempt == command.attempt) End(*session, command.attempt, announce);
  }

  template <core::AlternativeOf<RecordCommand> C, class Announce>
  void On(const C& command, Announce&& announce) {
    decisions.Apply(command, announce);
  }

  template <class Announce>
  void End(Session& session, std::optional<std::uint64_t> expired, Announce&& announce) {
    if (!session.live) return;
    sessions.End(session, expired, announce);
    locks.Remove(session.last.session, sessions, announce);
    barriers.Remove(session.last.session, sessions, announce);
  }
};

}  // namespace coordination::inline shipped
