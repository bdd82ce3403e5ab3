// --logs, --files and --at-event.
#include <sys/stat.h>

#include "tests/harness/workspace.h"
#include "tests/programs/faults/register_store.h"
#include "tools/programs/export/disk_copy.h"

namespace exports_test {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;
using testing::Not;

class Exports : public testing::Test, public harness::Workspace {
 protected:
  Exports() {
    fs::copy_file(GUESTS "/hoarder", Path("hoarder"));
    Scenario("/nowhere");
  }

  void Scenario(const std::string& argument, const std::string& more = "") const {
    Write("s.txtpb", "cluster { disk { budget: 'unrestricted' } programs { command: './hoarder " + argument +
                         "' nodes: 1 volumes: '/srv/volume' } } run { duration: '3s' settle: '1s' } " + more);
  }
  std::string Runs(int code, const std::string& flags) const {
    return Exits(code, "run s.txtpb --allow-programs " + flags);
  }
  [[nodiscard]] struct stat StatusOf(const std::string& name) const {
    struct stat status {};
    EXPECT_EQ(::lstat(Path(name).c_str(), &status), 0) << name;
    return status;
  }
};

TEST_F(Exports, ADiskKeepsItsModesLinksAndHoles) {
  Runs(0, "--files f");
  EXPECT_EQ(StatusOf("f/n0/node/data").st_mode, S_IFDIR | 0750U);
  EXPECT_EQ(StatusOf("f/n0/node/data/journal").st_mode, S_IFREG | 0640U);
  EXPECT_EQ(StatusOf("f/n0/node/data/journal").st_mtime, 1'767'225'600);
  EXPECT_EQ(StatusOf("f/n0/srv/volume/tool").st_mode, S_IFREG | 0755U);
  EXPECT_EQ(StatusOf("f/n0/node/sparse").st_size, (1 << 30) + 3);
  EXPECT_LT(StatusOf("f/n0/node/sparse").st_blocks, 10'000);
  EXPECT_TRUE(fs::equivalent(Path("f/n0/node/sparse"), Path("f/n0/node/twin")));
  EXPECT_TRUE(fs::is_socket(Path("f/n0/node/socket")));
  EXPECT_EQ(Read("f/n0/node/data/inside"), "tool");
  EXPECT_EQ(fs::read_symlink(Path("f/n0/node/outside")), "/nowhere");
}

TEST_F(Exports, TheEventOfAPowerFailureHasWhatSurvivedAndTheDigestStays) {
  Scenario("x", register_store::Fault("crash", register_store::Param("keeps", "synced"), "at: '1500ms' lasts: '1s'"));
  Runs(0, "--save s.seed --recording events");
  const std::string events = Read("events");
  const int failure = std::stoi(events.substr(events.rfind('\n', events.find("loses power")) + 1));
  const std::string replay = "replay s.seed --allow-programs --at-event ";

  EXPECT_THAT(Exits(0, replay + std::to_string(failure - 1) + " --files a --logs a"), HasSubstr("digest equal"));
  EXPECT_EQ(Read("a/n0/node/data/journal"), "synced, cached");
  EXPECT_EQ(Read("a/n0/node/mapped"), "xxx");
  EXPECT_TRUE(Read("a/n0.log").ends_with("unfinished\n"));

  EXPECT_THAT(Exits(0, replay + std::to_string(failure) + " --files b --logs b"), Not(HasSubstr("note")));
  EXPECT_EQ(Read("b/n0/node/data/journal"), "synced");
  EXPECT_EQ(Read("b/n0/node/mapped"), "old");
  EXPECT_NE(Read("b/n0.log").find("loses power"), std::string::npos);

  EXPECT_THAT(Exits(0, replay + "999999 --files c"), HasSubstr("the run ended after event"));
}

TEST_F(Exports, LogsAreWholeAndOldOnesAreNamed) {
  Write("l/n4.log", "old");
  EXPECT_THAT(Runs(0, "--logs l"), HasSubstr("logs of an earlier run: n4\n"));
  const std::string log = Read("l/n0.log");
  std::size_t at = 0;
  for (int line = 0; line < 250; ++line) at = log.find(std::to_string(line) + ".\n", at);
  EXPECT_NE(at, std::string::npos);
  EXPECT_EQ(Read("l/n4.log"), "old");
}

TEST_F(Exports, OneOfManySeedsIsExported) {
  EXPECT_THAT(Runs(0, "--seeds 4..5 --jobs 2 --files f"), HasSubstr("exported seed 4"));
  EXPECT_EQ(Read("f/n0/srv/volume/tool"), "tool");
}

TEST_F(Exports, AMisconfiguredProgramLeavesItsLogAndFiles) {
  Scenario("");
  for (const std::string seeds : {"--seed 1", "--seeds 1..3"}) {
    EXPECT_THAT(Runs(3, seeds + " --logs f --files f"), HasSubstr("at its first start"));
    EXPECT_THAT(Read("f/n0.log"), HasSubstr("usage: hoarder"));
    EXPECT_TRUE(fs::is_directory(Path("f/n0/node")));
    fs::remove_all(Path("f"));
  }
}

TEST_F(Exports, BadPathsAreRefusedBeforeTheRun) {
  Write("mine/file", "mine");
  EXPECT_EQ(Runs(3, "--files mine"), "error: --files mine: want a new or empty folder\n");
  EXPECT_THAT(Runs(3, "--files mine/file"), HasSubstr("cannot create the folder"));
  EXPECT_THAT(Runs(3, "--pcap s.txtpb"), HasSubstr("that is the input"));
  EXPECT_THAT(Runs(3, "--pcap x --save x"), HasSubstr("also the file of --save"));
  EXPECT_THAT(Runs(3, "--pcap absent/x"), HasSubstr("no such folder"));
  EXPECT_THAT(Runs(3, "--at-event 5"), HasSubstr("--at-event needs"));
  EXPECT_THAT(Exits(3, "replay a.seed b.seed --pcap x"), HasSubstr("--pcap: want one seed file"));
  EXPECT_EQ(Read("mine/file"), "mine");
}

TEST_F(Exports, ATooLongPathIsAnErrorAndTheRestIsCopied) {
  Scenario("deep");
  EXPECT_THAT(Runs(3, "--files " + Path("f")), HasSubstr("cannot write: File name too long"));
  EXPECT_EQ(Read("f/n0/srv/volume/tool"), "tool");
}

TEST_F(Exports, NoWritePassesThroughALinkOrReplacesAFile) {
  Write("mine/file", "mine");
  for (const char* root : {"new", "mine"}) {
    tools::programs::DiskCopy copy(Path(root));
    copy.Visit({.path = "/link", .mode = S_IFLNK | 0777, .target = Path("mine")});
    copy.Visit({.path = "/file", .mode = S_IFLNK | 0777, .target = Path("mine/file")});
    for (const char* name : {"/link/file", "/file"}) {
      if (copy.Visit({.path = name, .mode = S_IFREG | 0600, .size = 4})) copy.VisitData(0, "lost");
    }
    EXPECT_THAT(copy.Finish().ToString(), HasSubstr("File exists"));
    EXPECT_EQ(Read("mine/file"), "mine");
  }
}

TEST_F(Exports, TheRunThatConfirmsAViolationIsNotCaptured) {
  fs::copy_file(GUESTS "/moody", Path("hoarder"), fs::copy_options::overwrite_existing);
  Scenario("abort");
  EXPECT_THAT(Runs(1, "--files f --save s.seed --set hoarder.recovery_timeout=1s"), Not(HasSubstr("cannot write")));
}

}  // namespace
}  // namespace exports_test
