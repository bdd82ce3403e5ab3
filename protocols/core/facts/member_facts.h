// Facts of failure detection and of the views of a group.
#pragma once

#include <cstdint>

#include "protocols/core/pool.h"
#include "protocols/core/types.h"

namespace facts {

// --- failure detection -------------------------------------------------------

// One node's belief about a member. Within an incarnation, a later enumerator overrides an earlier one.
enum class MemberStatus : std::uint8_t { kAlive, kSuspect, kDead, kLeft };

// This node has started or restarted. It believes that members 0 to members-1 are alive in incarnation 0. It declares a
// member dead only after suspecting it for `least_suspicion`, on its own clock.
struct ViewRecovered {
  std::uint32_t members{};
  core::Duration least_suspicion{};
};
// This node has stored this incarnation number on its disk, and uses it from now on.
struct IncarnationTaken {
  core::Incarnation incarnation;
};
// This node has probed the member and got an answer, directly or through another node.
struct MemberAnswered {
  core::NodeId member{};
};
// This node has probed the member, and got no answer.
struct MemberAccused {
  core::NodeId member{};
  core::Incarnation incarnation;
};
// This node's suspicion of the member has timed out, and it declares the member dead.
struct MemberDeclaredDead {
  core::NodeId member{};
  core::Incarnation incarnation;
  core::LocalTime at{};
};
// This node's new belief about the member. About itself, it announces only that it leaves.
struct MemberSeen {
  core::NodeId member{};
  core::Incarnation incarnation;
  MemberStatus status{};
  core::LocalTime at{};
};

// --- views of a group --------------------------------------------------------

// This node now uses this view. All nodes begin with view number 1. Announced again when the node starts.
struct ViewInstalled {
  core::Index view;
  core::List<core::NodeId> members;  // in their order
};

}  // namespace facts
