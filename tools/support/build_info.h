// Information about this build. `faultline doctor` prints it, and seed files record the version that wrote them.
#pragma once

#include <string_view>

namespace tools {

// "0.1.0+e9ab0c9" is a build of that commit, and "0.1.0+e9ab0c9.changed" has uncommitted changes. A version without a
// commit is the release.
std::string_view Version();
std::string_view BuildFlags();
std::string_view BuildPackages();

}  // namespace tools
