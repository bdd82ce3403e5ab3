// The transport of a scenario's exports. Real SDKs and Collectors speak OTLP over TCP.
#pragma once

#include <string_view>

#include "scenarios/scenario.pb.h"

namespace scenarios {

inline constexpr std::string_view kOverTcp = "tcp", kAsMessages = "messages";

// False for programs, whose simulated kernel has a TCP of its own.
inline bool ExportsOverTcp(const faultline::scenarios::Scenario& scenario) {
  return scenario.has_traces() && scenario.cluster().programs().empty() && scenario.traces().transport() != kAsMessages;
}

}  // namespace scenarios
