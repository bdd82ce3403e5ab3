// Detects the kind of a file from its content, so that a command given the wrong kind can suggest the right command.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace scenarios {

enum class FileKind : std::uint8_t {
  kUnknown,
  kScenario,
  kSeedFile,
  kHistory,
  kTraces,
  kJson,
  kYaml,
  kBinary,
  kPacked
};

// Detects the kind from the first bytes of a file.
FileKind KindOf(std::string_view beginning);
// Reads the file's beginning, in any encoding that an editor saves.
FileKind KindOfFile(const std::string& path);

// Each returns an error with advice for a file that is not of the wanted kind, or OK if there is no advice to give.
absl::Status InsteadOfScenario(const std::string& path);
absl::Status InsteadOfSeedFile(const std::string& path);
absl::Status InsteadOfHistory(const std::string& path);
absl::Status InsteadOfCollectorYaml(const std::string& path);

}  // namespace scenarios
