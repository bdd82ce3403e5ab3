// All three observers learn when a caller waits and when it is served.
#include "sim/observers/callers.h"

#include "gtest/gtest.h"

namespace sim::callers_test {
namespace {

using namespace std::chrono_literals;
using core::TrueTime;

// n0 is the cluster, n1 a collector before it, and n2 an application. There is one client.
Callers Measured() {
  Callers callers(3, 1);
  callers.meter.emplace(1s, 1, 3, 1);
  return callers;
}

TEST(Callers, AClientWaitsFromItsFirstAttemptUntilItIsServed) {
  Callers callers = Measured();
  callers.Asked(0, 1, TrueTime{1s});
  callers.Asked(0, 2, TrueTime{2s});
  EXPECT_EQ(callers.liveness.StalledFor(TrueTime{4s}), 3s);
  callers.Served(0, TrueTime{4s});
  EXPECT_EQ(callers.liveness.owed(), 0U);
  EXPECT_EQ(callers.service.Measured(TrueTime{9s}).waited, 3s);
  EXPECT_EQ(callers.meter->Measured(TrueTime{9s}).waiting, 0U);
}

TEST(Callers, ServingARelayDoesNotServeTheApplication) {
  Callers callers = Measured();
  callers.Learn(2, facts::ExporterLevel{5, true}, TrueTime{1s});
  callers.Learn(1, facts::CollectorLevel{.owed = 7}, TrueTime{1s});
  callers.Learn(1, facts::SpanForwarded{}, TrueTime{2s});
  EXPECT_EQ(callers.liveness.owed(), 5U);
  callers.Crashed(2, TrueTime{4s});
  EXPECT_EQ(callers.liveness.owed(), 0U);
  EXPECT_EQ(callers.service.Measured(TrueTime{9s}).waited, 3s);
}

}  // namespace
}  // namespace sim::callers_test
