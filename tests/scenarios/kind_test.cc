// File kinds: when a command gets the wrong kind of file, the error names the kind and the right command.
#include "scenarios/format/kind.h"

#include "gtest/gtest.h"
#include "scenarios/format/file.h"
#include "scenarios/format/load.h"
#include "scenarios/format/seed_file.h"
#include "tests/harness/golden.h"
#include "tests/harness/temporary_folder.h"

namespace scenarios::kind_test {
namespace {

TEST(Kind, IsDetectedFromTheStartOfAFile) {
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
  harness::Output Run(const std::string& name, const std::string& text) const {
    return harness::Refusal(LoadScenario(Save(name, text)));
  }
  harness::Output Replay(const std::string& name, const std::string& text) const {
    return harness::Refusal(LoadSeedFile(Save(name, text)));
  }

 private:
  const harness::TemporaryFolder folder_;
};

TEST_F(Misplaced, RunAndReplaySuggestTheRightCommand) {
  EXPECT_GOLDEN("kind/run_and_replay", {{"run a seed file", Run("a.seed", "# x\nformat: 1\nseed: \"1\"\n")},
                                        {"run YAML", Run("a.yaml", "cluster:\n  protocol: raft\n")},
                                        {"run JSON", Run("a.json", "{\"cluster\":{}}")},
                                        {"run a history", Run("a.jsonl", "{\"process\":0,\"f\":\"read\"}")},
                                        {"run traces", Run("t.json", "{\"resourceSpans\":[]}")},
                                        {"replay a scenario", Replay("a.txtpb", "cluster { protocol: \"raft\" }")},
                                        {"replay a history", Replay("b.jsonl", "{\"process\":0,\"f\":\"read\"}")},
                                        {"replay YAML", Replay("b.yaml", "a:\n  b: c\n")}});
}

TEST_F(Misplaced, CheckNamesTheKindOfAFileThatIsNotAHistory) {
  const auto check = [&](const std::string& name, const std::string& text) {
    return harness::Refusal(InsteadOfHistory(Save(name, text)));
  };
  EXPECT_GOLDEN("kind/check", {{"check a scenario", check("a.txtpb", "cluster { protocol: \"raft\" }")},
                               {"check a seed file", check("a.seed", "format: 1")},
                               {"check traces", check("t.json", "{\"resourceSpans\":[]}")},
                               {"check a compressed file", check("h.jsonl.gz", "\x1F\x8B\x08")}});
  EXPECT_EQ(InsteadOfHistory(Save("h.jsonl", "{\"process\":0,\"f\":\"raed\"}")), absl::OkStatus());
}

TEST_F(Misplaced, ALargeSeedFileIsRecognisedAndAPathWithSpacesStaysOutOfTheHint) {
  const std::string large = "format: 1\n" + std::string(2 << 20, '#');
  EXPECT_GOLDEN("kind/large_seed_file", {{"run a seed file of 2 MiB", Run("my first.seed", large)}});
}

TEST_F(Misplaced, AScenarioWithMistakesIsStillAScenario) {
  EXPECT_GOLDEN("kind/misspelt_scenario",
                {{"run a scenario with a misspelt field", Run("a.txtpb", "cluster { protocol: \"raft\" nods: 3 }")}});
}

}  // namespace
}  // namespace scenarios::kind_test
