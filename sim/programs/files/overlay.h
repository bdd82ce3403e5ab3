// Overlay: lets a test change the scenario's folder, as tests expect of their working folder. The changes stay in
// memory.
#pragma once

#include <string>

#include "sim/programs/files/state.h"

namespace sim::programs::files {

// Host::Find. In a test, a file of the scenario's folder becomes writable, but reads its real contents at first.
InodeRef FindRealFile(State& state, Inode& folder, const std::string& name);

// Call this before the contents of a file change, or before the entries of a folder are counted.
void CopyUp(State& state, Inode& inode);

}  // namespace sim::programs::files
