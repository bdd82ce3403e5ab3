// The messages of two-phase commit (Mohan, Lindsay & Obermarck, "Transaction Management in the R* Distributed Database
// Management System", §2 and §3).
#pragma once

#include <cstdint>
#include <variant>

#include "protocols/core/facts/coordination_facts.h"
#include "protocols/core/pool.h"
#include "protocols/core/variants.h"

namespace coordination::inline shipped {

using facts::Change;
using facts::TransactionId;

struct Prepare {
  TransactionId id;
  TransactionId oldest;  // the coordinator's oldest open transaction: earlier ones need no vote or tombstone
  core::List<Change> changes;
};
struct Vote {
  TransactionId id;
  bool yes{};
  core::List<Change> values;  // of the keys that the transaction reads
};

enum class Outcome : std::uint8_t {
  kCommit,
  kAbort,
  kPending,  // answers an inquiry: the coordinator is alive, and has not decided
};
struct Decision {
  TransactionId id;
  Outcome outcome{};
};
// Only commits are acknowledged: under presumed abort, the coordinator forgets an abort immediately.
struct Ack {
  TransactionId id;
};
struct Inquiry {
  TransactionId id;
};

using ToCoordinator = std::variant<Vote, Ack, Inquiry>;
using CommitMessage = core::JoinVariants<std::variant<Prepare, Decision>, ToCoordinator>;

// The facts that coordinators, decision records and participants announce.
using CommitFact =
    std::variant<facts::TransactionBegun, facts::TransactionPrepared, facts::VotesCollected, facts::CommitRecorded,
                 facts::CommitAnswered, facts::TransactionAborted, facts::TransactionFinished, facts::CommitForgotten,
                 facts::ParticipantBlocked, facts::ParticipantRecovered, facts::TermRefused, facts::InDoubt>;

}  // namespace coordination::inline shipped
