// TCP repeats a lost packet with Linux's timers.
#include <chrono>
#include <vector>

#include "gtest/gtest.h"
#include "sim/model/network.h"

namespace sim::network_tcp_test {
namespace {

using namespace std::chrono_literals;
using core::TrueTime;
using Step = Network::Retransmission::Step;

constexpr std::uint32_t kBackend = 0, kApplication = 1;

class OverTcp : public testing::Test {
 protected:
  static Plan WithTcp() {
    Plan plan;
    plan.exporter.latency = Latency::Uniform(5ms, 5ms);
    plan.exporter.tcp = true;
    return plan;
  }
  // The export meets a partition.
  OverTcp() {
    network.Cut(kApplication, kBackend, 0);
    due += network.Send(kApplication, kBackend, due, chooser, effects).delay[0];
  }
  Step Continue() {
    const Network::Retransmission next = network.Retransmit(kApplication, kBackend, 0, due, chooser, effects);
    if (next.step == Step::kWaits) due = next.until;
    return next.step;
  }

  Network network{WithTcp(), 1, 2, 0};
  core::Tape chooser{1};
  std::vector<std::uint64_t> effects = std::vector<std::uint64_t>(1);
  TrueTime due{};
};

TEST_F(OverTcp, APacketArrivesAtTheFirstRepetitionAfterAPartition) {
  EXPECT_EQ(due, TrueTime{210ms});
  EXPECT_EQ(Continue(), Step::kWaits);
  EXPECT_EQ(due, TrueTime{210ms + 420ms});
  network.Mend(kApplication, kBackend);
  EXPECT_EQ(Continue(), Step::kWaits);
  EXPECT_EQ(due, TrueTime{210ms + 420ms + 5ms});
  EXPECT_EQ(Continue(), Step::kNone);
  EXPECT_EQ(network.counts().retransmitted, 2U);
  EXPECT_EQ(network.counts().sent, network.counts().cut + 1);
}

// tcp(7), tcp_retries2: "approximately between 13 to 30 minutes".
TEST_F(OverTcp, TheSenderGivesUpAfterFifteenRepetitions) {
  while (Continue() == Step::kWaits) ASSERT_LT(due, TrueTime{30min});
  EXPECT_EQ(network.counts().retransmitted, 15U);
  EXPECT_GT(due, TrueTime{13min});
}

TEST_F(OverTcp, TheTimeoutOfItsRequestEndsTheRepetitions) {
  network.NextIsAwaited(1s);
  const Fate fate = network.Send(kApplication, kBackend, TrueTime{}, chooser, effects);
  const auto again = [&](TrueTime now) {
    return network.Retransmit(kApplication, kBackend, fate.number, now, chooser, effects);
  };
  EXPECT_EQ(again(TrueTime{210ms}).step, Step::kWaits);
  EXPECT_EQ(again(TrueTime{630ms}).step, Step::kGivenUp);  // the next one would be at 1.47 s
  network.NextIsAwaited(100ms);
  EXPECT_EQ(network.Send(kApplication, kBackend, TrueTime{}, chooser, effects).copies, 0U);
}

TEST_F(OverTcp, ACrashEndsTheRepetitions) {
  network.Mend(kApplication, kBackend);
  network.CloseConnections(kApplication);
  EXPECT_EQ(Continue(), Step::kGivenUp);
}

}  // namespace
}  // namespace sim::network_tcp_test
