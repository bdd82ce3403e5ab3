// The name of this program in the commands that it prints. A project that links faultline has a name of its own.
#pragma once

#include <string>

namespace scenarios {

// "faultline", or the name that was typed if this is a project's own program.
const std::string& ProgramName();
// Call it before other threads start.
void SetProgramName(std::string name);

}  // namespace scenarios
