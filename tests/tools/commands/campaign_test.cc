// `campaign`: the text for each engine, and the arguments that reach the shards. tests/campaigns has the tests with a
// real Slurm and with the engines' schemas.
#include <filesystem>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/format/file.h"
#include "tests/harness/golden.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"
#include "tools/support/exit_code.h"
#include "tools/support/shell_words.h"

namespace tools::campaign_test {
namespace {

using testing::HasSubstr;

// A folder whose `bin` is the only place in which the shell finds sbatch.
class CampaignCommand : public testing::Test {
 protected:
  CampaignCommand() {
    std::filesystem::create_directory(folder_.Path("bin"));
    for (const std::string tool : {"mkdir", "rm"}) std::filesystem::create_symlink("/bin/" + tool, Path("bin/" + tool));
  }

  std::string Path(const std::string& name) const { return folder_.Path(name); }
  void Script(const std::string& name, const std::string& text) const {
    ASSERT_TRUE(scenarios::WriteFile(Path("bin/" + name), "#!/bin/sh\n" + text + "\n").ok());
    std::filesystem::permissions(Path("bin/" + name), std::filesystem::perms::owner_all);
  }
  harness::Result Campaign(const std::string& arguments) const {
    return harness::Shell("cd " + Path("") + " && PATH=" + Path("bin") + " " FAULTLINE_PROGRAM " campaign " +
                          arguments);
  }

  harness::TemporaryFolder folder_;
};

TEST_F(CampaignCommand, PrintsTheTextForEachEngine) {
  EXPECT_GOLDEN("campaign/engines", [&](const std::string& line) { return harness::Exited(0, Campaign(line)); });
}

TEST_F(CampaignCommand, ContainersAllowTheCallsOfPrograms) {
  EXPECT_THAT(Campaign("github maelstrom --runs 9 --image x").out, HasSubstr("--security-opt seccomp=unconfined"));
  // The merge replays the findings.
  EXPECT_THAT(Campaign("kubernetes maelstrom --runs 9 --image x --claim c").out,
              testing::ContainsRegex("type: Unconfined.*name: merge.*type: Unconfined"));
  EXPECT_THAT(scenarios::ReadBeginning(FAULTLINE_SOURCE_DIR "/docs/examples/github-workflow.yml", 1 << 16),
              HasSubstr("options: --security-opt seccomp=unconfined"));
}

TEST_F(CampaignCommand, TheShardsRunATestAndTheMergeReportsItsFailure) {
  Script(
      "sbatch",
      R"(for last do :; done; for shard in 0 1; do SLURM_ARRAY_TASK_ID=$shard /bin/sh -c "${last#--wrap=}" >&2; done; echo 7)");
  Script("my_test", R"(test "$1" != 'a $b')");
  const harness::Result result = Campaign("slurm --submit --shards 2 --runs 4 --no-shrink -- bin/my_test 'a $b'");
  EXPECT_EQ(result.code, kAsExpected) << result.out;
  EXPECT_THAT(result.out, HasSubstr("fails its test"));
  EXPECT_TRUE(std::filesystem::exists(Path("campaign/report.html"))) << result.out;
  EXPECT_THAT(Campaign("github --image x --runs 4 -- bin/my_test 1").out,
              testing::AllOf(HasSubstr("000000000\" -- bin/my_test 1\n"), HasSubstr("seccomp=unconfined")));
  EXPECT_EQ(Campaign("github quiet --image x -- bin/my_test").code, 3);
}

TEST_F(CampaignCommand, RefusesBadArgumentsAndWritesNothing) {
  EXPECT_GOLDEN("campaign/arguments", [&](const std::string& line) { return harness::Exited(3, Campaign(line)); });
  EXPECT_EQ(folder_.FileCount(), 1u);
}

TEST_F(CampaignCommand, AHostileFileNameReachesTheShardUnchanged) {
  const std::string name = "it's $(mkdir hit) `mkdir hit` \"$HOME\" \\ @NAME@ *.txtpb";
  ASSERT_TRUE(scenarios::WriteFile(Path(name), "cluster { protocol: \"raft\" } run { duration: \"1s\" }").ok());
  Script("sbatch", R"(for last do :; done; SLURM_ARRAY_TASK_ID=2 /bin/sh -c "${last#--wrap=}"; echo '7;cluster')");
  Script("my program", R"(printf '<%s>' "$@" >&2)");
  const harness::Result result = Campaign("slurm --submit --program 'my program' --runs 8 " + ShellQuoted(name));
  EXPECT_EQ(result.code, kAsExpected) << result.out;
  EXPECT_THAT(result.out, HasSubstr("<fuzz><" + name + "><--runs><8>"));
  EXPECT_THAT(result.out, HasSubstr("<--shard><2/4><--corpus><campaign/shard-2>"));
  EXPECT_FALSE(std::filesystem::exists(Path("hit")));
}

TEST_F(CampaignCommand, TheMergeWaitsForTheArrayHoweverItEnds) {
  Script("sbatch", R"(echo "$@" >&2; echo '7;cluster')");
  const harness::Result result = Campaign("slurm --submit");
  EXPECT_THAT(result.out, HasSubstr(" --dependency=afterany:7 "));
  EXPECT_THAT(result.out, HasSubstr("exec " + ShellQuoted(std::filesystem::canonical(FAULTLINE_PROGRAM)) + " fuzz"));
}

TEST_F(CampaignCommand, SlurmIsAskedForEnoughTimeUnlessTheUserSetsALimit) {
  Script("sbatch", R"(echo "$@" >&2; echo 7)");
  const auto submit = [&](const std::string& arguments, const std::string& limit) {
    return Campaign("slurm " + arguments + " | PATH=" + Path("bin") + " SBATCH_TIMELIMIT=" + limit + " /bin/sh").out;
  };
  EXPECT_THAT(submit("--for 10h", ""), HasSubstr(" --requeue --time=615 --time-min=601 --output"));
  EXPECT_THAT(submit("--for 1s", ""), HasSubstr(" --requeue --time=16 --time-min=1 --output"));
  EXPECT_THAT(submit("--for 10h", "30"), HasSubstr(" --requeue --output"));
  EXPECT_THAT(submit("--runs 8", ""), HasSubstr(" --requeue --output"));
}

TEST_F(CampaignCommand, WarnsOfATimeThatGithubDoesNotAllow) {
  const harness::Result result = Campaign("github --image x --for 6h");
  EXPECT_EQ(result.code, kAsExpected);
  EXPECT_THAT(result.out, HasSubstr("note: --for: GitHub ends a job after 6h"));
  EXPECT_THAT(result.out, HasSubstr(" fuzz --for 6h "));
  for (const char* fine : {"github --image x --for 345m", "github --image x", "slurm --for 8h"}) {
    EXPECT_THAT(Campaign(fine).out, testing::Not(HasSubstr("note:")));
  }
}

TEST_F(CampaignCommand, AFailedSubmissionCouldNotRun) {
  EXPECT_EQ(Campaign("slurm --submit").code, kCouldNotRun);
  Script("sbatch", "echo 'sbatch: error: no such partition' >&2; exit 1");
  EXPECT_GOLDEN("campaign/submit", {{"sbatch fails", harness::Exited(kCouldNotRun, Campaign("slurm --submit"))}});
}

}  // namespace
}  // namespace tools::campaign_test
