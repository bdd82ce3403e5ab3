// Files and terminals get no more than the user allows.
#include <filesystem>

#include "gtest/gtest.h"
#include "scenarios/format/printable.h"
#include "scenarios/format/programs/placeholders.h"
#include "tests/harness/workspace.h"

namespace safe_output_test {
namespace {

TEST(SafeOutput, ANewFileObeysTheUmask) {
  const harness::Workspace folder;
  for (const auto& [mask, mode] : {std::pair("077", 0600), std::pair("022", 0644)}) {
    const std::string seed = folder.Path(std::string(mask) + ".seed");
    harness::Shell(std::string("umask ") + mask + "; " FAULTLINE_PROGRAM " run leader_crash --save " + seed);
    EXPECT_EQ(static_cast<int>(std::filesystem::status(seed).permissions()), mode);
  }
}

TEST(SafeOutput, ControlsOfTwoBytesReachNoTerminalButMayStandInAFile) {
  EXPECT_EQ(scenarios::Printable("a\u009b1m\u0080\u00a0"),
            "a?"
            "?1m?"
            "?\u00a0");
  EXPECT_TRUE(scenarios::IsFileText("a\u0085b"));
}

}  // namespace
}  // namespace safe_output_test
