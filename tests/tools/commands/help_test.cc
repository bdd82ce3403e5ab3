// The help is grouped and names its values. Commands take a protocol or a scenario wherever that makes sense.
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/workspace.h"
#include "tests/paths.h"
#include "tools/commands/command.h"

namespace help_test {
namespace {

using harness::Workspace;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

TEST(Help, EveryOptionThatTakesAValueNamesIt) {
  for (const tools::CommandEntry& entry : tools::RegisteredCommands()) {
    tools::Command command;
    entry.describe(command);
    for (const tools::Argument& argument : command.arguments()) {
      const bool takes_value = argument.name.starts_with('-') && !std::holds_alternative<bool*>(argument.target);
      EXPECT_TRUE(!takes_value || !argument.value_name.empty() || !argument.values.empty())
          << entry.name << " " << argument.name;
    }
    EXPECT_THAT(Workspace().Exits(0, std::string(entry.name) + " --help"), Not(ContainsRegex("TEXT|REQUIRED")));
  }
}

TEST(Help, GroupsTheCommandsAndShowsCollectorsAndAServerFirst) {
  EXPECT_THAT(Workspace().Exits(0, "--help"),
              ContainsRegex("Find violations:\n  run .*OpenTelemetry Collector:.*  size .*Examples:\n[^\n]*collectors"
                            "[^\n]*\n[^\n]*etcd"));
}

TEST(Help, VerboseIsDescribedOnlyWhereItHasAnEffectButAcceptedEverywhere) {
  const Workspace here;
  for (const std::string command : {"explain", "list", "check"})
    EXPECT_THAT(here.Exits(0, command + " --help"),
                testing::AllOf(HasSubstr("--verbose"), Not(HasSubstr("every seed"))));
  EXPECT_THAT(here.Exits(0, "doctor --help"), Not(HasSubstr("--verbose")));
  here.Exits(0, "doctor --verbose");
}

TEST(Size, IsNoPartOfSweep) {
  const Workspace here;
  const std::string arguments =
      " " FAULTLINE_SOURCE_DIR "/docs/examples/collector/*.yaml --rate 100 --ask steady --seed 1";
  const std::string answers = here.Exits(0, "size" + arguments);
  EXPECT_THAT(answers, HasSubstr("no loss"));
  EXPECT_THAT(here.Exits(3, "sweep gateway.yaml"), HasSubstr("size` and `import` read"));
  EXPECT_THAT(here.Exits(0, "sweep --help"), Not(HasSubstr("--survives")));
}

TEST(Sweep, TakesAScenarioWithoutTiers) {
  const Workspace here;
  EXPECT_THAT(here.Exits(0, "sweep sync_off --vary cluster.disk.no_sync=true --seed 1 --verbose"),
              ContainsRegex("runs that violate\n  acknowledged-is-durable +1.*requests answered +[0-9]"));
  EXPECT_THAT(here.Exits(0, "sweep quiet --vary cluster.nodes=3,5 --seed 1 --format json"),
              ContainsRegex(R"("name":"5","runs":"1","violated":..,"runs_as_expected":"1")"));
}

TEST(Protocol, IsAnOptionOfCompareAndView) {
  const Workspace here;
  EXPECT_EQ(here.Exits(0, "compare quiet --seed 1 --protocol raft --protocol zab"),
            here.Exits(0, "compare quiet --seed 1 --protocols raft,zab"));
  EXPECT_THAT(here.Exits(0, "view quiet --protocol zab --as svg"), HasSubstr("quiet · zab · "));
}

}  // namespace
}  // namespace help_test
