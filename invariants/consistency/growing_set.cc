// In a set that only grows, the reads determine the linearization. Each result must contain every smaller result. An
// element takes effect just before the smallest result that has it, or after all reads. The set is linearizable if this
// order agrees with real time.
//
// Only an element's first addition matters. It takes effect between the earliest call and the earliest return of all
// additions of that element.
#include <algorithm>
#include <map>

#include "invariants/consistency/blame.h"
#include "invariants/consistency/collections.h"
#include "invariants/consistency/words.h"

namespace consistency {
namespace growing_set {
namespace {

struct Element {
  const Operation* first_called = nullptr;  // of its additions
  const Operation* first_returned = nullptr;
  bool removed = false;
  const Operation* read = nullptr;  // the last visited read that has the element
};

struct Read {
  const Operation* operation;
  std::vector<Element*> elements;
  std::vector<Element*> fresh;  // those that no smaller result has
};

class Set {
 public:
  explicit Set(const History& history) : history_(history) {}

  CollectionResult Check(const std::vector<std::uint32_t>& operations) {
    for (const std::uint32_t o : operations) Add(history_.operations[o]);
    std::optional<Counterexample> violation = Resolve();
    if (!violation) violation = FindLost();
    if (!violation) violation = Chain();
    if (!violation) violation = CompareWithRealTime();
    return {std::move(violation), complete_};
  }

 private:
  void Add(const Operation& o) {
    if (o.function == Function::kRead) return reads_.push_back({&o, {}, {}});
    Element& element = elements_[o.argument];
    if (o.function == Function::kRemove) {
      element.removed = true;
      complete_ = false;
      return;
    }
    if (element.first_called == nullptr) element.first_called = element.first_returned = &o;
    if (o.returned < element.first_returned->returned) element.first_returned = &o;
  }

  // Looks up the elements of each read.
  std::optional<Counterexample> Resolve() {
    for (Read& read : reads_) {
      const Operation& o = *read.operation;
      for (const ValueId value : history_.values.list(o.result)) {
        Element& element = elements_[value];
        if (element.removed) continue;
        const Operation* add = element.first_called;
        const auto has = [&] { return Words(Say(o), " has ", history_.values.Text(value)); };
        if (add == nullptr) return Explain(o, {}, has() + ", but nobody added that");
        if (element.read == &o) return Explain(o, {add}, has() + " twice");
        if (Precedes(o, *add))
          return Explain(o, {add}, Words(has(), ", but returned before ", Say(*add), " was called"));
        element.read = &o;
        read.elements.push_back(&element);
      }
    }
    return std::nullopt;
  }

  // A loss is worse than a stale read, so it is reported first: the last read lacks an acknowledged element.
  std::optional<Counterexample> FindLost() const {
    if (reads_.empty()) return std::nullopt;
    const Operation& last = *reads_.back().operation;
    for (const auto& [value, element] : elements_) {
      if (element.removed || element.read == &last || !Precedes(*element.first_returned, last)) continue;
      return Explain(last, {element.first_returned},
                     Words(ValueOf(element), " is lost: ", Say(*element.first_returned), " had returned, but ",
                           Say(last), " lacks it, and no read was called later"));
    }
    return std::nullopt;
  }

  // Sorts the reads by size, and checks that each contains the one before it.
  std::optional<Counterexample> Chain() {
    std::stable_sort(reads_.begin(), reads_.end(),
                     [](const Read& a, const Read& b) { return a.elements.size() < b.elements.size(); });
    for (auto& [value, element] : elements_) element.read = nullptr;
    for (std::size_t i = 0; i < reads_.size(); ++i) {
      Read& read = reads_[i];
      for (Element* element : read.elements) {
        if (std::exchange(element->read, read.operation) == nullptr) read.fresh.push_back(element);
      }
      if (i == 0) continue;
      for (const Element* old : reads_[i - 1].elements) {
        if (old->read == read.operation) continue;
        const Element& fresh = *read.fresh.front();
        return Explain(*read.operation, {old->read, old->first_called, fresh.first_called},
                       Words(Say(*old->read), " has ", ValueOf(*old), " without ", ValueOf(fresh), ", but ",
                             Say(*read.operation), " has ", ValueOf(fresh), " without ", ValueOf(*old)));
      }
    }
    return std::nullopt;
  }

  // Walks the linearization backwards. No operation may have returned before an earlier one was called.
  std::optional<Counterexample> CompareWithRealTime() const {
    const Operation* earliest = nullptr;  // of the later operations, the first to return
    const Element* shown = nullptr;       // an element that `earliest` adds or has, and that the earlier reads lack
    const auto pass = [&](const Operation* o, const Element* element) {
      if (earliest != nullptr && earliest->returned <= o->returned) return;
      earliest = o;
      shown = element;
    };
    for (const auto& [value, element] : elements_) {
      if (!element.removed && element.read == nullptr) pass(element.first_returned, &element);
    }
    std::vector<const Operation*> equal;  // reads with the current result, which may have any order
    // NOLINTNEXTLINE(modernize-loop-convert): Clang 14 cannot compile the views of libstdc++ 12
    for (auto read = reads_.rbegin(); read != reads_.rend(); ++read) {
      const Operation& o = *read->operation;
      if (earliest != nullptr && Precedes(*earliest, o)) return Stale(o, *earliest, *shown);
      equal.push_back(&o);
      if (read->fresh.empty()) continue;
      for (const Element* element : read->fresh) {
        // Resolve has ruled out that `earliest` is a read here.
        if (earliest == nullptr || !Precedes(*earliest, *element->first_called)) continue;
        return Explain(o, {earliest, element->first_called},
                       Words(Say(o), " has ", ValueOf(*element), " without ", ValueOf(*shown), ", although ",
                             Say(*earliest), " returned before ", Say(*element->first_called), " was called"));
      }
      for (const Element* element : read->fresh) pass(element->first_returned, element);
      for (const Operation* other : std::exchange(equal, {})) pass(other, read->fresh.front());
    }
    return std::nullopt;
  }

  // `earlier` added or read the element.
  Counterexample Stale(const Operation& read, const Operation& earlier, const Element& element) const {
    const std::string lacks = Words(Say(read), " lacks ", ValueOf(element), ", although ");
    const Operation& add = *element.first_returned;
    if (Precedes(add, read)) return Explain(read, {&add}, Words(lacks, Say(add), " had returned before it was called"));
    return Explain(read, {&earlier, element.first_called}, Words(lacks, Say(earlier), " had returned it earlier"));
  }

  Counterexample Explain(const Operation& read, const std::vector<const Operation*>& others,
                         std::string sentence) const {
    Counterexample example = Blame(history_, read, others, std::move(sentence));
    if (history_.values.list(read.result).size() > 1)
      example.sentences.emplace_back("the other elements do not matter");
    return example;
  }

  // A read's result may have thousands of elements.
  std::string Say(const Operation& o) const {
    return o.function == Function::kRead ? Words("the read of line ", o.line) : Name(history_, o);
  }
  std::string ValueOf(const Element& element) const { return history_.values.Text(element.first_called->argument); }

  const History& history_;
  bool complete_ = true;
  std::map<ValueId, Element> elements_;
  std::vector<Read> reads_;
};

}  // namespace
}  // namespace growing_set

CollectionResult CheckGrowingSet(const History& history, const std::vector<std::uint32_t>& operations) {
  return growing_set::Set(history).Check(operations);
}

}  // namespace consistency
