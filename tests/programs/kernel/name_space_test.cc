// A program sees only parts of the real machine, and changes nothing there.
#include <gmock/gmock.h>
#include <sys/xattr.h>

#include <filesystem>
#include <fstream>

#include "sim/programs/files/inode.h"
#include "tests/programs/guests.h"
#include "tests/programs/kernel/file_machine.h"

namespace sim::programs::name_space_test {

namespace fs = std::filesystem;
using testing::HasSubstr;

// In /tmp, which the simulated machine hides.
struct RealFolder {
  RealFolder() { EXPECT_NE(mkdtemp(path.data()), nullptr); }
  ~RealFolder() { fs::remove_all(path); }

  void Add(const std::string& name) const {
    fs::create_directories(fs::path(path + "/" + name).parent_path());
    std::ofstream(path + "/" + name) << "real";
  }
  [[nodiscard]] MachinePlan AsScenario(std::vector<std::string> command = {}) const {
    MachinePlan plan = PlanToRun(std::move(command));
    plan.scenario_folder = path;
    return plan;
  }

  std::string path = "/tmp/name space-XXXXXX";
};

std::ptrdiff_t CountEntries(const std::string& folder) { return std::distance(fs::directory_iterator(folder), {}); }

// Every change of a file or of its attributes sets this time.
std::pair<time_t, long> ChangeTime(const std::string& path) {
  struct stat status {};
  EXPECT_EQ(stat(path.c_str(), &status), 0);
  return {status.st_ctim.tv_sec, status.st_ctim.tv_nsec};
}

TEST(NameSpace, NoWayOfWritingChangesARealFolder) {
  const RealFolder real;
  real.Add("file");
  const auto before = ChangeTime(real.path + "/file");
  for (const std::string& folder : {real.path, std::string("/scenario")}) {
    LoneMachine m(real.AsScenario({GUESTS "/file_writer", folder}));
    const std::vector<std::string> lines = files::Split(m.RunFor(), "\n");
    EXPECT_EQ(lines.size(), 29U);
    for (const std::string& line : lines) EXPECT_THAT(line, HasSubstr(" = -1 "));
  }
  EXPECT_EQ(ChangeTime(real.path + "/file"), before);
  EXPECT_EQ(CountEntries(real.path), 1);
  EXPECT_EQ(FileMachine(real.AsScenario()).Read("/scenario/file"), "real");
}

TEST(NameSpace, TheMachinesOfARunSeeTheSameSmallFileAndTheNextRunSeesAnEdit) {
  const RealFolder real;
  real.Add("file");
  {
    FileMachine first(real.AsScenario());
    EXPECT_EQ(first.Read("/scenario/file"), "real");
    std::ofstream(real.path + "/file") << "edited";
    EXPECT_EQ(FileMachine(real.AsScenario()).Read("/scenario/file"), "real");
  }
  EXPECT_EQ(FileMachine(real.AsScenario()).Read("/scenario/file"), "edited");
}

TEST(NameSpace, AVolumeOverARealFolderLeavesItAlone) {
  const RealFolder real;
  real.Add("file");
  const auto before = ChangeTime(real.path + "/file");
  MachinePlan plan = PlanToRun({GUESTS "/file_writer", real.path});
  plan.volumes = {real.path};
  plan.files[real.path + "/file"] = "simulated";
  EXPECT_THAT(LoneMachine(plan).RunFor(), HasSubstr("truncate(\"file\", 0) = 0"));
  EXPECT_EQ(ChangeTime(real.path + "/file"), before);
  EXPECT_EQ(CountEntries(real.path), 1);
}

TEST(NameSpace, RealLinksLeadToSimulatedFilesAndSpecialFilesAreHidden) {
  const RealFolder real;
  fs::create_symlink("/proc/sys/kernel/hostname", real.path + "/link");
  ASSERT_EQ(mkfifo((real.path + "/fifo").c_str(), 0600), 0);
  FileMachine m(real.AsScenario());
  EXPECT_EQ(m.Read("/scenario/link"), "n0\n");
  EXPECT_EQ(m.Open("/scenario/fifo", O_RDONLY), -ENOENT);
  EXPECT_EQ(m.Open(real.path, O_RDONLY), -ENOENT);
  EXPECT_EQ(m.Read("/scenario/../etc/hosts"), "127.0.0.1 localhost\n127.0.1.1 n0\n");
}

TEST(NameSpace, AProgramInAHiddenFolderKeepsItsLibraries) {
  const RealFolder real;
  for (const char* name : {"prefix/bin/server", "prefix/lib/library", "modules/a.py", "other/file"}) real.Add(name);
  MachinePlan plan = PlanToRun({real.path + "/prefix/bin/server"});
  plan.environment = {"PYTHONPATH=/none:" + real.path + "/modules"};
  FileMachine m(plan);
  m.FailPower();
  EXPECT_EQ(m.Read(real.path + "/prefix/bin/../lib/library"), "real");
  EXPECT_EQ(m.Read(real.path + "/modules/a.py"), "real");
  EXPECT_EQ(m.Read(real.path + "/other/file"), "none");
  std::set<std::string> code;
  for (const auto& [place, input] : m.kernel.files.inputs()) {
    if (input.is_code) code.insert(input.file.contents);
  }
  EXPECT_EQ(code, std::set{fs::canonical(real.path + "/modules/a.py").string()});
}

std::string StatusAndEntries(const RealFolder& real) {
  FileMachine m(real.AsScenario());
  std::string bytes(1024, '\0');
  EXPECT_EQ(m.Do(SYS_stat, "/scenario", bytes.data()), 0);
  EXPECT_EQ(m.Do(SYS_stat, "/scenario/a", &bytes[256]), 0);
  EXPECT_GT(m.Do(SYS_getdents64, m.Open("/scenario", O_RDONLY), &bytes[512], 512), 0);
  return bytes;
}

TEST(NameSpace, TwoCopiesOfAScenarioLookTheSame) {
  const RealFolder first;
  const RealFolder second;
  for (const char* name : {"a", "b", "c"}) first.Add(name);
  for (const char* name : {"c", "b", "a", "found.seed", "__pycache__/a.pyc"}) second.Add(name);
  fs::permissions(second.path + "/a", fs::perms::owner_read);
  fs::last_write_time(second.path + "/a", fs::file_time_type::clock::now() - std::chrono::hours(1));
  EXPECT_EQ(StatusAndEntries(first), StatusAndEntries(second));
}

TEST(NameSpace, ManyOpenFilesTakeFewRealDescriptors) {
  const RealFolder real;
  FileMachine m(real.AsScenario());
  const std::ptrdiff_t before = CountEntries("/proc/self/fd");
  for (int i = 0; i < 50; ++i) {
    real.Add(std::to_string(i));
    EXPECT_EQ(m.Open("/scenario/" + std::to_string(i), O_RDONLY), i);
  }
  EXPECT_LE(CountEntries("/proc/self/fd"), before + 8);
  char byte = 0;
  EXPECT_EQ(m.Do(SYS_read, 0, &byte, 1), 1);
}

TEST(NameSpace, VolumesOutliveAPowerFailureUntilTheDiskIsWiped) {
  MachinePlan plan = PlanToRun({});
  plan.volumes = {"/var/lib/store"};
  plan.files = {{"bin/start", "#!/bin/sh\n"}, {"/etc/hostname", "old"}};
  FileMachine m(plan);
  EXPECT_EQ(m.Do(SYS_access, "/node/bin/start", X_OK), 0);
  for (const char* path : {"/var/lib/store/a", "/etc/hostname", "/tmp/a"}) m.Do(SYS_fsync, m.Write(path, "new"));
  const auto all = [&] { return m.Read("/var/lib/store/a") + " " + m.Read("/etc/hostname") + " " + m.Read("/tmp/a"); };
  m.FailPower();
  EXPECT_EQ(all(), "new new none");
  m.kernel.files.Wipe();
  EXPECT_EQ(all(), "none old none");
}

TEST(NameSpace, AFileThatCannotBeMadeIsAnError) {
  for (const char* path : {"a/b", "..", "/usr"}) {
    MachinePlan plan = PlanToRun({});
    plan.files = {{"a", ""}, {path, ""}};
    EXPECT_THROW(FileMachine{plan}, CannotRun) << path;
  }
}

// The guests cannot compare these with the real kernel, where they depend on the user and the file system.
TEST(NameSpace, PermissionsAndFeaturesAreThoseOfAnOrdinaryUserOnExt4) {
  FileMachine m;
  EXPECT_EQ(m.Do(SYS_write, m.Open(".", O_TMPFILE | O_RDWR), "text", 4), 4);
  EXPECT_EQ(m.Do(SYS_linkat, AT_FDCWD, "/proc/self/fd/0", AT_FDCWD, "a", AT_SYMLINK_FOLLOW), 0);
  EXPECT_EQ(m.Read("a"), "text");
  EXPECT_EQ(m.Do(SYS_write, m.Open("a", O_WRONLY | O_DIRECT), "text", 4), -EINVAL);
  EXPECT_EQ(m.Do(SYS_setxattr, "a", "user.b", "cd", 2, XATTR_CREATE), 0);
  EXPECT_EQ(m.Do(SYS_setxattr, "a", "user.b", "cd", 2, XATTR_CREATE), -EEXIST);
  EXPECT_EQ(m.Do(SYS_lgetxattr, "a", "user.b"), 2);
  EXPECT_EQ(m.Do(SYS_flistxattr, 0), 7);
  EXPECT_EQ(m.Do(SYS_removexattr, "a", "user.b"), 0);
  EXPECT_EQ(m.Do(SYS_getxattr, "a", "user.b"), -ENODATA);
  EXPECT_EQ(m.Do(SYS_chown, "a", 0, 0), -EPERM);
  EXPECT_EQ(m.Do(SYS_chmod, "a", 0400), 0);
  EXPECT_EQ(m.Open("a"), -EACCES);
  EXPECT_EQ(m.Do(SYS_mknod, "fifo", S_IFIFO | 0600), 0);
  EXPECT_EQ(m.Open("fifo", O_RDONLY), kBlocks);
  EXPECT_EQ(m.Open("fifo", O_WRONLY | O_NONBLOCK), -ENXIO);
}

}  // namespace sim::programs::name_space_test
