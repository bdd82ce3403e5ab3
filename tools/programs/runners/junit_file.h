// JUnit files: the results that a test runner has written as XML.
//
// The format has no standard. This reader follows the common conventions of testmoapp/junitxml: a `testcase` has a
// child `failure`, `error` or `skipped`, or else it has passed. A runner that repeats a failed test reports each
// attempt as a case of its own, or as a child `flakyFailure` or `flakyError`.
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
  std::string message{};     // of its failure
  bool was_retried = false;  // an attempt failed, and a later one passed
  std::string suites{};      // that enclose it, each followed by " > "
  bool has_class = false;    // which tells it from the tests of other suites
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
                                             const sim::programs::MachinePlan& plan);

// Gives each case a name of its own. That has its suites, unless its class identifies it. A later case with the same
// name gets a number, as in "works (2)". If that one has passed, it is taken for a retry of those that failed.
void CompleteNames(std::vector<JUnitCase>& cases);

}  // namespace tools::programs
