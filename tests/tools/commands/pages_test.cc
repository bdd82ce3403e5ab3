// The manual page and the shell completions match the command line's own help.
#include "tools/commands/pages.h"

#include <string>

#include "gtest/gtest.h"
#include "scenarios/format/file.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"

namespace tools::pages_test {
namespace {

using harness::Result;

// A command line with every feature that some page formats specially.
class Pages : public testing::Test {
 protected:
  // The completions that bash offers for the last of these words.
  std::string Offered(const std::string& words) const {
    const std::string script = folder_.Path("kitchen.bash");
    EXPECT_TRUE(scenarios::WriteFile(script, BashCompletion(page_)).ok());
    return harness::Shell("bash -c 'source \"" + script + "\"; COMP_WORDS=(" + words +
                          "); COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _kitchen; echo \"${COMPREPLY[*]}\"'")
        .out;
  }

  const harness::TemporaryFolder folder_;
  const ProgramPage page_{
      {"bin/kitchen", "A kitchen.", "", {}},
      {{"cook",
        "Make it's soup",
        "Examples:\n  kitchen cook --hot",
        {{.names = {"POT"}, .description = "what: a pot [or two]", .positional = true, .offered = {"kettle"}},
         {.names = {"-p", "--pepper"},
          .description = "a lot,\n.or none",
          .takes_value = true,
          .values = {"black", "red"}},
         {.names = {"--hot"}, .description = "at once"}}},
       {"wash-up", "Later", "", {}}}};
};

TEST_F(Pages, TheManualListsCommandsOptionsAndExamples) {
  const std::string text = ManualPage(page_, "1.2");
  EXPECT_NE(text.find(".TH KITCHEN 1 \"\" \"kitchen 1.2\"\n"), std::string::npos) << text;
  EXPECT_NE(text.find("kitchen \\- a kitchen\n"), std::string::npos) << text;
  EXPECT_NE(text.find(".SS kitchen cook\nMake it's soup.\n"), std::string::npos) << text;
  EXPECT_NE(text.find(".B \\-p, \\-\\-pepper black|red\na lot, .or none\n"), std::string::npos) << text;
  EXPECT_NE(text.find(".nf\nExamples:\n  kitchen cook \\-\\-hot\n.fi\n"), std::string::npos) << text;
}

TEST_F(Pages, BashOffersCommandsOptionsAndValues) {
  if (harness::Shell("bash --version").code != 0) GTEST_SKIP() << "no bash here";
  EXPECT_EQ(Offered("kitchen \"\""), "cook wash-up --help --version\n");
  EXPECT_EQ(Offered("kitchen w"), "wash-up\n");
  EXPECT_EQ(Offered("kitchen cook --"), "--pepper --hot\n");
  EXPECT_EQ(Offered("kitchen cook --pepper \"\""), "black red\n");
  EXPECT_EQ(Offered("kitchen cook ke"), "kettle\n");
}

TEST_F(Pages, ZshCompletionListsCommandsOptionsAndValues) {
  const std::string text = ZshCompletion(page_);
  EXPECT_EQ(text.find("#compdef kitchen\n_kitchen() {\n"), 0u) << text;
  EXPECT_NE(text.find("'cook:Make it'\\''s soup'"), std::string::npos) << text;
  EXPECT_NE(text.find("'--pepper[a lot, .or none]:value:(black red)'"), std::string::npos) << text;
  EXPECT_NE(text.find("'--hot[at once]'"), std::string::npos) << text;
  if (harness::Shell("zsh --version").code != 0) return;
  const std::string script = folder_.Path("_kitchen");
  ASSERT_TRUE(scenarios::WriteFile(script, text).ok());
  const Result checked = harness::Shell("zsh -n \"" + script + "\"");
  EXPECT_EQ(checked.code, 0) << checked.out;
}

}  // namespace
}  // namespace tools::pages_test
