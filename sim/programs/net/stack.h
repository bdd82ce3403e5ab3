// The state that all sockets of one machine share.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/programs/net/network.h"
#include "sim/programs/net/tcp.h"

namespace sim::programs {

namespace net {
class Socket;
class UdpSocket;
class UnixSocket;
using Stack = Network::State;
}  // namespace net

struct Network::State {
  State(Context& context, std::uint32_t node, std::uint32_t nodes) : ip(context, node, nodes) {}

  net::IpLayer ip;
  net::Tcp tcp{ip};
  std::map<std::uint64_t, const net::Socket*> sockets;  // by inode
  std::vector<net::UdpSocket*> udp_sockets;
  std::vector<net::UnixSocket*> named_sockets;
  std::uint64_t last_inode = 0;
  std::string scratch;  // the bytes of one write
  bool powered = true;
};

}  // namespace sim::programs
