// Platform: the parts of the real machine on which a run of programs depends.
//
// These are the files that it reads. With Quirks::shows_real_machine, they are also the real kernel and
// the processor model. The hashes detect an upgrade or a rebuild. They are not cryptographic.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "scenarios/format/load.h"
#include "sim/report.h"

namespace scenarios {

using faultline::scenarios::Platform;

// An error names each missing command or file, with its package or a correction.
absl::Status CheckInstalled(const LoadedScenario& scenario);

// The real files that the scenario's programs read, as far as it names them. No output may replace one.
std::vector<std::string> InputsOfPrograms(const LoadedScenario& scenario);

// The scenario and the report must be those of programs.
Platform PlatformOf(const LoadedScenario& scenario, const sim::Report& report);
// Without the checkout and the configuration.
Platform PlatformOf(const sim::Plan& plan, const sim::Report& report);
std::string HashOfFile(const std::string& path);

// "/usr/bin/etcd has changed". Empty: nothing differs.
std::string PlatformDifference(const Platform& recorded, const Platform& now);

}  // namespace scenarios
