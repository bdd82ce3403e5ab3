// RegisterPolygraph: a polygraph whose solutions are the legal orders of some register transactions.
//
// For serializability, a transaction is one node. A version lives from its write to its last read, and the lives of a
// key's versions must not overlap. If a transaction reads a version and replaces it, no other write fits between the
// two. Such versions form a run, which is one interval (Tan et al., "Cobra", OSDI 2020, §3.1 and §3.2).
//
// For snapshot isolation, a transaction is two nodes: it reads at its snapshot, and writes at its commit. The writers
// of a key must not overlap either (Berenson et al., "A Critique of ANSI SQL Isolation Levels", 1995, §4.2).
//
//   T1 writes x=1; T2 reads 1 and writes x=2; T3 reads 2; T4 writes x=4     The intervals are T1..T3 and T4..T4.
//
// A transaction with an unknown outcome commits exactly if a member has read its write: otherwise it only adds
// constraints. A read is ignored if its writer is no member. So if some members have no order, the history has none.
#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <vector>

#include "invariants/consistency/execution.h"
#include "invariants/consistency/polygraph.h"

namespace consistency::isolation {

// Sorted indices into History::operations.
using Members = std::vector<std::uint32_t>;

class RegisterPolygraph {
 public:
  // The dependency that an edge completes.
  struct Label {
    Dependency::Kind kind = Dependency::Kind::kRelay;
    Order order = Order::kNone;
    std::uint32_t key = kNone;
  };

  // InferFromRegisters must have found no anomaly of snapshot isolation in the history.
  RegisterPolygraph(const History& history, Members members, Grade level);

  // kNone: the node is a relay.
  [[nodiscard]] std::uint32_t TransactionAt(std::uint32_t node) const;
  [[nodiscard]] Label LabelOf(std::uint32_t edge) const;
  [[nodiscard]] Schedule ScheduleOf(const std::vector<std::uint32_t>& order) const;
  // The transactions of these nodes, and enough others to keep the edges and intervals between them.
  [[nodiscard]] Members Supporting(const std::vector<std::uint32_t>& nodes) const;

  polygraph::Graph graph;

 private:
  static constexpr std::int64_t kAtOnce = std::numeric_limits<std::int64_t>::min();  // a hint

  // One member's steps on one key. The links are indices into `uses_`.
  struct Use {
    std::uint32_t key = 0, member = 0;
    ValueId read = kNone, written = kNone;  // before its first write, and by its last
    std::uint32_t source = kNone;           // the writer of the value that it read
    std::uint32_t overwriter = kNone;       // it read `written`, and writes too
    std::uint32_t first_reader = kNone;     // a list of the other readers of `written`
    std::uint32_t next_reader = kNone;
  };
  // The first and the last version of a run.
  struct Run {
    const Use *head, *tail;
  };

  [[nodiscard]] const Operation& OperationOf(std::uint32_t member) const {
    return history_.operations[members_[member]];
  }
  [[nodiscard]] std::uint32_t Snapshot(std::uint32_t member) const { return member * width_; }
  [[nodiscard]] std::uint32_t Commit(std::uint32_t member) const { return Snapshot(member) + width_ - 1; }
  [[nodiscard]] std::int64_t HintOf(const Use& write) const { return graph.nodes[Commit(write.member)].hint; }

  void AddMembers();
  std::vector<std::span<Use>> CollectUses();
  void LinkReads(std::span<Use> uses);
  void AddKey(std::span<const Use> uses);
  const Use& FollowRun(const Use& head);
  void AddLives(std::span<const Run> runs);
  void AddWriters(std::span<const Run> runs);
  void DelaySnapshots(std::span<Run> runs);
  std::uint32_t EndOfLife(const Use& version);
  void AddProcesses();
  void AddTimes();
  void AddEdge(std::uint32_t from, std::uint32_t to, Label label);

  const History& history_;
  Members members_;
  std::uint32_t width_;                   // the nodes of a member
  std::vector<Use> uses_;                 // by key; each key's first one writes the initial value, and has no member
  std::vector<std::uint32_t> witnesses_;  // by member: the one that shows its commit, or kNone
  std::vector<Label> edge_labels_;
  std::vector<Label> interval_labels_;  // for the edges that leave their last nodes
};

}  // namespace consistency::isolation
