// RunnerOutput: follows the output of go test, GoogleTest, pytest and unittest.
#pragma once

#include <string>
#include <vector>

#include "tools/programs/runners/failed_tests.h"
#include "tools/programs/runners/test_roll.h"

namespace tools::programs {

struct RunnerOutput {
  // `printed` is a line as the console keeps it.
  void Read(const std::string& printed);
  // The first test that failed, or else the one in which the runner ended. Empty: it is unknown.
  [[nodiscard]] std::string Culprit() const;
  [[nodiscard]] sim::programs::TestNames Names() const;

  FailedTests failed;
  TestRoll roll;
  std::string reason;  // the lines that explain the first failure, each after " | "
  std::string panic;   // of Go, which also reports deadlocks and timeouts so

 private:
  void ReadGoroutines(const std::string& line);

  std::string goroutine_;  // its state, until its stack shows a line of the program
  std::string test_in_stacks_;
  std::vector<std::string> messages_;  // the last ones of a test of Go
  bool awaits_turn_ = false;           // this goroutine is a parallel test that has yet to run
  int lines_to_quote_ = 0;
  bool is_reason_final_ = false;
};

}  // namespace tools::programs
