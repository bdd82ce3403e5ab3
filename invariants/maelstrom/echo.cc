// Echo: a node returns the payload that it was sent.
#include "invariants/invariant.h"
#include "protocols/core/facts/maelstrom_facts.h"

namespace invariants::echo {
namespace {

struct Echo {
  static Ruling On(core::NodeId node, const facts::Echoed& f) {
    if (f.received == f.sent) return Ruling::Fine();
    return Ruling::Broken(core::Texts(node, " echoes ", f.sent, " as ", f.received));
  }
};

void Accepted(Story& story) { story(0, facts::Echoed{"7", "7"}); }
void Rejected(Story& story) { story(0, facts::Echoed{"7", "8"}); }
REGISTER_INVARIANT("echo", Echo, "a reply has the payload of its request", "Maelstrom, echo", facts::Echoed);

}  // namespace
}  // namespace invariants::echo
