// Experiment: a scenario with all names resolved and its traces loaded, ready to run with any seed.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "protocols/collector/traffic.h"
#include "scenarios/format/load.h"
#include "scenarios/format/seed_file.h"
#include "sim/report.h"
#include "tools/binding/catalog.h"

namespace tools {

struct Experiment {
  scenarios::LoadedScenario scenario;
  std::shared_ptr<const collector::Traffic> traffic;  // null: clients instead of collectors
  bool own_input = false;                             // the traces are not built in: a seed file must carry them
  const Protocol* protocol = nullptr;
  std::vector<std::string> left_out{};  // skipped input files and incomplete last records, each with the reason
  std::vector<sim::Note> notes{};       // see notes.h; every report repeats them
  std::vector<std::string> inputs{};    // the files and folders that it was read from
};

// The limit of a settle time that is given as "20 timeouts".
inline constexpr core::Duration kLongestSettleInTimeouts = std::chrono::hours(1);

// Like scenarios::LoadScenario. If loading fails, the error also lists the problems that Prepare would find. `traces`
// is as for Prepare.
absl::StatusOr<scenarios::LoadedScenario> Load(const std::string& scenario, const std::vector<std::string>& sets,
                                               const std::string& traces = "");

// `traces`: a file or folder instead of the scenario's source; empty: none.
absl::StatusOr<Experiment> Prepare(scenarios::LoadedScenario scenario, const std::string& traces);
absl::StatusOr<Experiment> Prepare(scenarios::LoadedSeed seed);

// The experiment that a swarm draws for this seed. Any other experiment is returned unchanged.
absl::StatusOr<Experiment> ForSeed(const Experiment& experiment, std::uint64_t seed);
// Like ForSeed, but the swarm ignores the protocol's timeouts, facts and messages. So all protocols get the same storm.
absl::StatusOr<Experiment> ForComparedSeed(const Experiment& experiment, std::uint64_t seed);

// Whether the experiment has clients that record their requests and replies.
bool HasHistory(const Experiment& experiment);

// Runs the experiment and sets the report's verdict. An exception from the engine becomes a kInternal error.
absl::StatusOr<sim::Report> Run(const Experiment& experiment, const sim::RunOptions& request);

// All recorded exports of the experiment, built in or not.
std::vector<scenarios::InputExport> AllInput(const Experiment& experiment);
// The exports that are not built in, which a seed file of this experiment must carry.
std::vector<scenarios::InputExport> OwnInput(const Experiment& experiment);

}  // namespace tools
