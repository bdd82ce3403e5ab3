// A node's last announced belief about a member, for the invariants of failure detection.
#pragma once

#include <string>
#include <utility>

#include "protocols/core/facts.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/text.h"

namespace invariants {

// Ordered so that a greater belief overrides a lesser one: by incarnation, then by status (SWIM, §4.2).
using MemberPlace = std::pair<core::Incarnation, facts::MemberStatus>;

inline MemberPlace PlaceOf(const facts::MemberSeen& f) { return {f.incarnation, f.status}; }
inline std::string Name(const MemberPlace& place) {
  return core::Text(place.second) + " in " + core::Text(place.first);
}

}  // namespace invariants
