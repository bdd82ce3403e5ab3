// Update named once: no two updates have the same name (dot), even across restarts. A node that knows the first would
// drop the second as a duplicate, and the second would be lost silently. See Riak's per-key actor epochs, and mutant
// F66.
#include "invariants/dissemination/updates.h"
#include "invariants/invariant.h"

namespace invariants::update_named_once {
namespace {

struct UpdateNamedOnce {
  static constexpr Traits kTraits = kInCausalOrder | kOfWrites;
  NameSet given;

  Ruling On(core::NodeId node, const facts::UpdateIssued& f) {
    if (core::NodeOfWriter(f.name.node) != node)
      return Ruling::Broken(core::Text(node) + " issues an update named " + Name(f.name) +
                            ", a name that belongs to another node");
    if (given.Add(f.name)) return Ruling::Fine();
    return Ruling::Broken(core::Text(node) + " gives the name " + Name(f.name) + " to a second update");
  }
};

void Accepted(Story& story) {
  story(0, facts::UpdateIssued{{core::NodeId{0}, 1}, {}});
  story(0, facts::UpdateIssued{{core::NodeId{0}, 2}, {}});
  story(1, facts::UpdateIssued{{core::NodeId{1}, 1}, {}});
}
void Rejected(Story& story) {
  story(0, facts::UpdateIssued{{core::NodeId{0}, 1}, {1, 1}});
  story(0, facts::UpdateIssued{{core::NodeId{0}, 1}, {2, 2}});
}
REGISTER_INVARIANT("update-named-once", UpdateNamedOnce,
                   "no two updates have the same name (dot), even across restarts",
                   "Preguiça et al., Dotted Version Vectors, §3; Almeida et al., Delta state replicated data types, §7",
                   facts::UpdateIssued);

}  // namespace
}  // namespace invariants::update_named_once
