// Manifest: converts a root to its stored form, and back.
#pragma once

#include <vector>

#include "scenarios/format/programs/roots/roots.pb.h"
#include "scenarios/format/programs/roots/tar.h"

namespace scenarios::roots {

using faultline::roots::Entry;
using faultline::roots::Manifest;
using faultline::roots::Tree;

Tree TreeOf(const Root& root);
// Throws BadInput.
Root RootOf(const Tree& tree);

// The entries that have contents, including that of the seed file.
std::vector<Entry*> StoredFilesOf(Manifest& manifest);

}  // namespace scenarios::roots
