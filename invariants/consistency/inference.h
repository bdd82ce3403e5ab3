// Inference: the dependencies and anomalies that the accesses of a history show, key by key.
//
// A transaction with an unknown outcome has no results, and precedes nothing in time. So an edge leaves it only if a
// committed transaction has read its write. Without that it lies on no cycle, and causes no false alarm.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "invariants/consistency/dependency_graph.h"
#include "invariants/consistency/judgement.h"

namespace consistency::isolation {

struct Anomaly {
  Grade grade{};
  std::string name{};
  std::string_view meaning{};  // in a few words
  // Either a cycle, or a sentence about some accesses.
  std::vector<Dependency> cycle{};
  std::string sentence{};
  std::vector<Access> accesses{};
  std::vector<std::string> proof{};  // if not empty, it replaces the sentences of the cycle
};

// All steps of committed transactions and the writes of the others, in the order of the history.
class AccessesByKey {
 public:
  explicit AccessesByKey(const History& history);
  [[nodiscard]] std::span<const Access> Of(std::uint32_t key) const {
    return std::span(accesses_).subspan(begins_[key], begins_[key + 1] - begins_[key]);
  }

 private:
  std::vector<std::uint32_t> begins_;
  std::vector<Access> accesses_;
};

// The writes to one key, by their values.
class Writes {
 public:
  struct Write : Access {
    std::uint32_t previous = kNone;  // the same transaction's, as an index into `all`
    bool is_last = true;             // of its transaction
  };

  void Collect(const History& history, std::span<const Access> accesses);
  // An index into `all`, or kNone.
  [[nodiscard]] std::uint32_t Find(ValueId value) const;
  // A write of a value that an earlier one has written, and that one.
  [[nodiscard]] std::optional<std::pair<Access, Access>> Repeated() const;

  std::vector<Write> all;  // in the order of the accesses

 private:
  std::vector<std::pair<ValueId, std::uint32_t>> by_value_;
};

struct Inference {
  Inference(const History& checked, Grade judged)
      : history(checked), level(judged), graph(static_cast<std::uint32_t>(checked.operations.size())) {}

  [[nodiscard]] const Step& StepOf(Access access) const { return history.steps[access.step]; }
  [[nodiscard]] const Operation& TransactionOf(Access access) const { return history.operations[access.transaction]; }
  [[nodiscard]] bool IsRead(Access access) const { return StepOf(access).function == Function::kRead; }
  [[nodiscard]] bool Has(Outcome outcome, Access access) const { return TransactionOf(access).outcome == outcome; }

  // For sentences: "T7" is the transaction of line 7.
  [[nodiscard]] std::string Name(Access access) const;
  [[nodiscard]] std::string Key(Access access) const { return "key " + history.keys[StepOf(access).key]; }
  [[nodiscard]] std::string Value(Access access) const { return history.values.Abridged(StepOf(access).value); }
  // "T7 read key x as [1,2]"
  [[nodiscard]] std::string Read(Access read) const;

  // Keeps the first anomaly of the gravest class. `describe` runs only for one that is kept.
  void Found(Class forbidden_by, absl::FunctionRef<Anomaly()> describe);
  void Add(Dependency dependency, const Reason& reason = {});

  // The checks that lists and registers share. `value` is a part of the read's result.
  void FoundGarbage(Access read, ValueId value);
  void CheckCommitted(Access read, Access write);
  // `write` made the version that was read. False: it is the reader's own.
  bool AddRead(Access read, const Writes::Write& write);
  void FoundUnrepeatable(Access earlier, Access later);
  void FoundOwnWriteMissed(Access write, Access read);

  // A read, with the reader's own write to the key if it has one.
  struct Reader {
    Access read{};
    Access write{};
  };
  // These have read one version. Returns the one that also writes, if any. A second one is a lost update.
  const Reader* FindOverwriter(std::span<const Reader> readers);
  // These have read a version that precedes all of these writes, of which a transaction has at most one.
  void AddReadsBefore(std::span<const Reader> readers, std::span<const Access> writes);

  const History& history;
  Grade level;
  DependencyGraph graph;
  Dependencies counts{};
  std::optional<Anomaly> gravest{};
};

// Each takes all keys.
void InferFromLists(Inference& inference);
void InferFromRegisters(Inference& inference);

}  // namespace consistency::isolation
