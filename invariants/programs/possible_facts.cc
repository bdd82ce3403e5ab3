// Possible facts: the facts that a program announces can all be true together.
//
// A node cannot commit an entry that no node has, for example, or skip an index of its log. Libraries have such bugs,
// and so do adapters. The facts cannot tell the two apart, so the violation names both.
#include "invariants/invariant.h"
#include "protocols/core/facts/adapter_facts.h"
#include "protocols/core/text.h"

namespace invariants::possible_facts {
namespace {

struct PossibleFacts {
  static Ruling On(core::NodeId /*node*/, const facts::PromisesRecovered& /*f*/) { return Ruling::Fine(); }
  static Ruling On(core::NodeId /*node*/, const facts::EntryAppended& /*f*/) { return Ruling::Fine(); }
  static Ruling On(core::NodeId node, const facts::FactImpossible& f) {
    return Ruling::Broken(
               core::Texts(node, " ", f.what, "; either the library has a bug, or the adapter reports it wrongly"))
        .With({.nodes = {node}, .signature = f.kind});
  }
};

void Accepted(Story& story) { story(0, facts::EntryAppended{{1}, {1}, {}}); }
void Rejected(Story& story) { story(0, facts::FactImpossible{"skips entry 2 of its log", "a gap in a log"}); }
REGISTER_INVARIANT("possible-facts", PossibleFacts, "the facts that a program announces can all be true together",
                   "Raft, §5.3 and §7", facts::PromisesRecovered, facts::EntryAppended, facts::FactImpossible);

}  // namespace
}  // namespace invariants::possible_facts
