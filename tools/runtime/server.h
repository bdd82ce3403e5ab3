// Server: joins one node to its data folder, peers, clients and clocks. All but the disk's work runs on one thread.
#pragma once

#include "tools/runtime/options.h"
#include "tools/runtime/service.h"

namespace tools::runtime {

// Ends the process: with status 0 after SIGTERM or SIGINT, and with kFailure if the node cannot continue.
[[noreturn]] void Serve(const Options& options, Service& service);

}  // namespace tools::runtime
