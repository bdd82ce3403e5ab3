// Sessions: a command takes effect once, however often it is proposed (Raft, §8; Ongaro's
// thesis, §6.3).
//
// Packets may be duplicated, and a node that forwards a request does not know whether another node did too. So the
// replicated state holds each session's last executed command and its result. This table changes in step with the
// machine and is part of its snapshots, so all replicas agree on which commands are duplicates.
//
// A table of limited size must evict sessions. An evicted client must not continue as before, or an old packet from it
// would take effect again. So with a limit, a client first opens a session through a log entry, whose index names the
// session. A command with no session, or an expired one, does not take effect. The least recently used session expires
// first. Age is counted in entries, never by a clock, on which replicas would not agree (thesis, §6.3).
//
// Assumes that clients number their requests from 1 upward, and finish or abandon each before they send the next. One
// result per session is then enough.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <type_traits>
#include <utility>

#include "protocols/core/check.h"
#include "protocols/core/likely.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"
#include "protocols/machines/machine.h"

namespace machines::inline shipped {

// A command that took effect, at the entry `index`.
template <Machine M>
struct Done {
  core::Index index;
  typename M::Result result;
};

// The outcome of applying a command.
template <Machine M>
struct Outcome {
  const Done<M>* done = nullptr;  // null: it does not take effect. Valid until the next call
  bool fresh = false;             // it took effect now, for the first time
  bool over = false;              // it does not take effect, because its session has expired
};

template <Machine M>
struct Sessions {
  struct Session {
    core::Index name;  // the entry that opened it; 0: opened implicitly, without a limit
    core::ClientId client{};
    std::uint64_t sequence{};  // of the last command that took effect
    core::Index used;          // the last entry that used it
    Done<M> last;
  };
  core::List<Session> sessions;  // ordered by client, then by name

  // The entry `index` opens a session. Evicts others so that at most `limit` remain.
  void Open(core::ClientId client, core::Index index, std::uint32_t limit) {
    const auto used_before = [](const Session& a, const Session& b) { return a.used < b.used; };
    while (sessions.size() >= limit) {
      sessions.erase(std::min_element(sessions.begin(), sessions.end(), used_before));
    }
    sessions.insert(Find(client, index), Session{index, client, 0, index, {}});
  }

  // Applies the entry `index`. With `limit` 0 the client need not have opened a session.
  template <class Announce>
  Outcome<M> Apply(core::RequestId request, core::Index name, std::uint32_t limit, core::Index index,
                   const typename M::Command& command, M& machine, Announce&& announce) {
    CHECK(request.sequence > 0);
    auto session = Find(request.client, name);
    if (session == sessions.end() || session->client != request.client || session->name != name) {
      if (limit > 0 || name != core::Index{}) return {nullptr, false, true};
      session = sessions.insert(session, Session{name, request.client, 0, index, {}});
    }
    session->used = index;
    // Older than the client's latest request: the client no longer waits for it.
    if (request.sequence < session->sequence) return {};
    const bool fresh = request.sequence > session->sequence;
    if (fresh) {
      session->sequence = request.sequence;
      session->last.index = index;
      session->last.result = machine.Apply(command, announce);
    }
    return {&session->last, fresh, false};
  }

  // For snapshots: see machines::Divisible.
  using Part = Session;
  template <class F>
  void ForEachPart(F&& f) const {
    for (const Session& session : sessions) f(session);
  }
  void Add(const Part& part) { sessions.push_back(part); }

 private:
  // The session's position, or its insertion point. If each client has one session, the client's number is the
  // position.
  typename core::List<Session>::iterator Find(core::ClientId client, core::Index name) {
    const std::size_t guess = core::Number(client);
    if (core::Usually(guess < sessions.size()) && core::Usually(sessions[guess].client == client) &&
        core::Usually(sessions[guess].name == name)) {
      return sessions.begin() + static_cast<std::ptrdiff_t>(guess);
    }
    return std::lower_bound(sessions.begin(), sessions.end(), std::pair{client, name},
                            [](const Session& session, const std::pair<core::ClientId, core::Index>& wanted) {
                              return std::pair{session.client, session.name} < wanted;
                            });
  }
};

// An idempotent machine needs no sessions: every command is applied.
template <Machine M>
requires Idempotent<M>
struct Sessions<M> {
  Done<M> last;  // only there for Outcome::done to point to

  void Open(core::ClientId, core::Index, std::uint32_t) {}
  template <class Announce>
  Outcome<M> Apply(core::RequestId, core::Index, std::uint32_t, core::Index index, const typename M::Command& command,
                   M& machine, Announce&& announce) {
    last = {index, machine.Apply(command, announce)};
    return {&last, false, false};
  }

  struct Part {};
  template <class F>
  void ForEachPart(F&&) const {}
  void Add(const Part&) {}
};

}  // namespace machines::inline shipped
