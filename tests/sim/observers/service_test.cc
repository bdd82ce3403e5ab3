// Gaps in the service to clients, and when a gap counts against the protocol.
#include "sim/observers/service.h"

#include <chrono>

#include "gtest/gtest.h"

namespace sim::service_test {
namespace {

using namespace std::chrono_literals;
using core::TrueTime;

TEST(Service, AGapIsTimeWithAPendingRequestAndNoReply) {
  Service service;
  service.Wait(true, TrueTime{1s});
  service.Served(TrueTime{1050ms});
  service.Served(TrueTime{3050ms});
  service.Wait(false, TrueTime{3100ms});
  const ServiceReport report = service.Measured(TrueTime{10s});
  EXPECT_EQ(report.waited, 2100ms);
}

TEST(Service, AnOngoingGapCounts) {
  Service service;
  service.Wait(true, TrueTime{1s});
  EXPECT_EQ(service.OwedBy(TrueTime{4s}), 3s);
  EXPECT_EQ(service.Measured(TrueTime{4s}).waited, 3s);
}

TEST(Service, AGapIsExcusedWithoutAHealthyMajority) {
  Service service;
  service.Wait(true, TrueTime{1s});
  service.Disturbed(false, TrueTime{2s});
  EXPECT_EQ(service.OwedBy(TrueTime{50s}), 1s);
  service.Disturbed(true, TrueTime{60s});
  EXPECT_EQ(service.OwedBy(TrueTime{62s}), 2s);
  EXPECT_EQ(service.Measured(TrueTime{62s}).waited, 61s) << "an excused gap is still measured";
}

TEST(Service, AClientCutOffFromTheMajorityIsIgnored) {
  Service service(2);
  service.Disturbed(true, TrueTime{1s}, {1});
  service.Wait(true, TrueTime{1s}, 1);
  EXPECT_EQ(service.OwedBy(TrueTime{10s}), 0s);
  service.Wait(true, TrueTime{10s}, 0);
  service.Served(TrueTime{12s}, 1);
  EXPECT_EQ(service.OwedBy(TrueTime{13s}), 3s);
  service.Wait(false, TrueTime{13s}, 0);
  service.Disturbed(true, TrueTime{20s});
  EXPECT_EQ(service.OwedBy(TrueTime{25s}), 5s) << "a reconnected client must get a reply";
}

TEST(Service, EachFaultRestartsTheRecoveryTimeout) {
  Service service;
  service.Wait(true, TrueTime{0s});
  for (int second = 1; second <= 20; ++second) service.Disturbed(true, TrueTime{std::chrono::seconds(second)});
  EXPECT_EQ(service.OwedBy(TrueTime{21s}), 1s);
}

TEST(Service, ApplicationsWaitForTheAnswersToTheirExports) {
  Service service(7);
  service.Learn(5, facts::ExporterLevel{10, false}, TrueTime{1s});
  EXPECT_EQ(service.OwedBy(TrueTime{2s}), 0s) << "the exporter's batch is not full";
  service.Learn(5, facts::ExporterLevel{10, true}, TrueTime{2s});
  service.Learn(6, facts::ExporterLevel{10, true}, TrueTime{3s});
  EXPECT_EQ(service.OwedBy(TrueTime{4s}), 2s);
  service.Learn(6, facts::SpanConfirmed{}, TrueTime{4s});
  service.Learn(6, facts::ExporterLevel{0, false}, TrueTime{4s});
  EXPECT_EQ(service.OwedBy(TrueTime{7s}), 3s) << "n5 is still waiting";
  service.Learn(5, facts::SpanDropped{{}, facts::DropReason::kRefused}, TrueTime{7s});
  EXPECT_EQ(service.OwedBy(TrueTime{9s}), 3s) << "a refusal counts as a reply";
  service.Crashed(5, TrueTime{9s});
  EXPECT_EQ(service.OwedBy(TrueTime{60s}), 3s) << "no application is waiting any more";
}

}  // namespace
}  // namespace sim::service_test
