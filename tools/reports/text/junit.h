// JUnit: the XML report that GitHub, GitLab and Jenkins read. There is one test case per scenario and invariant, or per
// seed file. A failure's message is the command that reproduces it.
//
// The CI systems differ. GitLab shows an element's text but no attributes. Jenkins and the reporters for GitHub show
// both, and display NaN for a case without `time`. So the text holds all information, and every attribute that a system
// expects is written.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace tools {

struct TestCase {
  std::string suite;    // the scenario
  std::string name;     // the invariant
  std::string failure;  // one line; empty: passed
  std::string skipped;  // why it could not be checked; empty: it was
  std::string details;  // lines
  std::string error{};  // lines: why it could not run; empty: it did
  std::chrono::milliseconds took{};
};

// A skipped case for each reason why runs of programs were unsupported.
void AddUnsupported(const std::string& suite, const std::map<std::string, std::uint64_t>& runs,
                    std::vector<TestCase>& cases);

// `took` is the total time. Invariants that are checked in the same runs have no separate times.
std::string JUnitText(const std::vector<TestCase>& cases, std::chrono::milliseconds took = {});

}  // namespace tools
