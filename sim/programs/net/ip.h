// IpLayer: a machine's addresses, its two routes and its outgoing packets.
//
// 127.0.0.0/24 is the machine's own loopback network, and the rest of the nodes' /8 lies behind eth0. There is no
// default route. Packets wait until Flush, so closing a socket never calls the hardware or another socket.
#pragma once

#include <cerrno>
#include <cstdint>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/programs/kernel/context.h"

namespace sim::programs::net {

inline constexpr Ip kAnyIp = 0;
inline constexpr Ip kLoopbackIp = 0x7F000001;
inline constexpr Ip kLoopbackMask = 0xFFFFFF00;
inline constexpr Ip kClusterMask = 0xFF000000;
inline constexpr int kLoopbackIndex = 1;
inline constexpr int kEthernetIndex = 2;
inline constexpr int kMtu = 65536;  // of both interfaces; each packet costs an event, so packets are large

constexpr bool IsLoopback(Ip ip) { return ((ip ^ kLoopbackIp) & kLoopbackMask) == 0; }

// A machine's only address of IPv6 is ::1. It and the two meanings of :: get numbers that IPv4 reserves.
inline constexpr Ip kLoopback6 = 1;
inline constexpr Ip kAny6 = 2;       // with IPV6_V6ONLY
inline constexpr Ip kAnyOfBoth = 3;  // without it

constexpr bool IsWildcard(Ip ip) { return ip == kAnyIp || ip == kAny6 || ip == kAnyOfBoth; }
constexpr bool IsOfIpv4(Ip ip) { return ip != kLoopback6 && ip != kAny6; }
constexpr bool IsOfIpv6(Ip ip) { return !IsOfIpv4(ip) || ip == kAnyOfBoth; }
constexpr bool Overlap(Ip a, Ip b) {
  const bool share_a_version = (IsOfIpv4(a) && IsOfIpv4(b)) || (IsOfIpv6(a) && IsOfIpv6(b));
  return a == b || ((IsWildcard(a) || IsWildcard(b)) && share_a_version);
}

struct IpPort {
  Ip ip = kAnyIp;
  std::uint16_t port = 0;

  bool operator==(const IpPort&) const = default;
};

inline IpPort SourceOf(const Packet& packet) { return {packet.from_ip, packet.from_port}; }
inline IpPort DestinationOf(const Packet& packet) { return {packet.to_ip, packet.to_port}; }

// A packet goes to the matching socket of the highest rank. Among sockets that are equally specific, SO_REUSEPORT
// spreads the flows by a hash.
std::uint64_t RankForFlow(const Packet& packet, std::uint64_t specificity, std::uint64_t socket);

class IpLayer {
 public:
  IpLayer(Context& of_kernel, std::uint32_t node, std::uint32_t nodes)
      : context(of_kernel), own(IpOf(node, context.settings.first_ip)), nodes_(nodes) {}

  [[nodiscard]] bool IsLocal(Ip ip) const { return ip == own || IsLoopback(ip) || ip == kLoopback6; }
  [[nodiscard]] bool CanBind(Ip ip) const { return IsWildcard(ip) || IsLocal(ip); }
  // Replaces a wildcard in both addresses, or returns the error of connect.
  Result Route(Ip& from, Ip& to) const;
  // An ephemeral port, or 0 if none is free.
  std::uint16_t DrawPort(absl::FunctionRef<bool(std::uint16_t)> is_free);

  void Send(IpPort from, IpPort to, Packet packet);
  void AnswerUnreachable(const Packet& datagram) {
    Send(DestinationOf(datagram), SourceOf(datagram), {.kind = Packet::Kind::kPortUnreachable});
  }
  // Local packets go to `receive`, which may send more.
  void Flush(absl::FunctionRef<void(const Packet&)> receive);
  void DropAll() { outgoing_.clear(); }

  Context& context;
  const Ip own;

 private:
  std::uint32_t nodes_;
  std::vector<Packet> outgoing_;
};

}  // namespace sim::programs::net
