// Decision record: the transactions that have committed and that some participant may still ask about.
//
// A transaction that is not here has aborted, or is still voting (presumed abort; Mohan, Lindsay & Obermarck,
// "Transaction Management in the R* Distributed Database Management System", §3). The record is one node's journal or a
// replicated machine. Either way it belongs to the coordinator of one term, so a later coordinator knows that no
// earlier one can add to it.
#pragma once

#include <cstdint>
#include <variant>

#include "protocols/core/facts/coordination_facts.h"
#include "protocols/core/pool.h"

namespace coordination::inline shipped {

using facts::TransactionId;

struct Lead {
  core::Epoch term;
};
struct Commit {
  TransactionId id;
  core::RequestId request;
  core::List<core::NodeId> participants;
};
struct Forget {
  TransactionId id;
};
using RecordCommand = std::variant<Lead, Commit, Forget>;

struct DecisionRecord {
  core::Epoch term;
  core::Map<TransactionId, Commit> committed;
  core::Map<core::ClientId, std::uint64_t> sequences;  // the sequence number of each client's last commit

  // Whether this request, or a later one of its client, has committed. Once true, it stays true.
  bool Supersedes(const core::RequestId& request) const {
    const auto last = sequences.find(request.client);
    return last != sequences.end() && last->second >= request.sequence;
  }

  template <class Announce>
  void Apply(const Lead& command, Announce&&) {
    if (command.term > term) term = command.term;
  }
  // The fence: a later coordinator may have presumed already that this transaction aborted.
  template <class Announce>
  void Apply(const Commit& command, Announce&& announce) {
    if (command.id.term != term || Supersedes(command.request)) return;
    sequences[command.request.client] = command.request.sequence;
    committed.emplace(command.id, command);
    announce(facts::CommitRecorded{command.id, term});
  }
  template <class Announce>
  void Apply(const Forget& command, Announce&& announce) {
    if (committed.erase(command.id) > 0) announce(facts::CommitForgotten{command.id});
  }
};

}  // namespace coordination::inline shipped
