// Parameter coverage: which parameter values, and which pairs of values, the runs of a swarm had. Most
// configuration-dependent bugs depend on at most two parameters (Kuhn, Wallace & Gallo, "Software Fault Interactions
// and Implications for Software Testing", 2004).
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "protocols/core/params.h"
#include "tools/binding/catalog.h"

namespace tools {

// The coverage of one protocol. Counts are grouped by magnitude, as in "voters=2..9". Durations are ignored, since all
// of them are drawn to suit the network.
struct ParameterCoverage {
  std::map<std::string, std::uint64_t> met;  // runs per value, "reads=lease", and pair, "reads=lease voters=2..9"

  void Add(const std::vector<core::Parameter>& drawn);
  void Join(const ParameterCoverage& other);
};

// The values and pairs that no run had. The possible values are all words of enumerations, and the counts that
// occurred.
struct ParameterGaps {
  std::uint64_t values = 0, pairs = 0;  // how many are possible
  std::vector<std::string> never;       // "reads=lease"
  std::vector<std::string> never_together;
};
ParameterGaps GapsOf(const ParameterCoverage& coverage, const std::vector<Parameter>& parameters);

}  // namespace tools
