// Trials of programs: runs of seed files, with their charges to the shrinker's budget.
//
// The budget is in events, but programs spend their time on system calls and on starting. So a trial is charged for
// those, which keeps the result independent of the machine's speed.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <vector>

#include "absl/status/status.h"
#include "tools/programs/shrinking/script.h"
#include "tools/running/experiment.h"

namespace tools {

struct ProgramTrial {
  absl::Status status{};  // of an invalid file, or of misconfigured programs
  Experiment experiment{};
  sim::Report report{};                     // without logs and moments
  std::optional<scripts::Script> script{};  // only after a violation
  std::uint64_t calls = 0;
  std::uint64_t charge = 0;
};

struct TrialLimits {
  bool confirms = false;
  std::uint64_t calls = UINT64_MAX;
  const std::atomic<bool>* stop = nullptr;
  bool names_stalls = false;
  std::optional<std::uint64_t> ends_early_from{};  // see tools/findings/trial_end.h
};

ProgramTrial TryPrograms(const scenarios::SeedFile& file, const TrialLimits& limits);

}  // namespace tools
