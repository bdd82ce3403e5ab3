// faultline: the program. Results go to standard output, everything else to
// standard error.
#include <cstdio>
#include <exception>
#include <new>

#include "protocols/foreign/guard.h"
#include "tools/commands/command_line.h"
#include "tools/programs/tracers.h"
#include "tools/support/exit_code.h"

namespace {

// A full disk must not look like a success.
int AfterOutput(int code) {
  if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return code;
  std::fputs("error: cannot write to standard output\n", stderr);
  return tools::Worse(code, tools::kCouldNotRun);
}

}  // namespace

int main(int argc, char** argv) {
  tools::programs::PrepareTracers(argc, argv);
  foreign::ReportCrashes();
  try {
    return AfterOutput(tools::RunCommandLine(argc, argv));
  } catch (const std::bad_alloc&) {
    std::fputs("error: memory ran out; reduce the input, run.duration, --jobs or the --max-memory of check\n", stderr);
    return tools::kCouldNotRun;
  } catch (const std::exception& thrown) {
    std::fprintf(
        stderr,
        "internal error: %s\n  this is a bug in faultline: please report this text and the command that printed it\n",
        thrown.what());
    return tools::kInternalError;
  }
}
