// The facts that a story has words for. Programs that announce them get the words of our own protocols.
#pragma once

#include <variant>

#include "protocols/core/facts.h"
#include "protocols/core/facts/coordination_facts.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/facts/paxos_facts.h"
#include "protocols/core/facts/read_facts.h"
#include "protocols/core/facts/zab_facts.h"
#include "tools/reports/explaining/story.h"

namespace tools::story {

using WordedFact =
    std::variant<facts::Invoked, facts::Returned, facts::Abandoned, facts::EpochEntered, facts::VoteCast,
                 facts::LeaderElected, facts::LeaderFollowed, facts::EntryAppended, facts::LogTruncated,
                 facts::LogRecovered, facts::MatchAdvanced, facts::Committed, facts::EntryApplied,
                 facts::RequestAcknowledged, facts::CommandExecuted, facts::SnapshotTaken, facts::SnapshotRestored,
                 facts::MembershipAdopted, facts::ReadPermitted, facts::CurrentEpochSet, facts::TransactionBroadcast,
                 facts::TransactionDelivered, facts::BallotPromised, facts::ValueProposed, facts::ValueAccepted,
                 facts::ValueRecovered, facts::ValueChosen, facts::ValueStored, facts::UpdateIssued, facts::UpdateKnown,
                 facts::UpdateStands, facts::UpdateDelivered, facts::DeliveryRecovered, facts::UpdateAcknowledged,
                 facts::MemberAccused, facts::MemberDeclaredDead, facts::MemberSeen, facts::ViewInstalled,
                 facts::SessionEnded, facts::LockGranted, facts::LockEntered, facts::ResourceAccessed,
                 facts::AccessRefused, facts::TransactionBegun, facts::TransactionPrepared, facts::VotesCollected,
                 facts::CommitRecorded, facts::TransactionAborted, facts::CommitAnswered, facts::TransactionFinished,
                 facts::SagaBegun, facts::StepApplied, facts::StepCompensated, facts::SagaEnded>;

Line LineOfFact(Lane lane, const WordedFact& fact);

// The topic of the lines about this entry or term.
Topic TopicOf(core::Index index);
Topic TopicOf(core::Epoch epoch);

}  // namespace tools::story
