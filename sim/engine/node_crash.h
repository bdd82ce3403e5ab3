// A node's crash: a bug in its handler that would end a real process. It violates `no-crash` and ends the run.
//
// The explanation has the kind of crash and the handler, which are the same in every build. The stack is kept apart,
// because it depends on inlining.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/report.h"

namespace sim {

inline constexpr const char* kNoCrash = "no-crash";

struct NodeCrash {
  std::uint32_t node = 0;
  std::string explanation;
  std::vector<std::string> stack;
  bool is_intact = true;  // the node can still be destroyed
  core::Details details{};
};

// Empty if `run` returned. A crash outside a handler is not caught.
std::optional<NodeCrash> GuardNodes(absl::FunctionRef<void()> run);

// Adds the crash to the report of the run that it ended.
void ReportCrash(const NodeCrash& crash, const Plan& plan, Report& report);

// The ends of the signatures of crashes. Stored causes are named after them, so they never change.
inline constexpr const char* kSignatureInHandler = " in its handler of ";
inline constexpr const char* kSignatureOfContract = ", which breaks the contract of nodes";

// The time that the run's crash took, in events. It depends only on the kind of crash, so budgets stay deterministic.
std::uint64_t ExtraCostOf(const Report& report);

}  // namespace sim
