// The name of this program in the commands that it prints. A project that links faultline has a name of its own.
#pragma once

#include <string>
#include <string_view>

namespace scenarios {

// "faultline", or the name that was typed if this is a project's own program.
const std::string& ProgramName();
// Call it before other threads start.
void SetProgramName(std::string name);

// A command to suggest in a message: Hint("list faults") is "`faultline list faults`".
std::string Hint(std::string_view arguments);

}  // namespace scenarios
