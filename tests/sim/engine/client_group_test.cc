// The clients of a run, without an engine.
#include "sim/engine/client_group.h"

#include "gtest/gtest.h"

namespace sim::client_group_test {
namespace {

using namespace std::chrono_literals;
using core::TrueTime;

struct TwoClients : testing::Test {
  static Plan Workload() {
    Plan made;
    made.workload = {.clients = 2, .think = {5ms, 5ms}, .timeout = 1s};
    return made;
  }
  std::optional<ClientGroup::Request> Send(std::uint32_t client) {
    return clients.Send(client, {TrueTime{1s}}, 0, tape);
  }

  Plan plan = Workload();
  ClientGroup clients{plan, 3};
  core::Tape tape{1};
};

TEST_F(TwoClients, EachHasOneRequestAtATimeUpToItsLimit) {
  plan.workload.requests = 2;
  EXPECT_EQ(clients.NextWake(0, TrueTime{1s}, tape).value().at, TrueTime{1005ms});
  EXPECT_EQ(Send(0).value().id.sequence, 1U);
  EXPECT_FALSE(Send(0));
  clients.Answer(0, 2, true);
  EXPECT_EQ(Send(0).value().to, 2U) << "the node that served it";
  clients.Answer(0, 2, false);
  EXPECT_FALSE(Send(0));
  EXPECT_TRUE(Send(1));
  EXPECT_EQ(clients.counts().sent, 3U);
  EXPECT_EQ(clients.counts().answered, 1U);
  EXPECT_EQ(clients.counts().refused, 1U);
}

TEST_F(TwoClients, TheTimeoutOfAnAnsweredRequestDoesNothing) {
  Send(0);
  clients.Answer(0, 2, true);
  EXPECT_FALSE(clients.TimeOut(0, 1));
  Send(0);
  EXPECT_FALSE(clients.TimeOut(0, 1));
  EXPECT_TRUE(clients.TimeOut(0, 2));
  EXPECT_EQ(clients.counts().timed_out, 1U);
  EXPECT_EQ(Send(0).value().to, 0U) << "the node after n2";
}

TEST_F(TwoClients, AStickyClientSwitchesNodesOnlyAfterTheStorm) {
  plan.workload.sticky = true;
  const std::uint32_t first = Send(0).value().to;
  clients.TimeOut(0, 1);
  EXPECT_EQ(Send(0).value().to, first);
  clients.EndStorm(true);
  clients.TimeOut(0, 2);
  EXPECT_EQ(Send(0).value().to, (first + 1) % 3);
}

TEST_F(TwoClients, ProbeUntilARequestFromAfterTheStormIsServed) {
  Send(0);
  clients.EndStorm(true);
  EXPECT_FALSE(clients.Answer(0, 0, true));
  EXPECT_TRUE(Send(0).value().first_probe);
  EXPECT_FALSE(clients.Answer(0, 0, false));
  EXPECT_FALSE(Send(0).value().first_probe);
  EXPECT_TRUE(clients.Answer(0, 1, true));
  EXPECT_FALSE(Send(0));
}

TEST_F(TwoClients, DoNotProbeWithoutACore) {
  clients.EndStorm(false);
  EXPECT_FALSE(Send(0));
}

TEST_F(TwoClients, ReplayTheirOwnRequestsAndNeverWakeInThePast) {
  plan.workload.sent = {{1, 1, 1s, 3, 0}, {0, 7, 2s, 9, 2}};
  clients.KeepRequests();
  clients.Send(0, clients.NextWake(0, TrueTime{}, tape).value(), 0, tape);
  EXPECT_EQ(clients.sent(), std::vector{plan.workload.sent->back()});
  EXPECT_FALSE(clients.NextWake(0, TrueTime{3s}, tape));
  EXPECT_EQ(clients.NextWake(1, TrueTime{3s}, tape).value().at, TrueTime{3s});
}

TEST_F(TwoClients, AreIgnoredOnlyIfNothingWasLostMeanwhile) {
  EXPECT_FALSE(clients.AnyIgnored(0));
  Send(0);
  EXPECT_TRUE(clients.AnyIgnored(0));
  EXPECT_FALSE(clients.AnyIgnored(1));
}

}  // namespace
}  // namespace sim::client_group_test
