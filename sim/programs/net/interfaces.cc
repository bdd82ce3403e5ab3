// The interfaces lo and eth0, as the ioctls of netdevice(7) and the dumps of rtnetlink(7) show them. They never change.
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <sys/ioctl.h>

#include <array>
#include <bit>

#include "sim/programs/kernel/process.h"
#include "sim/programs/net/socket.h"

namespace sim::programs::net {
namespace {

constexpr int kTransmitQueueLength = 1000;

struct Interface {
  int index;
  std::string_view name;
  std::uint16_t type;
  std::uint16_t flags;
  std::uint8_t scope;
  Ip ip;
  Ip mask;
  Ip broadcast = kAnyIp;
  std::array<std::uint16_t, 3> hardware_address{};

  [[nodiscard]] std::uint8_t prefix() const { return std::popcount(mask); }
  [[nodiscard]] std::string_view name_with_zero() const { return {name.data(), name.size() + 1}; }
};

std::array<Interface, 2> InterfacesOf(const IpLayer& ip) {
  constexpr std::uint16_t kUp = IFF_UP | IFF_RUNNING;
  constexpr std::uint16_t kLocallyAdministered = 0x0200;
  const std::array hardware_address{htons(kLocallyAdministered), htons(ip.own >> 16), htons(ip.own & 0xFFFF)};
  return {{{kLoopbackIndex, "lo", ARPHRD_LOOPBACK, kUp | IFF_LOOPBACK, RT_SCOPE_HOST, kLoopbackIp, kLoopbackMask},
           {kEthernetIndex, "eth0", ARPHRD_ETHER, kUp | IFF_BROADCAST, RT_SCOPE_UNIVERSE, ip.own, kClusterMask,
            ip.own | ~kClusterMask, hardware_address}}};
}

Result ListInterfaces(Memory& memory, const IpLayer& ip, Address argument) {
  const auto list = memory.Get<ifconf>(argument);
  const auto entries = std::bit_cast<Address>(list.ifc_buf);
  std::size_t size = 0;
  for (const Interface& interface : InterfacesOf(ip)) {
    if (entries != 0 && std::cmp_greater(size + sizeof(ifreq), list.ifc_len)) break;
    std::array<char, sizeof(ifreq)> entry{};
    interface.name.copy(entry.data(), IFNAMSIZ);
    NameOf({interface.ip}).copy(entry.data() + IFNAMSIZ, sizeof(sockaddr));
    if (entries != 0) memory.Put(entries + size, entry);
    size += sizeof entry;
  }
  memory.Put(argument, static_cast<int>(size));
  return 0;
}

void AnswerIoctl(Call& call, const Interface& interface, std::uint32_t request, Address argument) {
  Memory& memory = call.memory();
  const Address value = argument + IFNAMSIZ;
  switch (request) {
    case SIOCGIFNAME:
      return memory.Write(argument, interface.name_with_zero());
    case SIOCGIFINDEX:
      return memory.Put(value, interface.index);
    case SIOCGIFFLAGS:
      return memory.Put(value, interface.flags);
    case SIOCGIFMTU:
      return memory.Put(value, kMtu);
    case SIOCGIFMETRIC:
      return memory.Put(value, 0);
    case SIOCGIFTXQLEN:
      return memory.Put(value, kTransmitQueueLength);
    case SIOCGIFADDR:
    case SIOCGIFDSTADDR:
      return memory.Write(value, NameOf({interface.ip}));
    case SIOCGIFNETMASK:
      return memory.Write(value, NameOf({interface.mask}));
    case SIOCGIFBRDADDR:
      return memory.Write(value, NameOf({interface.broadcast}));
    case SIOCGIFHWADDR:
      memory.Put(value, interface.type);
      return memory.Put(value + sizeof interface.type, interface.hardware_address);
    default:
      throw Errno{EOPNOTSUPP};
  }
}

void AddAttribute(std::string& body, std::uint16_t type, std::string_view value) {
  body += BytesOf(rtattr{static_cast<std::uint16_t>(RTA_LENGTH(value.size())), type});
  body += value;
  body.resize(RTA_ALIGN(body.size()));
}

std::string DescribeLink(const Interface& interface) {
  std::string body(BytesOf(ifinfomsg{AF_UNSPEC, 0, interface.type, interface.index, interface.flags, 0}));
  AddAttribute(body, IFLA_IFNAME, interface.name_with_zero());
  AddAttribute(body, IFLA_MTU, BytesOf(kMtu));
  AddAttribute(body, IFLA_TXQLEN, BytesOf(kTransmitQueueLength));
  AddAttribute(body, IFLA_ADDRESS, BytesOf(interface.hardware_address));
  return body;
}

std::string DescribeAddress(const Interface& interface) {
  const std::uint32_t index = interface.index;
  std::string body(BytesOf(ifaddrmsg{AF_INET, interface.prefix(), IFA_F_PERMANENT, interface.scope, index}));
  AddAttribute(body, IFA_ADDRESS, BytesOf(htonl(interface.ip)));
  AddAttribute(body, IFA_LOCAL, BytesOf(htonl(interface.ip)));
  if (interface.broadcast != kAnyIp) AddAttribute(body, IFA_BROADCAST, BytesOf(htonl(interface.broadcast)));
  AddAttribute(body, IFA_LABEL, interface.name_with_zero());
  return body;
}

std::string DescribeIpv6Loopback() {
  std::string body(BytesOf(ifaddrmsg{AF_INET6, 128, IFA_F_PERMANENT, RT_SCOPE_HOST, kLoopbackIndex}));
  AddAttribute(body, IFA_ADDRESS, BytesOf(in6addr_loopback));
  return body;
}

std::string DescribeRoute(const Interface& interface) {
  std::string body(
      BytesOf(rtmsg{AF_INET, interface.prefix(), 0, 0, RT_TABLE_MAIN, RTPROT_KERNEL, RT_SCOPE_LINK, RTN_UNICAST, 0}));
  AddAttribute(body, RTA_DST, BytesOf(htonl(interface.ip & interface.mask)));
  AddAttribute(body, RTA_PREFSRC, BytesOf(htonl(interface.ip)));
  AddAttribute(body, RTA_OIF, BytesOf(interface.index));
  return body;
}

class NetlinkSocket final : public QueueSocket {
 public:
  NetlinkSocket(Stack& of_machine, int type, int protocol) : QueueSocket(of_machine, {AF_NETLINK, type, protocol}) {}

  Result Bind(Call& call, std::string_view name) override {
    const auto address = FromBytes<sockaddr_nl>(name);
    if (address.nl_family != AF_NETLINK) return -EINVAL;
    name_.nl_pid = address.nl_pid != 0 ? address.nl_pid : call.process.id;
    name_.nl_groups = address.nl_groups;
    return 0;
  }

  Result Connect(Call& /*call*/, std::string_view name) override {
    return FromBytes<sockaddr_nl>(name).nl_pid == 0 ? 0 : -EPERM;
  }

  Result Send(Call& call, Message& message) override {
    const std::size_t size = message.buffers.size();
    if (std::cmp_greater(size, options.send_buffer)) return -EMSGSIZE;
    if (name_.nl_pid == 0) name_.nl_pid = call.process.id;
    for (std::string_view rest = Fetch(message, 0, size); rest.size() > sizeof(nlmsghdr);) {
      const auto request = FromBytes<nlmsghdr>(rest);
      if (request.nlmsg_len <= sizeof request || request.nlmsg_len > rest.size()) break;
      if (full()) return -ENOBUFS;
      const std::string_view body = rest.substr(sizeof request, request.nlmsg_len - sizeof request);
      kind.protocol == NETLINK_ROUTE ? Dump(call, request, FromBytes<std::uint8_t>(body)) : DumpSockets(request, body);
      rest.remove_prefix(std::min<std::size_t>(NLMSG_ALIGN(request.nlmsg_len), rest.size()));
    }
    return static_cast<Result>(size);
  }

  [[nodiscard]] std::string LocalName() const override { return std::string(BytesOf(name_)); }
  [[nodiscard]] std::string PeerName() const override { return std::string(BytesOf(sockaddr_nl{AF_NETLINK, 0, 0, 0})); }
  [[nodiscard]] bool connected() const override { return true; }

 private:
  void Dump(Call& call, const nlmsghdr& request, int family) {
    const int type = request.nlmsg_type;
    if ((request.nlmsg_flags & NLM_F_DUMP) == 0 ||
        (type != RTM_GETLINK && type != RTM_GETADDR && type != RTM_GETROUTE)) {
      call.Refuse("a netlink request other than a dump of links, addresses or routes");
    }
    for (const Interface& interface : InterfacesOf(stack.ip)) {
      if (type == RTM_GETLINK) Reply(request, RTM_NEWLINK, DescribeLink(interface));
      if (type == RTM_GETADDR && family != AF_INET6) Reply(request, RTM_NEWADDR, DescribeAddress(interface));
      if (type == RTM_GETROUTE && family != AF_INET6) Reply(request, RTM_NEWROUTE, DescribeRoute(interface));
    }
    if (type == RTM_GETADDR && family != AF_INET && !context.settings.quirks.lacks_ipv6)
      Reply(request, RTM_NEWADDR, DescribeIpv6Loopback());
    Reply(request, NLMSG_DONE, BytesOf(0));
  }

  void DumpSockets(const nlmsghdr& request, std::string_view body) {
    try {
      if (request.nlmsg_type != SOCK_DIAG_BY_FAMILY || (request.nlmsg_flags & NLM_F_DUMP) == 0) throw Errno{EOPNOTSUPP};
      for (const std::string& socket : DescribeSockets(stack, body)) Reply(request, SOCK_DIAG_BY_FAMILY, socket);
      Reply(request, NLMSG_DONE, BytesOf(0));
    } catch (const Errno& failure) {
      Reply(request, NLMSG_ERROR, BytesOf(nlmsgerr{-failure.number, request}));
    }
  }

  void Reply(const nlmsghdr& request, std::uint16_t type, std::string_view body) {
    const auto size = static_cast<std::uint32_t>(sizeof request + body.size());
    std::string bytes(BytesOf(nlmsghdr{size, type, NLM_F_MULTI, request.nlmsg_seq, name_.nl_pid}));
    bytes += body;
    Enqueue({std::move(bytes), PeerName()});
  }

  sockaddr_nl name_{AF_NETLINK, 0, 0, 0};
};

}  // namespace

FileRef MakeNetlinkSocket(Stack& stack, int type, int protocol) {
  return std::make_shared<NetlinkSocket>(stack, type, protocol);
}

Result InterfaceIoctl(Call& call, const IpLayer& ip, std::uint32_t request, Address argument) {
  if (request == SIOCGIFCONF) return ListInterfaces(call.memory(), ip, argument);
  if (request < SIOCGIFNAME || request > SIOCGIFTXQLEN) return -ENOTTY;
  auto asked = call.memory().Get<ifreq>(argument);
  asked.ifr_name[IFNAMSIZ - 1] = '\0';
  for (const Interface& interface : InterfacesOf(ip)) {
    if (request == SIOCGIFNAME ? interface.index != asked.ifr_ifindex : interface.name != asked.ifr_name) continue;
    AnswerIoctl(call, interface, request, argument);
    return 0;
  }
  return -ENODEV;
}

}  // namespace sim::programs::net
