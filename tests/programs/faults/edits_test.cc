// After an edit of any file that its programs use, the same `fuzz` runs the new code.
#include <filesystem>
#include <string>

#include "absl/strings/str_replace.h"
#include "gmock/gmock.h"
#include "tests/harness/workspace.h"
#include "tests/programs/guests.h"

namespace edits_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;

constexpr const char* kScenario = R"(
  cluster { programs { nodes: 1 recovery_timeout: "1s" command: "$COMMAND" } disk { sync_latency: "20ms" } }
  workload { clients: 1 keys: 2 think: "100ms" client { command: "'$GUESTS/register_store' client correct" } }
  faults { kind: "crash" at: "600ms" lasts: "100ms" }
  run { duration: "1s" })";

// The server is correct until the word `correct` is edited in the file.
class Edits : public testing::Test, public harness::Workspace {
 protected:
  // A script cannot reach the build folder if that lies below /tmp, of which a machine has its own.
  Edits() {
    std::filesystem::create_directories(Path("sim"));
    std::filesystem::copy(std::string(GUESTS) + "/register_store", Path("sim/register_store"));
  }

  void Script(const std::string& name, const std::string& text) const {
    Write(name, "#!/bin/sh\n" + absl::StrReplaceAll(text, {{"$SERVER", "exec /scenario/register_store server"}}));
    std::filesystem::permissions(Path(name), std::filesystem::perms::owner_all);
  }
  std::string Fuzz(int code) const { return Exits(code, "fuzz sim/s.txtpb --allow-programs --runs 2 --no-shrink"); }
  void ExpectAnEditToRun(const std::string& command, const std::string& file) const {
    Write("sim/s.txtpb", absl::StrReplaceAll(kScenario, {{"$COMMAND", command}, {"$GUESTS", GUESTS}}));
    Fuzz(0);
    Write(file, absl::StrReplaceAll(Read(file), {{"correct", "fakes write 0"}}));
    EXPECT_THAT(Fuzz(1), HasSubstr("VIOLATED"));
  }
};

TEST_F(Edits, OfAModule) {
  Script("sim/server", ". \"$(dirname \"$0\")/module.sh\"\n");
  Script("sim/module.sh", "$SERVER correct\n");
  ExpectAnEditToRun("{{scenario}}/server", "sim/module.sh");
}

TEST_F(Edits, OfADataFile) {
  Script("sim/server", "read -r way <\"$(dirname \"$0\")/way.txt\"\n$SERVER $way\n");
  Write("sim/way.txt", "correct\n");
  ExpectAnEditToRun("{{scenario}}/server", "sim/way.txt");
}

TEST_F(Edits, OfASharedLibrary) {
  Script("sim/server", "$SERVER $(LD_PRELOAD=\"$(dirname \"$0\")/libway.so\" /bin/true)\n");
  Write("sim/s.txtpb", absl::StrReplaceAll(kScenario, {{"$COMMAND", "{{scenario}}/server"}, {"$GUESTS", GUESTS}}));
  const auto install = [&](const std::string& library) {
    std::filesystem::copy(GUESTS + library, Path("sim/libway.so"), std::filesystem::copy_options::overwrite_existing);
  };
  install("/libcorrect_way.so");
  Fuzz(0);
  install("/libfaulty_way.so");
  EXPECT_THAT(Fuzz(1), HasSubstr("VIOLATED"));
}

TEST_F(Edits, OfAServerOnThePath) {
  Script("bin/my-server", "$SERVER correct\n");
  ExpectAnEditToRun("my-server {{scenario}}/register_store\" env: \"PATH=" + Path("bin") + ":/usr/bin:/bin",
                    "bin/my-server");
}

// The campaign is killed once it has recorded its files.
TEST_F(Edits, MakeAnInterruptedCampaignStartOver) {
  Script("sim/server", ". \"$(dirname \"$0\")/module.sh\"\n");
  Script("sim/module.sh", "$SERVER correct\n");
  Write("sim/s.txtpb", absl::StrReplaceAll(kScenario, {{"$COMMAND", "{{scenario}}/server"}, {"$GUESTS", GUESTS}}));
  const harness::Result interrupted =
      harness::Shell("{ cd " + Path("") +
                     "; " FAULTLINE_PROGRAM
                     " fuzz sim/s.txtpb --allow-programs --for 5m --no-shrink & "
                     "until [ -f found/stats.json ] || ! kill -0 $!; do sleep 0.05; done; kill -TERM $!; wait $!; }");
  EXPECT_THAT(interrupted.out, HasSubstr("interrupted after"));
  std::filesystem::copy(Path("found"), Path("kept"), std::filesystem::copy_options::recursive);
  EXPECT_THAT(Fuzz(0), HasSubstr("resuming after"));
  std::filesystem::remove_all(Path("found"));
  std::filesystem::rename(Path("kept"), Path("found"));
  Script("sim/module.sh", "$SERVER fakes write 0\n");
  EXPECT_THAT(Fuzz(1), AllOf(HasSubstr("starting over"), HasSubstr("module.sh has changed")));
}

}  // namespace
}  // namespace edits_test
