// Judges a history from a file by the rules of a built-in workload (invariants/workloads), as a run does.
//
// Those rules rely on the calls that the workload makes, such as unique elements. So a file is validated first.
#pragma once

#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "invariants/consistency/judgement.h"
#include "invariants/consistency/model.h"

namespace tools {

// The consistencies of the model's workload, the default first. Empty: it has no workload.
std::vector<std::string_view> ConsistenciesOfWorkload(std::string_view model);
// The models whose workloads have this consistency.
std::vector<std::string_view> WorkloadsWith(std::string_view level);

// For all three, the model must have a workload, and consistency::Validate must have accepted the history.
absl::Status ValidateForWorkload(const consistency::History& history, const consistency::Model& model);
// A final read that lacks an acknowledged change is a violation.
consistency::Judgement JudgeByWorkload(const consistency::History& history, const consistency::Model& model,
                                       std::string_view level);
// For a history whose writer may know nothing of final reads: a key's last read that lacks a change leaves it
// undecided.
consistency::Judgement DoubtLastReads(const consistency::History& history, const consistency::Model& model,
                                      consistency::Judgement judgement);

}  // namespace tools
