// Atomic commit: AC1 to AC4 of Bernstein, Hadzilacos & Goodman, plus the requirements of presumed abort.
//
// A transaction is committed once its decision is durable. Everything else is checked against that decision: the
// participants' actions, the reply to the client, and the moment when the decision record forgets the transaction.
#include "invariants/coordination/coordination_view.h"
#include "invariants/node_set.h"
#include "protocols/core/fingerprint_map.h"

namespace invariants::atomic_commit {
namespace {

struct AtomicCommit {
  struct Transaction {
    core::List<core::NodeId> participants;
    NodeSet prepared, finished;
    bool recorded{};
    std::optional<core::NodeId> aborted_by;
  };
  core::FingerprintMap<Transaction> transactions;
  core::Set<std::pair<core::NodeId, facts::TransactionId>> in_doubt;

  Ruling On(core::NodeId, const facts::TransactionBegun& f) {
    Of(f.id).participants = f.participants;
    return Ruling::Noted();
  }
  // AC2.
  Ruling On(core::NodeId node, const facts::TransactionPrepared& f) {
    Transaction& transaction = Of(f.id);
    if (transaction.finished.Contains(node))
      return Ruling::Broken(core::Texts(node, " prepares ", f.id, " after it has finished it"));
    transaction.prepared.Insert(node);
    in_doubt.emplace(node, f.id);
    return Ruling::Fine();
  }
  // AC1 and AC3.
  Ruling On(core::NodeId, const facts::CommitRecorded& f) {
    Transaction& transaction = Of(f.id);
    if (std::exchange(transaction.recorded, true)) return Ruling::Noted();
    if (transaction.aborted_by)
      return Ruling::Broken(core::Texts(f.id, " commits after ", *transaction.aborted_by, " has aborted it"));
    if (const auto missing = FirstNotIn(transaction.prepared, transaction))
      return Ruling::Broken(core::Texts(f.id, " commits without a yes from ", *missing));
    return Ruling::Fine();
  }
  Ruling On(core::NodeId node, const facts::CommitAnswered& f) { return Commits(node, f.id, " tells the client of "); }
  // AC4: only a no vote or a failure justifies an abort.
  Ruling On(core::NodeId node, const facts::TransactionAborted& f) {
    const Transaction& transaction = Of(f.id);
    if (f.reason == facts::AbortReason::kVotedNo && !transaction.aborted_by &&
        !FirstNotIn(transaction.prepared, transaction))
      return Ruling::Broken(
          core::Texts(node, " aborts ", f.id, " because of a no vote, though every participant voted yes"));
    return Aborts(node, f.id);
  }
  Ruling On(core::NodeId node, const facts::TransactionFinished& f) {
    Of(f.id).finished.Insert(node);
    in_doubt.erase({node, f.id});
    return f.committed ? Commits(node, f.id, " carries out ") : Aborts(node, f.id);
  }
  // R*, §3: once the commit is forgotten, a participant that inquires would be told to abort.
  Ruling On(core::NodeId, const facts::CommitForgotten& f) {
    const Transaction& transaction = Of(f.id);
    const auto missing = FirstNotIn(transaction.finished, transaction);
    return missing ? Ruling::Broken(core::Texts("the commit of ", f.id, " is forgotten before ", *missing, " has it"))
                   : Ruling::Fine();
  }

  Ruling On(core::NodeId node, const facts::ParticipantRecovered& f) {
    core::List<facts::TransactionId> gone;
    for (auto at = in_doubt.lower_bound({node, {}}); at != in_doubt.end() && at->first == node; ++at) {
      if (std::ranges::count(f.prepared, at->second, &facts::TransactionPrepared::id) == 0) gone.push_back(at->second);
    }
    for (const facts::TransactionId& id : gone) {
      Ruling ruling = On(node, facts::TransactionFinished{id, std::ranges::count(f.committed, id) > 0});
      if (ruling.broken()) return Ruling::Broken("at its restart, " + ruling.why());
    }
    for (const facts::TransactionPrepared& prepared : f.prepared) {
      Ruling ruling = On(node, prepared);
      if (ruling.broken()) return Ruling::Broken("at its restart, " + ruling.why());
    }
    return Ruling::Noted();
  }

 private:
  Transaction& Of(const facts::TransactionId& id) { return transactions[core::FingerprintOf(id)]; }
  static std::optional<core::NodeId> FirstNotIn(const NodeSet& nodes, const Transaction& transaction) {
    for (const core::NodeId participant : transaction.participants) {
      if (!nodes.Contains(participant)) return participant;
    }
    return std::nullopt;
  }
  Ruling Commits(core::NodeId node, const facts::TransactionId& id, const char* verb) {
    if (Of(id).recorded) return Ruling::Fine();
    return Ruling::Broken(core::Texts(node, verb, "a commit of ", id, " that is in no decision record"));
  }
  Ruling Aborts(core::NodeId node, const facts::TransactionId& id) {
    Transaction& transaction = Of(id);
    if (transaction.recorded) return Ruling::Broken(core::Texts(node, " aborts ", id, ", which has committed"));
    if (!transaction.aborted_by) transaction.aborted_by = node;
    return Ruling::Fine();
  }
};

void Tell(Story& story, bool second_commits) {
  story(0, facts::TransactionBegun{StoryId(0), {}, {core::NodeId{1}, core::NodeId{2}}});
  story(1, facts::TransactionPrepared{StoryId(0), {}});
  story(2, facts::TransactionPrepared{StoryId(0), {}});
  story(0, facts::CommitRecorded{StoryId(0), {1}});
  story(1, facts::TransactionFinished{StoryId(0), true});
  story(2, facts::TransactionFinished{StoryId(0), second_commits});
}
void Accepted(Story& story) { Tell(story, true); }
void Rejected(Story& story) { Tell(story, false); }
REGISTER_INVARIANT(
    "atomic-commit", AtomicCommit,
    "a transaction commits only if all vote yes, and its client and all participants see the same outcome",
    "Bernstein, Hadzilacos & Goodman, Concurrency Control and Recovery, §7.3 (AC1 to AC4); Mohan et al., R*, §3",
    facts::TransactionBegun, facts::TransactionPrepared, facts::CommitRecorded, facts::CommitAnswered,
    facts::TransactionAborted, facts::TransactionFinished, facts::CommitForgotten, facts::ParticipantRecovered);

}  // namespace
}  // namespace invariants::atomic_commit
