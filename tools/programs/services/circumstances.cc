#include "tools/programs/services/circumstances.h"

#include <algorithm>
#include <array>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "sim/faults/pattern.h"
#include "sim/programs/plan.h"

namespace tools::programs::services {
namespace {

// Services commonly filter these out of their traces. But /api/v1/metrics is a resource of an API.
bool ChecksHealth(const std::string& path) {
  constexpr std::array<absl::string_view, 12> kWords{"health",   "healthz", "healthcheck", "healthy",
                                                     "ready",    "readyz",  "readiness",   "livez",
                                                     "liveness", "metrics", "ping",        "grpc.health.v1.Health"};
  const std::vector<absl::string_view> parts = absl::StrSplit(path, '/');
  return !path.ends_with("/v1/metrics") && std::ranges::find_first_of(parts, kWords) != parts.end();
}

}  // namespace

void Circumstances::Note(const std::vector<sim::ActiveFault>* faults, core::TrueTime time) {
  now = time.time_since_epoch();
  windows.clear();
  if (faults == nullptr) return;
  for (const sim::ActiveFault& fault : *faults) {
    if (fault.HasCome(time)) windows.push_back(fault.window);
  }
}

std::vector<bool> Circumstances::Collectors() const {
  std::vector<bool> collectors;
  collectors.reserve(connections.collectors.size());
  for (const auto& outline : connections.collectors) collectors.push_back(outline.has_value());
  return collectors;
}

std::string Circumstances::ProgramOf(std::uint32_t node) const {
  for (const sim::programs::GroupPlan& group : plan.programs->groups) {
    if (node < group.first + group.nodes) return group.name;
  }
  return IsClient(node) ? "client" : "backend";
}

bool Circumstances::IsExempt(const sim::programs::WireCall& call) const {
  const auto matches = [&](const sim::programs::Exemption& one) {
    // The blanks tie the pattern to both ends of the path.
    return (one.program.empty() || one.program == ProgramOf(call.to)) &&
           (one.path.empty() || sim::MatchesPattern(" " + one.path + " ", " " + call.path + " "));
  };
  return ChecksHealth(call.path) ||
         (plan.programs->services && std::ranges::any_of(plan.programs->services->exempt, matches));
}

bool Circumstances::IsExempt(std::uint32_t node) const {
  const auto is_it = [&](const sim::programs::Exemption& one) {
    return one.path.empty() && one.program == ProgramOf(node);
  };
  return plan.programs->services && std::ranges::any_of(plan.programs->services->exempt, is_it);
}

}  // namespace tools::programs::services
