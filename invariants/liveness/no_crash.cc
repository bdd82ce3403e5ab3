// No crash: a program or library neither crashes nor misuses its interface, under any machine or network fault.
// The crashes of a protocol's own handlers need no fact: sim/engine/node_crash.h reports them.
#include "invariants/invariant.h"
#include "protocols/core/facts/foreign_facts.h"
#include "protocols/core/text.h"

namespace invariants::no_crash {
namespace {

struct NoCrash {
  static Ruling On(core::NodeId, const facts::LibraryStarted&) { return Ruling::Fine(); }
  static Ruling On(core::NodeId node, const facts::LibraryFailed& f) {
    return Ruling::Broken(core::Texts(node, " ", f.what));
  }
};

void Accepted(Story& story) { story(0, facts::LibraryStarted{}); }
void Rejected(Story& story) {
  story(0, facts::LibraryStarted{});
  story(0, facts::LibraryFailed{"gets SIGSEGV"});
}
REGISTER_INVARIANT("no-crash", NoCrash,
                   "a node, program or library neither crashes nor misuses its memory or its interface",
                   "C standard, annex J.2 (undefined behaviour); the library's own assertions", facts::LibraryStarted,
                   facts::LibraryFailed);

}  // namespace
}  // namespace invariants::no_crash
