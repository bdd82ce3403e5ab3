// Parameter limits: the values that a shipped protocol accepts but does not use as given.
//
// Protocols clamp some counts, mostly to the size of the cluster. Swarms and stored scenarios rely on that, so such a
// value gets a note and is no error. tests/tools/binding/parameter_limits_test.cc compares each limit with the
// protocol's runs.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "sim/plan.h"
#include "tools/binding/catalog.h"

namespace tools {

// The values of a count that run as given.
struct CountLimit {
  std::string path;  // "cluster.config.steps"
  std::uint64_t least = 0;
  std::uint64_t most = 0;
  std::string reason;
  bool none_beyond = false;  // a larger value runs as "none", and not as `most`
};
std::vector<CountLimit> CountLimits(const Protocol& protocol, const sim::Plan& plan);

// The path of each given value that the protocol clamps, with a sentence: "40 runs as 16: a saga has at most 16 steps".
std::vector<std::pair<std::string, std::string>> UnusedParameters(const Protocol& protocol, const sim::Plan& plan);

// Refuses a timeout that is the product of several parameters and could overflow. Each parameter must be valid.
absl::Status CheckTimeoutProducts(const std::string& protocol, const std::vector<Parameter>& parameters,
                                  const sim::Plan& plan);

}  // namespace tools
