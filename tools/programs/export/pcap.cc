// A reader learns the byte order of a file from its magic number, so all numbers are in network order.
#include "tools/programs/export/pcap.h"

#include <algorithm>
#include <chrono>
#include <initializer_list>
#include <string_view>

#include "protocols/core/check.h"

namespace tools::programs {
namespace wire {
namespace {

using sim::programs::Packet;
using Kind = Packet::Kind;

constexpr std::uint64_t kIcmp = 1, kTcp = 6, kUdp = 17;
constexpr std::uint64_t kIpHeaderBytes = 20, kTcpHeaderBytes = 20, kUdpHeaderBytes = 8;
constexpr std::uint64_t kMost16Bits = 0xFFFF;
constexpr std::uint64_t kWindowShift = 3;  // enough for the largest receive buffer

struct Field {
  int bytes;
  std::uint64_t value;  // higher bytes are dropped, which makes sequence numbers wrap
};
constexpr Field kChecksumField{2, 0};

std::string Pack(std::initializer_list<Field> fields) {
  std::string packed;
  for (const Field& field : fields) {
    for (int byte = field.bytes; byte-- > 0;) packed += static_cast<char>(field.value >> (8 * byte));
  }
  return packed;
}

// RFC 1071.
std::uint64_t Checksum(std::string_view bytes) {
  std::uint64_t sum = 0;
  for (std::size_t i = 0; i < bytes.size(); ++i)
    sum += std::uint64_t{static_cast<unsigned char>(bytes[i])} << (i % 2 == 0 ? 8 : 0);
  while (sum > kMost16Bits) sum = (sum & kMost16Bits) + (sum >> 16);
  return kMost16Bits - sum;
}

// TCP and UDP also sum up a pseudo header.
std::uint64_t Checksum(const Packet& packet, std::uint64_t protocol, const std::string& bytes) {
  return Checksum(Pack({{4, packet.from_ip}, {4, packet.to_ip}, {2, protocol}, {2, bytes.size()}}) + bytes);
}

std::string WithChecksum(std::string bytes, std::size_t at, std::uint64_t checksum) {
  bytes.replace(at, 2, Pack({{2, checksum}}));
  return bytes;
}

// RFC 791 §3.1. A packet that may not be fragmented needs no identification (RFC 6864 §4.1).
std::string InIp(const Packet& packet, std::uint64_t protocol, const std::string& payload) {
  constexpr std::uint64_t kVersionAndLength = 0x45, kDoNotFragment = 0x4000, kTimeToLive = 64, kChecksumAt = 10;
  const std::uint64_t length = kIpHeaderBytes + payload.size();
  CHECK(length <= kMost16Bits);
  const std::string header =
      Pack({{1, kVersionAndLength}, {1, 0}, {2, length}, {2, 0}, {2, kDoNotFragment}}) +
      Pack({{1, kTimeToLive}, {1, protocol}, kChecksumField, {4, packet.from_ip}, {4, packet.to_ip}});
  return WithChecksum(header, kChecksumAt, Checksum(header)) + payload;
}

constexpr std::uint64_t kFin = 1, kSyn = 2, kReset = 4, kPush = 8, kAck = 16;

std::uint64_t FlagsOf(const Packet& packet) {
  if (packet.kind == Kind::kSyn) return kSyn;
  if (packet.kind == Kind::kSynAck) return kSyn | kAck;
  // RFC 9293 §3.10.7.1: a reset acknowledges only a segment without an ACK, and then has the sequence number 0.
  if (packet.kind == Kind::kReset) return packet.sequence == 0 ? kReset | kAck : kReset;
  return kAck | (packet.kind == Kind::kFin ? kFin : 0) | (packet.bytes.empty() ? 0 : kPush);
}

// Each option has a kind, a length and a value (RFC 9293 §3.2, RFC 7323 §2.2).
std::string SynOptions() {
  constexpr std::uint64_t kPadding = 1, kSegmentSize = 2, kWindowScale = 3;
  return Pack({{1, kSegmentSize}, {1, 4}, {2, kMost16Bits - kIpHeaderBytes - kTcpHeaderBytes}}) +
         Pack({{1, kPadding}, {1, kWindowScale}, {1, 3}, {1, kWindowShift}});
}

// RFC 9293 §3.1. A SYN's window is not scaled. Others are rounded up, so that all data lies within them.
std::string Tcp(const Packet& packet) {
  constexpr std::size_t kChecksumAt = 16;
  const std::uint64_t flags = FlagsOf(packet), acknowledged = (flags & kAck) != 0 ? packet.acknowledged : 0;
  const bool is_syn = (flags & kSyn) != 0;
  const std::string options = is_syn ? SynOptions() : "";
  const std::uint64_t header_words = (kTcpHeaderBytes + options.size()) / 4;
  const std::uint64_t unit = is_syn ? 1 : 1 << kWindowShift;
  const std::uint64_t window = std::min((packet.window + unit - 1) / unit, kMost16Bits);
  const std::string segment =
      Pack({{2, packet.from_port}, {2, packet.to_port}, {4, packet.sequence}, {4, acknowledged}}) +
      Pack({{1, header_words << 4}, {1, flags}, {2, window}, kChecksumField, {2, 0}}) + options + packet.bytes;
  return InIp(packet, kTcp, WithChecksum(segment, kChecksumAt, Checksum(packet, kTcp, segment)));
}

// RFC 768. A checksum of 0 would mean that there is none.
std::string Udp(const Packet& packet) {
  constexpr std::size_t kChecksumAt = 6;
  const std::string datagram =
      Pack({{2, packet.from_port}, {2, packet.to_port}, {2, kUdpHeaderBytes + packet.bytes.size()}, kChecksumField}) +
      packet.bytes;
  const std::uint64_t checksum = Checksum(packet, kUdp, datagram);
  return InIp(packet, kUdp, WithChecksum(datagram, kChecksumAt, checksum == 0 ? kMost16Bits : checksum));
}

// RFC 792. The error quotes the refused datagram, of which only the addresses are known.
std::string PortUnreachable(const Packet& packet) {
  constexpr std::uint64_t kUnreachable = 3, kPort = 3, kChecksumAt = 2;
  const Packet refused{
      .from_port = packet.to_port, .to_port = packet.from_port, .from_ip = packet.to_ip, .to_ip = packet.from_ip};
  const std::string error = Pack({{1, kUnreachable}, {1, kPort}, kChecksumField, {4, 0}}) + Udp(refused);
  return InIp(packet, kIcmp, WithChecksum(error, kChecksumAt, Checksum(error)));
}

std::string FileHeader() {
  constexpr std::uint64_t kMagicOfNanoseconds = 0xA1B23C4D, kMajor = 2, kMinor = 4, kLinkTypeRaw = 101;
  return Pack({{4, kMagicOfNanoseconds}, {2, kMajor}, {2, kMinor}, {8, 0}, {4, kMost16Bits}, {4, kLinkTypeRaw}});
}

std::string Record(core::Duration time, const Packet& packet) {
  const std::string bytes = packet.kind == Kind::kDatagram          ? Udp(packet)
                            : packet.kind == Kind::kPortUnreachable ? PortUnreachable(packet)
                                                                    : Tcp(packet);
  const auto seconds = static_cast<std::uint64_t>(time / std::chrono::seconds(1));
  const auto nanoseconds = static_cast<std::uint64_t>((time % std::chrono::seconds(1)).count());
  return Pack({{4, seconds}, {4, nanoseconds}, {4, bytes.size()}, {4, bytes.size()}}) + bytes;
}

}  // namespace
}  // namespace wire

Pcap::Pcap(std::size_t most_bytes) : most_bytes_(most_bytes), bytes_(wire::FileHeader()) {}

void Pcap::Add(core::Duration time, const sim::programs::Packet& packet) {
  const std::string record = wire::Record(time, packet);
  if (left_out_ > 0 || bytes_.size() + record.size() > most_bytes_) {
    ++left_out_;
    return;
  }
  bytes_ += record;
  ++packets_;
}

}  // namespace tools::programs
