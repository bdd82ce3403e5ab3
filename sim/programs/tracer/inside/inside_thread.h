// InsideThread: a thread of a program that is only a set of registers. Its process has one real thread for all of them.
#pragma once

#include <memory>

#include "sim/programs/tracer/inside/job.h"
#include "sim/programs/tracer/ptrace_thread.h"

namespace sim::programs::inside {

// Takes the only thread of a new process from ptrace. The process has no descriptors and no filter yet.
std::unique_ptr<RealThread> TakeOver(Job& job, Tracer& tracer, PtraceThread& traced);

}  // namespace sim::programs::inside
