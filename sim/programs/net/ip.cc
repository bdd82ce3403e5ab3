#include "sim/programs/net/ip.h"

namespace sim::programs::net {

std::uint64_t RankForFlow(const Packet& packet, std::uint64_t specificity, std::uint64_t socket) {
  core::Fingerprint hash;
  hash.Mix(std::uint64_t{packet.from_ip} << 16 | packet.from_port);
  hash.Mix(socket);
  return (specificity + 1) << 32 | hash.Finished().low >> 32;
}

Result IpLayer::Route(Ip& from, Ip& to) const {
  if (IsOfIpv6(to)) {
    if (!IsOfIpv6(from)) return -EAFNOSUPPORT;
    from = to = kLoopback6;
    return 0;
  }
  if (from == kAnyOfBoth) from = kAnyIp;
  if (!IsOfIpv4(from)) return -ENETUNREACH;
  if (to == kAnyIp) to = from == kAnyIp ? kLoopbackIp : from;
  if ((((to ^ own) & kClusterMask) != 0 && !IsLoopback(to)) || !CanBind(from)) return -ENETUNREACH;
  if (!IsLocal(to) && IsLoopback(from)) return -EINVAL;
  if (!IsLocal(to) && !NodeAt(to, nodes_, context.settings.first_ip)) return -EHOSTUNREACH;
  if (from == kAnyIp) from = IsLoopback(to) ? kLoopbackIp : own;
  return 0;
}

std::uint16_t IpLayer::DrawPort(absl::FunctionRef<bool(std::uint16_t)> is_free) {
  constexpr std::uint64_t kFirst = 32768;  // the default of ip_local_port_range
  constexpr std::uint64_t kCount = 61000 - kFirst;
  const std::uint64_t start = context.hardware.Draw(Topic::kNetwork, kCount);
  for (std::uint64_t i = 0; i < kCount; ++i) {
    const auto port = static_cast<std::uint16_t>(kFirst + (start + i) % kCount);
    if (is_free(port)) return port;
  }
  return 0;
}

void IpLayer::Send(IpPort from, IpPort to, Packet packet) {
  packet.from_ip = from.ip;
  packet.from_port = from.port;
  packet.to_ip = to.ip;
  packet.to_port = to.port;
  outgoing_.push_back(std::move(packet));
}

void IpLayer::Flush(absl::FunctionRef<void(const Packet&)> receive) {
  for (std::size_t done = 0; done < outgoing_.size();) {
    Packet packet = std::move(outgoing_[done++]);
    if (IsLocal(packet.to_ip)) {
      receive(packet);
    } else if (const auto node = NodeAt(packet.to_ip, nodes_, context.settings.first_ip)) {
      context.hardware.Send(*node, std::move(packet));
    }
  }
  outgoing_.clear();
}

}  // namespace sim::programs::net
