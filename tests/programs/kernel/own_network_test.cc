// A simulated machine has a network of its own. The only real sockets here are the test's, on the loopback interface.
#include <gtest/gtest.h>

#include "tests/programs/guests.h"
#include "tests/programs/guests/sockets.h"
#include "tests/programs/kernel/lone_machine.h"

namespace sim::programs::own_network_test {
namespace {

struct RealSocket {
  explicit RealSocket(int of_type) : type(of_type) {}
  ~RealSocket() { close(fd); }

  bool Serve(int port) const {
    return sockets::Bind(fd, sockets::Loopback(port)) == 0 && (type == SOCK_DGRAM || listen(fd, 1) == 0);
  }
  int port() const {
    sockaddr_in address{};
    memcpy(&address, sockets::Local(fd).get(), sizeof address);
    return ntohs(address.sin_port);
  }

  int type;
  int fd = socket(AF_INET, type | SOCK_CLOEXEC, 0);
};

MachinePlan Knocker(const char* verb, const RealSocket& at) {
  return PlanToRun({GUESTS "/knocker", verb, std::to_string(at.type), std::to_string(at.port())});
}

TEST(OwnNetwork, NoPacketReachesARealSocket) {
  for (const int type : {SOCK_STREAM, SOCK_DGRAM}) {
    const RealSocket server(type);
    ASSERT_TRUE(server.Serve(0));
    EXPECT_EQ(LoneMachine(Knocker("knock", server)).RunFor(), "Connection refused\n");
    EXPECT_EQ(sockets::Events(server.fd) & POLLIN, 0);

    const RealSocket client(type);  // the same knock is noticed if it is real
    sockets::Connect(client.fd, sockets::Local(server.fd));
    sockets::Send(client.fd, "x");
    EXPECT_EQ(sockets::Events(server.fd, POLLIN) & POLLIN, POLLIN);
  }
}

TEST(OwnNetwork, ABindTakesNoRealPort) {
  for (const int type : {SOCK_STREAM, SOCK_DGRAM}) {
    std::optional<RealSocket> owner(type);
    ASSERT_TRUE(owner->Serve(0));
    const int port = owner->port();
    EXPECT_FALSE(RealSocket(type).Serve(port));
    LoneMachine holder(Knocker("hold", *owner));
    EXPECT_EQ(holder.RunFor(), "bound\n");
    owner.reset();
    EXPECT_TRUE(RealSocket(type).Serve(port));
    EXPECT_TRUE(holder.machine->running());
  }
}

TEST(OwnNetwork, AProgramSeesOnlySimulatedInterfaces) {
  EXPECT_EQ(LoneMachine(PlanToRun({GUESTS "/knocker", "interfaces"})).RunFor(),
            "lo 127.0.0.1\neth0 127.0.1.1\nn0 127.0.1.1\n");
}

}  // namespace
}  // namespace sim::programs::own_network_test
