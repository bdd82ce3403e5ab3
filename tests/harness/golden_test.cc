// Tests of golden files: the format loses no byte, a difference fails, and a rewrite changes only wording.
#include "tests/harness/golden.h"

#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/format/file.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"
#include "tests/paths.h"

namespace harness::golden_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

Output Echo(const std::string& input) { return input; }

std::string Message(const absl::Status& status) { return std::string(status.message()); }

class GoldenFiles : public testing::Test {
 protected:
  void Write(const std::string& text) const { ASSERT_TRUE(scenarios::WriteFile(compare_.path, text).ok()); }
  std::string Read() const { return scenarios::ReadFile(compare_.path, 1 << 20).value_or("no file"); }

  const TemporaryFolder folder_;
  const GoldenFile compare_{.path = folder_.Path("a.txt"), .rewrite = false};
  const GoldenFile rewrite_{.path = compare_.path, .rewrite = true};
};

TEST_F(GoldenFiles, InputExcludesTheFinalLineFeed) {
  Write("# A comment.\n\na\n\n# b\n----\n====\n----\n====\nc\n\n----\n====\n");
  std::vector<std::string> inputs;
  const auto collect = [&](const std::string& input) -> Output {
    inputs.push_back(input);
    return "";
  };
  EXPECT_EQ(Message(CheckGolden(compare_, collect)), "");
  EXPECT_THAT(inputs, testing::ElementsAre("a\n\n# b", "", "c\n"));
}

TEST_F(GoldenFiles, EveryTextSurvivesTheRoundTrip) {
  std::string all;
  for (int byte = 0; byte < 256; ++byte) all += static_cast<char>(byte);
  std::vector<LabelledOutput> outputs = {{all, all}};
  for (const std::string text : {"", " ", "\n", "\n\na", "a\n", "# a", "\n#", "----", "a\n====\nb", "\\x41", "a\r\n"})
    outputs.push_back({text, text});
  Write("old\n----\n====\n");
  ASSERT_EQ(Message(CheckGolden(rewrite_, outputs)), "");
  const std::string written = Read();
  EXPECT_EQ(Message(CheckGolden(compare_, outputs)), "");
  EXPECT_EQ(Message(CheckGolden(compare_, Echo)), "");
  EXPECT_EQ(Message(CheckGolden(rewrite_, Echo)), "");
  EXPECT_EQ(Read(), written);
}

TEST_F(GoldenFiles, EscapesOnlyBytesThatTheFileCannotHold) {
  Write("old\n----\n====\n");
  ASSERT_EQ(Message(CheckGolden(rewrite_, {{"# é", "# é \"\\\t\xFF \n----"}})), "");
  EXPECT_EQ(Read(), R"(\x23 é
----
# é "\\\x09\xff\x20
\x2d---
====
)");
}

TEST_F(GoldenFiles, EveryDifferenceIsReportedWithItsLine) {
  const std::string text = "one\n----\nuno\n====\ntwo\n----\ntwo\n====\nthree\n----\ntres\n====\n";
  Write(text);
  EXPECT_THAT(Message(CheckGolden(compare_, Echo)), AllOf(HasSubstr("a.txt:1:\none\n---- recorded\nuno\n---- actual"),
                                                          HasSubstr("a.txt:9:\nthree\n"), Not(HasSubstr("a.txt:5:"))));
  EXPECT_FALSE(CheckGolden(compare_, {{"one", "uno"}, {"two", "dos"}, {"three", "tres"}}).ok());
  EXPECT_EQ(Read(), text);
}

TEST_F(GoldenFiles, LabelsMustMatchTheFile) {
  Write("a\n----\n1\n====\nb\n----\n2\n====\n");
  EXPECT_TRUE(CheckGolden(compare_, {{"a", "1"}, {"b", "2"}}).ok());
  EXPECT_FALSE(CheckGolden(compare_, {{"a", "1"}}).ok());
  EXPECT_FALSE(CheckGolden(compare_, {{"a", "1"}, {"b", "2"}, {"c", ""}}).ok());
  EXPECT_FALSE(CheckGolden(rewrite_, {{"a", "1"}, {"a", "2"}}).ok());
  EXPECT_FALSE(CheckGolden(rewrite_, std::vector<LabelledOutput>{}).ok());
}

TEST_F(GoldenFiles, RewritingKeepsComments) {
  Write("# Heading.\n\na\n----\nold\n====\n\n# About b.\nb\n----\n====\n# The end.\n");
  ASSERT_EQ(Message(CheckGolden(rewrite_, Echo)), "");
  EXPECT_EQ(Read(), "# Heading.\n\na\n----\na\n====\n\n# About b.\nb\n----\nb\n====\n# The end.\n");
  ASSERT_EQ(Message(CheckGolden(rewrite_, {{"c", "3"}, {"b", "2"}})), "");
  EXPECT_EQ(Read(), "# Heading.\n\nc\n----\n3\n====\n\n# About b.\nb\n----\n2\n====\n# The end.\n");
}

TEST_F(GoldenFiles, RewritingCannotAcceptAWrongOutcome) {
  Write("a\n----\nold\n====\n");
  EXPECT_FALSE(CheckGolden(rewrite_, {{"a", Refusal(absl::OkStatus())}}).ok());
  EXPECT_FALSE(CheckGolden(rewrite_, [](const std::string&) { return Exited(3, {0, "fine\n"}); }).ok());
  EXPECT_EQ(Read(), "a\n----\nold\n====\n");
  EXPECT_TRUE(CheckGolden(rewrite_, {{"a", Refusal(absl::NotFoundError("no"))}, {"b", Exited(3, {3, "no\n"})}}).ok());
  EXPECT_EQ(Read(), "a\n----\nno\n====\nb\n----\nno\n[exit status 3]\n====\n");
}

TEST_F(GoldenFiles, AMissingEmptyOrMalformedFileFails) {
  EXPECT_FALSE(CheckGolden(compare_, Echo).ok());
  EXPECT_FALSE(CheckGolden(rewrite_, {{"a", "1"}}).ok());
  for (const char* text : {"", "# No case.\n", "a\n", "a\n----\na\n", "a\n====\n", "a\n----\n----\n====\n",
                           "\\n\n----\n====\n", "\\x4\n----\n====\n", "\\x4g\n----\n====\n"}) {
    Write(text);
    EXPECT_FALSE(CheckGolden(rewrite_, Echo).ok()) << text;
    EXPECT_EQ(Read(), text);
  }
}

TEST_F(GoldenFiles, PathsAreTheSameOnEveryMachine) {
  Write("a\n----\nTMP/x: see `TMP/y` and tests/z\n====\n");
  const std::string output =
      folder_.Path("x") + ": see `" + folder_.Path("y") + "` and " FAULTLINE_SOURCE_DIR "/tests/z";
  EXPECT_EQ(Message(CheckGolden(compare_, {{"a", output}})), "");
}

}  // namespace
}  // namespace harness::golden_test
