// A server's messages to its operator, on standard error.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace tools::runtime {

inline constexpr int kFailure = 3;  // the exit status of every faultline program that cannot do its work

// Begins each later line, as in "n2". Call it before any thread starts.
void SetLogName(std::string name);
void Log(std::string_view text);
// Ends the process at once. Recovery treats that like any crash.
[[noreturn]] void Die(std::string_view why);
void DieUnlessOk(const absl::Status& status);

}  // namespace tools::runtime
