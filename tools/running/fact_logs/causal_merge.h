// Merges the logs of a cluster: a step follows every step that its node had heard of.
//
// The result is a consistent cut (Chandy & Lamport, "Distributed Snapshots", 1985), and so a run that the same nodes
// could have made with other delays. It has the steps that existed when the logs were opened, and their causes. A node
// drops out at its first step whose causes are not all in the logs.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "tools/running/fact_logs/node_log.h"

namespace tools::fact_logs {

using TakeStep = absl::FunctionRef<absl::Status(std::uint32_t node, const Step& step)>;

// Returns the reasons why steps are missing.
absl::StatusOr<std::vector<std::string>> MergeCausally(std::map<std::uint32_t, NodeLog>& logs, TakeStep take);

}  // namespace tools::fact_logs
