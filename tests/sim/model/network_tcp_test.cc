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
  EXPECT_EQ(due, TrueTime{210ms + 210ms});
  network.Mend(kApplication, kBackend);
  EXPECT_EQ(Continue(), Step::kWaits);
  EXPECT_EQ(due, TrueTime{210ms + 210ms + 5ms});
  EXPECT_EQ(Continue(), Step::kNone);
  EXPECT_EQ(network.counts().retransmitted, 2U);
  EXPECT_EQ(network.counts().sent, network.counts().cut + 1);
}

// As measured on Linux, whose first repetition is a tail loss probe.
TEST_F(OverTcp, TheWaitsDoubleFromTheSecondRepetitionOn) {
  for (const auto measured : {200ms, 400ms, 800ms, 1700ms, 3300ms, 6800ms, 13400ms}) {
    EXPECT_LE(std::chrono::abs(due - TrueTime{measured}), measured / 20);
    Continue();
  }
}

// tcp(7), tcp_retries2: "approximately between 13 to 30 minutes".
TEST_F(OverTcp, TheSenderGivesUpAfterAProbeAndFifteenRepetitions) {
  while (Continue() == Step::kWaits) ASSERT_LT(due, TrueTime{30min});
  EXPECT_EQ(network.counts().retransmitted, 16U);
  EXPECT_GT(due, TrueTime{13min});
}

TEST_F(OverTcp, TheTimeoutOfItsRequestEndsTheRepetitions) {
  network.NextIsAwaited(1s);
  const Fate fate = network.Send(kApplication, kBackend, TrueTime{}, chooser, effects);
  const auto again = [&](TrueTime now) {
    return network.Retransmit(kApplication, kBackend, fate.number, now, chooser, effects);
  };
  EXPECT_EQ(again(TrueTime{210ms}).step, Step::kWaits);
  EXPECT_EQ(again(TrueTime{420ms}).step, Step::kWaits);
  EXPECT_EQ(again(TrueTime{840ms}).step, Step::kGivenUp);  // the next one would be at 1.68 s
  network.NextIsAwaited(100ms);
  EXPECT_EQ(network.Send(kApplication, kBackend, TrueTime{}, chooser, effects).copies, 0U);
}

TEST_F(OverTcp, ACrashEndsTheRepetitions) {
  network.Mend(kApplication, kBackend);
  network.CloseConnections(kApplication);
  EXPECT_EQ(Continue(), Step::kGivenUp);
}

// Each export has 1 s. The first meets a partition, and has been repeated until its connection is silent to 3.36 s.
class KeptConnection : public testing::Test {
 protected:
  static Plan WithGrpc() {
    Plan plan;
    plan.exporter.latency = Latency::Uniform(5ms, 5ms);
    plan.exporter.tcp = true;
    plan.kept_links = {{kApplication, 1, kBackend, 1}};
    return plan;
  }
  KeptConnection() {
    network.Cut(kApplication, kBackend, 0);
    Export(0s);
    for (const auto at : {210ms, 420ms, 840ms, 1680ms}) EXPECT_EQ(Continue(0, at).step, Step::kWaits);
    network.Mend(kApplication, kBackend);
  }
  Fate Export(core::Duration at) {
    network.NextIsAwaited(1s);
    return network.Send(kApplication, kBackend, TrueTime{at}, chooser, effects);
  }
  Network::Retransmission Continue(std::uint32_t number, core::Duration at) {
    return network.Retransmit(kApplication, kBackend, number, TrueTime{at}, chooser, effects);
  }

  Network network{WithGrpc(), 1, 2, 0};
  core::Tape chooser{1};
  std::vector<std::uint64_t> effects = std::vector<std::uint64_t>(1);
};

TEST_F(KeptConnection, LaterExportsWaitForTheTimerOfTheLostSegment) {
  const Fate too_early = Export(2s), waiting = Export(3s);
  EXPECT_EQ(too_early.copies, 0U);
  EXPECT_TRUE(too_early.is_unlucky && waiting.is_unlucky) << "neither shows an outage of the receiver";
  EXPECT_EQ(waiting.delay[0], 370ms);
  EXPECT_EQ(Continue(0, 3360ms).step, Step::kGivenUp) << "its call was cancelled";
  EXPECT_EQ(Continue(waiting.number, 3370ms).until, TrueTime{3375ms});
  EXPECT_EQ(Continue(waiting.number, 3375ms).step, Step::kNone);
  EXPECT_EQ(Export(4s).delay[0], 5ms);
  EXPECT_EQ(network.counts().sent, network.counts().cut + network.counts().dead + 2);
}

TEST_F(KeptConnection, ANewProcessHasANewConnection) {
  network.CloseConnections(kBackend);
  EXPECT_EQ(Export(2s).delay[0], 5ms);
}

}  // namespace
}  // namespace sim::network_tcp_test
