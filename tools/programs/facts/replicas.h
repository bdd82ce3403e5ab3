// Replicas: turns a program's statements about terms and logs into the facts that our own protocols announce.
//
// The invariants expect more than an adapter can easily say, so this class keeps a copy of each log and fills in:
//
// * A recovery is told at `recovered`, in one step. One that a crash cuts short is never told.
// * A snapshot stands for the entries up to its index, which some other log has.
// * An entry that replaces another one truncates the log, and a statement that repeats the state says nothing.
// * A hidden entry is applied just before the next entry that the state machine sees.
// * Without `commit`, each applied entry counts as committed.
// * A node that commits before its own sync means the entry that a majority has saved.
//
// For example, after `append 1`, `append 2 hidden`, `append 3` and `apply 1`, the statement `apply 3` gives
// Committed{3}, EntryApplied{2} and EntryApplied{3}.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/programs/kernel_plan.h"
#include "tools/programs/facts/statement.h"
#include "tools/programs/messages.h"

namespace tools::programs {

using Emit = absl::FunctionRef<void(Fact)>;

class Replicas {
 public:
  Replicas(const sim::programs::FactsPlan& plan, const sim::programs::KernelPlan& kernel)
      : plan_(plan), trusts_own_entries_(kernel.quirks.trusts_own_entries), replicas_(plan.first + plan.nodes) {}

  void OnStart(std::uint32_t node);
  // Throws Contradiction or Misuse.
  void Take(std::uint32_t node, const Statement& statement, Emit emit);
  [[nodiscard]] bool IsRecovering(std::uint32_t node) const { return replicas_[node].life.recovery.has_value(); }
  // The node's commit index, if its disk lacks that entry. Otherwise 0.
  [[nodiscard]] std::uint64_t UnsavedCommitOf(std::uint32_t node) const { return replicas_[node].life.unsaved; }
  // Several entries were appended, and all have one digest.
  [[nodiscard]] bool has_useless_digests() const { return !digests_differ_ && first_shown_ < last_shown_; }

 private:
  struct Entry {
    std::uint64_t term = 0;
    core::Fingerprint digest{};
    bool is_hidden = false;
    [[nodiscard]] bool Equals(const Entry& other) const { return term == other.term && digest == other.digest; }
  };
  using Log = std::vector<Entry>;  // entry i is at i - 1
  using Vote = std::pair<std::uint64_t, core::NodeId>;

  // The disk, as far as its process has described it.
  struct Recovery {
    std::uint64_t term = 0;
    std::optional<Vote> vote{};
    std::uint64_t snapshot = 0, snapshot_term = 0;
    std::uint64_t before_entries = 0;  // the index before the first of `entries`
    Log entries{};
  };
  struct Life {
    std::optional<Recovery> recovery{};
    std::optional<std::uint64_t> term{}, led{};
    std::optional<Vote> vote{};
    std::uint64_t committed = 0, stated_commit = 0, applied = 0;
    std::uint64_t unsaved = 0;                    // see UnsavedCommitOf
    std::uint64_t hidden_until = 0;               // it has applied the entries up to here before the first election
    std::uint64_t earlier_term = 0;               // the highest of earlier lives
    std::optional<std::uint64_t> earlier_vote{};  // its term
    std::map<core::NodeId, std::tuple<std::uint64_t, std::uint64_t, std::uint64_t>> matches{};  // term, index, next
  };
  struct Replica {
    Log log{};
    std::uint64_t base = 0;  // a snapshot covers the log up to here
    std::uint64_t highest_term = 0;
    std::optional<std::uint64_t> last_vote{};  // its term
    facts::SavedPromises saved{};              // as the adapter has announced them
    bool is_known = false;                     // it has recovered at least once
    Life life{};
  };

  static void NoteRecovering(Recovery& recovery, const Statement& statement);
  void EndRecovery(Replica& replica, Emit emit);
  void Enter(Replica& replica, std::uint64_t term, bool is_logged, Emit emit);
  // A node that acts in a later term has entered it.
  void Reach(Replica& replica, const Statement& statement, Emit emit);
  static void CastVote(Replica& replica, Vote vote, bool may_repeat, Emit emit);
  void Lead(Replica& replica, std::uint64_t term, Emit emit);
  void Append(Replica& replica, const Statement& statement, Emit emit);
  static void Truncate(Replica& replica, std::uint64_t from, Emit emit);
  void Restore(Replica& replica, std::uint64_t index, std::uint64_t term, Emit emit);
  // The entries that a snapshot stands for.
  [[nodiscard]] Log EntriesUpTo(std::uint64_t index, std::uint64_t term) const;
  void TellWholeLog(const Replica& replica, Emit emit) const;
  // `applied` is the statement that implies this commit, if any.
  void Commit(Replica& replica, std::uint64_t index, std::uint64_t term, Emit emit, const Statement* applied = nullptr);
  void CommitIfSaved(Replica& replica, Emit emit);
  // The replica whose log has the entry that `replica` means by this index. That log is too short if none has.
  [[nodiscard]] const Replica& HolderOf(Replica& replica, std::uint64_t index, const Statement* applied) const;
  [[nodiscard]] std::uint32_t CountHolders(std::uint64_t index, std::uint64_t term) const;
  void RequireEntry(const Replica& holder, std::uint64_t index) const;
  void NoteDigest(const Statement& statement);
  void Apply(Replica& replica, const Statement& statement, Emit emit);
  void RequireKnownHolders(std::uint64_t index, std::uint64_t term) const;
  void Match(Replica& replica, const Statement& statement, Emit emit);

  const sim::programs::FactsPlan& plan_;
  bool trusts_own_entries_;  // see sim::programs::Quirks
  std::vector<Replica> replicas_;
  Log committed_;                            // as invariants::LogViews has it
  std::vector<std::uint64_t> commit_terms_;  // in which each of its entries was first known to be committed
  std::uint64_t highest_term_ = 0;
  std::optional<core::Fingerprint> first_digest_;
  std::uint64_t first_shown_ = UINT64_MAX, last_shown_ = 0;  // the indices of entries that are not hidden
  bool digests_differ_ = false;
  bool has_elected_ = false;
};

}  // namespace tools::programs
