// RunnerOutput: the tests of one command, from the output of a known runner or from a JUnit file.
//
// Only the reader of a runner that the command has may change the roll. Any other output just names failures.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tools/programs/runners/failed_tests.h"
#include "tools/programs/runners/runner_readers.h"
#include "tools/programs/runners/test_roll.h"

namespace tools::programs {

struct RunnerOutput {
  // `printed` is a line as the console keeps it.
  void Read(const std::string& printed, Components& components);
  // For a command that lets CTest repeat failed tests.
  void ReadRetryOfCTest(const std::string& line);
  // At the end of the command. A test may write such a file as data, so one that the command does not name counts only
  // if no known runner has spoken.
  void Read(const JUnitResults& results);
  // The first test that failed, or else the one in which the runner ended. Empty: it is unknown.
  [[nodiscard]] std::string Culprit() const;
  [[nodiscard]] sim::programs::TestNames Names() const;

  FailedTests failed;
  TestRoll roll;
  std::string reason;  // the lines that explain the first failure, each after " | "
  std::string panic;   // of Go, which also reports deadlocks and timeouts so

 private:
  void ReadGoroutines(const std::string& line);

  std::map<Component, std::unique_ptr<RunnerReader>> readers_;
  std::string goroutine_;  // its state, until its stack shows a line of the program
  std::string test_in_stacks_;
  std::vector<std::string> messages_;  // the last ones of a test of Go
  bool awaits_turn_ = false;           // this goroutine is a parallel test that has yet to run
  int lines_to_quote_ = 0;
  bool is_reason_final_ = false;
};

}  // namespace tools::programs
