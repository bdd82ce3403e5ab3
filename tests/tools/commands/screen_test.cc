// The output of `run` on a terminal, which script(1) provides.
#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/program.h"

namespace screen_test {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

std::string OnTerminal(int columns, const std::string& command) {
  return harness::Shell("TERM=xterm NO_COLOR=1 script -qec 'stty cols " + std::to_string(columns) + "; " + command +
                        "' /dev/null </dev/null")
      .out;
}
std::string Screen(const std::string& arguments) { return OnTerminal(100, FAULTLINE_PROGRAM " run " + arguments); }

TEST(Screen, HoldsAReportWithItsNextStep) {
  for (const char* arguments :
       {"flagship", "flagship --seeds 1..5", "volatile_votes --seed 1", "gateway_restart", "frozen_lease",
        "volatile_votes --seeds 1..50 --set expect= --keep-going", "leader_crash --set run.settle=1ms"}) {
    const std::string screen = Screen(arguments);
    EXPECT_LE(std::ranges::count(screen, '\n'), 30) << screen;
    // On a busy machine, an erased line of progress comes first.
    EXPECT_THAT(screen, ContainsRegex("(\n|\r\x1B\\[K)(try|replay) +faultline"));
  }
}

TEST(Screen, ListsOnlyTheInvariantsThatDidNotHold) {
  EXPECT_THAT(Screen("flagship"), ContainsRegex("flagship +holds"));
  const std::string screen = Screen("leader_crash --set run.settle=1ms");
  EXPECT_THAT(screen, ContainsRegex("trace-completeness +inconclusive"));
  EXPECT_THAT(screen, Not(HasSubstr("election-safety")));
  EXPECT_THAT(Screen("flagship --verbose"), HasSubstr("election-safety"));
}

// A terminal gets the same words as a pipe, so no line is broken inside one.
TEST(Screen, BreaksReportsHelpAndErrorsAtWords) {
  const auto words = [](const std::string& text) {
    std::vector<std::string> all = absl::StrSplit(text, absl::ByAnyChar(" \r\n"), absl::SkipEmpty());
    std::erase_if(all, [](const std::string& word) { return word == "\\" || word == "#"; });
    return all;
  };
  for (const int columns : {50, 80}) {
    for (const std::string arguments :
         {"run flagship --progress never", "--help", "explain --help", "list faults", "run quiet --sed 1"}) {
      const std::string screen = OnTerminal(columns, FAULTLINE_PROGRAM " " + arguments);
      EXPECT_EQ(words(screen), words(harness::Faultline(arguments).out));
      for (const absl::string_view line : absl::StrSplit(screen, "\r\n")) {
        const auto is_first_byte = [](char byte) { return (static_cast<unsigned char>(byte) & 0xC0U) != 0x80U; };
        EXPECT_LE(std::ranges::count_if(line, is_first_byte), columns) << line;
      }
    }
  }
}

TEST(Screen, KeepsCommandsJsonAndScenariosUsable) {
  EXPECT_THAT(OnTerminal(40, FAULTLINE_PROGRAM " run flagship"),
              HasSubstr("faultline run flagship \\\r\n              --seeds 45..144"));
  for (const std::string arguments : {"run quiet --format json --progress never", "list flagship"}) {
    std::string screen = OnTerminal(40, FAULTLINE_PROGRAM " " + arguments);
    std::erase(screen, '\r');
    EXPECT_EQ(screen, harness::Faultline(arguments).out);
  }
}

TEST(Report, OfTheFlagshipHasNoLongListAndNoRiddle) {
  EXPECT_THAT(harness::Faultline("run flagship").out,
              testing::AllOf(ContainsRegex("behind .* during faults of [0-9]+ kinds\n"),
                             HasSubstr("faults spared some nodes, so that enough disks stay intact"),
                             Not(HasSubstr("faults["))));
}

// Neither command can finish before it is stopped.
TEST(Screen, ShowsProgressWithinItsWidth) {
  const std::string run = "timeout --foreground 3 " FAULTLINE_PROGRAM " run minority_partition ";
  EXPECT_THAT(OnTerminal(80, run + "--set run.duration=24h --set workload.think=1ms"),
              ContainsRegex("of 86,4[0-9]+ s simulated"));
  const std::string narrow = OnTerminal(21, run + "--seeds 1..100000000");
  EXPECT_THAT(narrow, HasSubstr("\r  minority_partition\x1b[K\r  minority_partition\x1b[K"));
}

TEST(CommandLine, AcceptsHelpAndAProtocolForRun) {
  EXPECT_EQ(harness::Faultline("help").out, harness::Faultline("--help").out);
  EXPECT_EQ(harness::Faultline("help run").out, harness::Faultline("run --help").out);
  EXPECT_THAT(harness::Faultline("run --protocol zab --verbose").out, HasSubstr("zxid-unique"));
  EXPECT_THAT(harness::Faultline("run leader_crash --protocol zab").out,
              HasSubstr("leader_crash --protocol zab --seeds"));
}

}  // namespace
}  // namespace screen_test
