// Likely scripts: versions of a small script that may fail under more seeds.
//
// The seed decides the leader, the length of a start, and a disk's losses. These versions depend less on that: their
// faults follow actions and roles, their steps are further apart, and their requests reach every node.
#pragma once

#include <vector>

#include "tools/programs/shrinking/script.h"

namespace tools::scripts {

// The easiest to read come first. The script's own file is among them.
std::vector<scenarios::SeedFile> LikelierFiles(const Script& script);

}  // namespace tools::scripts
