#include "tools/binding/tallies/transaction_tally.h"

namespace tools {

void TransactionTally::On(core::NodeId node, const facts::TransactionPrepared& f, core::TrueTime now) {
  waits_.try_emplace({node, f.id}, Wait{now, f.changes.size()});
}

void TransactionTally::On(core::NodeId node, const facts::ParticipantBlocked& f, core::TrueTime) {
  const auto wait = waits_.find({node, f.id});
  if (wait == waits_.end()) return;
  wait->second.blocked = true;
  blocked_.insert(f.id);
}

void TransactionTally::On(core::NodeId node, const facts::TransactionFinished& f, core::TrueTime now) {
  const auto wait = waits_.find({node, f.id});
  if (wait == waits_.end()) return;
  Count(*wait, now, counts_);
  waits_.erase(wait);
}

void TransactionTally::On(core::NodeId node, const facts::ParticipantRecovered& f, core::TrueTime now) {
  for (const facts::TransactionPrepared& prepared : f.prepared) On(node, prepared, now);
}

// A participant's downtime does not count as waiting for the coordinator.
void TransactionTally::On(core::NodeId node, const facts::Crashed&, core::TrueTime now) {
  for (auto wait = waits_.lower_bound({node, {}}); wait != waits_.end() && wait->first.first == node;) {
    Count(*wait, now, counts_);
    wait = waits_.erase(wait);
  }
}

void TransactionTally::Count(const Waits::value_type& wait, core::TrueTime until, sim::TransactionCounts& counts) {
  if (!wait.second.blocked) return;
  const core::Duration length = until - wait.second.since;
  AddTransactionCounts({.locks = wait.second.locks,
                        .lock_time = length * static_cast<std::int64_t>(wait.second.locks),
                        .longest = length,
                        .longest_from = wait.second.since.time_since_epoch(),
                        .longest_waited = wait.first.second.node},
                       counts);
}

sim::TransactionCounts TransactionTally::Counts(core::TrueTime now) const {
  sim::TransactionCounts counts = counts_;
  std::set<facts::TransactionId> unresolved;
  for (const auto& wait : waits_) {
    Count(wait, now, counts);
    if (wait.second.blocked) unresolved.insert(wait.first.second);
  }
  counts.committed = committed_.size();
  counts.blocked = blocked_.size();
  counts.unresolved = unresolved.size();
  return counts;
}

void AddTransactionCounts(const sim::TransactionCounts& from, sim::TransactionCounts& to) {
  to.begun += from.begun;
  to.committed += from.committed;
  to.blocked += from.blocked;
  to.unresolved += from.unresolved;
  to.locks += from.locks;
  to.lock_time += from.lock_time;
  if (from.longest <= to.longest) return;
  to.longest = from.longest;
  to.longest_from = from.longest_from;
  to.longest_waited = from.longest_waited;
}

}  // namespace tools
