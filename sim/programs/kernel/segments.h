// System V shared memory (sysvipc(7)). A segment outlives its processes, but not a power failure.
#pragma once

#include <sys/shm.h>

#include <map>

#include "sim/programs/kernel/call.h"

namespace sim::programs {

struct Segment {
  FileRef memory;
  shmid_ds status{};  // but for shm_nattch
};

struct Segments {
  std::map<int, Segment> by_id;
  int next_id = 0;
};

void AddSegmentCalls(CallTable& table);

}  // namespace sim::programs
