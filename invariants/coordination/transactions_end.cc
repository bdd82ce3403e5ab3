// Transactions end (AC5): after the storm no participant is in doubt, and the decision record has forgotten every
// commit. During the storm, a participant is no longer in doubt once all members have been healthy for long enough.
#include "invariants/coordination/coordination_view.h"
#include "protocols/core/fingerprint_map.h"

namespace invariants::transactions_end {
namespace {

struct TransactionsEnd {
  static constexpr Traits kTraits = kOfHealedCore;
  using OptionalFacts = std::variant<facts::RecoveryPromised>;
  facts::RecoveryPromised promise;
  core::TrueTime alarm = kNever;
  Unfinished open;  // at participants
  core::Map<facts::TransactionId, core::TrueTime> recorded;
  core::FingerprintMap<bool> forgotten;

  Ruling On(core::NodeId node, const facts::TransactionPrepared& f, core::TrueTime now) {
    open.Open(node, f.id, now);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::TransactionFinished& f) { return open.End(node, f.id); }
  Ruling On(core::NodeId node, const facts::ParticipantRecovered& f, core::TrueTime now) {
    open.EndAllAt(node);
    for (const facts::TransactionPrepared& prepared : f.prepared) open.Open(node, prepared.id, now);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::CommitRecorded& f, core::TrueTime now) {
    if (forgotten.Find(core::FingerprintOf(f.id)) == nullptr) recorded.try_emplace(f.id, now);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::CommitForgotten& f) {
    forgotten[core::FingerprintOf(f.id)] = true;
    return recorded.erase(f.id) > 0 ? Ruling::Fine() : Ruling::Noted();
  }
  // A crash may hide that the node has forgotten a commit. Its successor announces the remaining commits again.
  Ruling On(core::NodeId node, const facts::Crashed&) {
    core::EraseIf(recorded, [&](const auto& commit) { return commit.first.node == node; });
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::TimeToSettle& f) {
    open.settle = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::InCore&, core::TrueTime now) {
    open.storm_end = now;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*nobody*/, const facts::RecoveryPromised& f) {
    promise = f;
    alarm = core::TrueTime{f.within};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& /*logs*/, core::TrueTime now) {
    alarm = now + promise.recovery;
    return open.Look("the prepared transaction", health, promise.within, now);
  }
  std::vector<Ruling> AtEnd() const {
    if (std::vector<Ruling> in_doubt = open.AtEnd("the prepared transaction"); !in_doubt.empty()) return in_doubt;
    Unfinished records{{}, open.settle, open.storm_end};
    for (const auto& [id, since] : recorded) records.Open(id.node, id, since);
    return records.AtEnd("the recorded commit");
  }
};

void Accepted(Story& story) {
  story(1, facts::TransactionPrepared{StoryId(0), {}});
  story(1, facts::InCore{});
  story(1, facts::TransactionFinished{StoryId(0), false});
  story.AtEnd();
}
void Rejected(Story& story) {
  story(1, facts::TransactionPrepared{StoryId(0), {}});
  story(1, facts::InCore{});
  story.AtEnd();
}
REGISTER_INVARIANT(
    "transactions-end", TransactionsEnd,
    "once the faults pause or end, no transaction stays in doubt; at the end, every commit record is released",
    "Bernstein, Hadzilacos & Goodman, Concurrency Control and Recovery, §7.3 (AC5), with a time bound",
    facts::TransactionPrepared, facts::TransactionFinished, facts::ParticipantRecovered, facts::CommitRecorded,
    facts::CommitForgotten, facts::Crashed, facts::TimeToSettle, facts::InCore);

}  // namespace
}  // namespace invariants::transactions_end
