#include "tools/properties/program_end.h"

#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <string>

#include "protocols/core/check.h"
#include "tools/properties/campaign.h"
#include "tools/properties/saved_run.h"
#include "tools/support/exit_code.h"

namespace tools::property_tests {
namespace program_end {
namespace {

pid_t TestProcess() {
  static const pid_t first = ::getpid();
  return first;
}

void JudgeProgram() {
  if (::getpid() != TestProcess()) return;  // a test has forked
  const CampaignEnd end = EndCampaign();
  const std::string error = WhyNotTaken();
  std::cout.flush();
  std::cerr << end.text << (error.empty() ? "" : "error: " + error + "\n");
  const int code = error.empty() ? end.exit_code : kCouldNotRun;
  if (code == kAsExpected) return;
  static_cast<void>(std::fflush(nullptr));
  std::_Exit(code);  // the only way for a handler to change the status
}

}  // namespace
}  // namespace program_end

void JudgeAtExit() {
  static const bool is_registered = program_end::TestProcess() > 0 && std::atexit(program_end::JudgeProgram) == 0;
  CHECK(is_registered);
}

}  // namespace tools::property_tests
