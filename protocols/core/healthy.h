// Healthy: a set of members that are up, free of faults and connected to one another. A protocol that does not count
// majorities receives it in `Config::OwesService`, and says whether these members alone must serve every request.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>

#include "protocols/core/types.h"

namespace core {

struct Healthy {
  std::span<const std::uint32_t> members;  // ascending

  [[nodiscard]] bool Contains(NodeId node) const {
    return std::binary_search(members.begin(), members.end(), Number(node));
  }
  [[nodiscard]] std::uint32_t size() const { return static_cast<std::uint32_t>(members.size()); }
};

}  // namespace core
