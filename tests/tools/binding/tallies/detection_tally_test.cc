// Which declared deaths are false, and which detect a failure.
#include "tools/binding/tallies/detection_tally.h"

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace tools::detection_tally_test {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::FieldsAre;
using testing::IsEmpty;

struct Declaration {
  core::Duration at;
  std::uint32_t by, of;
};

// Five nodes have one fault from 5 s to 20 s. Each member is accused 2 s before it is declared dead.
sim::Measures Measured(const std::string& kind, const std::vector<std::uint32_t>& victims,
                       const std::vector<Declaration>& declarations) {
  sim::Plan plan;
  plan.nodes = 5;
  plan.storm = 60s;
  sim::FaultWindow window{kind, 0, 0, 5s, 20s, {}, {}};
  for (const std::uint32_t victim : victims) window.nodes.push_back(core::NodeId{victim});
  DetectionTally tally(plan);
  for (const auto& [at, by, of] : declarations) {
    tally.On(core::NodeId{by}, facts::MemberAccused{core::NodeId{of}, {}}, core::TrueTime{at - 2s});
    tally.On(core::NodeId{by}, facts::MemberDeclaredDead{core::NodeId{of}, {}, {}}, core::TrueTime{at});
  }
  return tally.Counts({window});
}

// The fields are the false deaths, the undetected failures and the times to detect.
TEST(DeclaredDeaths, TheSmallerSideOfAPartitionHasFailed) {
  const std::vector<Declaration> declarations{{9s, 3, 1}, {11s, 0, 3}, {12s, 2, 3}};
  EXPECT_THAT(Measured("partition", {3}, declarations), FieldsAre(1U, 0U, ElementsAre(6s), std::nullopt));
  EXPECT_THAT(Measured("partition", {0, 1, 2, 4}, declarations), FieldsAre(1U, 0U, ElementsAre(6s), std::nullopt));
}

TEST(DeclaredDeaths, AFailedNodeDetectsNothing) {
  EXPECT_THAT(Measured("partition", {3, 4}, {{9s, 3, 4}}), FieldsAre(0U, 2U, IsEmpty(), std::nullopt));
}

TEST(DeclaredDeaths, ALateDeclarationIsFalseOnlyIfItsSuspicionWas) {
  EXPECT_THAT(Measured("pause", {3}, {{21s, 0, 3}}), FieldsAre(0U, 0U, ElementsAre(16s), std::nullopt));
  EXPECT_THAT(Measured("pause", {3}, {{30s, 0, 3}, {31s, 1, 3}}), FieldsAre(1U, 1U, IsEmpty(), std::nullopt));
}

TEST(DeclaredDeaths, ABadNetworkForAllLeavesThemHealthy) {
  EXPECT_THAT(Measured("packet_loss", {0, 1, 2, 3, 4}, {{9s, 0, 3}}), FieldsAre(1U, 0U, IsEmpty(), std::nullopt));
  EXPECT_THAT(Measured("packet_loss", {2, 3}, {{9s, 0, 3}}), FieldsAre(0U, 0U, ElementsAre(4s), std::nullopt));
}

}  // namespace
}  // namespace tools::detection_tally_test
