// SanitizerReports: finds the first report of ASan, MSan, TSan, UBSan or Go's race detector in a program's output.
//
// Most of them let the program go on, and a server never reaches the exit status that would tell. A report counts
// only if a program of the node has that sanitizer.
#pragma once

#include <string>
#include <vector>

#include "tools/programs/components.h"

namespace tools::programs {

class SanitizerReports {
 public:
  // True: this line has completed the report.
  bool Read(const std::string& printed, Components& components);

  [[nodiscard]] bool has_begun() const { return !lines_.empty(); }
  // Follows the node's name, and quotes the most telling lines.
  [[nodiscard]] std::string Text() const;
  // The same for each occurrence of one bug.
  [[nodiscard]] std::string Signature() const;

 private:
  std::vector<std::string> lines_;
  std::vector<std::string> functions_;  // of Go: those of the two accesses
  int frames_to_quote_ = 0;
  bool is_complete_ = false;
};

}  // namespace tools::programs
