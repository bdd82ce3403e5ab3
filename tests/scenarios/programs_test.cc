// Reading scenarios of programs. No process runs here.
#include <fstream>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "scenarios/format/programs/command_words.h"
#include "scenarios/format/programs/placeholders.h"
#include "scenarios/format/programs/platform.h"
#include "scenarios/format/programs/program_trust.h"
#include "scenarios/format/seed_file.h"
#include "tests/harness/temporary_folder.h"

namespace scenarios::programs_test {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using Words = std::vector<std::string>;
using Cases = std::initializer_list<std::pair<const char*, const char*>>;

// For n1 of the programs db (n0 to n2) and proxy (n3).
std::string Expanded(const std::string& text) {
  const std::vector<sim::programs::GroupPlan> groups{{"db", 0, 3}, {"proxy", 3, 1}};
  const absl::StatusOr<std::string> result =
      ExpandPlaceholders(text, {groups, 4, 1, sim::programs::OwnServer::kBackend}, 100);
  return result.value_or(std::string(result.status().message()));
}

TEST(Placeholders, DescribeTheNodeAndItsCluster) {
  for (const auto& [text, wanted] : Cases{
           {"{{name}} {{ number }} {{address}}", "n1 2 127.0.1.2"},
           {"{{folder}} {{scenario}} {{backend}}", "/node /scenario 127.0.1.5"},
           {"{{n2.address}} {{proxy.address}} {{db.name}}", "127.0.1.3 127.0.1.4 n0"},
           {"{{each nodes \",\"}}{{number}}{{end}} {{name}}", "1,2,3,4 n1"},
           {"{{each peers '\\n'}}{{name}}{{end}}", "n0\nn2"},
           {"{{each proxy}}{{name}}{{end}}{{each db '}}'}}.{{end}}", "n3.}}.}}."},
           {"{{'{{'}}name}} {{{name}}} {{bytes 41}}", "{{name}} {n1} A"},
           {"a\n{{adress}}", "line 2: no placeholder {{adress}}; did you mean \"address\"?"},
           {"{{n4.address}}", "no placeholder {{n4.address}}; did you mean \"n3.address\"?"},
           {"{{.Values}}", "no placeholder {{.Values}}; write {{'{{'}} for two braces"},
           {"{{name", "want }} after {{, or {{'{{'}} for two braces"},
           {"{{each peer}}{{end}}", "want nodes, peers or a program's name after `each`; did you mean \"peers\"?"},
           {"{{each db ,}}{{end}}", "want a separator in quotes, as in {{each nodes ','}}"},
           {"{{each db}}", "want {{end}} after {{each}}"},
           {"{{each db}}{{each db}}", "want {{end}} before the next {{each}}"},
           {"{{end}}", "this {{end}} closes no {{each}}"},
           {"{{each nodes}}{{address}}{{address}}{{address}}{{end}}", "the texts of all nodes together are too large"}})
    EXPECT_EQ(Expanded(text), wanted);
}

TEST(Placeholders, NewestIsTheHighestVersionThatHasTheFile) {
  const harness::TemporaryFolder folder;
  const std::string text = "{{newest " + folder.Path("db/*/bin/server") + "}}";
  EXPECT_EQ(*ExpandPlaceholders(text, {}, 4096), folder.Path("db/*/bin"));
  for (const std::string name : {"db/9.6", "db/15.2", "db/15.10", "db/16.old", "db/+16", "db/16 ", "db/tools"}) {
    std::filesystem::create_directories(folder.Path(name + "/bin"));
    std::ofstream(folder.Path(name + "/bin/server")) << "a program";
  }
  std::filesystem::create_directories(folder.Path("db/17/bin"));  // only the clients are installed
  EXPECT_EQ(*ExpandPlaceholders(text, {}, 4096), folder.Path("db/15.10/bin"));
  for (const char* wrong : {"{{newest db/*/server}}", "{{newest /opt/db}}"})
    EXPECT_THAT(Expanded(wrong), HasSubstr("want an absolute path with /*/"));
}

TEST(Placeholders, AnyBytesCanBeWrittenLiterally) {
  const std::string letters = "{}'\\\xff";
  Words texts{""};
  for (std::size_t i = 0; texts[i].size() <= 5; ++i) {
    ASSERT_TRUE(IsFileText(AsLiteralText(texts[i])));
    ASSERT_EQ(Expanded(AsLiteralText(texts[i])), texts[i]);
    ASSERT_EQ(Expanded(texts[i]).empty(), i == 0);  // a text or an error
    for (const char c : letters) texts.push_back(texts[i] + c);
  }
}

TEST(CommandWords, FollowTheQuotingOfAShell) {
  EXPECT_EQ(*SplitCommand(R"( a  'b "c\' "d\"\e;" f\ g '' h'i'j )"),
            (Words{"a", "b \"c\\", "d\"\\e;", "f g", "", "hij"}));
}

class ProgramFields : public testing::Test, public harness::TemporaryFolder {
 protected:
  ProgramFields() { AllowPrograms(true); }
  ~ProgramFields() override { AllowPrograms(false); }

  [[nodiscard]] absl::StatusOr<LoadedScenario> Parse(const Words& sets, const std::string& more = "") const {
    return ParseScenario("cluster {\n  programs { command: '/bin/sh' " + more + " }\n}", {"s", "s.txtpb", path()},
                         sets);
  }
  // The errors of reading, or else those of the installation.
  [[nodiscard]] std::string Errors(const Words& sets, const std::string& more = "") const {
    const auto loaded = Parse(sets, more);
    return std::string((loaded.ok() ? CheckInstalled(*loaded) : loaded.status()).message());
  }
  static absl::StatusOr<LoadedSeed> ThroughSeedFile(const LoadedScenario& scenario) {
    return ParseSeedFile(PrintSeedFile(SeedFileOf(scenario, {}, {}, "1")), "s.seed");
  }
};

TEST_F(ProgramFields, HaveDefaults) {
  const sim::Plan plan = Parse({}).value().plan;
  EXPECT_EQ(plan.protocol, "programs");
  EXPECT_EQ(plan.nodes, 3U);
  EXPECT_EQ(plan.workload.clients, 0U);
  EXPECT_EQ(plan.programs->groups[0].name, "sh");
  EXPECT_EQ(plan.programs->recovery_timeout, 10s);
  EXPECT_EQ(plan.programs->machines[2].scenario_folder, "");
  EXPECT_EQ(Parse({"cluster.nodes=5"}, "nodes: 2").value().plan.programs->machines.size(), 5U);
}

TEST_F(ProgramFields, CanAllBeSet) {
  const sim::Plan plan =
      Parse({"sh.nodes=1", "cluster.programs[1].command=./server {{name}}", "server.name=db", "db.nodes=2",
             "db.env=ID={{number}}", "db.volumes=/var/db/", "db.aliases=db-{{number}}", "db.otlp_port=4318",
             "db.files[0].path=/var/db/id", "db.files[0].text={{number}}\n", "db.recovery_timeout=20s",
             "workload.client.command=./client {{name}}", "workload.client.files[0].path={{folder}}/client",
             "workload.served_by=db", "workload.consistency=none", "run.max_calls=7", "faults[0].kind=pause",
             "faults[0].at=1s", "faults[0].targets=db"})
          .value()
          .plan;
  const sim::programs::ProgramsPlan& programs = *plan.programs;
  ASSERT_EQ(programs.machines.size(), 6U);
  const sim::programs::MachinePlan& last = programs.machines[2];
  EXPECT_EQ(last.command, (Words{"/scenario/server", "n2"}));
  EXPECT_EQ(last.scenario_folder, std::filesystem::canonical(path()).string());
  EXPECT_EQ(last.environment, Words{"ID=3"});
  EXPECT_EQ(last.volumes, Words{"/var/db"});
  EXPECT_EQ(last.hosts[1], (Words{"n1", "db-2"}));
  EXPECT_EQ(last.files.at("/var/db/id"), "3\n");
  EXPECT_EQ(programs.machines[3].command, (Words{"/node/client", "c0"}));
  EXPECT_EQ(programs.groups[programs.served_by].otlp_port, 4318U);
  EXPECT_EQ(programs.consistency, sim::programs::Consistency::kNone);
  EXPECT_EQ(programs.recovery_timeout, 20s);
  EXPECT_EQ(programs.max_calls, 7U);
  EXPECT_EQ(plan.workload.think.max, 300ms);
  EXPECT_EQ(plan.faults[0].targets, (Words{"n1", "n2"}));
}

TEST_F(ProgramFields, MistakesSayWhatToWrite) {
  std::ofstream(Path("server.py")) << "pass";
  std::ofstream(Path("large")) << std::string((1 << 20) + 1, 'x');
  std::filesystem::create_symlink("/bin/sh", Path("my-server"));
  EXPECT_EQ(Errors({}), "");
  EXPECT_EQ(Errors({}, "env: 'A={{nam}}'"),
            "s.txtpb:2:33: cluster.programs[0].env[0]: no placeholder {{nam}}; did you mean \"name\"?");
  for (const auto& [set, error] : Cases{{"sh.command=", "want a command"},
                                        {"sh.command=sh 'a", "want a closing '"},
                                        {"sh.command=sh >log", "write sh -c"},
                                        {"sh.command=A=1 sh", "write env: \"A=1\""},
                                        {"sh.command=sh {{bytes 00}}", "NUL"},
                                        {"sh.command=sh {{backend}}", "with `traces`"},
                                        {"sh.command=../server", "want an absolute path"},
                                        {"sh.command=./absent", "no such program"},
                                        {"sh.command=./server.py", "chmod +x"},
                                        {"sh.command=my-server", "write ./my-server"},
                                        {"sh.command=sh server.py", "write {{scenario}}/server.py"},
                                        {"sh.nodes=101", "want 1..100"},
                                        {"cluster.nodes=101", "want 1..100"},
                                        {"sh.name=leader", "reserved"},
                                        {"sh.env=A", "want NAME=VALUE"},
                                        {"sh.volumes=/", "want an absolute folder"},
                                        {"sh.aliases=a b", "want a host name"},
                                        {"sh.package=a; b", "Debian packages"},
                                        {"sh.package=-y", "Debian packages"},
                                        {"sh.otlp_port=65536", "want 1..65535"},
                                        {"sh.recovery_timeout=0s", "at least 1ms"},
                                        {"sh.files[0].path=a/../../b", "in the node's folder"},
                                        {"sh.files[0].path=/etc/a", "`volumes`"},
                                        {"sh.files[0].from=absent", "cannot open"},
                                        {"sh.files[0].from=large", "larger than 1 MiB"},
                                        {"sh.files[0].template=.", "want a regular file"},
                                        {"cluster.programs[1].command=sh", "is taken"},
                                        {"faults[0].targets=shh", "did you mean \"sh\""},
                                        {"cluster.protocol=raft", "not both"},
                                        {"workload.keys=3", "either a `client`, a `test`, `urls` or `maelstrom`"},
                                        {"workload.maelstrom=linkv", "did you mean \"lin-kv\""},
                                        {"workload.served_by=db", "no program \"db\""},
                                        {"workload.consistency=strong", "want \"linearizable\""}})
    EXPECT_THAT(Errors({set}), HasSubstr(error)) << set;
  EXPECT_THAT(Errors({}, "files { text: 'a' from: 'server.py' }"), HasSubstr("only one of"));
  EXPECT_THAT(Errors({}, "files { path: 'a' } files { path: 'a/b' }"), HasSubstr("already a file"));
  EXPECT_THAT(Errors({"sh.command=sh"}, "env: 'PATH=/absent'"), HasSubstr("no program sh in /absent"));
  EXPECT_THAT(Errors({}, "needs: '/absent.jar' package: 'db'"),
              HasSubstr("/absent.jar; on Debian: sudo apt-get install db"));
  EXPECT_THAT(Errors({"cluster.programs=", "workload.client.command=sh"}), HasSubstr("needs cluster.programs"));
}

TEST_F(ProgramFields, ASeedFileCarriesTheContentsOfFiles) {
  const std::string saved = "\xEF\xBB\xBFid\t{{number}}\r\n# caf\xE9\r\n";
  std::ofstream(Path("conf")) << saved;
  const LoadedScenario loaded = Parse({}, "files { template: 'conf' } files { path: 'raw' from: 'conf' }").value();
  std::filesystem::remove(Path("conf"));
  const auto files = ThroughSeedFile(loaded).value().scenario.plan.programs->machines[1].files;
  EXPECT_EQ(files.at("conf"), "id\t2\n# caf\xE9\n");
  EXPECT_EQ(files.at("raw"), saved);
}

TEST_F(ProgramFields, WithoutPermissionCommandsAreShownAndNoFileIsOpened) {
  AllowPrograms(false);
  EXPECT_EQ(Errors({}, R"(env: 'A=\u202e' files { from: 'absent' })"),
            R"(s.txtpb:2:3: cluster.programs[0]: runs "/bin/sh", env "A=\342\200\256", file "absent"; )"
            "if you trust it, add --allow-programs");
}

TEST_F(ProgramFields, AVariableIsAPlaceholderWithADefault) {
  const std::string more = "env: 'A={{size}}' variables { key: 'size' values: ['1', '2'] }";
  const auto environment = [&](const Words& sets) {
    return Parse(sets, more).value().plan.programs->machines[0].environment;
  };
  EXPECT_EQ(environment({}), Words{"A=1"});
  EXPECT_EQ(environment({"sh.variables.size={{name}}"}), Words{"A={{name}}"});
  for (const auto& [set, error] : Cases{{"sh.variables.sise=2", "no `values`; did you mean \"size\"?"},
                                        {"sh.env=A={{sise}}", "did you mean \"size\"?"},
                                        {"sh.variables[0].key=address", "has a meaning already"},
                                        {"sh.variables[0].values[1]=", "only the first"},
                                        {"workload.value_size=2000000", "workload.value_size"}})
    EXPECT_THAT(Errors({set}, more), HasSubstr(error));
}

TEST_F(ProgramFields, OnlyTheListedValuesOfABuiltInVariableNeedNoPermission) {
  AllowPrograms(false);
  EXPECT_TRUE(LoadScenario("etcd", Words{"etcd.variables.snapshot_count=3"}).ok());
  for (const char* set : {"etcd.variables.snapshot_count=3 --debug", "etcd.variables[0].values=3 --debug"})
    EXPECT_THAT(LoadScenario("etcd", Words{set}).status().ToString(), HasSubstr("variable \"snapshot_count=3 --debug"));
}

TEST_F(ProgramFields, OnlyUnchangedBuiltInProgramsNeedNoPermission) {
  AllowPrograms(false);
  ASSERT_FALSE(ProgramScenarios().empty());
  for (const std::string& name : ProgramScenarios()) {
    SCOPED_TRACE(name);
    EXPECT_EQ(std::ranges::count(ShippedScenarios(), name), 0);
    LoadedScenario loaded = LoadScenario(name, Words{"cluster.programs[0].nodes=7", "faults="}).value();
    EXPECT_EQ(ThroughSeedFile(loaded).value().scenario.plan.programs->machines[0].scenario_folder, "");
    for (const std::string& variant : loaded.variants)
      EXPECT_TRUE(ThroughSeedFile(LoadScenario(absl::StrCat(name, ":", variant)).value()).ok());
    for (const char* block : {"cluster.programs[0].", "workload.client."}) {
      for (const char* change : {"command=sh", "env=A=1", "files[0].text=a", "files[0].path=a", "files[0].from=a",
                                 "volumes=/a", "aliases=a", "needs=/a", "package=a"})
        EXPECT_THAT(LoadScenario(name, Words{absl::StrCat(block, change)}).status().ToString(),
                    HasSubstr("add --allow-programs"));
    }
    Program& scripted = loaded.proto.workload().has_client() ? *loaded.proto.mutable_workload()->mutable_client()
                                                             : *loaded.proto.mutable_cluster()->mutable_programs(0);
    scripted.mutable_files(0)->mutable_text()->push_back(' ');
    EXPECT_THAT(ThroughSeedFile(loaded).status().ToString(), HasSubstr("add --allow-programs"));
  }
}

}  // namespace
}  // namespace scenarios::programs_test
