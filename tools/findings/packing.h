// Packing: runs a seed file, and writes a pack of all that the run has read.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "scenarios/format/programs/roots/pack.h"
#include "scenarios/format/seed_file.h"

namespace tools {

// The run must have the recorded verdict. Before the pack is written, a second run gets only its files, and must have
// the same digest.
absl::StatusOr<scenarios::Pack> PackRun(const scenarios::LoadedSeed& seed, const std::string& path);

// "packed  x.pack: …", and a line for each file, since it may be private.
std::string PackText(const scenarios::Pack& pack);

}  // namespace tools
