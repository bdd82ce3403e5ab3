#include "tools/programs/clients/runner_output.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "sim/pattern.h"
#include "tools/programs/console.h"

namespace tools::programs {

// After "goroutine 7 [chan receive]:", each frame has a line such as "shop.TestPay.func1()" and an indented one such as
// "/src/shop_test.go:12 +0x4a".
void RunnerOutput::ReadGoroutines(const std::string& line) {
  constexpr std::size_t kLongestReason = 1000;
  const auto has = [&](const char* part) { return absl::StrContains(line, part); };
  if (line.starts_with("goroutine ") && line.ends_with("]:")) goroutine_ = line.substr(0, line.size() - 1);
  if (const std::size_t test = line.find(".Test"); test != std::string::npos && running.empty() && !has(".TestMain("))
    running = line.substr(test + 1, line.find_first_of(".( ", test + 1) - test - 1);
  const bool is_own_line = has(".go:") && !has("runtime/") && !has("sync/") && !has("testing/") && !has("_testmain.go");
  if (goroutine_.empty() || !is_own_line || reason.size() > kLongestReason) return;
  const std::string file = line.substr(line.rfind('/') + 1);
  reason += " | " + Excerpt(std::exchange(goroutine_, "") + " at " + file.substr(0, file.find(" +0x")), kLongestRemark);
}

void RunnerOutput::Read(const std::string& printed) {
  constexpr int kLinesOfGoogleTest = 5;
  constexpr std::size_t kLongestLine = 200;
  const std::string line = WithoutColours(printed);
  const auto begins = [&](std::initializer_list<const char*> beginnings) {
    return std::ranges::any_of(beginnings, [&](const char* beginning) { return line.starts_with(beginning); });
  };
  const bool had_failed = !failed.first().empty();
  failed.Read(printed);

  if (begins({"[ RUN      ] ", "=== RUN "})) running = line.substr(line.rfind(' ') + 1);
  if (begins({"[       OK ] ", "[  FAILED  ] ", "[  SKIPPED ] ", "--- "})) running.clear();
  const auto counts = [&](const char* word) { return sim::MatchesPattern(std::string(word) + "* in *.*s", line); };
  if (line.starts_with("Ran ")) tests_of_unittest_ = line.substr(4, line.find(' ', 4) - 4);
  if (begins({"testing: warning: no tests to run", "[  PASSED  ] 0 tests", "Ran 0 tests", "--- SKIP"}) ||
      line == "OK (skipped=" + tests_of_unittest_ + ")" ||
      (begins({"=="}) && (counts(" no tests ran") || counts(" skipped") || counts(" deselected"))))
    has_found_no_test = true;
  if (begins({"[       OK ] ", "--- PASS"}) || (begins({"=="}) && counts(" passed"))) has_passed_a_test = true;

  // Go's last message of a test is that of its failure. The messages follow the verdict, or with -test.v precede it.
  const std::string quoted = " | " + Excerpt(std::string(absl::StripAsciiWhitespace(line)), kLongestLine);
  if (!panic.empty()) {
    ReadGoroutines(line);
  } else if (begins({"panic: ", "fatal error: "})) {
    panic = line;
    reason = (had_failed ? reason : "") + quoted;
  } else if (lines_to_quote_ > 0) {
    lines_to_quote_ = line.empty() || line.starts_with('[') ? 0 : lines_to_quote_ - 1;
    if (lines_to_quote_ > 0) reason += quoted;
  } else if (is_reason_final_ || (had_failed && !reason.empty() && !IsIndented(line))) {
    is_reason_final_ = true;
  } else if (line.ends_with(": Failure") || begins({"E   ", "AssertionError"})) {
    reason = quoted;
    is_reason_final_ = true;
    if (line.ends_with(": Failure")) lines_to_quote_ = kLinesOfGoogleTest;
  } else if (IsIndented(line) && absl::StrContains(line, ".go:") && absl::StrContains(line, ": ")) {
    reason = quoted;
  } else if (line.starts_with("--- PASS")) {
    reason.clear();
  }
}

}  // namespace tools::programs
