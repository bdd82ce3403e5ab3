// Health: which nodes the faults spare. Each kind of rule needs its own answer:
//
//   answer               is for              and has                                      after the storm
//   MembersThatCanServe  majority-serves     members that run at full speed and can vote  nobody
//   HealthyMembers       rules on a group    a linked majority, if all others are silent  the healed core
//   Undisturbed          rules on a moment   nodes and clients that are not even busy     nobody
//   UndisturbedSince     rules with a bound  the end of each node's last aftermath        the healed core
//
// All but the first also need intact disks, and have nobody while a fault without a victim is open.
// A fault that only cuts links harms no node, since the links are checked directly.
// This class only observes: it affects neither the run's decisions nor the digest.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "protocols/core/list.h"
#include "protocols/core/types.h"
#include "sim/faults/fault.h"
#include "sim/liveness/disturbances.h"
#include "sim/model/physics.h"
#include "sim/plan.h"

namespace sim {

class Health {
 public:
  static constexpr std::uint32_t kMostEndpoints = 256;  // beyond this, finding a linked majority would take too long

  Health(const Plan& plan, std::uint32_t endpoints);

  // Call it whenever a window has opened.
  void NoteLateCopies(const ActiveFault& active);
  // Call it whenever a window has opened, acted or closed. `open` has the places of the open ones in `windows`.
  void NoteVictims(std::span<const ActiveFault> windows, std::span<const std::uint32_t> open);
  // Call it whenever a fault has acted, or a node has gone down or come up. `cause`: that fault, if any.
  void NoteDisturbances(const Physics& physics, const ActiveFault* cause = nullptr);
  // The storm is over, and these members are healed.
  void NoteCore(const std::vector<std::uint32_t>& core);

  [[nodiscard]] core::List<std::uint32_t> MembersThatCanServe(const Physics& physics) const;
  [[nodiscard]] core::List<std::uint32_t> HealthyMembers(const Physics& physics) const;
  [[nodiscard]] core::List<core::NodeId> Undisturbed(const Physics& physics) const;
  // Has UndisturbedSince.
  Disturbances& disturbances() { return disturbances_; }
  [[nodiscard]] const Disturbances& disturbances() const { return disturbances_; }

  // A majority of `members` whose nodes are linked to one another and to the clients below `endpoints`. Empty: none was
  // found.
  [[nodiscard]] core::List<std::uint32_t> LinkedMajority(const Physics& physics, core::List<std::uint32_t> members,
                                                         std::uint32_t endpoints) const;

 private:
  bool needs_all_;                      // the protocol owes service only while all members are linked
  core::List<std::uint8_t> is_victim_;  // of an open fault; by endpoint
  bool has_open_fault_ = false;
  bool has_fault_without_victim_ = false;
  bool may_have_late_copies_ = false;
  bool is_settling_ = false;
  core::List<std::uint32_t> core_;
  Disturbances disturbances_;
};

}  // namespace sim
