// File kinds: when a command gets the wrong kind of file, the error names the kind and the right command.
#include "scenarios/kind.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/file.h"
#include "scenarios/load.h"
#include "scenarios/seed_file.h"
#include "tests/harness/temporary_folder.h"

namespace scenarios::kind_test {
namespace {

using testing::HasSubstr;

TEST(Kind, IsKnownByHowAFileBegins) {
  const std::vector<std::pair<std::string, FileKind>> cases = {
      {"# faultline replay a.seed\n\nformat: 1\nname: \"a\"", FileKind::kSeedFile},
      {"seed: \"7\" format: 1", FileKind::kSeedFile},
      {"# mine\ncluster {\n  protocol: \"raft\"\n}", FileKind::kScenario},
      {"cluster:\n  protocol: raft\n  nodes: 5\n", FileKind::kYaml},
      {"summary: a\nfaults:\n  - kind: crash\n", FileKind::kYaml},
      {"---\nsummary: a\n", FileKind::kYaml},
      {"{\"cluster\": {\"protocol\": \"raft\"}}", FileKind::kJson},
      {"{\"process\":0,\"f\":\"write\",\"value\":1,\"start\":1,\"end\":2}", FileKind::kHistory},
      {"{:type :invoke, :f :write, :value 4, :process 0, :time 1000}", FileKind::kHistory},
      {"{\"resourceSpans\":[]}", FileKind::kTraces},
      {std::string("\x0a\x57\x0a\x1a\x12\x05shop\x01", 11), FileKind::kBinary},
      {std::string("\0\0\0Y", 4), FileKind::kBinary},
      {"\x1F\x8B\x08", FileKind::kPacked},
      {"hello world", FileKind::kUnknown},
      {"", FileKind::kUnknown},
  };
  for (const auto& [text, kind] : cases) EXPECT_EQ(KindOf(text), kind) << text;
  for (const std::string& name : ShippedScenarios()) EXPECT_EQ(KindOf(*ShippedText(name)), FileKind::kScenario) << name;
}

class Misplaced : public testing::Test {
 protected:
  std::string Save(const std::string& name, const std::string& text) const {
    EXPECT_TRUE(WriteFile(folder_.Path(name), text).ok());
    return folder_.Path(name);
  }
  std::string Run(const std::string& name, const std::string& text) const {
    return std::string(LoadScenario(Save(name, text)).status().message());
  }
  std::string Replay(const std::string& name, const std::string& text) const {
    return std::string(LoadSeedFile(Save(name, text)).status().message());
  }

 private:
  const harness::TemporaryFolder folder_;
};

TEST_F(Misplaced, FilesSayWhatToType) {
  EXPECT_THAT(Run("a.seed", "# x\nformat: 1\nseed: \"1\"\n"), HasSubstr("a.seed: is a seed file; `faultline replay /"));
  EXPECT_THAT(Run("a.yaml", "cluster:\n  protocol: raft\n"), HasSubstr("is YAML; a scenario is Protobuf text, as in"));
  EXPECT_THAT(Run("a.json", "{\"cluster\":{}}"), HasSubstr("is JSON; a scenario is Protobuf text"));
  EXPECT_THAT(Run("a.jsonl", "{\"process\":0,\"f\":\"read\"}"),
              HasSubstr("is a history of clients; `faultline check /"));
  EXPECT_THAT(Run("t.json", "{\"resourceSpans\":[]}"),
              HasSubstr("has recorded traces; `faultline run flagship --traces /"));
  EXPECT_THAT(Replay("a.txtpb", "cluster { protocol: \"raft\" }"), HasSubstr("is a scenario; `faultline run /"));
  EXPECT_THAT(Replay("b.jsonl", "{\"process\":0,\"f\":\"read\"}"), HasSubstr("`faultline check /"));
  EXPECT_THAT(Replay("b.yaml", "a:\n  b: c\n"), HasSubstr("is YAML; want a seed file"));
}

TEST_F(Misplaced, InsteadOfAHistory) {
  const auto check = [&](const std::string& name, const std::string& text) {
    return std::string(InsteadOfHistory(Save(name, text)).message());
  };
  EXPECT_THAT(check("a.txtpb", "cluster { protocol: \"raft\" }"), HasSubstr("a.txtpb --history history.jsonl` writes"));
  EXPECT_THAT(check("a.seed", "format: 1"), HasSubstr("is a seed file; `faultline replay /"));
  EXPECT_THAT(check("t.json", "{\"resourceSpans\":[]}"), HasSubstr("has recorded traces; `faultline run"));
  EXPECT_THAT(check("h.jsonl.gz", "\x1F\x8B\x08"), HasSubstr("h.jsonl.gz: is compressed; unpack it with `gzip -d`"));
  EXPECT_THAT(check("h.jsonl", "{\"process\":0,\"f\":\"raed\"}"), "");
}

TEST_F(Misplaced, ALargeSeedFileIsNamedTooAndNamesWithSpacesAreNotPutIntoACommand) {
  const std::string large = "format: 1\n" + std::string(2 << 20, '#');
  EXPECT_THAT(Run("my first.seed", large), HasSubstr("my first.seed: is a seed file; `faultline replay FILE`"));
}

TEST_F(Misplaced, AScenarioWithMistakesIsStillAScenario) {
  EXPECT_THAT(Run("a.txtpb", "cluster { protocol: \"raft\" nods: 3 }"), HasSubstr("did you mean \"nodes\"?"));
}

}  // namespace
}  // namespace scenarios::kind_test
