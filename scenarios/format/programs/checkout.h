// Checkout: finds a seed file's programs in the copy of the project that holds the seed file.
//
// A seed file names its programs by the paths that they had when it was recorded. In a second checkout those paths may
// still exist, and lead to other code. For example, /b/tests/seeds/x.seed with the scenario's folder /a/sim must run
// /b/sim/server, and not /a/sim/server.
#pragma once

#include <filesystem>
#include <string>

#include "scenarios/scenario.pb.h"

namespace scenarios {

// The root of the repository that contains the folder. Empty: there is none.
std::filesystem::path CheckoutOf(const std::filesystem::path& folder);

// Changes the paths of a seed file that was read from `path` to those of its own checkout.
void MoveToOwnCheckout(faultline::scenarios::SeedFile& file, const std::string& path);

}  // namespace scenarios
