// Sockets of IPv6 on loopback, and the lists of sockets.
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>

#include <array>
#include <fstream>
#include <string>

#include <cstdint>

#include "tests/programs/guests/sockets.h"

namespace sockets {

Name Ipv6(const char* ip, int port) {
  sockaddr_in6 address{AF_INET6, htons(port), 0, {}, 0};
  inet_pton(AF_INET6, ip, &address.sin6_addr);
  Name name;
  memcpy(name.get(), &address, name.size = sizeof address);
  return name;
}

int PortOf(Name name) { return ntohs(reinterpret_cast<sockaddr_in*>(name.get())->sin_port); }

bool HasIp(Name name, const char* ip) { return name == Ipv6(ip, PortOf(name)); }

bool IsInTable(const char* table, int port) {
  std::array<char, 8> text{};
  snprintf(text.data(), text.size(), ":%04X ", port);
  std::ifstream file(table);
  for (std::string line; std::getline(file, line);) {
    if (line.find(text.data()) != std::string::npos) return true;
  }
  return false;
}

// As `ss --listening` asks.
long BacklogOfListener(std::uint8_t family, int port) {
  struct {
    nlmsghdr header;
    inet_diag_req_v2 body;
  } request{{sizeof request, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST | NLM_F_DUMP, 0, 0},
            {family, IPPROTO_TCP, 0, 0, 1 << 10, {}}};
  const int link = socket(AF_NETLINK, SOCK_RAW, NETLINK_SOCK_DIAG);
  send(link, &request, sizeof request, 0);
  alignas(nlmsghdr) static std::array<char, 65536> answer;
  for (long size = 0; (size = recv(link, answer.data(), answer.size(), 0)) > 0;) {
    for (auto* one = reinterpret_cast<nlmsghdr*>(answer.data()); NLMSG_OK(one, size); one = NLMSG_NEXT(one, size)) {
      if (one->nlmsg_type != SOCK_DIAG_BY_FAMILY) return 0;
      const auto* listener = static_cast<inet_diag_msg*>(NLMSG_DATA(one));
      if (ntohs(listener->id.idiag_sport) == port) return listener->idiag_wqueue;
    }
  }
  return 0;
}

void BothVersions() {
  const int listener = socket(AF_INET6, SOCK_STREAM, 0);
  SAY(Set(listener, SOL_IPV6, IPV6_V6ONLY, 0) + Bind(listener, Ipv6("::", 0)) + listen(listener, 7));
  const int port = PortOf(Local(listener));
  SAY(HasIp(Local(listener), "::"));
  SAY(Bind(socket(AF_INET, SOCK_STREAM, 0), Loopback(port)));
  SAY(Connect(socket(AF_INET, SOCK_STREAM, 0), Loopback(port)));
  SAY(HasIp(Peer(Accept(listener)), "::ffff:127.0.0.1"));
  const int caller = socket(AF_INET6, SOCK_STREAM, 0);
  SAY(Connect(caller, Ipv6("::1", port)) + Send(caller, "six"));
  const int callee = Accept(listener);
  SAY(HasIp(Peer(callee), "::1") + Get(callee, SOL_SOCKET, SO_DOMAIN));
  SAY(Receive(callee));
  SAY(IsInTable("/proc/net/tcp6", port));
  SAY(BacklogOfListener(AF_INET6, port));
  SAY(BacklogOfListener(AF_INET, port));
  SAY(Bind(socket(AF_INET6, SOCK_STREAM, 0), Ipv6("2001:db8::1", 0)));
}

void OneVersionEach() {
  const int four = Bound(SOCK_STREAM), six = socket(AF_INET6, SOCK_STREAM, 0), port = PortOf(Local(four));
  SAY(listen(four, 3));
  SAY(Connect(socket(AF_INET6, SOCK_STREAM, 0), Ipv6("::1", port)));
  SAY(Set(six, SOL_IPV6, IPV6_V6ONLY, 1) + Bind(six, Ipv6("::", port)) + listen(six, 4));
  SAY(Connect(socket(AF_INET6, SOCK_STREAM, 0), Ipv6("::ffff:127.0.0.1", port)));
  SAY(Events(four, POLLIN) * 100 + Events(six));
  SAY(IsInTable("/proc/net/tcp", port));
  SAY(BacklogOfListener(AF_INET, port));
}

void Datagrams() {
  const int receiver = socket(AF_INET6, SOCK_DGRAM, 0);
  SAY(Bind(receiver, Ipv6("::", 0)));
  const int port = PortOf(Local(receiver));
  Name from;
  SAY(SendTo(socket(AF_INET6, SOCK_DGRAM, 0), "six", Ipv6("::1", port)));
  SAY(recvfrom(receiver, nullptr, 0, MSG_TRUNC, from.get(), &from.size));
  SAY(HasIp(from, "::1"));
  SAY(SendTo(Bound(SOCK_DGRAM), "four", Loopback(port)));
  SAY(recvfrom(receiver, nullptr, 0, MSG_TRUNC, from.get(), &from.size));
  SAY(HasIp(from, "::ffff:127.0.0.1"));
  SAY(IsInTable("/proc/net/udp6", port));
}

}  // namespace sockets

int main() {
  sockets::BothVersions();
  sockets::OneVersionEach();
  sockets::Datagrams();
}
