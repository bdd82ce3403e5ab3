// Packet: a TCP segment, a UDP datagram or an ICMP error between two simulated machines.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace sim::programs {

// An IPv4 address in host order.
using Ip = std::uint32_t;

// Nodes have the addresses from 127.0.1.1 on. Programs that take every address of loopback for their own get those
// from 10.0.1.1 on.
inline constexpr Ip kFirstIp = 0x7F000101, kFirstPrivateIp = 0x0A000101;
inline constexpr std::uint32_t kNodesPerSubnet = 250;

constexpr Ip IpOf(std::uint32_t node, Ip first = kFirstIp) {
  return first + node / kNodesPerSubnet * 256 + node % kNodesPerSubnet;
}

constexpr std::optional<std::uint32_t> NodeAt(Ip ip, std::uint32_t nodes, Ip first = kFirstIp) {
  const std::uint32_t node = (ip - first) / 256 * kNodesPerSubnet + (ip - first) % 256;
  return node < nodes && IpOf(node, first) == ip ? std::optional(node) : std::nullopt;
}

inline std::string IpText(Ip ip) {
  std::string text = std::to_string(ip >> 24);
  for (const int shift : {16, 8, 0}) text += "." + std::to_string(ip >> shift & 255);
  return text;
}

struct Packet {
  enum class Kind : std::uint8_t { kSyn, kSynAck, kAck, kData, kFin, kReset, kDatagram, kPortUnreachable };

  Kind kind{};
  std::uint16_t from_port = 0;
  std::uint16_t to_port = 0;
  std::uint64_t sequence = 0;
  std::uint64_t acknowledged = 0;
  std::uint32_t window = 0;
  std::string bytes{};
  Ip from_ip = 0;
  Ip to_ip = 0;
  bool reports_gap = false;  // the segment at `acknowledged` is overdue, and later ones have arrived
};

}  // namespace sim::programs
