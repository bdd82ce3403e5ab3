// Judges the logs of a real cluster with the simulator's invariants.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/report.h"
#include "tools/runtime/identity.h"

namespace tools::fact_logs {

struct ClusterReport {
  runtime::Identity identity;  // of any node
  sim::Outcome outcome = sim::Outcome::kInconclusive;
  std::string reason;                   // why it is violated or inconclusive
  std::uint64_t starts = 0, facts = 0;  // that were merged
  std::vector<std::string> gaps;
  std::vector<sim::MonitorReport> monitors;
  std::map<std::string, std::string> not_applied;  // the reason, by invariant
};

// For `folders`, see OpenCluster.
absl::StatusOr<ClusterReport> CheckCluster(const std::vector<std::string>& folders);

}  // namespace tools::fact_logs
