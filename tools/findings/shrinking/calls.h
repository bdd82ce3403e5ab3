// The edits that a workload offers for its calls (invariants/workloads/workload.h).
#pragma once

#include <vector>

#include "invariants/workloads/workload.h"
#include "scenarios/format/calls.h"
#include "scenarios/format/seed_file.h"

namespace tools {

inline std::vector<core::ClientCall> SimplerCalls(const scenarios::SeedFile& file, const core::ClientCall& call) {
  const faultline::scenarios::Workload& load = file.scenario().workload();
  const auto* const workload = invariants::workloads::FindWorkload(scenarios::ModelOf(load));
  return workload == nullptr || workload->simplify == nullptr ? std::vector<core::ClientCall>()
                                                              : workload->simplify(call);
}

}  // namespace tools
