// Conformance of NTP.
#include <cstdint>
#include <memory>

#include "gtest/gtest.h"
#include "protocols/clocks/ntp.h"
#include "tests/protocols/conformance.h"

RUN_OF_PROGRAM(ntp::Node);

namespace conformance {
namespace {

using namespace std::chrono_literals;

// NTP, with clients that ask for the time. A minority of the servers lies now and then.
struct NtpWithClients {
  using Node = ntp::Node;
  static constexpr std::uint64_t kFewestReplays = 4;  // it writes nothing
  static Experiment<Node> Prepare(std::uint32_t members) {
    sim::Plan plan = Storm(members);
    AddClients(plan);
    plan.faults.push_back({"clock_bound_violated",
                           {},
                           sim::Latency::Uniform(700ms, 1500ms),
                           sim::Latency::Uniform(300ms, 700ms),
                           {"minority"},
                           {}});
    ntp::Config config;
    config.nodes = members;
    plan.electorate = config.Electorate();
    return {std::make_shared<sim::Plan>(plan), config, sim::Shape{members, members}};
  }
};

using NtpCases = testing::Types<NtpWithClients>;
INSTANTIATE_TYPED_TEST_SUITE_P(Ntp, Conformance, NtpCases, CaseNames);

}  // namespace
}  // namespace conformance
