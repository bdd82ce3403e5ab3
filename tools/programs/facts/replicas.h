// Replicas: turns a program's statements about terms and logs into the facts that our own protocols announce.
//
// The invariants expect more than an adapter can easily say, so this class keeps a copy of each log and fills in:
//
// * A recovery is told at `recovered`, in one step. One that a crash cuts short is never told.
// * A snapshot stands for the entries up to its index, which some other log has.
// * An entry that replaces another one truncates the log, and a statement that repeats the state says nothing.
// * A hidden entry is applied just before the next entry that the state machine sees.
// * Without `commit`, each applied entry counts as committed.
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
#include "tools/programs/facts/statement.h"
#include "tools/programs/messages.h"

namespace tools::programs {

using Emit = absl::FunctionRef<void(Fact)>;

class Replicas {
 public:
  explicit Replicas(const sim::programs::FactsPlan& plan) : plan_(plan), replicas_(plan.first + plan.nodes) {}

  void OnStart(std::uint32_t node);
  // Throws Contradiction.
  void Take(std::uint32_t node, const Statement& statement, Emit emit);
  [[nodiscard]] bool IsRecovering(std::uint32_t node) const { return replicas_[node].life.recovery.has_value(); }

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
    std::uint64_t earlier_term = 0;               // the highest of earlier lives
    std::optional<std::uint64_t> earlier_vote{};  // its term
    std::map<core::NodeId, std::tuple<std::uint64_t, std::uint64_t, std::uint64_t>> matches{};  // term, index, next
  };
  struct Replica {
    Log log{};
    std::uint64_t base = 0;  // a snapshot covers the log up to here
    std::uint64_t highest_term = 0;
    std::optional<std::uint64_t> last_vote{};  // its term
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
  static void Append(Replica& replica, const Statement& statement, Emit emit);
  static void Truncate(Replica& replica, std::uint64_t from, Emit emit);
  void Restore(Replica& replica, std::uint64_t index, std::uint64_t term, Emit emit);
  // The entries that a snapshot stands for.
  [[nodiscard]] Log EntriesUpTo(std::uint64_t index, std::uint64_t term) const;
  void TellWholeLog(const Replica& replica, Emit emit) const;
  void Commit(Replica& replica, std::uint64_t index, std::uint64_t term, Emit emit);
  void Apply(Replica& replica, const Statement& statement, Emit emit);
  void RequireKnownHolders(std::uint64_t index, std::uint64_t term) const;
  void Match(Replica& replica, const Statement& statement, Emit emit);

  const sim::programs::FactsPlan& plan_;
  std::vector<Replica> replicas_;
  Log committed_;                            // as invariants::LogViews has it
  std::vector<std::uint64_t> commit_terms_;  // in which each of its entries was first known to be committed
  std::uint64_t highest_term_ = 0;
  bool has_elected_ = false;
};

}  // namespace tools::programs
