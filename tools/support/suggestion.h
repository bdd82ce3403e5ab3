// The beginning of a suggested command that runs a scenario.
#pragma once

#include <string>

#include "scenarios/format/programs/program_trust.h"
#include "scenarios/program_name.h"

namespace tools {

// The user gave --ptrace.
inline bool forces_ptrace = false;

// "faultline replay". It passes on the user's permission, and never adds one that the user did not give.
inline std::string Suggest(const std::string& command) {
  return scenarios::ProgramName() + " " + command + (scenarios::ProgramsAreAllowed() ? " --allow-programs" : "") +
         (forces_ptrace ? " --ptrace" : "");
}

}  // namespace tools
