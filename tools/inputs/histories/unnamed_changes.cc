#include "tools/inputs/histories/unnamed_changes.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "invariants/consistency/blame.h"
#include "protocols/core/check.h"

namespace tools {
namespace unnamed_changes {
namespace {

using consistency::Counterexample;
using consistency::Function;
using consistency::History;
using consistency::Operation;
using consistency::Outcome;
using consistency::ValueId;

bool IsUnnamed(const Operation& o) {
  return o.function != Function::kRead && o.outcome == Outcome::kUnknown && o.argument == consistency::kNull;
}

bool IsAnsweredRead(const Operation& o) { return o.function == Function::kRead && o.outcome == Outcome::kOk; }

// Refuses the reads that an unnamed change may have affected. All operations keep their indices.
History WithoutAffectedReads(History history) {
  std::map<std::uint32_t, std::int64_t> first_call;
  for (const Operation& o : history.operations) {
    if (IsUnnamed(o)) first_call.emplace(o.key, o.called);
  }
  for (Operation& o : history.operations) {
    const auto first = first_call.find(o.key);
    if (IsAnsweredRead(o) && first != first_call.end() && first->second <= o.returned) o.outcome = Outcome::kRefused;
  }
  return history;
}

// Counts the elements of one set that only an unnamed change explains. It takes changes at their calls, and reads at
// their returns.
class Account {
 public:
  void Change(const Operation& o) {
    const bool adds = o.function == Function::kAdd;
    if (IsUnnamed(o)) {
      ++(adds ? spare_adds_ : spare_removes_);
      evidence_.insert(&o);
    } else if (adds) {
      ++elements_[o.argument].adds;
      Show(o.argument, o);
    } else {
      elements_[o.argument].may_be_removed = true;
      present_.erase(o.argument);
    }
  }

  std::optional<Counterexample> Read(const History& history, const Operation& read) {
    CHECK(IsAnsweredRead(read));
    std::set<ValueId> result;
    if (history.values.kind(read.result) == consistency::Values::Kind::kList)
      result.insert(history.values.list(read.result).begin(), history.values.list(read.result).end());
    for (const ValueId value : result) {
      if (!MayHave(read, value)) return Explain(history, read, " has " + history.values.Text(value) + ", and no add");
    }
    for (const auto& [value, shown] : present_) {
      if (!result.contains(value) && Precedes(*shown, read) && !MayLack(read, value))
        return Explain(history, read, " lacks " + history.values.Text(value) + ", and no remove");
    }
    return std::nullopt;
  }

 private:
  struct Element {
    int adds = 0;
    bool may_be_removed = false;        // by a remove that names it
    const Operation* missed = nullptr;  // the first read that proves its removal
  };

  void Show(ValueId value, const Operation& o) {
    if (elements_[value].may_be_removed) return;
    const Operation*& shown = present_[value];
    if (shown == nullptr || o.returned < shown->returned) shown = &o;
  }

  // An element that returns after its removal needs a second add.
  bool MayHave(const Operation& read, ValueId value) {
    Show(value, read);
    Element& element = elements_[value];
    const bool has_returned = element.missed != nullptr && Precedes(*element.missed, read);
    if (element.adds > (has_returned ? 1 : 0)) return true;
    ++element.adds;
    evidence_.insert(&read);
    return --spare_adds_ >= 0;
  }

  bool MayLack(const Operation& read, ValueId value) {
    Element& element = elements_[value];
    if (element.missed != nullptr) return true;
    element.missed = &read;
    evidence_.insert({&read, present_.at(value)});
    return --spare_removes_ >= 0;
  }

  Counterexample Explain(const History& history, const Operation& read, const std::string& finding) {
    evidence_.erase(&read);
    return consistency::Blame(history, read, std::vector(evidence_.begin(), evidence_.end()),
                              "the read of line " + std::to_string(read.line) + finding + " is left to explain that");
  }

  int spare_adds_ = 0, spare_removes_ = 0;
  std::map<ValueId, Element> elements_;
  std::map<ValueId, const Operation*> present_;  // the first add or read of the element to return
  std::set<const Operation*> evidence_;          // in the order of the history
};

std::optional<Counterexample> FindShortage(const History& history) {
  std::vector<const Operation*> order;
  for (const Operation& o : history.operations) {
    const bool may_change = o.function != Function::kRead && o.outcome == Outcome::kUnknown;
    if (o.outcome == Outcome::kOk || may_change) order.push_back(&o);
  }
  std::ranges::stable_sort(order, {}, [](const Operation* o) {
    return std::pair(IsAnsweredRead(*o) ? o->returned : o->called, IsAnsweredRead(*o));
  });
  std::map<std::uint32_t, Account> accounts;
  for (const Operation* o : order) {
    if (!IsAnsweredRead(*o)) {
      accounts[o->key].Change(*o);
    } else if (auto shortage = accounts[o->key].Read(history, *o)) {
      return shortage;
    }
  }
  return std::nullopt;
}

}  // namespace
}  // namespace unnamed_changes

consistency::Judgement JudgeWithUnnamedChanges(
    const consistency::History& history, absl::FunctionRef<consistency::Judgement(const consistency::History&)> check) {
  consistency::Judgement judgement = check(history);
  const auto unnamed = std::ranges::find_if(history.operations, unnamed_changes::IsUnnamed);
  if (judgement.verdict != consistency::Verdict::kViolated || unnamed == history.operations.end()) return judgement;
  judgement.counterexample = unnamed_changes::FindShortage(history);
  if (judgement.counterexample) return judgement;
  consistency::Judgement unaffected = check(unnamed_changes::WithoutAffectedReads(history));
  if (unaffected.verdict == consistency::Verdict::kViolated) return unaffected;
  judgement.verdict = consistency::Verdict::kInconclusive;
  judgement.reason = "the reads do not fit, but the " + std::string(consistency::NameOf(unnamed->function)) +
                     " of line " + std::to_string(unnamed->line) + " names no element";
  return judgement;
}

}  // namespace tools
