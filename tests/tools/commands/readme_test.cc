// The examples in the documentation must match the program's output. The test plays every line that begins with `$ `,
// and fails on one that it cannot play. The lines below the command must appear in its output, in the same order. A
// line of dots marks an omission. The commands of one page run in order in one folder, with links to the source tree.
//
// tests/docs/pages.sh rejects output that is quoted without a command.
#include <sys/wait.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/temporary_folder.h"
#include "tests/paths.h"
#include "tools/support/exit_code.h"

namespace readme_test {
namespace {

using testing::HasSubstr;

struct Example {
  std::string command;
  std::vector<std::string> lines;
};

std::filesystem::path Root() { return FAULTLINE_SOURCE_DIR; }

std::vector<std::string> TrimmedLines(std::istream&& text) {
  std::vector<std::string> lines;
  for (std::string line; std::getline(text, line);) lines.emplace_back(absl::StripAsciiWhitespace(line));
  return lines;
}

std::vector<Example> ExamplesIn(const std::vector<std::string>& page) {
  std::vector<Example> examples;
  bool quoting = false, in_document = false;
  for (const std::string& line : page) {
    if (line.starts_with("```")) quoting = in_document = false;
    if (in_document) {
      examples.back().command += "\n" + line;
      in_document = line != "END";
    } else if (line.starts_with("$ ")) {
      examples.push_back({line.substr(2), {}});
      quoting = true;
      in_document = line.ends_with("<<'END'");
    } else if (quoting && line != "…" && !line.empty()) {
      examples.back().lines.push_back(line);
    }
  }
  return examples;
}

// Returns the example's mistake, or an empty string.
std::string Play(const Example& example, const harness::TemporaryFolder& folder, bool must_succeed) {
  std::string command = example.command;
  if (command == "tools/run") {  // without the build
    command = "faultline run flagship";
  } else if (!command.starts_with("faultline ") && !command.starts_with("cat ")) {
    return "cannot be played: put it into an `sh` block, without output";
  }
  const std::string programs = std::filesystem::path(FAULTLINE_PROGRAM).parent_path().string();
  const std::string script = absl::StrCat("cd '", folder.path().string(), "' || exit 127\nPATH='", programs,
                                          "':$PATH\nexec </dev/null >.output 2>&1\n", command);
  const int status = std::system(script.c_str());
  const std::vector<std::string> output = TrimmedLines(std::ifstream(folder.Path(".output")));
  const int highest = must_succeed || command.starts_with("cat ") ? 0 : static_cast<int>(tools::kInconclusive);
  if (!WIFEXITED(status) || WEXITSTATUS(status) > highest) return "could not run: " + testing::PrintToString(output);
  auto from = output.begin();
  for (const std::string& line : example.lines) {
    from = std::find(from, output.end(), line);
    if (from == output.end()) return "does not print this line in the quoted order:\n  " + line;
    ++from;
  }
  return "";
}

// With `must_succeed`, a command that exits with another status than 0 must show it, by `; echo $?`.
std::string MistakesOf(const std::vector<std::string>& page, bool must_succeed = false) {
  const harness::TemporaryFolder folder;
  for (const char* name : {"docs", "scenarios", "tests"}) {
    std::filesystem::create_directory_symlink(Root() / name, folder.path() / name);
  }
  std::string mistakes;
  for (const Example& example : ExamplesIn(page)) {
    const std::string mistake = Play(example, folder, must_succeed);
    if (!mistake.empty()) absl::StrAppend(&mistakes, "`", example.command, "` ", mistake, "\n");
  }
  return mistakes;
}

std::vector<std::string> Pages() {
  std::vector<std::string> pages;
  const auto add = [&](const std::filesystem::path& file) {
    if (file.extension() == ".md") pages.push_back(file.lexically_relative(Root()).string());
  };
  for (const auto& file : std::filesystem::directory_iterator(Root())) add(file);
  for (const char* folder : {"docs", "invariants", "protocols", "scenarios", "sim", "tests", "tools"}) {
    for (const auto& file : std::filesystem::recursive_directory_iterator(Root() / folder)) add(file);
  }
  // These compile code, so their own test plays them against an installation.
  for (const char* guide : {"docs/tutorial.md", "docs/collectors/own-backend.md"}) std::erase(pages, guide);
  // These need servers, so tests/docs/guide.sh plays them.
  for (const char* guide : {"docs/collectors/services.md", "docs/guides/flaky-tests.md", "docs/servers/own-server.md",
                            "docs/servers/operating.md", "docs/servers/workloads.md", "docs/servers/packs.md",
                            "docs/protocols/running.md"}) {
    std::erase(pages, guide);
  }
  std::sort(pages.begin(), pages.end());
  return pages;
}

std::vector<std::string> Read(const std::string& page) { return TrimmedLines(std::ifstream(Root() / page)); }

class Page : public testing::TestWithParam<std::string> {};

TEST_P(Page, ExamplesMatchTheProgramsOutput) {
  const bool is_for_newcomers = GetParam() == "README.md" || GetParam() == "docs/getting-started.md";
  EXPECT_EQ(MistakesOf(Read(GetParam()), is_for_newcomers), "");
}

INSTANTIATE_TEST_SUITE_P(Readme, Page, testing::ValuesIn(Pages()), [](const auto& info) {
  std::string name = info.param;
  std::ranges::replace_if(
      name, [](char c) { return !absl::ascii_isalnum(c); }, '_');
  return name;
});

TEST(Readme, TheExamplesAreFound) {
  std::size_t examples = 0;
  for (const std::string& page : Pages()) examples += ExamplesIn(Read(page)).size();
  EXPECT_GE(examples, 20U);
}

TEST(Readme, ShowsThePictureThatItsCommandDraws) {
  std::vector<std::string> page = Read("docs/getting-started.md");
  page.insert(page.end(), {"$ cat lost.svg | diff - docs/pictures/lost_span.svg", "```"});
  EXPECT_EQ(MistakesOf(page), "");
  page = Read("README.md");
  page.insert(page.end(), {"$ cat stale.svg | diff - docs/pictures/stale_lease.svg",
                           "$ cat region_cut.svg | diff - docs/pictures/region_cut.svg", "```"});
  EXPECT_EQ(MistakesOf(page), "");
}

TEST(Readme, WrongExamplesAreRejected) {
  EXPECT_EQ(MistakesOf({"$ faultline list models | cut -d' ' -f1 >a", "$ cat a", "register", "…", "queue"}), "");
  EXPECT_THAT(MistakesOf({"$ faultline list models | cut -d' ' -f1", "queue", "register"}), HasSubstr("not print"));
  EXPECT_THAT(MistakesOf({"$ faultline list models", "invented"}), HasSubstr("not print"));
  EXPECT_THAT(MistakesOf({"$ faultline run --invented"}), HasSubstr("could not run"));
  EXPECT_THAT(MistakesOf({"$ cat >a <<'END'", "b", "END", "$ cat a", "c"}), HasSubstr("not print"));
  EXPECT_THAT(MistakesOf({"$ cat missing"}), HasSubstr("could not run"));
  EXPECT_THAT(MistakesOf({"$ faultline run sync_off --set expect="}, true), HasSubstr("could not run"));
  EXPECT_THAT(MistakesOf({"$ make"}), HasSubstr("cannot be played"));
}

}  // namespace
}  // namespace readme_test
