// TCP between two network stacks, without sockets or processes.
#include <gtest/gtest.h>

#include <map>

#include "sim/programs/endpoint.h"
#include "sim/programs/net/stack.h"

namespace sim::programs::net::tcp_test {
namespace {

using namespace std::chrono_literals;
constexpr IpPort kServer{IpOf(1), 80};

// The hardware of both machines. Chances are in per cent.
struct Wire final : Hardware {
  std::uint64_t Draw(Topic /*topic*/, std::uint64_t bound) override { return Below(bound); }
  void Send(std::uint32_t /*node*/, Packet packet) override {
    sent.push_back(packet);
    if (Below(100) < loss) return;
    if (Below(100) < duplication) flying.emplace(now + Duration(Below(3000) * 1ms), packet);
    flying.emplace(now + Duration((1 + Below(10)) * 1ms), std::move(packet));
  }
  SyncFate BeginSync() override { return {}; }
  bool DiskIsFull() override { return false; }
  bool PowerFails() override { return false; }
  void Print(int /*stream*/, std::string_view /*bytes*/) override {}
  void Exited(Exit /*exit*/) override {}

  std::uint64_t Below(std::uint64_t bound) {
    random.Mix(1);
    return random.Finished().low % bound;
  }

  core::Fingerprint random;
  Duration now{};
  std::uint64_t loss = 0;
  std::uint64_t duplication = 0;
  std::vector<Packet> sent;
  std::multimap<Duration, Packet> flying;
};

std::string ReadUpTo(Tcb& block, std::size_t most = std::string::npos) {
  std::string bytes(block.in.bytes.view().substr(0, most));
  block.Consume(bytes.size());
  return bytes;
}

struct TwoStacks {
  void Pass(Duration time) {
    for (const Duration end = wire.now + time;;) {
      Duration next = near.Advance();
      next = std::min(next, far.Advance());
      const Duration arrival = wire.flying.empty() ? kNever : wire.flying.begin()->first;
      context.now = wire.now = std::min({next, arrival, end});
      if (std::min(next, arrival) > end) return;
      if (arrival == wire.now) Deliver(wire.flying.extract(wire.flying.begin()).mapped());
    }
  }
  void Deliver(const Packet& packet) { packet.to_ip == IpOf(0) ? near.Receive(1, packet) : far.Receive(0, packet); }

  Tcb& Listen(Ip ip = kAnyIp, int backlog = 99) {
    Tcb& block = far.state().tcp.Open();
    block.SetOptions(options);
    EXPECT_EQ(block.Bind({ip, kServer.port}), 0);
    EXPECT_EQ(block.Listen(backlog), 0);
    return block;
  }
  Tcb& Dial(std::uint16_t from_port = 0) {
    Tcb& block = near.state().tcp.Open();
    block.SetOptions(options);
    EXPECT_EQ(block.Bind({kAnyIp, from_port}), 0);
    EXPECT_EQ(block.Connect(kServer), 0);
    return block;
  }
  void Establish() {
    Tcb& listener = Listen();
    client = &Dial(5000);
    Pass(100ms);
    server = listener.Accept();
    listener.Close();
  }
  static void Reboot(Network& network, Tcb& block) {
    network.PowerOff();
    block.Close();
    network.PowerOn();
  }
  // In whole seconds.
  int TimeToFail(const Tcb& block) {
    int seconds = 0;
    for (; block.error == 0 && seconds < 9999; ++seconds) Pass(1s);
    EXPECT_EQ(block.error, ETIMEDOUT);
    return seconds;
  }
  std::size_t blocks() { return near.state().tcp.size() + far.state().tcp.size(); }

  Wire wire;
  Context context{wire};
  Network near{context, 0, 2};
  Network far{context, 1, 2};
  Options options;
  Tcb* client = nullptr;
  Tcb* server = nullptr;
};

struct TcpStory : testing::Test, TwoStacks {};

TEST_F(TcpStory, RepliesCarryTheAcksAndAnIdleConnectionCostsNothing) {
  Establish();
  for (int i = 0; i < 10; ++i) {
    (i % 2 == 0 ? client : server)->Write("x");
    Pass(10ms);
  }
  Pass(24h);
  EXPECT_EQ(wire.sent.size(), 3 + 10 + 1);
  EXPECT_TRUE(near.Advance() == kNever);
}

TEST_F(TcpStory, ALoopbackListenerServesOnlyItsOwnMachine) {
  Tcb& listener = Listen(kLoopbackIp);
  far.state().tcp.Open().Connect({kLoopbackIp, kServer.port});
  Pass(0s);
  EXPECT_TRUE(listener.Accept() != nullptr && wire.sent.empty());
  const Tcb& stranger = Dial();
  Pass(20ms);
  EXPECT_EQ(stranger.error, ECONNREFUSED);
}

TEST_F(TcpStory, NoRouteLeavesTheCluster) {
  Tcb& block = near.state().tcp.Open();
  EXPECT_EQ(block.Connect({0xC0000201, 80}), -ENETUNREACH);
  EXPECT_EQ(block.Connect({IpOf(2), 80}), -EHOSTUNREACH);
  EXPECT_EQ(block.Bind(kServer), -EADDRNOTAVAIL);
}

TEST_F(TcpStory, AFullBacklogDelaysTheNextClient) {
  Tcb& listener = Listen(kAnyIp, 0);
  Dial();
  Pass(1s);
  const Tcb& second = Dial();
  Pass(2s);
  EXPECT_TRUE(second.connecting());
  listener.Accept();
  Pass(2s);
  EXPECT_TRUE(listener.Accept() != nullptr);
}

TEST_F(TcpStory, ListenersOfOnePortShareTheClients) {
  options.reuse_port = 1;
  Tcb& first = Listen();
  Tcb& second = Listen();
  for (int i = 0; i < 20; ++i) Dial();
  Pass(1s);
  EXPECT_TRUE(first.Accept() != nullptr && second.Accept() != nullptr);
}

// tcp(7): about 127 seconds for a SYN, and 13 to 30 minutes for data.
TEST_F(TcpStory, SilenceEndsInATimeout) {
  Establish();
  wire.loss = 100;
  EXPECT_EQ(TimeToFail(Dial()), 127);
  client->Write("x");
  EXPECT_EQ(TimeToFail(*client) / 60, 15);
  EXPECT_EQ(client->out.retransmissions, 15);
  server->SetOptions({.user_timeout_milliseconds = 5000});
  server->Write("x");
  EXPECT_EQ(TimeToFail(*server), 5);
}

TEST_F(TcpStory, KeepAliveFindsADeadPeer) {
  Establish();
  client->SetOptions({.keep_alive = 1, .keep_idle_seconds = 10, .keep_interval_seconds = 2, .keep_probes = 3});
  Pass(101s);
  wire.loss = 100;
  EXPECT_NEAR(TimeToFail(*client), 10 + 3 * 2, 1);
}

TEST_F(TcpStory, AGapIsRepairedBeforeTheTimeout) {
  Establish();
  client->Write("lost ");
  Pass(0s);
  wire.flying.clear();
  client->Write("and found");
  Pass(100ms);
  EXPECT_EQ(ReadUpTo(*server), "lost and found");
}

TEST_F(TcpStory, ProbesOutlastASlowReaderAndALostWindowUpdate) {
  options.receive_buffer = 4000;
  Establish();
  client->Write(std::string(5000, 'x'));
  Pass(1h);
  EXPECT_EQ(ReadUpTo(*server).size(), 4000);
  Pass(0s);
  wire.flying.clear();
  Pass(121s);
  EXPECT_EQ(ReadUpTo(*server).size(), 1000);
}

TEST_F(TcpStory, ARebootIsSilentUntilThePeerWrites) {
  Establish();
  Reboot(far, *server);
  Pass(1h);
  EXPECT_EQ(client->error, 0);
  client->Write("x");
  Pass(20ms);
  EXPECT_EQ(client->error, ECONNRESET);
}

TEST_F(TcpStory, ARebootedClientReplacesItsHalfOpenConnection) {
  options.reuse_address = 1;
  Establish();
  Reboot(near, *client);
  Tcb& listener = Listen();
  Dial(5000);
  Pass(2s);
  EXPECT_EQ(server->error, ECONNRESET);
  EXPECT_TRUE(listener.Accept() != nullptr);
}

TEST_F(TcpStory, SegmentsOfAnEarlierConnectionDoNoHarm) {
  Establish();
  client->Write("old");
  client->Close();
  Pass(1s);
  server->Close();
  Pass(1s);
  const std::vector<Packet> stale = wire.sent;
  Establish();
  for (const Packet& packet : stale) Deliver(packet);
  client->Write("new");
  Pass(1s);
  EXPECT_EQ(ReadUpTo(*server), "new");
  EXPECT_EQ(client->Poll() | server->Poll(), kWritable);
}

TEST_F(TcpStory, TimeWaitHoldsThePortForAMinute) {
  Establish();
  server->Close();
  Pass(1s);
  client->Close();
  Pass(59s);
  Tcb& successor = far.state().tcp.Open();
  EXPECT_EQ(successor.Bind(kServer), -EADDRINUSE);
  Pass(2s);
  EXPECT_EQ(successor.Bind(kServer), 0);
}

TEST_F(TcpStory, AForgedResetIsCountedOnce) {
  Establish();
  EXPECT_EQ(near.ResetConnections(1), 1);
  EXPECT_EQ(near.ResetConnections(1), 0);
  EXPECT_EQ(client->error, ECONNRESET);
}

TEST_F(TcpStory, AnEndpointWritesWhileItConnects) {
  const auto endpoint = MakeEndpoint(0, 2, wire);
  endpoint->Listen(80);
  const auto refused = endpoint->Connect(0, 81);
  const auto served = endpoint->Connect(0, 80);
  endpoint->Write(served, "request");
  endpoint->Run();
  endpoint->Close(served);
  endpoint->Run();
  std::string bytes;
  EXPECT_TRUE(endpoint->Read(refused, bytes) == Endpoint::State::kFailed);
  EXPECT_TRUE(endpoint->Read(endpoint->Accept(80).value(), bytes) == Endpoint::State::kPeerClosed);
  EXPECT_EQ(bytes, "request");
}

// One direction of a connection, with writes and reads of random sizes.
struct Flow {
  void Step(Wire& wire) {
    if (written.size() >= size) from.ShutWrite();
    if (!from.out.shut) {
      const std::string part(std::min(from.room(), wire.Below(2 << wire.Below(17))),
                             static_cast<char>(wire.Below(256)));
      from.Write(part);
      written += part;
    }
    read += ReadUpTo(to, wire.Below(2 << wire.Below(17)));
  }

  Tcb& from;
  Tcb& to;
  std::size_t size;
  std::string written{};
  std::string read{};
};

TEST(TcpOverABadLink, StreamsArriveWholeAndInOrderAndLeaveNothingBehind) {
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    TwoStacks stacks;
    Wire& wire = stacks.wire;
    wire.random.Mix(seed);
    wire.duplication = wire.Below(30);
    stacks.options = {.send_buffer = 4608 << wire.Below(7), .receive_buffer = 2304 << wire.Below(8)};
    stacks.Establish();
    wire.loss = wire.Below(20);
    Flow up{*stacks.client, *stacks.server, wire.Below(300'000)};
    Flow down{*stacks.server, *stacks.client, wire.Below(300'000)};
    while (!(up.to.in.ended && down.to.in.ended) && wire.now < 1h) {
      up.Step(wire);
      down.Step(wire);
      stacks.Pass(wire.Below(2 << wire.Below(8)) * 1ms);
    }
    for (Flow* flow : {&up, &down}) {
      ASSERT_TRUE(flow->to.in.ended && flow->read + ReadUpTo(flow->to) == flow->written) << seed;
      flow->to.Close();
    }
    stacks.Pass(10min);
    ASSERT_EQ(stacks.blocks(), 0) << seed;
  }
}

}  // namespace
}  // namespace sim::programs::net::tcp_test
