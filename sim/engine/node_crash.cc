#include "sim/engine/node_crash.h"

#include <algorithm>

#include "protocols/core/failed_check.h"
#include "protocols/core/guard.h"
#include "protocols/core/handler.h"
#include "protocols/core/text.h"
#include "sim/faults/pattern.h"

namespace sim {
namespace {

// Without the engine's and the runtime's functions, and with a recursive function only once.
std::vector<std::string> FunctionsOfNode(const std::vector<std::string>& functions) {
  constexpr std::size_t kMostFunctions = 12;
  std::vector<std::string> own;
  for (const std::string& function : functions) {
    const std::string name = function.substr(0, std::min(function.rfind("()"), function.find('.')));
    const auto has_prefix = [&name](auto... prefixes) { return (name.starts_with(prefixes) || ...); };
    if (own.size() == kMostFunctions) break;
    if (has_prefix("sim::", "core::", "std::", "absl::", "_", "operator ", "raise", "gsignal", "abort", "killpg"))
      continue;
    if (std::ranges::count(own, name) == 0) own.push_back(name);
  }
  return own;
}

// The message is the user's, and goes into recordings and pictures.
std::string OnOneLine(std::string text) {
  std::ranges::replace_if(
      text, [](char letter) { return letter < ' ' || letter > '~'; }, '?');
  return text;
}

// An assertion has no value of the run in its text, and only its line may tell it from the next one.
core::Details DetailsOf(const core::crashes::Crash& crash) {
  using Kind = core::crashes::CrashKind;
  const std::string what = OnOneLine(crash.what);
  const bool is_exact = crash.kind == Kind::kAssertion || crash.kind == Kind::kUndefined;
  return {.signature = (is_exact ? what : ShapeOf(what)) + kSignatureInHandler + std::string(crash.handler),
          .is_slow = crash.kind != Kind::kOther && crash.kind != Kind::kAssertion};
}

}  // namespace

std::optional<NodeCrash> GuardNodes(absl::FunctionRef<void()> run) {
  using core::crashes::running;
  try {
    const auto crash = core::crashes::Guard(core::crashes::Guarded::kHandlers, run);
    if (!crash) return std::nullopt;
    const std::string what = OnOneLine(crash->what) + " in its handler of " + std::string(crash->handler);
    return NodeCrash{running.node, core::Text(core::NodeId{running.node}) + " " + what,
                     FunctionsOfNode(crash->functions), crash->is_intact, DetailsOf(*crash)};
  } catch (const core::BrokenContract& broken) {
    const std::string what = broken.what();  // it begins with the node's name
    return NodeCrash{running.sender,
                     what + ", which breaks the contract of nodes",
                     {},
                     true,
                     {.signature = ShapeOf(what.substr(what.find(' ') + 1)) + kSignatureOfContract}};
  }
}

void ReportCrash(const NodeCrash& crash, const Plan& plan, Report& report) {
  auto row = std::ranges::lower_bound(report.monitors, std::string(kNoCrash), {}, &MonitorReport::name);
  if (row == report.monitors.end() || row->name != kNoCrash) row = report.monitors.emplace(row);
  *row = {kNoCrash, Outcome::kViolated, report.events + 1, crash.explanation};
  const bool earlier_counts = report.violation && plan.until != kNoCrash &&
                              std::ranges::count(plan.known_gaps, report.violation->monitor, &KnownGap::monitor) == 0;
  if (earlier_counts) return;
  report.violation = {
      kNoCrash, report.events, report.simulated, core::NodeId{crash.node}, crash.explanation, crash.stack,
      0,        crash.details};
}

std::uint64_t ExtraCostOf(const Report& report) {
  constexpr std::uint64_t kOfSlowCrash = 50'000;
  return report.violation && report.violation->details.is_slow ? kOfSlowCrash : 0;
}

}  // namespace sim
