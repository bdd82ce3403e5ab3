// The binding of programs: one world for every workload.
#pragma once

#include "tools/binding/catalog.h"

namespace tools::programs {

// The part of the catalog's entry that describes a single run. tools/programs/entry.cc adds the rest.
Protocol DescribePrograms();

}  // namespace tools::programs
