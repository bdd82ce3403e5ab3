// Usage: which types of a protocol's messages, timers and records a run has used. A campaign names those that none of
// its runs used, since a full score says nothing of their handlers.
//
// A message counts once a node has handled it, a timer once it has fired, and a record once a node has written it.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "protocols/core/text.h"

namespace sim {

struct ProtocolPart {
  enum class Kind : std::uint8_t { kMessage, kTimer, kRecord };
  static constexpr std::array<std::string_view, 3> kKindNames{"message", "timer", "record"};

  Kind kind{};
  std::string_view name;  // has static storage
  bool is_used = false;
};

class Usage {
 public:
  void Note(ProtocolPart::Kind kind, std::size_t index) {
    used_[static_cast<std::size_t>(kind)] |= std::uint64_t{1} << std::min(index, kMostParts);
  }

  // Appends the parts of this kind, whose names are in the order of their indices.
  void List(ProtocolPart::Kind kind, std::span<const std::string_view> names, std::vector<ProtocolPart>& parts) const {
    for (std::size_t index = 0; index < std::min(names.size(), kMostParts); ++index) {
      if (!names[index].empty() && names[index] != "None")
        parts.push_back({kind, names[index], (used_[static_cast<std::size_t>(kind)] >> index & 1) != 0});
    }
  }

 private:
  static constexpr std::size_t kMostParts = 63;  // of a kind; further ones share the last bit, and are not listed

  std::array<std::uint64_t, ProtocolPart::kKindNames.size()> used_{};
};

}  // namespace sim
