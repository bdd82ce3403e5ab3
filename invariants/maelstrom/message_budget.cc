// Message budget: the nodes send one another at most so many messages for each operation of their clients.
#include "invariants/invariant.h"
#include "protocols/core/facts/workload_facts.h"

namespace invariants::message_budget {
namespace {

struct MessageBudget {
  static Ruling On(core::NodeId /*nobody*/, const facts::MessagesCounted& f) {
    if (f.operations == 0) return Ruling::Undecided("there was no operation");
    if (f.messages <= f.allowed * f.operations) return Ruling::Fine();
    return Ruling::Broken(core::Texts("the nodes sent ", f.messages, " messages for ", f.operations,
                                      " operations; expect.max_messages_per_operation allows ", f.allowed,
                                      " for each"));
  }
};

void Accepted(Story& story) { story(0, facts::MessagesCounted{30, 10, 3}); }
void Rejected(Story& story) { story(0, facts::MessagesCounted{31, 10, 3}); }
REGISTER_INVARIANT("message-budget", MessageBudget, "nodes send at most expect.max_messages_per_operation",
                   "Maelstrom, msgs-per-op", facts::MessagesCounted);

}  // namespace
}  // namespace invariants::message_budget
