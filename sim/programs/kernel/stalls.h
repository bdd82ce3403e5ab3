// A stall makes one thread wait while the others run, as when Linux gives its processor to another task.
//
// Most stalls come before output, so that another thread's output can overtake it. The thread waits inside its call.
// So a runtime with one processor, such as Go's, sees a slow call and hands its work to another thread.
#pragma once

#include "sim/programs/kernel/call.h"

namespace sim::programs {

// Both draw the length of a stall. Zero: there is none.
Duration StallBefore(const Call& call);
Duration StallAfter(const Call& call, Result result);

}  // namespace sim::programs
