// A finding of programs replays from its pack, without the files of the machine that found it.
#include <filesystem>
#include <string>

#include "gmock/gmock.h"
#include "tests/harness/images.h"

namespace packs_test {
namespace {

namespace fs = std::filesystem;
using harness::Tar;
using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

class Packs : public testing::Test, public harness::WorkspaceWithCache {
 protected:
  static std::string Server(const std::string& condition) {
    return "read word </scenario/data; [ -e /scenario/extra ]; echo $word\n"
           R"(echo '{"always":"right","condition":)" +
           condition + "}' >>$ANTITHESIS_SDK_LOCAL_OUTPUT; read never\n";
  }
  void Record(const std::string& program = R"(command: "sh {{scenario}}/server.sh")") {
    Write("a/server.sh", Server("false"));
    Write("a/data", "one\n");
    Write("a/secret", "never read");
    Write("a/s.txtpb", "cluster { programs { nodes: 1 " + program + R"( } } run { duration: "1s" })");
    Exits(1, "run a/s.txtpb --allow-programs --save x.seed");
  }
  std::string Pack() {
    std::string contents = Exits(0, "replay x.seed --allow-programs --pack x.pack");
    fs::remove_all(Path("a"));
    return contents;
  }
  void Type(const std::string& command) {
    const harness::Result result = harness::Shell("cd " + path().string() + " && (" + command + ")");
    EXPECT_EQ(result.code, 0) << result.out;
  }
  // The folder has a shell with its libraries.
  void MakeRoot(const std::string& folder) {
    Type("mkdir -p " + folder + " && cp -L --parents /bin/sh $(ldd /bin/sh | grep -o '/[^ ]*') " + folder);
  }
};

TEST_F(Packs, APackHasAllThatTheRunReadAndNothingElse) {
  Record();
  EXPECT_THAT(Pack(), AllOf(HasSubstr("4  /scenario/data\n"), HasSubstr("/libc.so"), Not(HasSubstr("secret"))));
  Type("tar -xf x.pack files/scenario/data finding.seed");
  EXPECT_THAT(Exits(0, "replay x.pack --allow-programs"), HasSubstr("digest equal"));
  Exits(3, "replay x.seed --allow-programs");
}

TEST_F(Packs, EveryCommandTakesOneAndOnlyWithPermission) {
  Record();
  Pack();
  for (const std::string command : {"replay", "explain", "view", "shrink --max-events 30000"}) {
    EXPECT_THAT(Exits(3, command + " x.pack"), HasSubstr("--allow-programs"));
    Exits(0, command + " x.pack --allow-programs");
  }
  fs::remove(Path("x.pack"));
  fs::remove(Path("x.seed"));
  EXPECT_THAT(Exits(0, "replay . --allow-programs"), HasSubstr("REPRODUCED  ./x.shrunk.pack"));
}

TEST_F(Packs, OnlyAReplacementThatWorksIsAFix) {
  Record();
  Pack();
  const auto replay = [&](int code, const std::string& server, const std::string& more = "") {
    Write("server.sh", server);
    return Exits(code, "replay x.pack --allow-programs --expect holds --max-events 2000000 --replace server.sh" + more);
  };
  EXPECT_THAT(replay(0, Server("true")), HasSubstr("FIXED"));
  EXPECT_THAT(replay(1, "echo new; " + Server("false")), HasSubstr("DIVERGED"));
  EXPECT_THAT(replay(2, "read never"), HasSubstr("UNDECIDED"));
  const std::string needs_more = "[ -e /scenario/secret ] || read never; " + Server("false");
  EXPECT_THAT(replay(2, needs_more), HasSubstr("looks for /scenario/secret, which the pack lacks"));
  replay(1, needs_more, " --replace /scenario/secret=x.seed");
  EXPECT_THAT(replay(3, "", " --replace x.seed"), HasSubstr("the pack has no file x.seed"));
}

TEST_F(Packs, ASeedThatNeedsMoreThanThePackHasPreventsAFix) {
  Record();
  Pack();
  Write("server.sh",
        "read id </proc/sys/kernel/random/uuid; case $id in 7*) [ -e /etc/crash ]; esac; " + Server("true"));
  EXPECT_THAT(Exits(2, "replay x.pack --allow-programs --expect holds --replace server.sh"),
              HasSubstr("may hide the violation"));
}

TEST_F(Packs, AMissedReplacementIsToldAndNoOutputReplacesAnInput) {
  Record();
  EXPECT_THAT(Exits(3, "replay x.seed --allow-programs --recording a/data"), HasSubstr("that is the input"));
  Pack();
  EXPECT_THAT(Exits(0, "replay x.pack --allow-programs --replace /scenario/dtaa=x.seed"),
              HasSubstr("never looked for /scenario/dtaa"));
  Exits(0, "shrink x.pack --allow-programs --max-events 1 -o y.seed");
  EXPECT_THAT(Exits(3, "replay y.seed --allow-programs --recording x.pack"), HasSubstr("that is the input"));
  EXPECT_THAT(Exits(3, "shrink y.seed --allow-programs -o x.pack"), HasSubstr("that is the input"));
}

TEST_F(Packs, ADebuggerGetsThePackedLibraries) {
  Record();
  Pack();
  const std::string seed = Read("x.seed");
  const std::string last = std::to_string(std::stoi(seed.substr(seed.find("event: \"") + 8)));
  EXPECT_THAT(Exits(0, "replay x.pack --allow-programs --break-at " + last), HasSubstr("set solib-search-path"));
  EXPECT_THAT(fs::canonical(Path("x.cores/n0.100.core.libraries/libc.so.6")).string(), HasSubstr("/cache/faultline/"));
}

TEST_F(Packs, AVolumeHidesNoAssertionAndAScriptInARootCanBeFixed) {
  MakeRoot("a/tree");
  Write("a/tree/app/start", Server("false"));
  Record(R"(root: "tree" command: "sh /app/start" volumes: "/run")");
  Write("a/tree/app/start", Server("true"));
  EXPECT_THAT(Exits(0, "replay x.seed --allow-programs --expect holds --max-events 2000000"), HasSubstr("FIXED"));
}

TEST_F(Packs, ACopiedFileCanBeReplacedToo) {
  Record(R"(command: "sh server.sh" files { from: "server.sh" })");
  Pack();
  Write("server.sh", "echo new; " + Server("false"));
  EXPECT_THAT(Exits(0, "replay x.pack --allow-programs"), HasSubstr("REPRODUCED"));
  EXPECT_THAT(Exits(1, "replay x.pack --allow-programs --replace server.sh"), HasSubstr("DIVERGED"));
}

TEST_F(Packs, ADamagedOrNewerOneIsRefused) {
  Record();
  Pack();
  Write("cut.pack", Read("x.pack").substr(0, 100'000));
  EXPECT_THAT(Exits(3, "replay cut.pack --allow-programs"), HasSubstr("is damaged"));
  Type("mkdir p && tar -xf x.pack -C p && echo two >p/files/scenario/data && tar -cf edited.pack -C p .");
  EXPECT_THAT(Exits(3, "replay edited.pack --allow-programs"), HasSubstr("files/scenario/data is damaged or edited"));
  Write("new.pack", Tar({{"manifest.txtpb", "format: 2 novelty: 1"}}));
  EXPECT_THAT(Exits(3, "replay new.pack --allow-programs"), HasSubstr("format 2 is newer"));
  Type("test -z \"$(ls cache/faultline)\"");
}

TEST_F(Packs, ACampaignPacksItsFindingsAndAMergeKeepsThem) {
  Record();
  Exits(1, "fuzz a/s.txtpb --allow-programs --runs 1 --no-shrink --pack");
  Faultline("merge all found --allow-programs");
  fs::remove_all(Path("a"));
  Exits(0, "replay all/latest/smallest.pack --allow-programs");
  EXPECT_THAT(Exits(0, "campaign github quiet --for 1m --setup true --pack"), HasSubstr(" --pack"));
}

TEST_F(Packs, ADivergenceNamesItsCallAndItsInput) {
  Record();
  Write("a/extra", "");
  EXPECT_THAT(
      Exits(1, "replay x.seed --allow-programs"),
      ContainsRegex("the first differing call is call [0-9]+ of n0, [a-z]*stat[a-z]*: /scenario/extra did not exist"));
  fs::remove(Path("a/extra"));
  Write("a/data", "two\n");
  EXPECT_THAT(Exits(1, "replay x.seed --allow-programs"), HasSubstr("openat: /scenario/data has other contents"));
}

TEST_F(Packs, NoLinkLeavesARootThatIsAFolder) {
  MakeRoot("tree");
  Write("outside", "real\n");
  Write("tree/outside", "own\n");
  fs::create_symlink("../outside", Path("tree/relative"));
  fs::create_symlink(Path("outside"), Path("tree/absolute"));
  Write("s.txtpb", R"(cluster { programs { nodes: 1 root: "tree"
    command: "sh -c 'read a </relative; read b </absolute; read c </../outside; echo $a,$b,$c; read never'" } })");
  Exits(0, "run s.txtpb --allow-programs --logs logs");
  EXPECT_THAT(Read("logs/n0.log"), HasSubstr("own,,own"));
  Type("find tree -name 'ld-*' -delete");
  EXPECT_THAT(Exits(3, "run s.txtpb --allow-programs"), HasSubstr("its dynamic loader is missing"));
}

TEST_F(Packs, AnImageKeepsItsUsersAndItsStopSignal) {
  MakeRoot("tree");
  Type("tar -cf base.tar -C tree .");
  const std::string script =
      "trap 'echo got QUIT; exit' QUIT; while read line; do echo $line; done </etc/passwd; read never";
  Write("a/image.tar",
        Tar(harness::SavedImage({Read("base.tar"), Tar({{"start", script}, {"etc/passwd", "app:x:999:9::/:/bin/sh"}})},
                                R"({"Cmd":["sh","/start"],"StopSignal":"SIGQUIT"})")));
  Write("a/s.txtpb", R"(cluster { programs { nodes: 1 root: "image.tar" operations { name: "stop" stops: true } } }
                        faults { kind: "shutdown" at: "1s" lasts: "1s" })");
  const auto expect_both = [this](const std::string& command) {
    Exits(0, command + " --allow-programs --logs logs");
    EXPECT_THAT(Read("logs/n0.log"), AllOf(HasSubstr("app:x:999"), HasSubstr("node:x:1000"), HasSubstr("gets SIGQUIT"),
                                           HasSubstr("got QUIT")));
  };
  expect_both("run a/s.txtpb --set faults[0].kind=operation --set faults[0].params.name=stop");
  expect_both("run a/s.txtpb --save x.seed");
  EXPECT_THAT(Exits(0, "explain x.seed --allow-programs"), Not(HasSubstr("SIGTERM")));
  Pack();
  expect_both("replay x.pack");
}

TEST_F(Packs, AnUpgradeChangesTheImageAndKeepsTheDisk) {
  MakeRoot("tree");
  Type("tar -cf base.tar -C tree .");
  for (const std::string version : {"1", "2"}) {
    const std::string script =
        "read old </data/v; echo $V >/data/v; echo version " + version + " after $old; read never";
    Write("a/" + version + ".tar",
          Tar(harness::SavedImage(
              {Read("base.tar"), Tar({{"srv/start", script}})},
              R"({"Cmd":["sh","start"],"WorkingDir":"/srv","Volumes":{"/data":{}},"Env":["V=v)" + version + "\"]}")));
  }
  Write("a/s.txtpb", R"(
    cluster { programs { nodes: 1 root: "{{v}}.tar" variables { key: "v" values: ["1", "2"] }
                         operations { name: "upgrade" set: "v=2" } } }
    faults { kind: "operation" at: "1s" lasts: "1s" targets: "all" params { key: "name" value: "upgrade" } })");
  Exits(0, "run a/s.txtpb --allow-programs --save x.seed");
  fs::rename(Path("a/2.tar"), Path("2.tar"));
  EXPECT_THAT(Exits(3, "run a/s.txtpb --allow-programs --set faults="), HasSubstr("2.tar: No such file"));
  fs::rename(Path("2.tar"), Path("a/2.tar"));
  EXPECT_THAT(Pack(), HasSubstr("2.tar:/srv/start"));
  Exits(0, "replay x.pack --allow-programs --logs logs");
  EXPECT_THAT(Read("logs/n0.log"), HasSubstr("version 2 after v1"));
}

}  // namespace
}  // namespace packs_test
