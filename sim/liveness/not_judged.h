// Not judged: the invariants that a run leaves out, each with its reason. A full score would otherwise hide them.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/liveness/assumptions.h"

namespace sim {

struct NotJudged {
  std::string invariant;
  const Assumption* broken = nullptr;  // null: it is a backstop that applied, and had nothing to check
  bool operator==(const NotJudged&) const = default;
};

// Reports list this like an invariant, since a run may have trace-completeness without it (Report::spread_broken).
inline constexpr const char* kTimeBoundOfSpans = "the time bound of trace-completeness";

// An invariant, and a fact that it needs and that the run keeps silent.
using Silenced = std::pair<std::string_view, const char*>;

// The invariants that only the exclusions keep from the run. `silenced` has the entries of an invariant side by side.
//
// An invariant is listed once for each broken assumption of the most basic kind. For example, a protocol without leases
// lacks exclusive-lease whatever its clocks do, so their drift is no reason.
std::vector<NotJudged> ListNotJudged(std::span<const Silenced> silenced, std::span<const Exclusion> exclusions);

// "it needs A, and B". Empty: the list has no assumption for this invariant.
std::string NeedsOf(std::string_view invariant, std::span<const NotJudged> list);

}  // namespace sim
