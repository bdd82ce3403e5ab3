// Command words: splits a command with a shell's quoting (POSIX, Shell Command Language, section 2.2).
//
// No shell runs, so nothing is expanded. An operator such as | would silently become an argument, so it is an error.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace scenarios {

// The result has a first word, which is not empty.
absl::StatusOr<std::vector<std::string>> SplitCommand(std::string_view command);

}  // namespace scenarios
