// Session table: which nodes the service believes alive (Burrows, "The Chubby lock service", §2.8).
//
// A session covers one acquisition of a lock or one wait at a barrier, so a late request about an earlier session does
// no harm. A node has one session at a time, and its session ids only grow. So one row per node is enough to refuse
// every session that has ended.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/core/facts/coordination_facts.h"
#include "protocols/core/pool.h"

namespace coordination::inline shipped {

using core::NodeId;
using facts::SessionId;

// Opens a session or renews its lease.
struct KeepAlive {
  SessionId session;
  std::uint64_t attempt{};  // from 1
  core::LocalTime asked{};  // on the sender's clock; the service only echoes it
  core::Duration ttl{};
};

struct Session {
  KeepAlive last;
  bool live{};
  bool granted{};           // it holds the lock, or its barrier is released; stays when the session ends
  std::uint64_t number{};   // the fencing token, or the barrier's generation; 0: none yet
  std::uint64_t changed{};  // the revision of its last change
};

struct SessionTable {
  std::uint64_t revision{};  // counts the events of all tables
  core::Map<NodeId, Session> latest;

  // Null: a later session of its node has replaced it, or it was never opened.
  Session* Find(const SessionId& id) {
    const auto found = latest.find(id.node);
    return found != latest.end() && found->second.last.session == id ? &found->second : nullptr;
  }

  // False: the request is a duplicate or is outdated.
  bool IsNews(const KeepAlive& request) {
    const KeepAlive& last = latest[request.session.node].last;
    return request.session > last.session || (request.session == last.session && request.attempt > last.attempt);
  }

  // An ended session stays ended: its row changes only so that its node is notified again.
  template <class Announce>
  void Renew(Session& session, const KeepAlive& request, Announce&& announce) {
    session.last = request;
    session.changed = ++revision;
    if (session.live) announce(facts::SessionRenewed{revision, request.session, request.attempt, request.ttl});
  }

  template <class Announce>
  void End(Session& session, std::optional<std::uint64_t> expired, Announce&& announce) {
    session.live = false;
    session.changed = ++revision;
    announce(facts::SessionEnded{revision, session.last.session, expired});
  }

  // For a change by another table. The session must be live.
  Session& Change(const SessionId& id) {
    Session& session = latest[id.node];
    session.changed = ++revision;
    return session;
  }
};

}  // namespace coordination::inline shipped
