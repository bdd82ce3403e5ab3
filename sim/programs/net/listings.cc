// The lists of a machine's sockets: the tables in /proc/net (proc(5)), and the dumps of sock_diag(7).
#include <linux/inet_diag.h>
#include <netinet/in.h>
#include <sys/un.h>

#include <algorithm>
#include <string>
#include <vector>

#include "sim/programs/files/proc.h"
#include "sim/programs/net/socket.h"
#include "sim/programs/net/stack.h"

namespace sim::programs::net {
namespace {

using files::Printed;

struct ListedSocket {
  TcpState state;
  std::string local, remote;  // a port and an address, both in network order
  std::size_t unread, unsent;
  std::uint64_t inode;
};

std::string EndOf(IpPort end, int family) {
  const std::string port(BytesOf(htons(end.port)));
  return port + (family == AF_INET ? std::string(BytesOf(htonl(end.ip))) : std::string(BytesOf(Ipv6Of(end.ip))));
}

std::vector<ListedSocket> ListSockets(const Stack& stack, int family, int type) {
  std::vector<ListedSocket> listed;
  const auto is_listed = [&](const Tcb& block) {
    return type == SOCK_STREAM && block.state != TcpState::kClosed &&
           (block.options.is_ipv6 != 0) == (family == AF_INET6);
  };
  for (const Tcb* block : stack.tcp.Select(is_listed)) {
    listed.push_back({block->state, EndOf(block->local, family), EndOf(block->remote, family), block->unread(),
                      block->unsent(), block->file == nullptr ? 0 : static_cast<const Socket*>(block->file)->inode});
  }
  for (const auto& [inode, socket] : stack.sockets) {
    if (type != SOCK_DGRAM || socket->kind.family != family || socket->kind.type != type) continue;
    const IpPort local = socket->ParseIpName(socket->LocalName()), remote = socket->ParseIpName(socket->PeerName());
    if (local.port == 0) continue;
    listed.push_back({socket->connected() ? TcpState::kEstablished : TcpState::kClosed, EndOf(local, family),
                      EndOf(remote, family), socket->unread(), 0, inode});
  }
  return listed;
}

// Each word of the address is printed as a number of this machine.
std::string EndText(std::string_view end) {
  std::string text;
  for (std::size_t at = sizeof(in_port_t); at < end.size(); at += sizeof(Ip))
    text += Printed("%08X", FromBytes<Ip>(end.substr(at)));
  return text + Printed(":%04X", ntohs(FromBytes<in_port_t>(end)));
}

std::string UnixTable(const Stack& stack) {
  constexpr int kAccepts = 1 << 16, kUnconnected = 1, kConnected = 3;
  std::string text = "Num       RefCount Protocol Flags    Type St Inode Path\n";
  for (const auto& [inode, socket] : stack.sockets) {
    if (socket->kind.family != AF_UNIX) continue;
    std::string path = socket->LocalName().substr(sizeof(sa_family_t));
    if (path.ends_with('\0')) path.pop_back();
    std::ranges::replace(path, '\0', '@');
    text += Printed("0000000000000000: 00000002 00000000 %08X %04X %02X %5lu", socket->listening() ? kAccepts : 0,
                    socket->kind.type, socket->connected() ? kConnected : kUnconnected, inode);
    text += (path.empty() ? "" : " ") + path + "\n";
  }
  return text;
}

}  // namespace

// It ignores a filter, which `ss` also applies itself. For other families, `ss` then reads /proc/net.
std::vector<std::string> DescribeSockets(Stack& stack, std::string_view request) {
  if (request.empty() || (request[0] != AF_INET && request[0] != AF_INET6)) throw Errno{ENOENT};
  const auto wanted = FromBytes<inet_diag_req_v2>(request);
  if (wanted.sdiag_protocol != IPPROTO_TCP && wanted.sdiag_protocol != IPPROTO_UDP) throw Errno{ENOENT};
  const int type = wanted.sdiag_protocol == IPPROTO_TCP ? SOCK_STREAM : SOCK_DGRAM;
  std::vector<std::string> messages;
  for (const ListedSocket& socket : ListSockets(stack, wanted.sdiag_family, type)) {
    inet_diag_msg message{};
    message.idiag_family = wanted.sdiag_family;
    message.idiag_state = static_cast<std::uint8_t>(socket.state);
    message.id.idiag_sport = FromBytes<in_port_t>(socket.local);
    message.id.idiag_dport = FromBytes<in_port_t>(socket.remote);
    socket.local.copy(reinterpret_cast<char*>(message.id.idiag_src), sizeof(in6_addr), sizeof(in_port_t));
    socket.remote.copy(reinterpret_cast<char*>(message.id.idiag_dst), sizeof(in6_addr), sizeof(in_port_t));
    message.idiag_rqueue = socket.unread;
    message.idiag_wqueue = socket.unsent;
    message.idiag_uid = kUser;
    message.idiag_inode = message.id.idiag_cookie[0] = socket.inode;
    if ((wanted.idiag_states >> message.idiag_state & 1) != 0) messages.emplace_back(BytesOf(message));
  }
  return messages;
}

}  // namespace sim::programs::net

std::string sim::programs::Network::SocketTable(int family, int type) const {
  if (family == AF_UNIX) return net::UnixTable(*state_);
  std::string text =
      "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n";
  int row = 0;
  for (const net::ListedSocket& socket : net::ListSockets(*state_, family, type)) {
    text += files::Printed("%4d: %s %s %02X %08zX:%08zX 00:00000000 00000000 %5d        0 %lu 1 0000000000000000\n",
                           row++, net::EndText(socket.local).c_str(), net::EndText(socket.remote).c_str(),
                           static_cast<int>(socket.state), socket.state == net::TcpState::kListen ? 0 : socket.unsent,
                           socket.unread, kUser, socket.inode);
  }
  return text;
}
