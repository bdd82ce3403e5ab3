#include "tools/running/service_targets.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "protocols/core/support/nearest.h"
#include "sim/faults/fault.h"
#include "sim/faults/targets.h"
#include "tools/running/names.h"

namespace tools::internal {
namespace {

struct ServiceTarget {
  std::string path, name;
};

template <class Faults>
void AddServiceTargets(const char* list, const Faults& faults, std::vector<ServiceTarget>& found) {
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const auto add = [&](const char* field, std::string_view target) {
      if (const auto name = sim::ServiceOfTarget(target))
        found.push_back({absl::StrCat(list, "[", i, "].", field), std::string(*name)});
    };
    for (const std::string& target : faults[i].targets) add("targets", target);
    for (const core::Parameter& parameter : faults[i].params) {
      if (parameter.key == sim::kWithParameter.name) add("params.with", parameter.value);
    }
  }
}

std::vector<ServiceTarget> ServiceTargetsOf(const sim::Plan& plan) {
  std::vector<ServiceTarget> found;
  plan.windows ? AddServiceTargets("windows", *plan.windows, found) : AddServiceTargets("faults", plan.faults, found);
  return found;
}

}  // namespace

void NameServices(Experiment& experiment) {
  if (experiment.traffic && !ServiceTargetsOf(experiment.scenario.plan).empty())
    experiment.scenario.plan.services = ServiceNamesOf(experiment);
}

absl::Status CheckServiceTargets(const Experiment& experiment) {
  constexpr std::size_t kMostListed = 12;
  std::vector<std::string> known = experiment.scenario.plan.services;
  std::erase(known, "");
  for (const auto& [path, name] : ServiceTargetsOf(experiment.scenario.plan)) {
    if (std::ranges::count(known, name) > 0) continue;
    const std::string choice = known.empty()                 ? "; the scenario has no applications with names"
                               : known.size() <= kMostListed ? "; want one of " + absl::StrJoin(known, ", ")
                                                             : core::DidYouMean(name, known);
    return absl::InvalidArgumentError(
        experiment.scenario.where.Error(path, absl::StrCat("no service \"", name, "\"", choice)));
  }
  return absl::OkStatus();
}

}  // namespace tools::internal
