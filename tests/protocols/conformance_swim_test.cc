// Conformance of SWIM.
#include <memory>

#include "gtest/gtest.h"
#include "protocols/dissemination/swim.h"
#include "tests/protocols/conformance.h"

RUN_OF_PROGRAM(swim::Node);

namespace conformance {

using namespace std::chrono_literals;

namespace {

// SWIM, with clients that ask for the membership.
struct SwimWithClients {
  using Node = swim::Node;
  static constexpr std::uint64_t kFewestReplays = 20;  // it writes only at start and when it refutes an accusation
  static Experiment<Node> Prepare(std::uint32_t members) {
    sim::Plan plan = Storm(members);
    AddClients(plan);
    swim::Config config;
    config.nodes = members;
    plan.electorate = config.Electorate();
    return {std::make_shared<sim::Plan>(plan), config, sim::Shape{members, members}};
  }
};

using SwimCases = testing::Types<SwimWithClients>;
INSTANTIATE_TYPED_TEST_SUITE_P(Swim, Conformance, SwimCases, CaseNames);

}  // namespace
}  // namespace conformance
