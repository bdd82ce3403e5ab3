// JUnit files: the results that a test runner has written as XML.
//
// The format has no standard. This reader follows the common conventions of testmoapp/junitxml: a `testcase` has a
// child `failure`, `error` or `skipped`, or else it has passed.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/machine.h"

namespace tools::programs {

struct JUnitCase {
  std::string name{};
  bool has_failed = false, is_skipped = false;
  std::string message{};  // of its failure
};

// Nothing: the text is no JUnit file, or it is unfinished.
std::optional<std::vector<JUnitCase>> ReadJUnit(std::string_view xml);

struct JUnitResults {
  std::vector<JUnitCase> cases{};
  bool is_named = false;  // the command names their file
};

// Of the files that the machine's programs have written. If the command names some of them, only those count.
// Nothing: there is no JUnit file.
std::optional<JUnitResults> FindJUnitResults(const sim::programs::Machine& machine,
                                             const std::vector<std::string>& command);

}  // namespace tools::programs
