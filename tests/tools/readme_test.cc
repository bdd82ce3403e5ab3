// The examples in the documentation must match the program's output. The test runs each block that begins with the
// command `$ tools/run` or `$ faultline …`. The block's lines must appear in the output in the same order. A line of
// dots matches any number of lines. The blocks of one page run in order in one folder, where `tests` links to the
// source tree's.
#include <sys/wait.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "gtest/gtest.h"
#include "tests/harness/temporary_folder.h"
#include "tests/paths.h"
#include "tools/support/exit_code.h"

namespace readme_test {
namespace {

std::string Trimmed(std::string_view line) {
  const std::size_t begin = line.find_first_not_of(' ');
  if (begin == std::string_view::npos) return {};
  return std::string(line.substr(begin, line.find_last_not_of(' ') - begin + 1));
}

struct Example {
  std::string arguments;
  std::vector<std::string> lines;
  bool on_terminal = false;
};

std::vector<Example> ExamplesIn(const std::filesystem::path& page) {
  std::ifstream readme(page);
  std::vector<Example> examples;
  bool quoting = false;
  for (std::string line; std::getline(readme, line);) {
    if (line.rfind("```", 0) == 0) quoting = false;
    if (line == "$ tools/run" || line.rfind("$ faultline ", 0) == 0) {
      examples.push_back({line == "$ tools/run" ? "run flagship" : line.substr(12), {}, line == "$ tools/run"});
      quoting = true;
    } else if (quoting && Trimmed(line) != "…" && !Trimmed(line).empty()) {
      examples.back().lines.push_back(Trimmed(line));
    }
  }
  return examples;
}

std::vector<std::string> OutputOf(const Example& example, const std::string& folder) {
  std::vector<std::string> lines;
  std::string command = FAULTLINE_PROGRAM " " + example.arguments;
  if (example.on_terminal)
    command = "script -qec '" + command + " --color never --progress never' /dev/null </dev/null";
  FILE* program = popen(("cd " + folder + " && " + command).c_str(), "r");
  char line[4096];
  while (std::fgets(line, sizeof line, program) != nullptr) {
    lines.push_back(Trimmed(std::string_view(line).substr(0, std::string_view(line).find_first_of("\r\n"))));
  }
  const int status = pclose(program);
  // the command was able to run
  EXPECT_TRUE(WIFEXITED(status) && WEXITSTATUS(status) <= tools::kInconclusive) << example.arguments;
  return lines;
}

std::vector<std::filesystem::path> Pages() {
  const std::filesystem::path root = FAULTLINE_SOURCE_DIR;
  std::vector<std::filesystem::path> pages{root / "README.md"};
  for (const char* folder : {"docs", "invariants", "protocols", "scenarios", "sim", "tests", "tools"}) {
    for (const auto& file : std::filesystem::recursive_directory_iterator(root / folder)) {
      if (file.path().extension() == ".md") pages.push_back(file.path());
    }
  }
  std::sort(pages.begin(), pages.end());
  return pages;
}

void Play(const std::filesystem::path& page) {
  const harness::TemporaryFolder folder;
  std::filesystem::create_directory_symlink(std::filesystem::path(FAULTLINE_SOURCE_DIR) / "tests",
                                            folder.path() / "tests");
  for (const Example& example : ExamplesIn(page)) {
    const std::vector<std::string> output = OutputOf(example, folder.path().string());
    auto from = output.begin();
    for (const std::string& line : example.lines) {
      const auto found = std::find(from, output.end(), line);
      if (found == output.end()) {
        ADD_FAILURE() << "`faultline " << example.arguments << "` does not print this line of " << page.string()
                      << " in the quoted order:\n  " << line << "\nUpdate the quoted output.";
        break;
      }
      from = found + 1;
    }
  }
}

TEST(Readme, ExamplesMatchTheProgramsOutput) {
  std::size_t examples = 0;
  for (const std::filesystem::path& page : Pages()) {
    examples += ExamplesIn(page).size();
    Play(page);
  }
  EXPECT_GE(examples, 12U);
}

}  // namespace
}  // namespace readme_test
