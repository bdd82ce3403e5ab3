// A read of a register names only its own version. The order of versions is inferred where any other order would be an
// anomaly of the level (Elle, §5.2):
//
// * The initial value precedes all writes.
// * A value that a transaction has read precedes the one that it writes.
// * If the level respects the order of a process, or real time: a value that one transaction has read or written
//   precedes any other value that a later one reads or writes.
#include <algorithm>
#include <map>

#include "invariants/consistency/inference.h"

namespace consistency::isolation {
namespace {

class RegisterInference {
 public:
  explicit RegisterInference(Inference& inference) : in_(inference) {}

  void Infer(std::span<const Access> accesses) {
    writes_.Collect(in_.history, accesses);
    versions_.assign(writes_.all.size(), {});
    initial_.clear();
    uses_.clear();
    for (auto first = accesses.begin(); first != accesses.end();) {
      const auto end =
          std::find_if(first, accesses.end(), [&](Access one) { return one.transaction != first->transaction; });
      if (in_.Has(Outcome::kOk, *first)) AddTransaction({first, end});
      first = end;
    }
    std::vector<Access> committed;
    for (std::uint32_t version = 0; version < versions_.size(); ++version) {
      if (!IsCommitted(version)) continue;
      committed.push_back(writes_.all[version]);
      const Inference::Reader* const overwriter = in_.FindOverwriter(versions_[version].readers);
      if (overwriter != nullptr) AddReadsBefore(version, overwriter->write, Order::kNone, {});
    }
    in_.AddReadsBefore(initial_, committed);
    if (in_.level.order >= Order::kProcess) OrderByProcesses();
    if (in_.level.order >= Order::kRealTime) OrderByRealTime();
  }

 private:
  // Each reader of a version gets an edge to each of these.
  static constexpr std::uint32_t kMostSuccessorsInProcesses = 4;

  struct Version {
    std::vector<Inference::Reader> readers{};
    Access first_ended{}, last_begun{};  // of its reads and its write
    std::uint32_t successors = 0;
  };
  // A committed transaction's read of a version, or its last write.
  struct Use {
    Access access;
    std::uint32_t version;
  };

  void AddTransaction(std::span<const Access> accesses) {
    Access last_write, written, read;
    for (const Access access : accesses) last_write = in_.IsRead(access) ? last_write : access;
    for (const Access access : accesses) {
      const ValueId value = in_.StepOf(access).value;
      if (!in_.IsRead(access)) {
        written = access;
      } else if (written.step != kNone) {
        if (value == in_.StepOf(written).value) continue;
        if (value != kNull && writes_.Find(value) == kNone) in_.FoundGarbage(access, value);
        in_.FoundOwnWriteMissed(written, access);
      } else if (read.step == kNone || value != in_.StepOf(read).value) {
        if (read.step != kNone) in_.FoundUnrepeatable(read, access);
        read = access;
        AddRead({access, last_write});
      }
    }
    if (last_write.step != kNone) uses_.push_back({last_write, writes_.Find(in_.StepOf(last_write).value)});
  }

  void AddRead(const Inference::Reader& reader) {
    const ValueId value = in_.StepOf(reader.read).value;
    if (value == kNull) return initial_.push_back(reader);
    const std::uint32_t version = writes_.Find(value);
    if (version == kNone) return in_.FoundGarbage(reader.read, value);
    in_.CheckCommitted(reader.read, writes_.all[version]);
    if (!in_.AddRead(reader.read, writes_.all[version])) return;
    versions_[version].readers.push_back(reader);
    if (IsCommitted(version)) uses_.push_back({reader.read, version});
  }

  [[nodiscard]] bool IsCommitted(std::uint32_t version) const {
    const Writes::Write& write = writes_.all[version];
    const bool was_read = !versions_[version].readers.empty();
    return write.is_last && (in_.Has(Outcome::kOk, write) || (in_.Has(Outcome::kUnknown, write) && was_read));
  }

  void AddReadsBefore(std::uint32_t version, Access write, Order order, const Reason& reason) {
    for (const Inference::Reader& reader : versions_[version].readers)
      in_.Add({reader.read, write, Dependency::Kind::kReadWrite, order}, reason);
  }

  void AddWriteBefore(std::uint32_t version, std::uint32_t later, Order order, const Reason& reason) {
    in_.Add({writes_.all[version], writes_.all[later], Dependency::Kind::kWriteWrite, order, true}, reason);
  }

  void OrderByProcesses() {
    std::map<std::uint32_t, Use> latest;  // by process
    for (const Use& use : uses_) {
      Use& slot = latest.try_emplace(in_.TransactionOf(use.access).process, use).first->second;
      const Use before = std::exchange(slot, use);
      if (before.version == use.version || before.access.transaction == use.access.transaction) continue;
      AddWriteBefore(before.version, use.version, Order::kProcess, {before.access, use.access});
      if (++versions_[before.version].successors <= kMostSuccessorsInProcesses)
        AddReadsBefore(before.version, writes_.all[use.version], Order::kProcess, {before.access, use.access});
    }
  }

  // Of the versions that are used after this one was, the one that is seen first shows every stale read.
  void OrderByRealTime() {
    const std::vector<std::uint32_t> by_beginning = UsedVersions();
    std::array<std::uint32_t, 2> none{kNone, kNone};
    std::vector first_two(by_beginning.size() + 1, none);  // from each place on, by their ends
    for (std::size_t place = by_beginning.size(); place-- > 0;) {
      auto& [first, second] = first_two[place] = first_two[place + 1];
      if (Ended(by_beginning[place]) < Ended(second)) second = by_beginning[place];
      if (Ended(second) < Ended(first)) std::swap(first, second);
    }
    for (const std::uint32_t version : by_beginning) {
      const auto later =
          std::ranges::upper_bound(by_beginning, Ended(version), {}, [this](std::uint32_t one) { return Begun(one); });
      const auto [first, second] = first_two[static_cast<std::size_t>(later - by_beginning.begin())];
      const std::uint32_t next = first == version ? second : first;
      if (next == kNone) continue;
      const Reason reason{versions_[version].first_ended, versions_[next].last_begun};
      AddWriteBefore(version, next, Order::kRealTime, reason);
      AddReadsBefore(version, writes_.all[next], Order::kRealTime, reason);
    }
  }

  // Sorted by Begun.
  std::vector<std::uint32_t> UsedVersions() {
    std::vector<std::uint32_t> used;
    for (const Use& use : uses_) {
      Version& version = versions_[use.version];
      if (version.last_begun.step == kNone) used.push_back(use.version);
      if (version.last_begun.step == kNone || in_.TransactionOf(use.access).returned < Ended(use.version))
        version.first_ended = use.access;
      version.last_begun = use.access;
    }
    std::ranges::stable_sort(used, {}, [this](std::uint32_t version) { return Begun(version); });
    return used;
  }

  [[nodiscard]] std::int64_t Ended(std::uint32_t version) const {
    return version == kNone ? kNever : in_.TransactionOf(versions_[version].first_ended).returned;
  }
  [[nodiscard]] std::int64_t Begun(std::uint32_t version) const {
    return in_.TransactionOf(versions_[version].last_begun).called;
  }

  Inference& in_;
  // These are of one key.
  Writes writes_;
  std::vector<Version> versions_;           // by write
  std::vector<Inference::Reader> initial_;  // the readers of the initial value
  std::vector<Use> uses_;                   // in the order of their calls
};

}  // namespace

void InferFromRegisters(Inference& inference) {
  const AccessesByKey accesses(inference.history);
  RegisterInference registers(inference);
  for (std::uint32_t key = 0; key < inference.history.keys.size(); ++key) registers.Infer(accesses.Of(key));
}

}  // namespace consistency::isolation
