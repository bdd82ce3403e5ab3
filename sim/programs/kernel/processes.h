// The beginning and end of threads and processes. Their records stay until the scheduler removes them.
#pragma once

#include "sim/programs/kernel/process.h"

namespace sim::programs {

inline constexpr int kInitProcess = 1;
inline constexpr int kContinued = 0xFFFF;  // the status for which WIFCONTINUED holds
inline constexpr rlim_t kMostThreads = 2048;

// Returns the only thread of a new child of init. It has no Cpu and no descriptors yet.
Thread& AddProcess(Kernel& kernel);
void EndThread(Thread& thread);
// `status` is as wait4 reports it.
void EndProcess(Process& process, int status);
// The same, if this thread is the cause. The hardware first sees a process that fails.
void EndProcessBy(Thread& thread, int status);
// Tells the parent that its child has ended, stopped or continued.
void ReportStatus(Process& child, int status);

// Null if there is none.
Process* FindProcess(Kernel& kernel, int id);
Thread* FindThread(Kernel& kernel, int id);
// The process that this argument names, or ESRCH. 0 is the caller.
Process& ProcessAt(Call& call, std::size_t argument);
// Whether the first argument of kill or wait4 includes this process.
bool Selects(int whom, const Process& caller, const Process& process);

void AddProcessCalls(CallTable& table);

}  // namespace sim::programs
