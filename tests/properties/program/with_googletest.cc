// A user's test program, for the scripts of the folder above. With `faultline` as its first argument, it is the command
// line instead, which then knows the protocol of highest.cc.
#include <cstdlib>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_split.h"
#include "gtest/gtest.h"
#include "rapidcheck/gtest.h"
#include "tools/commands/command_line.h"
#include "tools/rapidcheck.h"

namespace {

std::string Variable(const char* name) {
  const char* const value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nothing sets one
  return value == nullptr ? "" : value;
}

void CheckOneRun(const char* protocol) {
  const std::vector<std::string> sets = absl::StrSplit(Variable("SETS"), ' ', absl::SkipEmpty());
  const auto run = *tools::AnyRunOf(Variable(protocol), Variable("SCENARIO"), sets);
  RC_ASSERT(tools::ViolatedBy(run) == std::string());
}

RC_GTEST_PROP(First, Holds, ()) { CheckOneRun("PROTOCOL"); }
RC_GTEST_PROP(Second, Holds, ()) { CheckOneRun("SECOND_PROTOCOL"); }

}  // namespace

int main(int argc, char** argv) {
  const std::span<char*> words(argv, static_cast<std::size_t>(argc));
  if (argc > 1 && std::string_view(words[1]) == "faultline") return tools::RunCommandLine(argc - 1, &words[1]);
  testing::InitGoogleTest(&argc, argv);
  return RUN_ALL_TESTS();
}
