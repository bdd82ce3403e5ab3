// The faster of the two tracers, which runs the simulator inside the processes of programs. tracer/inside/README.md
// explains it. A run has the same digest under both.
#pragma once

#include <string>

#include "absl/functional/function_ref.h"

namespace sim::programs {

// Call this first in main. It may start the program again, with the same arguments. Afterwards, fork(2) is an error.
void PrepareInside(char** arguments);

// Tries this tracer, if programs can run at all. Empty: it works.
std::string WhyNotInside();

// Calls `run` on a thread whose machines have this tracer, and `meanwhile` on the caller's, about 100 times a second.
// Each access to the caller's stack is slow there, so copy the values that `run` often uses.
//
// Returns "", or the reason why the tracer gave up. All results of `run` are then void: repeat it under ptrace.
std::string RunInside(absl::FunctionRef<void()> run, absl::FunctionRef<void()> meanwhile);

// While one exists, RunInside refuses on its thread. A run that is repeated under ptrace thus tests both tracers.
class UnderPtrace {
 public:
  UnderPtrace() { ++count_; }
  UnderPtrace(const UnderPtrace&) = delete;
  UnderPtrace& operator=(const UnderPtrace&) = delete;
  ~UnderPtrace() { --count_; }

  static bool Exists() { return count_ > 0; }

 private:
  static inline thread_local int count_ = 0;
};

}  // namespace sim::programs
