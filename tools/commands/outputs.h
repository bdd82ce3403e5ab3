// The files that a command writes: they are checked before it runs anything.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"

namespace tools {

// Whether `path` can be written later, so that a long run does not end in an error.
absl::Status CheckWritable(const std::string& option, const std::string& path);

struct OutputFile {
  std::string option;
  std::string path;  // empty: the option is not given
};
// Like CheckWritable for each output. Also refuses one that is an input, a file that is read in an input folder, or
// another output. Every command calls it before it writes.
absl::Status CheckOutputs(const std::vector<OutputFile>& outputs, const std::vector<std::string>& inputs);

}  // namespace tools
