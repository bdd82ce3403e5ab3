// The commands with scenarios of programs: permission, honest limits, logs and cost.
#include <spawn.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <thread>

#include "gmock/gmock.h"
#include "tests/harness/workspace.h"
#include "tests/programs/guests.h"

namespace commands_test {
namespace {

namespace fs = std::filesystem;
using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

class ProgramCommands : public testing::Test, public harness::Workspace {
 protected:
  ProgramCommands() { fs::copy_file(GUESTS "/moody", Path("server")); }

  void Scenario(const std::string& mood, const std::string& more = "") const {
    Write("s.txtpb", "cluster { programs { command: './server " + mood +
                         " {{name}}' nodes: 2 recovery_timeout: '1s' } } run { duration: '5s' settle: '2s' } " + more);
  }
  std::string Allowed(int code, const std::string& arguments) const {
    return Exits(code, arguments + " --allow-programs");
  }

  // Whether the number of processes that run this test's copy of the server reaches `wanted`.
  [[nodiscard]] bool ServersBecome(int wanted) const {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(30);
    while (std::chrono::steady_clock::now() < deadline) {
      int servers = 0;
      for (const auto& process : fs::directory_iterator("/proc")) {
        std::ifstream maps(process.path() / "maps");
        std::string lowest;
        std::getline(maps, lowest);
        servers += lowest.ends_with(fs::canonical(Path("server")).string()) ? 1 : 0;
      }
      if (servers == wanted) return true;
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
    }
    return false;
  }
};

TEST_F(ProgramCommands, EveryCommandShowsTheProgramsAndRefusesWithoutPermission) {
  Scenario("abort");
  Allowed(1, "fuzz s.txtpb");
  Allowed(1, "run s.txtpb --save s.seed");
  for (const char* command :
       {"run s.txtpb", "run s.txtpb --protocol programs", "run s.txtpb --margin cluster.network.loss=0%..5%",
        "fuzz s.txtpb", "view s.txtpb", "compare s.txtpb", "sweep s.txtpb", "campaign slurm s.txtpb",
        "doctor --determinism s.txtpb", "replay s.seed", "replay found", "shrink s.seed", "explain s.seed",
        "view s.seed"})
    EXPECT_THAT(Exits(3, command), HasSubstr("\"./server abort {{name}}\"; if you trust it, add --allow-programs"));
}

TEST_F(ProgramCommands, SuggestionsCampaignsAndChildrenGetThePermission) {
  Scenario("calm", "variants { name: 'bad' set: 'server.command=./server abort' }");
  EXPECT_THAT(Allowed(0, "run s.txtpb"), HasSubstr("faultline run --allow-programs s.txtpb --seeds 2..11\n"));
  EXPECT_THAT(Allowed(1, "run s.txtpb:bad --save s.seed"), HasSubstr("faultline replay --allow-programs s.seed"));
  EXPECT_THAT(Allowed(0, "campaign slurm s.txtpb"), HasSubstr("fuzz s.txtpb --allow-programs"));
  EXPECT_THAT(Allowed(0, "doctor --determinism s.txtpb"), HasSubstr("  deterministic"));
}

TEST_F(ProgramCommands, MergePassesOnThePermissionButACorpusCannotGrantIt) {
  Scenario("abort");
  Allowed(1, "fuzz s.txtpb");
  Allowed(1, "merge found --view page.html");
  EXPECT_THAT(Read("page.html"), HasSubstr("faultline replay --allow-programs found/"));
  Exits(1, "merge found --view page.html");
  EXPECT_THAT(Read("page.html"), HasSubstr("faultline replay found/"));
  EXPECT_THAT(Allowed(0, "campaign slurm s.txtpb"), HasSubstr("report.html --allow-programs"));
}

TEST_F(ProgramCommands, ReportsAndLogsShowEachNode) {
  Scenario("calm");
  EXPECT_THAT(Allowed(0, "run s.txtpb --logs a/b --save s.seed"), HasSubstr("programs    2 server; 2 starts, "));
  EXPECT_THAT(Read("a/b/n1.log"), HasSubstr("I am n1\n"));
  Allowed(0, "replay s.seed --logs c");
  EXPECT_EQ(Read("c/n1.log"), Read("a/b/n1.log"));
  EXPECT_THAT(Allowed(0, "run s.txtpb --format json"), HasSubstr(R"({"node":"n1","program":"server","starts":"1")"));
  EXPECT_THAT(Exits(3, "run quiet --logs d"), HasSubstr("runs no programs"));
}

TEST_F(ProgramCommands, OutputsNeverReplaceAnInput) {
  Scenario("calm");
  Write("n1.log", "mine");
  for (const std::string options :
       {"--logs . --set 'server.files[0].from=n1.log'", "--logs . --save n1.log", "--save server"})
    EXPECT_THAT(Allowed(3, "run s.txtpb " + options), HasSubstr("want another file"));
  EXPECT_EQ(Read("n1.log"), "mine");
}

TEST_F(ProgramCommands, AViolationThatDoesNotRepeatIsNeverReported) {
  Scenario("abort");
  Allowed(1, "run s.txtpb --save s.seed");
  std::string seed = Read("s.seed");
  Write("s.seed", seed.insert(seed.find("abort {{"), "rdrand,"));
  Scenario("rdrand,abort");
  for (const char* command : {"run s.txtpb --junit j.xml", "run s.txtpb --seeds 1..3 --format json", "fuzz s.txtpb",
                              "run s.txtpb --margin cluster.network.loss=0%..5%", "view s.txtpb", "replay s.seed",
                              "shrink s.seed", "explain s.seed"}) {
    EXPECT_THAT(Allowed(4, command),
                AllOf(HasSubstr("not deterministic"), HasSubstr("first difference at event"), HasSubstr("drew "),
                      HasSubstr("executes rdrand"), Not(HasSubstr("no-crash"))));
  }
  EXPECT_THAT(Read("j.xml"), AllOf(HasSubstr("two digests"), Not(HasSubstr("<failure"))));
}

TEST_F(ProgramCommands, RdrandIsAlsoNoticedWithoutAViolation) {
  Scenario("rdrand");
  EXPECT_THAT(Allowed(4, "run s.txtpb"), HasSubstr("executes rdrand"));
}

TEST_F(ProgramCommands, AnUnsupportedRunGivesItsReasonInEveryFormat) {
  Scenario("unknown");
  const auto gives_reason = ContainsRegex("unsupported[^\n]*vserver");
  for (const std::string command :
       {"run s.txtpb --save s.seed", "run s.txtpb --seeds 1..2", "replay s.seed", "fuzz s.txtpb --runs 2"}) {
    EXPECT_THAT(Allowed(2, command + " --junit j.xml"), gives_reason);
    EXPECT_THAT(Read("j.xml"), AllOf(gives_reason, Not(HasSubstr("<failure")))) << command;
    EXPECT_THAT(Allowed(2, command + " --format json"), gives_reason);
  }
  EXPECT_THAT(Exits(2, "merge all found"), gives_reason);
}

TEST_F(ProgramCommands, ReplayNamesAChangedProgramAndProcessor) {
  Scenario("calm");
  Allowed(0, "run s.txtpb --save s.seed");
  std::string seed = Read("s.seed"), program = Read("server");
  EXPECT_THAT(seed, HasSubstr("libc.so"));
  EXPECT_THAT(Allowed(0, "replay s.seed"), Not(HasSubstr("differ")));

  const std::string field = "processor: \"";
  Write("other.seed", seed.insert(seed.find(field) + field.size(), "Older "));
  EXPECT_THAT(Allowed(0, "replay other.seed"), HasSubstr("the platform differs: the machine was Older "));

  Write("server", program.replace(program.find("I am"), 1, "i"));
  EXPECT_THAT(Allowed(1, "replay s.seed"), ContainsRegex("DIVERGED.*platform differs: /scenario/server has changed\n"));
}

TEST_F(ProgramCommands, ASeedFileReplaysAfterItsFolderHasMoved) {
  Scenario("abort");
  fs::create_directory(Path("old"));
  for (const char* name : {"server", "s.txtpb"}) fs::rename(Path(name), path() / "old" / name);
  Allowed(1, "run old/s.txtpb --save old/s.seed");
  fs::rename(Path("old"), Path("new"));
  EXPECT_THAT(Allowed(0, "replay new/s.seed"), Not(HasSubstr("differ")));
  Allowed(0, "shrink new/s.seed");
}

TEST_F(ProgramCommands, SearchesMakeFewTrials) {
  Scenario("once",
           "faults { kind: 'pause' every: '500ms' lasts: '100ms' }"
           "faults { kind: 'crash' at: '3s' targets: 'server' params { key: 'keeps' value: 'all' } }");
  Allowed(1, "run s.txtpb --save s.seed");
  EXPECT_THAT(Allowed(0, "shrink s.seed -o small.seed"), ContainsRegex("took [0-9][0-9]? runs.*crash.*necessary"));
  const std::string shrunk = Read("small.seed");
  EXPECT_THAT(shrunk.substr(0, shrunk.find("\nsearch {")), Not(HasSubstr("pause")));
  EXPECT_THAT(Allowed(0, "explain small.seed"), Not(HasSubstr("odds")));
  EXPECT_THAT(Allowed(0, "view small.seed"), HasSubstr("without crash"));
  Scenario("calm");
  EXPECT_THAT(Allowed(0, "fuzz s.txtpb --set cluster.nodes=1"), HasSubstr(" 200 runs"));
}

TEST_F(ProgramCommands, CompareRefusesProgramsButSweepTakesThem) {
  Scenario("calm");
  EXPECT_THAT(Allowed(3, "compare s.txtpb"), HasSubstr("s runs programs"));
  EXPECT_THAT(Allowed(0, "sweep s.txtpb"), HasSubstr("runs as expected"));
}

TEST_F(ProgramCommands, AMissingProgramGivesTheCommandThatInstallsIt) {
  Write("s.txtpb", "cluster { programs { command: 'faultline-absent' package: 'one two' } }");
  EXPECT_THAT(Allowed(3, "run s.txtpb"), HasSubstr("apt-get install one two\n"));
}

TEST_F(ProgramCommands, BuiltInScenariosAreListedAndCanBeCopied) {
  EXPECT_THAT(Exits(0, "doctor"), ContainsRegex("programs +tracing works\nservers .*etcd"));
  EXPECT_THAT(Exits(0, "list scenarios"), HasSubstr("\netcd "));
  EXPECT_THAT(Exits(0, "list etcd"), HasSubstr("faultline list etcd_client.py >etcd_client.py"));
  EXPECT_THAT(Exits(0, "list etcd_client.py"), HasSubstr("import "));
}

TEST_F(ProgramCommands, NoProcessOutlivesAKilledFaultline) {
  Scenario("daemon");
  std::vector<std::string> words{FAULTLINE_PROGRAM,  "run",   Path("s.txtpb"),
                                 "--allow-programs", "--set", "run.duration=24h"};
  std::vector<char*> arguments(words.size() + 1);
  for (std::size_t i = 0; i < words.size(); ++i) arguments[i] = words[i].data();
  pid_t faultline = 0;
  ASSERT_EQ(::posix_spawn(&faultline, FAULTLINE_PROGRAM, nullptr, nullptr, arguments.data(), environ), 0);
  EXPECT_TRUE(ServersBecome(4));
  ::kill(faultline, SIGKILL);
  int status = 0;
  ::waitpid(faultline, &status, 0);
  EXPECT_TRUE(WIFSIGNALED(status));
  EXPECT_TRUE(ServersBecome(0));
}

}  // namespace
}  // namespace commands_test
