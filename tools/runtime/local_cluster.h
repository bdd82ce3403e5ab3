// A cluster on this machine, with one process for each node.
#pragma once

#include "tools/runtime/options.h"
#include "tools/runtime/service.h"

namespace tools::runtime {

// Restarts a node after SIGKILL. If one ends in any other way, or at SIGTERM, all drain. Returns the exit status.
int RunLocalCluster(const Options& options, Service& service);

}  // namespace tools::runtime
