// `replay` for a test program, which has its own output and its own handlers of signals.
#pragma once

#include <string>

namespace tools {

struct ReplayResult {
  int exit_code = 0;
  std::string explanation{};
};

// Like `replay FILE --expect holds`. It prints the verdict and its evidence, but no totals and no further commands.
ReplayResult ReplayInTest(const std::string& file);

}  // namespace tools
