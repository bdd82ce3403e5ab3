#include "invariants/consistency/inference.h"

#include <algorithm>
#include <numeric>

#include "invariants/consistency/words.h"

namespace consistency::isolation {

AccessesByKey::AccessesByKey(const History& history) : begins_(history.keys.size() + 2) {
  const auto for_each = [&history](auto take) {
    for (std::uint32_t number = 0; number < history.operations.size(); ++number) {
      const Operation& transaction = history.operations[number];
      for (std::uint32_t step = transaction.first_step; step < transaction.first_step + transaction.steps; ++step) {
        if (transaction.outcome == Outcome::kOk || history.steps[step].function != Function::kRead)
          take(history.steps[step].key, Access{number, step});
      }
    }
  };
  for_each([this](std::uint32_t key, Access /*access*/) { ++begins_[key + 2]; });
  std::partial_sum(begins_.begin(), begins_.end(), begins_.begin());
  accesses_.resize(begins_.back());
  for_each([this](std::uint32_t key, Access access) { accesses_[begins_[key + 1]++] = access; });
}

void Writes::Collect(const History& history, std::span<const Access> accesses) {
  all.clear();
  by_value_.clear();
  for (const Access access : accesses) {
    if (history.steps[access.step].function == Function::kRead) continue;
    const auto place = static_cast<std::uint32_t>(all.size());
    const bool follows = place > 0 && all.back().transaction == access.transaction;
    if (follows) all.back().is_last = false;
    all.push_back({access, follows ? place - 1 : kNone});
    by_value_.emplace_back(history.steps[access.step].value, place);
  }
  std::ranges::sort(by_value_);
}

std::uint32_t Writes::Find(ValueId value) const {
  const auto found = std::ranges::lower_bound(by_value_, std::pair(value, 0U));
  return found != by_value_.end() && found->first == value ? found->second : kNone;
}

std::optional<std::pair<Access, Access>> Writes::Repeated() const {
  const auto twice = std::ranges::adjacent_find(by_value_, {}, [](const auto& entry) { return entry.first; });
  if (twice == by_value_.end()) return std::nullopt;
  return std::pair<Access, Access>(all[twice[1].second], all[twice[0].second]);
}

std::string Inference::Name(Access access) const { return Words("T", TransactionOf(access).line); }

std::string Inference::Read(Access read) const { return Words(Name(read), " read ", Key(read), " as ", Value(read)); }

void Inference::Found(Class forbidden_by, absl::FunctionRef<Anomaly()> describe) {
  const Grade grade{Order::kNone, forbidden_by};
  if (!level.Covers(grade) || (gravest && gravest->grade <= grade)) return;
  gravest = describe();
  gravest->grade = grade;
}

void Inference::Add(Dependency dependency, const Reason& reason) {
  if (dependency.from.transaction == dependency.to.transaction) return;
  if (dependency.kind == Dependency::Kind::kWriteWrite) ++counts.write_write;
  if (dependency.kind == Dependency::Kind::kWriteRead) ++counts.write_read;
  if (dependency.kind == Dependency::Kind::kReadWrite) ++counts.read_write;
  if (reason[0].step != kNone) {
    dependency.reason = static_cast<std::uint32_t>(graph.reasons.size());
    graph.reasons.push_back(reason);
  }
  graph.Add(dependency);
}

// Elle, §6.1.
void Inference::FoundGarbage(Access read, ValueId value) {
  Found(Class::kReadUncommitted, [&] {
    return Anomaly{.name = "garbage read",
                   .sentence = Words(Read(read), ", but no transaction wrote ", history.values.Text(value), " there"),
                   .accesses = {read}};
  });
}

// Adya, §3.2.2.
void Inference::CheckCommitted(Access read, Access write) {
  if (Has(Outcome::kOk, write) || Has(Outcome::kUnknown, write)) return;
  Found(Class::kReadCommitted, [&] {
    return Anomaly{.name = "G1a",
                   .meaning = "aborted read",
                   .sentence = Words(Read(read), ", but ", Value(write), " is from ", Name(write), ", which aborted"),
                   .accesses = {read, write}};
  });
}

// Adya, §3.1.2 for a read of a later write, and §3.2.2 for G1b.
bool Inference::AddRead(Access read, const Writes::Write& write) {
  if (write.transaction == read.transaction) {
    if (write.step < read.step) return false;
    Found(Class::kReadCommitted, [&] {
      return Anomaly{.name = "future read",
                     .sentence = Words(Read(read), ", but it wrote ", Value(write), " only afterwards"),
                     .accesses = {read}};
    });
    return false;
  }
  if (!write.is_last) {
    Found(Class::kReadCommitted, [&] {
      return Anomaly{.name = "G1b",
                     .meaning = "intermediate read",
                     .sentence = Words(Read(read), ", but ", Name(write), " wrote that key again after ", Value(write)),
                     .accesses = {read, write}};
    });
  }
  if (Has(Outcome::kOk, write) || Has(Outcome::kUnknown, write)) Add({write, read, Dependency::Kind::kWriteRead});
  return true;
}

// Cerone & Gotsman, the axiom INT.
void Inference::FoundUnrepeatable(Access earlier, Access later) {
  Found(Class::kSnapshot, [&] {
    return Anomaly{
        .name = "internal",
        .meaning = "non-repeatable read",
        .sentence = Words(Read(earlier), ", and then as ", Value(later), "; its own writes do not explain that"),
        .accesses = {later}};
  });
}

// Adya, §3.1.2: a transaction reads its own last write.
void Inference::FoundOwnWriteMissed(Access write, Access read) {
  Found(Class::kReadCommitted, [&] {
    return Anomaly{.name = "internal",
                   .meaning = "a transaction misses its own write",
                   .sentence = Words(Read(read), " after it had written ", Value(write), " there"),
                   .accesses = {read}};
  });
}

// Berenson et al., "A Critique of ANSI SQL Isolation Levels", 1995, P4.
const Inference::Reader* Inference::FindOverwriter(std::span<const Reader> readers) {
  const Reader* first = nullptr;
  for (const Reader& reader : readers) {
    if (reader.write.step == kNone) continue;
    if (first == nullptr) first = &reader;
    if (first->read.transaction == reader.read.transaction) continue;
    Found(Class::kSnapshot, [&] {
      return Anomaly{.name = "lost update",
                     .meaning = "two transactions changed the same version",
                     .cycle = {{first->read, reader.write, Dependency::Kind::kReadWrite},
                               {reader.read, first->write, Dependency::Kind::kReadWrite}}};
    });
  }
  return first;
}

// A relay would lead a reader back to its own write, so that reader gets direct edges.
void Inference::AddReadsBefore(std::span<const Reader> readers, std::span<const Access> writes) {
  const Reader* const overwriter = FindOverwriter(readers);
  if (readers.empty() || writes.empty()) return;
  const Access relay = graph.AddRelay();
  for (const Reader& reader : readers) {
    if (reader.write.step == kNone) Add({reader.read, relay, Dependency::Kind::kReadWrite});
  }
  for (const Access write : writes) {
    graph.Add({relay, write, Dependency::Kind::kRelay});
    if (overwriter != nullptr) Add({overwriter->read, write, Dependency::Kind::kReadWrite});
  }
}

}  // namespace consistency::isolation
