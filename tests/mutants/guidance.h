// Guidance: searches that return to rare states, to compare with independent seeds (docs/results.md).
//
// A state is the set of the nodes' roles, with the ranks of their epochs and log lengths. Guided runs alternate with
// ordinary ones. Each starts from one of the least visited states.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "absl/status/statusor.h"
#include "protocols/core/fingerprint.h"
#include "sim/plan.h"
#include "sim/report.h"
#include "tools/experiments/experiment.h"

namespace hunter {

enum class Search : std::uint8_t {
  kSeeds,     // no guidance
  kRestarts,  // continue from the rare state with other choices
  kCoverage,  // run the scenario that reached the rare state again, with other choices from the start
};

class Guide {
 public:
  explicit Guide(Search search) : search_(search) {}

  // Runs the experiment with this seed, or makes a guided run that takes its choices from the seed.
  absl::StatusOr<sim::Report> Run(const tools::Experiment& experiment, std::uint64_t seed);
  // The CPU time of repeating runs up to their rare states. A search that forks worlds would not need it.
  [[nodiscard]] std::uint64_t repeated_microseconds() const { return repeated_; }

  // How to reach a state: a run with this seed, re-randomised after some events.
  struct Path {
    const tools::Experiment* experiment = nullptr;
    std::uint64_t seed = 0;
    std::vector<sim::FreshChoices> turns;
  };

 private:
  struct State {
    Path path;
    std::uint64_t event = 0;
    std::uint64_t visits = 0;  // runs that reached it or started from it
  };
  Path PathToRareState(std::uint64_t seed);

  Search search_;
  std::uint64_t runs_ = 0;
  std::uint64_t repeated_ = 0;
  std::vector<State> states_;
  std::map<core::Fingerprint, std::size_t> places_;  // in states_
};

}  // namespace hunter
