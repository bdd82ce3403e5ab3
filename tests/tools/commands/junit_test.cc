// The JUnit report for CI systems.
#include "tools/reports/text/junit.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace tools::junit_test {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::Not;

TEST(JUnit, ReportsEveryOutcomeWithItsDetailsAndTime) {
  const std::vector<TestCase> cases = {
      {"story", "held", "", "", "fine", "", 7ms},
      {"story", "broken", "faultline run story --seed 3", "", "n1 and n2 differ\nseed file a.seed", "", 1500ms},
      {"story", "quiet", "", "inconclusive in 2 runs", ""},
      {"replay", "b.seed", "", "", "", "b.seed:1:1: name: wrong\n  want a seed file", 0ms},
  };
  EXPECT_EQ(JUnitText(cases, 61'007ms),
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
            "<testsuite name=\"faultline\" tests=\"4\" failures=\"1\" errors=\"1\" skipped=\"1\" time=\"61.007\">\n"
            "  <testcase classname=\"story\" name=\"held\" time=\"0.007\">\n"
            "    <system-out>fine</system-out>\n"
            "  </testcase>\n"
            "  <testcase classname=\"story\" name=\"broken\" time=\"1.500\">\n"
            "    <failure message=\"faultline run story --seed 3\">n1 and n2 differ\n"
            "seed file a.seed\n"
            "faultline run story --seed 3</failure>\n"
            "    <system-out>n1 and n2 differ\n"
            "seed file a.seed</system-out>\n"
            "  </testcase>\n"
            "  <testcase classname=\"story\" name=\"quiet\" time=\"0.000\">\n"
            "    <skipped message=\"inconclusive in 2 runs\">inconclusive in 2 runs</skipped>\n"
            "  </testcase>\n"
            "  <testcase classname=\"replay\" name=\"b.seed\" time=\"0.000\">\n"
            "    <error message=\"b.seed:1:1: name: wrong\">b.seed:1:1: name: wrong\n"
            "  want a seed file</error>\n"
            "  </testcase>\n"
            "</testsuite>\n");
}

TEST(JUnit, EscapesMarkupAndReplacesInvalidCharacters) {
  const std::string report = JUnitText({{"a\"b", "<c>", "d\ne", "", "f & \x1b[2J\xEF\xBF\xBF g \xff", ""}}, 0ms);
  EXPECT_THAT(report, HasSubstr("classname=\"a&quot;b\" name=\"&lt;c&gt;\""));
  EXPECT_THAT(report, HasSubstr("message=\"d&#10;e\""));
  EXPECT_THAT(report, HasSubstr("f &amp; ?[2J? g ?\n"));
  for (const std::string forbidden : {"\x1b", "\xEF\xBF\xBF", "\xff"}) EXPECT_THAT(report, Not(HasSubstr(forbidden)));
}

}  // namespace
}  // namespace tools::junit_test
