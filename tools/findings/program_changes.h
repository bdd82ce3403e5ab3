// Program changes: tells the programs of a seed file from their surroundings.
//
// Another library or processor changes the course of a run, and so may hide a violation. Only a change of the programs
// themselves can fix it. The surroundings are the machine, and the system's libraries, interpreters and shell tools.
// Every other loaded file counts as a part of the programs, and so does their configuration in the scenario.
#pragma once

#include <string>
#include <vector>

#include "scenarios/format/programs/platform.h"

namespace tools {

// The real paths, sorted.
std::vector<std::string> ProgramPaths(const scenarios::Platform& platform);

// Whether the programs are known to be those of the recording.
bool ProgramsAreUnchanged(const scenarios::Platform& recorded, const scenarios::Platform& now);

}  // namespace tools
