#include "sim/node_crash.h"

#include <algorithm>

#include "protocols/core/failed_check.h"
#include "protocols/core/guard.h"
#include "protocols/core/handler.h"
#include "protocols/core/text.h"
#include "sim/pattern.h"

namespace sim {
namespace {

constexpr const char* kInHandler = " in its handler of ";
constexpr const char* kAgainstContract = ", which breaks the contract of nodes";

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

}  // namespace

std::optional<NodeCrash> GuardNodes(absl::FunctionRef<void()> run) {
  using core::crashes::running;
  try {
    const auto crash = core::crashes::Guard(core::crashes::Guarded::kHandlers, run);
    if (!crash) return std::nullopt;
    const std::string what = OnOneLine(crash->what) + kInHandler + std::string(crash->handler);
    return NodeCrash{running.node, core::Text(core::NodeId{running.node}) + " " + what,
                     FunctionsOfNode(crash->functions), crash->is_intact};
  } catch (const core::BrokenContract& broken) {
    return NodeCrash{running.sender, std::string(broken.what()) + kAgainstContract, {}};
  }
}

void ReportCrash(const NodeCrash& crash, const Plan& plan, Report& report) {
  auto row = std::ranges::lower_bound(report.monitors, std::string(kNoCrash), {}, &MonitorReport::name);
  if (row == report.monitors.end() || row->name != kNoCrash) row = report.monitors.emplace(row);
  *row = {kNoCrash, Outcome::kViolated, report.events + 1, crash.explanation};
  const bool earlier_counts = report.violation && plan.until != kNoCrash &&
                              std::ranges::count(plan.known_gaps, report.violation->monitor, &KnownGap::monitor) == 0;
  if (earlier_counts) return;
  report.violation = {kNoCrash,          report.events, report.simulated, core::NodeId{crash.node},
                      crash.explanation, crash.stack};
}

std::string ShapeOfCrash(const Violation& violation) {
  if (violation.monitor != kNoCrash) return "";
  std::string text = violation.explanation.substr(violation.explanation.find(' ') + 1);
  const std::size_t place = text.rfind(text.ends_with(kAgainstContract) ? kAgainstContract : kInHandler);
  if (place == std::string::npos) return "";
  // An assertion has no value of the run in its text, and only its line may tell it from the next one.
  if (text.starts_with("fails ") || text.starts_with("has undefined ")) return text;
  return ShapeOf(text.substr(0, place)) + text.substr(place);
}

std::uint64_t ExtraCostOf(const Report& report) {
  constexpr std::uint64_t kOfSlowCrash = 50'000;
  if (!report.violation) return 0;
  const std::string shape = ShapeOfCrash(*report.violation);
  for (const char* slow : {core::crashes::kEndless, "overflows", "misuses", "has undefined"}) {
    if (shape.starts_with(slow)) return kOfSlowCrash;
  }
  return 0;
}

}  // namespace sim
