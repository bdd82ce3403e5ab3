// Patterns, the shapes of lines, and their place in a trigger.
#include "sim/faults/pattern.h"

#include "gtest/gtest.h"
#include "sim/faults/trigger.h"

namespace sim {
namespace {

TEST(Pattern, TheTextContainsItsPartsInOrder) {
  for (const char* pattern : {"", "*", "wal", "wal/*.log", "**l*l*", "data/wal/0.log"})
    EXPECT_TRUE(MatchesPattern(pattern, "data/wal/0.log")) << pattern;
  for (const char* pattern : {"WAL", "log*wal", "wal*al", "0?log"})
    EXPECT_FALSE(MatchesPattern(pattern, "data/wal/0.log")) << pattern;
}

TEST(Pattern, AShapeLacksNumbersIdsAndTimes) {
  EXPECT_EQ(ShapeOf("12:00:01 8e9e05c5 leads term 2"), "* leads term *");
  EXPECT_EQ(ShapeOf("peers [1, 2, 3]"), ShapeOf("peers [7]"));
  EXPECT_EQ(ShapeOf("wal/00-1f.wal"), "wal/*.wal");
}

TEST(Pattern, AShapeIsAPatternThatMatchesItsLine) {
  for (const std::string& line : std::vector<std::string>{"", "7", "1:M * it's \033 \xc3\xa9", std::string(999, 'x')}) {
    EXPECT_TRUE(IsPattern(ShapeOf(line))) << line;
    EXPECT_TRUE(MatchesPattern(ShapeOf(line), line)) << line;
  }
}

TEST(Pattern, ATriggerQuotesIt) {
  for (const char* text : {"SyncBegan 'wal/*.wal' n1 #3 @4s +2ms", "Logged ' can't  reach n1 #2 @ '"})
    EXPECT_EQ(FormatTrigger(ParseTrigger(text).value()), text);
  EXPECT_EQ(ParseTrigger("Logged n1 'a b'").value().pattern, "a b");
  for (const char* text : {"Logged ''", "Logged 'a", "'a'", "Logged 'a\nb'", "Logged 'a' b"})
    EXPECT_FALSE(ParseTrigger(text).ok()) << text;
  EXPECT_FALSE(ParseTrigger("Logged '" + std::string(kLongestPattern + 1, 'x') + "'").ok());
}

}  // namespace
}  // namespace sim
