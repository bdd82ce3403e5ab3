// Tells the kind of a file by its content. Where a command gets a file of the wrong kind, says what to type instead.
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

// By how it begins.
FileKind KindOf(std::string_view beginning);
// Reads the file's beginning, in any encoding that an editor saves.
FileKind KindOfFile(const std::string& path);

// OK if nothing better can be said than what was wrong with the file.
absl::Status InsteadOfScenario(const std::string& path);
absl::Status InsteadOfSeedFile(const std::string& path);
absl::Status InsteadOfHistory(const std::string& path);

}  // namespace scenarios
