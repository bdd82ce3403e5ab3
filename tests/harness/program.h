// Program: runs faultline as a user's shell does.
#pragma once

#include <sys/wait.h>

#include <array>
#include <cstdio>
#include <string>

#include "tests/harness/golden.h"
#include "tests/paths.h"

namespace harness {

struct Result {
  int code = -1;
  std::string out;  // both streams
};

inline Result Shell(const std::string& command) {
  Result result;
  FILE* pipe = ::popen((command + " 2>&1").c_str(), "r");
  std::array<char, 4096> buffer{};
  for (std::size_t n = 0; (n = std::fread(buffer.data(), 1, buffer.size(), pipe)) > 0;)
    result.out.append(buffer.data(), n);
  const int status = ::pclose(pipe);
  result.code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  // Sanitizers exit with 1, which would pass for a violation.
  const bool sanitizer =
      result.out.find("Sanitizer:") != std::string::npos || result.out.find("runtime error:") != std::string::npos;
  if (sanitizer) result.code = 99;
  return result;
}

// `input` is a file name. If the program hangs, `timeout` ends it with status 124.
inline Result Faultline(const std::string& arguments, const std::string& input = "/dev/null") {
  return Shell("timeout 60 " FAULTLINE_PROGRAM " " + arguments + " <" + input);
}

// Returns the output and the exit status for a golden file, or an error if the status is not `wanted`.
inline Output Exited(int wanted, const Result& result) {
  const std::string text = result.out + "[exit status " + std::to_string(result.code) + "]";
  if (result.code == wanted) return text;
  return absl::FailedPreconditionError(text + ", want " + std::to_string(wanted));
}

// Runs a command line that must end with status 3, "could not run".
inline Output RefusedCommand(const std::string& arguments) { return Exited(3, Faultline(arguments)); }

}  // namespace harness
