// The reader of JUnit files, on the forms that runners write.
#include "tools/programs/runners/junit_file.h"

#include <gtest/gtest.h>

#include <string>

namespace junit_file_test {
namespace {

std::string Cases(const std::string& xml) {
  const auto cases = tools::programs::ReadJUnit(xml);
  if (!cases) return "none";
  std::string text;
  for (const tools::programs::JUnitCase& one : *cases)
    text += one.name + (one.has_failed ? " failed " + one.message : "") + (one.is_skipped ? " skipped" : "") + ";";
  return text;
}

constexpr const char* kFile = R"(<?xml version="1.0"?><!-- <testcase name="old"/> -->
<testsuites><testsuite name='a > b'>
  <testcase classname="shop.Shop" name="pays &lt;1&gt;"><system-out><![CDATA[<failure/>]]></system-out></testcase>
  <testcase name = 'ships' classname="ships"><failure message="1 &amp; 2">a > b</failure><error message="later"/></testcase>
  <testcase classname="test" name="adds"/><error message="of the suite"/>
  <testcase name="waits"><skipped/></testcase><testcase name="rests" status="disabled"/>
  <testcase name="todo"><skipped type="todo"/><failure/></testcase>
</testsuite></testsuites>)";

TEST(JUnitFile, GivesEachCaseItsNameAndResult) {
  const std::string cases = "shop.Shop.pays <1>;ships failed 1 & 2;adds;waits skipped;rests skipped;todo skipped;";
  EXPECT_EQ(Cases(kFile), cases);
  EXPECT_EQ(Cases("\xef\xbb\xbf" + std::string(kFile) + "\r\n"), cases);
  EXPECT_EQ(Cases("<testsuite tests=\"0\"/>"), "");
}

TEST(JUnitFile, AFailureOutweighsASkipUnlessItWasExpected) {
  EXPECT_EQ(Cases("<testsuite><testcase name='a'><failure/><skipped/></testcase></testsuite>"), "a failed ;");
  EXPECT_EQ(Cases("<testsuite><testcase name='a'><failure/><skipped type='todo'/></testcase></testsuite>"),
            "a skipped;");
}

TEST(JUnitFile, EachCaseGetsANameOfItsOwn) {
  auto cases = *tools::programs::ReadJUnit(R"(<testsuites name="all">
    <testsuite name="cart"><testsuite name="empty"><testcase classname="test" name="works"/></testsuite>
      <testcase classname="C" name="twice"/><testcase classname="C" name="once"><flakyError/></testcase></testsuite>
    <testsuite name="shop"><testcase classname="C" name="twice"/>
      <testcase classname="C" name="again"><failure/></testcase><testcase classname="C" name="again"/></testsuite>
    </testsuites>)");
  tools::programs::CompleteNames(cases);
  std::string names;
  for (const tools::programs::JUnitCase& one : cases) names += one.name + (one.was_retried ? " retried;" : ";");
  EXPECT_EQ(names, "cart > empty > works;cart > C.twice;C.once retried;shop > C.twice;C.again retried;C.again (2);");
}

TEST(JUnitFile, NeedNotBeWellFormed) {
  const std::string failure = "<testcase name='b'><failure/></testcase></testsuite>";
  EXPECT_EQ(Cases(std::string("<testsuite><testcase name='a'>") + '\0' + "</testcase>" + failure), "a;b failed ;");
  EXPECT_EQ(Cases("<testsuite><testcase name='a'>at <anonymous></testcase>" + failure), "a;b failed ;");
  EXPECT_EQ(Cases("<testsuite>" + failure + "1 < 2 <ok>"), "b failed ;");
}

TEST(JUnitFile, ReadsAppendedReports) {
  const std::string head = "<?xml version='1.0'?><testsuite><testcase name=";
  EXPECT_EQ(Cases(head + "'a'/></testsuite>\n" + head + "'b'><failure/></testcase></testsuite>"), "a;b failed ;");
}

TEST(JUnitFile, AnotherOrAnUnfinishedFileIsNone) {
  EXPECT_EQ(Cases("<project><testsuite/></project>"), "none");
  const std::string whole = kFile;
  for (std::size_t size = 0; size < whole.size(); ++size) EXPECT_EQ(Cases(whole.substr(0, size)), "none") << size;
}

}  // namespace
}  // namespace junit_file_test
