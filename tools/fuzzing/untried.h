// Untried: the faults and settings that a campaign leaves out because its scenario has no swarm.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "tools/running/experiment.h"

namespace tools {

struct Untried {
  std::vector<std::string> faults;    // kinds that a swarm draws, and that the scenario does not have
  std::vector<std::string> settings;  // blocks and fields that it leaves out, as --set names them
};

// Nothing if the scenario has a swarm, or runs programs.
std::optional<Untried> UntriedBy(const Experiment& experiment);

// Lines for the summary of `fuzz`.
std::string UntriedText(const Untried& untried, bool verbose);

}  // namespace tools
