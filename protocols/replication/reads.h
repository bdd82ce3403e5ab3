// Reads that bypass the log (Ongaro's thesis, §6.4). The node that received the read asks its leader which index it
// must apply before it answers. The leader first confirms that it still leads.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "protocols/core/pool.h"
#include "protocols/core/types.h"
#include "protocols/machines/machine.h"
#include "protocols/replication/client.h"
#include "protocols/replication/replica.h"

namespace replication::inline shipped {

// --- messages, for protocols that have no equivalent of their own ---------------------

// At what index may this be read?
struct ReadIndex {
  RequestId request;
};
struct ReadIndexReply {
  RequestId request;
  Index index;
};
// The node that a request was forwarded to is not the leader, or cannot accept it now.
struct Refused {
  static constexpr bool kRelaysRequest = true;
  RequestId request;
};

// --- at the node that received the read -------------------------------------------------

// The reads that this node has not answered yet.
template <machines::Divisible M>
struct Reads {
  struct Read {
    RequestId request;
    typename M::Command command;
    std::optional<Index> index;  // to be applied before the answer; none: not known yet
  };
  core::List<Read> pending;

  // False: a duplicate of a pending read, or a late copy of its client's earlier one.
  bool Begin(RequestId id, const typename M::Command& command) {
    const auto outdates = [&](const Read& read) {
      return read.request.client == id.client && read.request.sequence >= id.sequence;
    };
    if (std::any_of(pending.begin(), pending.end(), outdates)) return false;
    // As with commands, the client has abandoned its previous request.
    core::EraseIf(pending, [&](const Read& read) { return read.request.client == id.client; });
    pending.push_back({id, command, std::nullopt});
    return true;
  }
  // The read may be served from the state at `index`, or any later one.
  void Permit(RequestId request, Index index) {
    const auto read = Find(request);
    if (read != pending.end()) read->index = index;
  }
  // Answers the reads whose index has been applied.
  template <class Env>
  void Answer(const Replica<M>& replica, Env& env) {
    core::EraseIf(pending, [&](const Read& read) {
      if (!read.index || replica.applied < *read.index) return false;
      env.Reply(read.request, replica.Read(read.command));
      return true;
    });
  }
  // Returns whether the read was pending.
  bool Drop(RequestId request) {
    const auto read = Find(request);
    if (read == pending.end()) return false;
    pending.erase(read);
    return true;
  }
  template <class Env>
  void GiveUp(Env& env) {
    for (const Read& read : pending) env.Reply(read.request, Reply<M>{});
    pending.clear();
  }

 private:
  typename core::List<Read>::iterator Find(RequestId request) {
    return std::find_if(pending.begin(), pending.end(), [&](const Read& read) { return read.request == request; });
  }
};

// --- at the leader ------------------------------------------------------------------------

// Marks when a leader sent a message, by its own counter and clock. A reply proves that the follower still accepted it
// as leader at that time.
struct Round {
  std::uint64_t number{};
  core::LocalTime sent{};
};

// A read that waits until this node has confirmed its leadership. The round must begin after the read arrived. Rounds
// are named by our own counter, never by the request, which may be duplicated (etcd #20418).
struct Unconfirmed {
  RequestId request;
  NodeId asker{};
  Index index;            // to be applied before the answer
  std::uint64_t round{};  // the round that must be confirmed
};

// Removes the confirmed reads, which are always a prefix, and calls `f` for each.
template <class Confirmed, class F>
void TakeConfirmed(core::List<Unconfirmed>& reads, Confirmed&& confirmed, F&& f) {
  const auto rest = std::find_if_not(reads.begin(), reads.end(), confirmed);
  for (auto read = reads.begin(); read != rest; ++read) f(*read);
  reads.erase(reads.begin(), rest);
}

}  // namespace replication::inline shipped
