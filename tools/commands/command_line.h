// The command line of the program.
#pragma once

namespace tools {

// Parses the arguments and runs the command. Returns the exit code.
int RunCommandLine(int argc, char** argv);

}  // namespace tools
