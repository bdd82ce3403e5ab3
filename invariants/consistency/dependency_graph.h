// DependencyGraph: Adya's direct serialization graph, and the search for its shortest forbidden cycle.
//
// The first nodes are the history's transactions. The others are relays: a path from one transaction through relays to
// another counts as one edge. They keep the graph linear where each of many transactions precedes many others.
//
// An inferred edge may skip versions. It then stands for an edge of its kind, followed by write-write edges. That path
// closes a cycle of the same class or a graver one, so the levels that the cycle rules out stay right.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

namespace consistency::isolation {

// The weakest level that forbids an anomaly. Each level also forbids the classes before its own.
enum class Class : std::uint8_t { kReadUncommitted, kReadCommitted, kSnapshot, kSerializable };
// The order that a level respects besides the dependencies. Real time includes the order of each process.
enum class Order : std::uint8_t { kNone, kProcess, kRealTime };

// For an anomaly: the least that rules it out. For a level: the most that it forbids.
struct Grade {
  Order order{};
  Class forbids{};

  [[nodiscard]] bool Covers(Grade other) const { return other.order <= order && other.forbids <= forbids; }
  auto operator<=>(const Grade&) const = default;
};

inline constexpr std::uint32_t kNone = 0xFFFFFFFF;

// One step of one transaction: indices into History::operations and History::steps.
struct Access {
  std::uint32_t transaction = kNone;
  std::uint32_t step = kNone;
};

struct Dependency {
  // kSequence: `from` ended before `to` began. kRelay: it leaves a relay.
  enum class Kind : std::uint8_t { kWriteWrite, kWriteRead, kReadWrite, kSequence, kRelay };
  Access from{}, to{};
  Kind kind{};
  Order order = Order::kNone;      // on which the inference relies
  bool needs_clean_reads = false;  // a read of uncommitted data could have misled the inference
  std::uint32_t reason = kNone;    // an index into DependencyGraph::reasons
};

// The accesses that show the order of two versions: a read of a list, or one access of each of two values.
using Reason = std::array<Access, 2>;

class DependencyGraph {
 public:
  explicit DependencyGraph(std::uint32_t transactions) : transactions_(transactions), nodes_(transactions) {}

  Access AddRelay() { return {nodes_++}; }
  // Ignores an edge from a transaction to itself.
  void Add(const Dependency& dependency);

  // Drops the edges that lie on no cycle which the level forbids. False: no edge is left.
  bool KeepCycles(Grade level);
  // Without relays; empty: the grade has none. Within a large tangle, a search that has found a cycle stops early.
  [[nodiscard]] std::vector<Dependency> ShortestCycle(Grade grade) const;

  std::vector<Reason> reasons;

 private:
  std::uint32_t transactions_;
  std::uint32_t nodes_;
  std::vector<Dependency> edges_;
};

}  // namespace consistency::isolation
