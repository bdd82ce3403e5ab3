#include "sim/programs/plan.h"

#include "absl/strings/str_cat.h"

namespace sim::programs {

std::vector<std::string> NamesOfMachines(const Plan& plan) {
  std::vector<std::string> names;
  if (HasObjectStore(plan)) {
    names.resize(plan.nodes);
    names.emplace_back(kObjectStoreName);
  }
  if (!HasServices(plan)) return names;
  for (const GroupPlan& group : plan.programs->groups) {
    for (std::uint32_t i = 0; i < group.nodes; ++i)
      names.push_back(group.nodes == 1 ? group.name : absl::StrCat(group.name, "/", i));
  }
  names.emplace_back("backend");
  for (std::size_t client = 0; names.size() < plan.programs->machines.size(); ++client)
    names.push_back(absl::StrCat("c", client));
  return names;
}

}  // namespace sim::programs
