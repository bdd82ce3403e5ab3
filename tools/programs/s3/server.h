// The process that serves the object store. Its data outlives every fault, as in a cloud's store.
#pragma once

#include <memory>

#include "tools/programs/behaviour.h"
#include "tools/programs/workload.h"

namespace tools::programs::s3 {

std::unique_ptr<Behaviour> MakeServer(Host& host, const Setup& setup);

}  // namespace tools::programs::s3
