// doctor: the options of the command.
#pragma once

#include <optional>
#include <string>

#include "tools/reports/text/output_options.h"
#include "tools/running/seeds.h"

namespace tools {

struct DoctorOptions {
  std::string determinism;  // a scenario; empty: describe the build and the machine
  std::optional<SeedRange> seeds;
  std::string program;  // the program to run; empty: this one
  OutputOptions output;
};

// Returns the exit code.
int DoctorCommand(const DoctorOptions& options);

}  // namespace tools
