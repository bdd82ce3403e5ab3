#include "tools/findings/trial_end.h"

#include "invariants/traits.h"

namespace tools {

// The known violation may itself have come late. The rule on votes reports only at the end of a run.
std::optional<std::uint64_t> EarlyEndFor(const std::string& invariant, std::uint64_t event) {
  if (!invariants::HasTraits(invariant, invariants::kInCausalOrder) || invariant == "elected-by-majority")
    return std::nullopt;
  return event + event / 2;
}

}  // namespace tools
