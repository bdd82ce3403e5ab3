// Eventual set: a read returns only elements that were added. In the end, every node has each element that was
// acknowledged or read.
//
// The checker of the model `set` demands linearizability, which these workloads do not promise.
#include <algorithm>
#include <map>

#include "invariants/maelstrom/final_reads.h"

namespace invariants::eventual_set {
namespace {

struct EventualSet {
  FinalReads reads;
  // The elements whose add was not refused, each with the first node that acknowledged or returned it.
  std::map<std::int64_t, std::optional<core::NodeId>> witnesses;

  template <class F>
  Ruling On(core::NodeId node, const F& f, core::TrueTime now) {
    return reads.On(node, f, now);
  }
  Ruling On(core::NodeId node, const facts::ServesSet&, core::TrueTime) { return reads.Serves(node); }
  Ruling On(core::NodeId node, const facts::OperationCalled& f, core::TrueTime now) {
    if (f.function == facts::OperationCalled::Function::kAdd) witnesses.try_emplace(f.value);
    return reads.On(node, f, now);
  }
  Ruling On(core::NodeId node, const facts::OperationEnded& f, core::TrueTime now) {
    const std::optional<std::int64_t> element = reads.End(f, now);
    if (!element) return Witness(node, f.values);
    if (f.outcome == facts::OperationEnded::Outcome::kOk) return Witness(node, {*element});
    if (witnesses[*element]) return Ruling::Broken(node, " refuses to add ", *element, ", which a read has returned");
    witnesses.erase(*element);
    return Ruling::Noted();
  }
  std::vector<Ruling> AtEnd() const {
    if (Lacking({}).empty()) return {};  // an empty set shows nothing
    return reads.Judge([this](const std::vector<std::int64_t>& elements) { return Lacking(elements); });
  }

 private:
  Ruling Witness(core::NodeId node, const std::vector<std::int64_t>& elements) {
    for (const std::int64_t element : elements) {
      const auto known = witnesses.find(element);
      if (known == witnesses.end())
        return Ruling::Broken(node, " returns ", element, ", whose add was refused or never requested");
      if (!known->second) known->second = node;
    }
    return Ruling::Noted();
  }

  std::string Lacking(const std::vector<std::int64_t>& elements) const {
    std::string first;
    std::uint64_t count = 0;
    for (const auto& [element, witness] : witnesses) {
      if (!witness || std::binary_search(elements.begin(), elements.end(), element)) continue;
      if (++count == 1) first = core::Texts("lacks ", element, ", which ", *witness, " acknowledged or returned");
    }
    return count > 1 ? core::Texts(first, ", and ", count - 1, " more") : first;
  }
};

void Accepted(Story& story) { TellOfFinalRead(story, {7}); }
void Rejected(Story& story) { TellOfFinalRead(story, {}); }
REGISTER_INVARIANT("eventual-set", EventualSet,
                   "no read invents an element, and final reads have all that were acknowledged or read",
                   "Maelstrom, broadcast and g-set", facts::ServesSet, facts::OperationCalled, facts::OperationEnded,
                   facts::InCore, facts::TimeToSettle);

}  // namespace
}  // namespace invariants::eventual_set
