// The transport of a scenario's exports. Real SDKs and Collectors speak OTLP over TCP.
#pragma once

#include <algorithm>
#include <string_view>

#include "scenarios/scenario.pb.h"

namespace scenarios {

inline constexpr std::string_view kOverTcp = "tcp", kAsMessages = "messages";

// False for programs, whose simulated kernel has a TCP of its own.
inline bool ExportsOverTcp(const faultline::scenarios::Scenario& scenario) {
  const faultline::scenarios::Traces& traces = scenario.traces();
  if (!scenario.cluster().programs().empty()) return false;
  if (!traces.transport().empty()) return traces.transport() == kOverTcp;
  return !traces.exporter().like().empty() ||
         std::ranges::any_of(traces.tiers(), [](const auto& tier) { return !tier.like().empty(); });
}

}  // namespace scenarios
