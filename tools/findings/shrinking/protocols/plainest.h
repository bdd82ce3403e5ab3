// The plainest versions of a seed file: without faults, without loss, and with little load.
//
// Many bugs need none of these. Removing parts one by one can miss that: after the load has shrunk, a fault may be the
// only way left to reach the bug. So the shrinker tries these versions first.
#pragma once

#include <vector>

#include "tools/findings/shrinking/reduce.h"

namespace scenarios {

// The plainest first. Versions that equal the file are left out.
std::vector<SeedFile> PlainestVersions(const SeedFile& file);

// The version without faults and loss whose load is drawn anew: one second, from several callers.
SeedFile WithOrdinaryLoad(const SeedFile& file);

}  // namespace scenarios
