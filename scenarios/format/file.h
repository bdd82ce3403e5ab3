// File: reads whole files up to a size limit, and writes them atomically.
//
// core::ReadSavedText decodes text files, whichever encoding an editor or a shell saved them in.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace scenarios {

// Regular files only: reading a pipe or a device might never end.
absl::StatusOr<std::string> ReadFile(const std::string& path, std::size_t most_bytes);

absl::StatusOr<std::string> ReadTextFile(const std::string& path, std::size_t most_bytes);
// Returns at most `most_bytes` from the start of the file, or an empty string if it cannot be read.
std::string ReadBeginning(const std::string& path, std::size_t most_bytes);

// Whether `path` has an ending such as ".seed". Ignores case, because Windows writes A.SEED.
bool HasEnding(std::string_view path, std::string_view ending);

// Writes a temporary file in the same folder and renames it, so a failure or a kill leaves the old file intact.
// Replaces regular files only, and keeps their permissions.
absl::Status WriteFile(const std::string& path, std::string_view bytes);
// Whether this is the name of a temporary file of WriteFile, which a killed process may have left.
bool IsTemporaryName(std::string_view name);

}  // namespace scenarios
