#include "tools/programs/runners/runner_output.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "scenarios/format/printable.h"
#include "sim/faults/pattern.h"
#include "tools/programs/console.h"

namespace tools::programs {
namespace {

// Go's test2json wraps each line: {"Action":"output","Test":"TestPay","Output":"=== RUN   TestPay\n"}
std::string WithoutJsonOfGo(const std::string& line) {
  constexpr std::string_view kBefore = R"("Output":")", kAfter = R"(\n")";
  const std::size_t begin = line.find(kBefore), end = line.rfind(kAfter);
  if (!line.starts_with('{') || end == std::string::npos || begin > end) return line;
  std::string plain;
  return absl::CUnescape(line.substr(0, end).substr(begin + kBefore.size()), &plain)
             ? scenarios::Printable(absl::StrReplaceAll(plain, {{"\t", " "}}))
             : line;
}

}  // namespace

// After "goroutine 7 [chan receive]:", each frame has a line such as "shop.TestPay.func1()" and an indented one such as
// "/src/shop_test.go:12 +0x4a".
void RunnerOutput::ReadGoroutines(const std::string& line) {
  constexpr std::size_t kLongestReason = 1000;
  const auto has = [&](const char* part) { return absl::StrContains(line, part); };
  if (line.starts_with("goroutine ") && line.ends_with("]:")) goroutine_ = line.substr(0, line.size() - 1);
  if (line.starts_with("goroutine ")) awaits_turn_ = false;
  if (line.starts_with("testing.(*T).Parallel(")) awaits_turn_ = true;
  if (awaits_turn_) return;
  if (const std::size_t test = line.find(".Test");
      test != std::string::npos && test_in_stacks_.empty() && !has(".TestMain("))
    test_in_stacks_ = line.substr(test + 1, line.find_first_of(".( ", test + 1) - test - 1);
  const bool is_own_line = has(".go:") && !has("runtime/") && !has("sync/") && !has("testing/") && !has("_testmain.go");
  if (goroutine_.empty() || !is_own_line || reason.size() > kLongestReason) return;
  const std::string file = line.substr(line.rfind('/') + 1);
  reason += " | " + Excerpt(std::exchange(goroutine_, "") + " at " + file.substr(0, file.find(" +0x")), kLongestRemark);
}

std::string RunnerOutput::Culprit() const {
  if (!failed.first().empty()) return failed.first();
  // Go: "panic: Log in goroutine after TestPay has completed"
  if (sim::MatchesPattern("in goroutine after * has completed", panic)) {
    const std::string before = panic.substr(0, panic.find(" has completed"));
    return before.substr(before.rfind(' ') + 1);
  }
  const bool is_possible = roll.unfinished().empty() || std::ranges::count(roll.unfinished(), test_in_stacks_) > 0;
  return roll.Running().empty() && is_possible ? test_in_stacks_ : roll.Running();
}

sim::programs::TestNames RunnerOutput::Names() const {
  std::set<std::string> suspects = failed.all();
  suspects.insert(Culprit());
  suspects.insert(roll.retried().value_or(""));
  return roll.Names(std::move(suspects));
}

void RunnerOutput::Read(const JUnitResults& results) {
  if (!results.is_named && !roll.is_blank()) return;
  const std::optional<std::string> retried = std::exchange(roll, {}).retried();
  TestRoll::Totals totals;
  for (const JUnitCase& one : results.cases) {
    roll.End(one.name, one.is_skipped);
    totals.has_pass = totals.has_pass || !one.is_skipped;
    if (one.has_failed && !std::exchange(totals.has_failure, true) && reason.empty() && !one.message.empty())
      reason = " | " + one.message;
    if (one.was_retried) roll.Retry(one.name);
    // pytest gives a failed attempt a case without any child.
    if (retried && one.name.ends_with(" (2)")) roll.Retry(one.name.substr(0, one.name.rfind(' ')));
  }
  if (retried) roll.Retry(roll.Names({}).tried.contains(*retried) ? *retried : "");
  const auto flaky = std::ranges::find_if(results.cases, &JUnitCase::was_retried);
  if (reason.empty() && flaky != results.cases.end() && !flaky->message.empty()) reason = " | " + flaky->message;
  roll.Close(totals);
  if (totals.has_failure) failed.Replace(results.cases);
}

// "1/2 Test #1: pays .............***Failed    0.01 sec". Its JUnit file has only the last attempt.
void RunnerOutput::ReadRetryOfCTest(const std::string& line) {
  const std::size_t name = line.find(": "), end = line.find(" .", name);
  if (end != std::string::npos && sim::MatchesPattern("Test *#*: ", line) &&
      (absl::StrContains(line, "***Failed") || absl::StrContains(line, "***Timeout") ||
       absl::StrContains(line, "***Exception")))
    roll.Retry(line.substr(0, end).substr(name + 2));
}

void RunnerOutput::Read(const std::string& printed, Components& components) {
  constexpr int kLinesOfGoogleTest = 5;
  constexpr std::size_t kLongestLine = 200, kMessagesOfGo = 3;
  const std::string line = WithoutColours(WithoutJsonOfGo(printed));
  const auto begins = [&](std::initializer_list<const char*> beginnings) {
    return std::ranges::any_of(beginnings, [&](const char* beginning) { return line.starts_with(beginning); });
  };
  const bool had_failed = !failed.first().empty();
  failed.Read(line);
  for (const Component runner : kKnownRunners) {
    if (!readers_.contains(runner) && components.Has(runner)) readers_[runner] = MakeRunnerReader(runner);
  }
  for (const auto& [runner, reader] : readers_) reader->Read(line, roll);

  // Go does not mark a failure among a test's messages, so the last ones are quoted. The messages follow the verdict,
  // or with -test.v precede it.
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
  } else if (line.ends_with(": Failure") || begins({"E   ", "AssertionError"}) ||
             (had_failed && line.substr(0, line.find(' ')).ends_with("Error:"))) {
    reason = quoted;
    is_reason_final_ = true;
    if (line.ends_with(": Failure")) lines_to_quote_ = kLinesOfGoogleTest;
  } else if (IsIndented(line) && absl::StrContains(line, ".go:") && absl::StrContains(line, ": ")) {
    if (messages_.size() == kMessagesOfGo) messages_.erase(messages_.begin());
    messages_.push_back(quoted);
    reason = absl::StrJoin(messages_, "");
  } else if (begins({"--- PASS", "--- SKIP"})) {
    messages_.clear();
    reason.clear();
  }
}

}  // namespace tools::programs
