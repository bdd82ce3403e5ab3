// Conversations: each file in tests/testdata/<protocol>/ is a scripted test of that protocol. tests/harness/script.h
// describes the format.
//
// With FAULTLINE_REWRITE_GOLDEN=1 the files are rewritten with the nodes' actual reactions. Review the diff before you
// commit it.
#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "tests/harness/interpreter.h"
#include "tests/paths.h"

namespace conversations_test {
namespace {

const std::filesystem::path kTestdata = std::filesystem::path(FAULTLINE_SOURCE_DIR) / "tests" / "testdata";

// The sorted names of all conversations, such as "raft/first_election".
std::vector<std::string> Conversations() {
  std::vector<std::string> found;
  for (const auto& [protocol, make] : harness::Interpreters()) {
    for (const auto& file : std::filesystem::directory_iterator(kTestdata / protocol)) {
      if (file.path().extension() == ".txt") found.push_back(protocol + "/" + file.path().stem().string());
    }
  }
  std::sort(found.begin(), found.end());
  return found;
}

class Conversation : public testing::TestWithParam<std::string> {};

TEST_P(Conversation, MatchesItsScript) {
  const std::string& name = GetParam();
  const std::filesystem::path path = kTestdata / (name + ".txt");
  std::stringstream text;
  text << std::ifstream(path).rdbuf();
  const auto interpreter = harness::Interpreters().at(name.substr(0, name.find('/')))();
  const auto played = harness::Play("tests/testdata/" + name + ".txt", text.str(), *interpreter);
  ASSERT_TRUE(played.ok()) << played.status().message();
  const char* rewrite = std::getenv("FAULTLINE_REWRITE_GOLDEN");
  if (rewrite != nullptr && std::string(rewrite) == "1")
    std::ofstream(path) << *played;
  else
    EXPECT_EQ(*played, text.str());
}

INSTANTIATE_TEST_SUITE_P(Golden, Conversation, testing::ValuesIn(Conversations()), [](const auto& instance) {
  std::string name = instance.param;
  std::replace(name.begin(), name.end(), '/', '_');
  return name;
});

}  // namespace
}  // namespace conversations_test
