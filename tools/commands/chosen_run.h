// The run that `explain` and `view` are about: that of a seed file, or one seed of a scenario.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/commands/command.h"
#include "tools/reports/explaining/question.h"
#include "tools/running/experiment.h"

namespace tools {

// One run of a scenario, and a question about it.
struct RunChoice {
  std::optional<std::uint64_t> seed{};
  std::string protocol{};
  std::vector<std::string> sets{};
  std::string traces{};
  Question question{};
};

struct ChosenRun {
  Experiment experiment;
  std::uint64_t seed = 0;
  bool is_seed_file = false;
  std::string recorded_violation{};  // of a seed file
};

// Adds --seed, --protocol, --set, --traces, --span and --trace.
void AddRunChoice(Command& command, RunChoice& choice);

// The folder of a finding stands for its smallest seed file.
std::string FileOfRun(const std::string& input);

absl::StatusOr<ChosenRun> LoadChosenRun(const std::string& input, const RunChoice& choice);

}  // namespace tools
