// Cues: the facts and messages that each fault of a violated run has followed.
//
// A crash at 3.2071 s matters because a node acknowledged a span 2 ms earlier. Under another seed or latency that time
// means nothing, whereas the trigger "SpanAcknowledged +2ms" (sim/faults/trigger.h) still finds the moment.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/faults/trigger.h"
#include "tools/findings/shrinking/reduce.h"

namespace tools::trials {

struct Cue {
  std::uint32_t fault = 0, ordinal = 0;  // of the window
  sim::Trigger trigger;                  // it gives the window's exact beginning, and names no node
  bool is_at_victim = false;
};

// Runs the file. Each of its last windows gets the last occurrence of each recent type.
std::vector<Cue> CuesOf(const scenarios::SeedFile& file);

}  // namespace tools::trials
