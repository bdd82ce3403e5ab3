// --logs FOLDER: one file for each node that runs a program, such as n0.log.
#pragma once

#include <string>
#include <vector>

#include "tools/commands.h"

namespace tools {

// Call it before the run. It creates the folder, and refuses a log that would replace an input or another output.
absl::Status PrepareLogs(const std::string& folder, const sim::Plan& plan, std::vector<OutputFile> outputs,
                         const std::vector<std::string>& inputs);

absl::Status WriteLogs(const std::string& folder, const sim::Report& report);

}  // namespace tools
