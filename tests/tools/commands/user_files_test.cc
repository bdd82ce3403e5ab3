// No command removes or replaces a file of the user's, except the outputs that it was given.
#include <filesystem>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/workspace.h"
#include "tools/reports/pictures/exports.h"

namespace user_files_test {
namespace {

using testing::HasSubstr;

TEST(UserFiles, SurviveInTheFolderOfACorpus) {
  const harness::Workspace folder;
  const auto names = {"notes.txt.backup", "docs/config.json.sample", "shards/a.results.backup",
                      "violations/mine/first.seed.before", "README.md"};
  for (const char* name : names) folder.Write(name, "mine");
  std::filesystem::create_symlink("README.md", folder.Path("latest.md"));
  EXPECT_EQ(folder.Faultline("fuzz --protocol raft --runs 1 --corpus .").code, 0);
  EXPECT_EQ(folder.Faultline("fuzz --protocol zab --runs 1 --corpus other").code, 0);
  EXPECT_EQ(folder.Faultline("merge . other").code, 0);
  for (const char* name : names) EXPECT_EQ(folder.Read(name), "mine") << name;
  EXPECT_EQ(folder.Read("latest.md"), "mine");
}

TEST(UserFiles, WithANameThatACorpusNeedsStopTheCampaign) {
  for (const std::string name : {"stats.json", "latest"}) {
    const harness::Workspace folder;
    folder.Write(name, "mine");
    const harness::Result result = folder.Faultline("fuzz --protocol redlock --runs 20 --corpus .");
    EXPECT_EQ(result.code, 3);
    EXPECT_THAT(result.out, HasSubstr(name + ": cannot replace"));
    EXPECT_EQ(folder.Read(name), "mine");
    EXPECT_EQ(folder.FileCount(), 1U);
  }
}

TEST(UserFiles, AreNotReplacedByTheCommandThatReadsThem) {
  const harness::Workspace folder;
  const std::string scenario = folder.Exits(0, "list quiet"), trace = folder.Read(folder.Field("one-trace.jsonl"));
  folder.Write("s.txtpb", scenario);
  folder.Write("traces/t.jsonl", trace);
  std::filesystem::create_symlink("s.txtpb", folder.Path("link.txtpb"));
  folder.Exits(0, "run volatile_votes --seed 1 --save a.seed");
  const std::string seed = folder.Read("a.seed");
  for (const char* command :
       {"run s.txtpb --save s.txtpb", "run link.txtpb --junit traces/../s.txtpb", "fuzz s.txtpb --junit s.txtpb",
        "run quiet --traces traces --recording traces/t.jsonl",
        "view s.txtpb --set traces.source=traces -o traces/t.jsonl",
        "run s.txtpb --margin cluster.nodes=3..4 --plot s.txtpb", "compare s.txtpb --view s.txtpb",
        "replay a.seed --recording a.seed", "replay . --junit a.seed", "shrink a.seed -o a.seed"}) {
    EXPECT_THAT(folder.Exits(3, command), HasSubstr("that is the input"));
  }
  EXPECT_THAT(folder.Exits(3, "run quiet --save x --junit ./x"), HasSubstr("also the file of --save"));
  EXPECT_EQ(folder.Read("s.txtpb"), scenario);
  EXPECT_EQ(folder.Read("traces/t.jsonl"), trace);
  EXPECT_EQ(folder.Read("a.seed"), seed);
}

TEST(UserFiles, AreNotReplacedByAViewWithADefaultName) {
  const harness::Workspace folder;
  const auto check = [&](const std::string& options, const std::string& file) {
    const std::string view = "view minority_partition --no-odds --no-twin " + options;
    folder.Write(file, "mine");
    folder.Exits(3, view);
    EXPECT_EQ(folder.Read(file), "mine");
    folder.Exits(0, view + " -o " + file);
    folder.Exits(0, view);
  };
  check("", "minority_partition.html");
  for (const tools::ExportFormat& format : tools::ExportFormats())
    check("--as " + std::string(format.name), "minority_partition" + std::string(format.ending));
}

TEST(UserFiles, AreNotReplacedByThePageOfAMerge) {
  const harness::Workspace folder;
  folder.Exits(0, "fuzz --protocol raft --runs 1 --corpus c");
  folder.Exits(3, "merge c --view c/stats.json");
  folder.Exits(3, "merge c --view seen --sightings seen");
  folder.Exits(3, "fuzz --protocol raft --runs 2 --corpus c --junit c/shards/*.results");
}

TEST(UserFiles, KeepTheirPermissionsWhenTheyAreReplaced) {
  constexpr auto kPrivate = std::filesystem::perms::owner_read | std::filesystem::perms::owner_write;
  const harness::Workspace folder;
  folder.Write("run.seed", "");
  std::filesystem::permissions(folder.Path("run.seed"), kPrivate);
  EXPECT_EQ(folder.Faultline("run quiet --save run.seed").code, 0);
  EXPECT_EQ(std::filesystem::status(folder.Path("run.seed")).permissions(), kPrivate);
}

}  // namespace
}  // namespace user_files_test
