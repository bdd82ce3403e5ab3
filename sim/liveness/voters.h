// Voters: the memberships that a replicated log may still need, derived from the nodes' announcements.
//
// A node knows the membership in effect at its commit index. Any later membership may take effect too. A crash erases
// that knowledge, so the answers err on the side of more memberships.
#pragma once

#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"
#include "protocols/core/facts/log_facts.h"
#include "protocols/core/membership.h"
#include "protocols/core/types.h"

namespace sim {

class Voters {
 public:
  explicit Voters(std::uint32_t nodes) : nodes_(nodes) {}

  void Adopt(std::uint32_t node, const facts::MembershipAdopted& adopted);
  // The node knows that its memberships up to `index` have taken effect.
  void Reach(std::uint32_t node, core::Index index) {
    Node& of = nodes_[node];
    if (index >= of.last.index) of.in_effect = {index, of.last.membership};
  }
  void Crashed(std::uint32_t node) { nodes_[node].in_effect = {}; }

  // Whether `holds` is true of every membership that the best informed of the `witnesses` may need. False if the
  // protocol announces no membership.
  [[nodiscard]] bool All(absl::FunctionRef<bool(core::NodeId)> witnesses,
                         absl::FunctionRef<bool(const core::Membership&)> holds) const;

 private:
  struct Node {
    facts::MembershipAdopted last;
    facts::MembershipAdopted in_effect;  // index 0: unknown
  };
  std::vector<Node> nodes_;
  std::vector<facts::MembershipAdopted> adopted_;  // by any node, in the order of their indices
};

}  // namespace sim
