// PipelineModel: a scenario of Collector programs, with each program replaced by the tier that `import` makes of it.
//
// The two number their nodes differently. Programs come first, and then their backend. The model's backend is n0, and
// its tiers follow in the order of the chain. Applications have the same numbers in both.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "tools/inputs/collector_config/import.h"
#include "tools/running/experiment.h"

namespace tools {

struct PipelineModel {
  struct Node {
    core::NodeId id{};  // in the model
    std::string name;   // "gateway/0", "backend"
  };

  Experiment experiment;  // without faults
  Imported imported;
  std::vector<Node> nodes{};  // by the number of a program's node, and then the backend
};

// `programs` has programs and traces, and is no swarm.
absl::StatusOr<PipelineModel> ModelOfPrograms(const Experiment& programs);

// The name of the model's invariant that corresponds to this one of the programs.
std::string InvariantInModel(const std::string& invariant, const sim::Plan& programs);

// A window of the programs' run, at the same times on the model's nodes. Adds each way in which it acts differently.
sim::FaultWindow WindowInModel(sim::FaultWindow window, const PipelineModel& model, std::set<std::string>& mismatches);

}  // namespace tools
