// Replacement: puts a file of this machine in the place of one in a pack, to test a fix.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "scenarios/format/programs/roots/pack.h"
#include "scenarios/scenario.pb.h"

namespace scenarios {

// `typed` is PATH=FILE, or FILE alone for the packed file with its name. PATH may be the end of a packed path, or a
// file that the scenario copies to its nodes. An absolute PATH that the pack lacks is added. Without FILE, it is
// absent.
absl::Status ReplaceInPack(const std::string& typed, Pack& pack, faultline::scenarios::Scenario& scenario);

}  // namespace scenarios
