#include "tools/findings/trial_end.h"

#include "invariants/traits.h"

namespace tools {

// The known violation may itself have come late.
std::optional<std::uint64_t> EarlyEndFor(const std::string& invariant, std::uint64_t event) {
  if (!invariants::HasTraits(invariant, invariants::kInCausalOrder) ||
      invariants::HasTraits(invariant, invariants::kReportsAtEnd))
    return std::nullopt;
  return event + event / 2;
}

}  // namespace tools
