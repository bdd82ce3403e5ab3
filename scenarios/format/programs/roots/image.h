// Image: opens the `root` of a program. That is a folder, an OCI layout, or an archive of one or of `docker save`.
#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "sim/programs/root.h"

namespace scenarios::roots {

// The name is a path from `folder`. ":TAG" may follow it, to choose one of several images.
absl::StatusOr<std::shared_ptr<const sim::programs::Root>> OpenRoot(const std::string& name, const std::string& folder);

// The real file or folder that the name denotes.
std::string PathOfRoot(const std::string& name, const std::string& folder);

}  // namespace scenarios::roots
