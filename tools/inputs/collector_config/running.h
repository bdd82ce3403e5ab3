// Imports Collectors that run as programs of a scenario. Their replicas, variables and addresses are known exactly.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/core/types.h"
#include "tools/inputs/collector_config/import.h"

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

// The settings by which a run connects a Collector, and tells its sampling from a loss.
struct CollectorOutline {
  std::uint16_t http_port = 0, grpc_port = 0;                         // of its OTLP receiver of traces; 0: it has none
  std::vector<std::pair<std::string, std::uint16_t>> destinations{};  // the hosts and ports of its OTLP exporters
  bool samples = false;                                               // whole traces
  bool filters = false;                                               // single spans
  bool limits_rate = false;  // so that a trace's fate depends on the other traces
  core::Duration wait{};     // for which its processors may hold a span
};
// Nothing: the program is no Collector, or its configuration is not among its `files`.
std::optional<CollectorOutline> OutlineOf(const RunningCollector& running);

}  // namespace tools
