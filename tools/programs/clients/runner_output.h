// RunnerOutput: follows the output of go test, GoogleTest, pytest and unittest.
#pragma once

#include <string>

#include "tools/programs/clients/failed_tests.h"

namespace tools::programs {

struct RunnerOutput {
  // `printed` is a line as the console keeps it.
  void Read(const std::string& printed);

  FailedTests failed;
  std::string running;  // the test that has begun and not ended, if the runner says so
  std::string reason;   // the lines that explain the first failure, each after " | "
  std::string panic;    // of Go, which also reports deadlocks and timeouts so
  bool has_found_no_test = false;
  bool has_passed_a_test = false;

 private:
  void ReadGoroutines(const std::string& line);

  std::string goroutine_;          // its state, until its stack shows a line of the program
  std::string tests_of_unittest_;  // their number
  int lines_to_quote_ = 0;
  bool is_reason_final_ = false;
};

}  // namespace tools::programs
