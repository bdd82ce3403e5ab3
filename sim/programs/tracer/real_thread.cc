#include "sim/programs/tracer/real_thread.h"

#include <sys/ptrace.h>
#include <sys/wait.h>

#include <fstream>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "sim/programs/tracer/tracer.h"

namespace sim::programs {

RealProcess::~RealProcess() {
  // If it has been reaped, its id may already be a stranger's.
  if (siginfo_t info{}; waitid(P_PID, id, &info, WEXITED | WNOHANG | WNOWAIT | __WALL) != 0) return;
  kill(id, SIGKILL);
  Reap(id);
}

void Reap(pid_t thread) {
  int status = 0;
  do {
    ptrace(PTRACE_CONT, thread, nullptr, nullptr);
  } while (TEMP_FAILURE_RETRY(waitpid(thread, &status, __WALL)) == thread && WIFSTOPPED(status));
}

std::vector<Mapping> MappingsOf(pid_t thread) {
  std::ifstream maps(absl::StrCat("/proc/", thread, "/maps"));
  if (!maps) KernelRefuses("access to /proc");
  std::vector<Mapping> mappings;
  char dash = 0;
  std::string device;
  for (Mapping m;
       maps >> std::hex >> m.begin >> dash >> m.end >> m.permissions >> m.offset >> device >> std::dec >> m.inode;) {
    std::getline(maps, m.path);
    absl::StripLeadingAsciiWhitespace(&m.path);
    mappings.push_back(m);
  }
  return mappings;
}

}  // namespace sim::programs
