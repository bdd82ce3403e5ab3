// Imports Collectors that run as programs of a scenario. Their replicas, variables and addresses are known exactly.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "tools/import/import.h"

namespace tools {

struct RunningCollector {
  std::string name;
  std::uint32_t replicas = 1;
  std::vector<std::string> command{};
  std::vector<std::string> environment{};      // NAME=VALUE
  std::string folder{};                        // its working directory
  std::map<std::string, std::string> files{};  // a relative path starts in `folder`
  std::vector<std::string> hosts{};            // the names and addresses of all replicas
};

// The collectors must form one chain, from the first of them to one of the `backend` hosts. Each becomes the tier of
// its name. Only the tiers of the result's scenario have a meaning, and the notes are about those.
absl::StatusOr<Imported> ImportRunning(const std::vector<RunningCollector>& running,
                                       const std::vector<std::string>& backend);

}  // namespace tools
