// The readers of the known test runners. Each follows the output of its runner, and fills the roll.
//
// Add no further reader: every other runner writes a JUnit file (junit_file.h).
#pragma once

#include <array>
#include <memory>
#include <string>

#include "tools/programs/components.h"
#include "tools/programs/runners/test_roll.h"

namespace tools::programs {

inline constexpr std::array kKnownRunners{Component::kGoTest, Component::kGoogleTest, Component::kRustTest,
                                          Component::kPytest, Component::kUnittest};

class RunnerReader {
 public:
  virtual ~RunnerReader() = default;
  // The line has no colours.
  virtual void Read(const std::string& line, TestRoll& roll) = 0;
};

std::unique_ptr<RunnerReader> MakeRunnerReader(Component runner);

}  // namespace tools::programs
