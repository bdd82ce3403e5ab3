// Decides which invariants can judge the logs of a real cluster.
//
// The merged logs are a run with other delays than the real one, which ends at an arbitrary moment. An invariant
// applies if a correct protocol satisfies it in every such run.
#pragma once

#include <string>
#include <vector>

#include "invariants/invariant.h"
#include "tools/binding/fact_types.h"

namespace tools::fact_logs {

struct ClusterFacts {
  std::vector<const FactType*> logged;
  std::vector<invariants::FactTag> silent;  // never announced with the cluster's parameters
  std::vector<std::string> of_collectors;   // the names of the facts of simulated collectors, if it stores spans
};

// False if the invariant is about other protocols.
bool Concerns(const invariants::Monitor& monitor, const ClusterFacts& cluster);
// For an invariant that concerns the cluster. Empty: it applies.
std::string WhyNotApplicable(const invariants::Invariant& invariant, const invariants::Monitor& monitor,
                             const ClusterFacts& cluster);

}  // namespace tools::fact_logs
