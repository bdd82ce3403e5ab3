// The bytes of a pcap file. tests/programs/servers/pcap.sh has tshark read whole runs.
#include "tools/programs/export/pcap.h"

#include <map>

#include "sim/programs/capture.h"
#include "sim/programs/net/options.h"
#include "tests/programs/faults/register_store.h"

namespace pcap_test {
namespace {

using sim::programs::Packet;
using tools::programs::Pcap;
using Kind = Packet::Kind;

constexpr std::size_t kFileHeader = 24, kRecordHeader = 16, kIpHeader = 20, kRoom = 1 << 20;

std::uint32_t NumberAt(const std::string& bytes, std::size_t at, std::size_t size) {
  std::uint32_t number = 0;
  for (const char byte : bytes.substr(at, size)) number = number << 8 | static_cast<unsigned char>(byte);
  return number;
}

// With a correct checksum, the sum of all 16-bit words is a multiple of 65535.
bool SumsUp(const std::string& bytes, std::uint64_t sum = 0) {
  const std::string padded = bytes + '\0';
  for (std::size_t at = 0; at < bytes.size(); at += 2) sum += NumberAt(padded, at, 2);
  return sum % 65535 == 0;
}

bool IsValid(const std::string& ip) {
  const std::uint32_t protocol = NumberAt(ip, 9, 1);
  if (NumberAt(ip, 2, 2) != ip.size() || !SumsUp(ip.substr(0, kIpHeader))) return false;
  return protocol == 1 ? SumsUp(ip.substr(kIpHeader)) : SumsUp(ip.substr(12), protocol + ip.size() - kIpHeader);
}

std::vector<std::string> PacketsOf(const Pcap& pcap) {
  std::vector<std::string> packets;
  for (std::size_t at = kFileHeader; at < pcap.bytes().size(); at += kRecordHeader + packets.back().size())
    packets.push_back(pcap.bytes().substr(at + kRecordHeader, NumberAt(pcap.bytes(), at + 8, 4)));
  return packets;
}

std::string OnTheWire(Kind kind, std::size_t size) {
  Pcap pcap(kRoom);
  pcap.Add({}, {kind, 40000, 80, 0x5'0000'0007, 9, 1 << 18, std::string(size, '\xFE'), 0x7F000101, 0x7F000102});
  return PacketsOf(pcap).at(0);
}

TEST(PcapFile, EveryKindAndSizeHasValidLengthsAndChecksums) {
  for (const Kind kind : {Kind::kSyn, Kind::kSynAck, Kind::kAck, Kind::kFin, Kind::kReset, Kind::kDatagram})
    EXPECT_TRUE(IsValid(OnTheWire(kind, 0)));
  EXPECT_TRUE(IsValid(OnTheWire(Kind::kData, sim::programs::net::kSegmentBytes)));
  EXPECT_TRUE(IsValid(OnTheWire(Kind::kDatagram, 65507)));
  EXPECT_FALSE(IsValid(OnTheWire(Kind::kData, 3).replace(41, 1, "x")));
}

TEST(PcapFile, AnErrorQuotesTheRefusedDatagram) {
  const std::string error = OnTheWire(Kind::kPortUnreachable, 0), quoted = error.substr(kIpHeader + 8);
  EXPECT_TRUE(IsValid(error));
  EXPECT_TRUE(IsValid(quoted));
  EXPECT_EQ(NumberAt(quoted, kIpHeader + 2, 2), 40000U);
}

TEST(PcapFile, AFullFileEndsWithoutAGap) {
  Pcap pcap(200);
  for (const std::size_t size : {1, 100, 1})
    pcap.Add(std::chrono::milliseconds(2500), {.kind = Kind::kData, .bytes = std::string(size, 'x')});
  EXPECT_EQ(PacketsOf(pcap).size(), 1U);
  EXPECT_EQ(pcap.left_out(), 2U);
  EXPECT_EQ(NumberAt(pcap.bytes(), kFileHeader, 4), 2U);
  EXPECT_EQ(NumberAt(pcap.bytes(), kFileHeader + 4, 4), 500'000'000U);
}

sim::Report RunInto(Pcap& pcap, std::uint64_t last_event) {
  const sim::programs::Capture capture{last_event, std::bind_front(&Pcap::Add, &pcap)};
  return register_store::Trial{}.Run({.capture = &capture});
}

TEST(PcapFile, EachStreamOfARunBeginsWithASynAndHasNoGap) {
  constexpr std::uint32_t kFin = 1, kSyn = 2, kReset = 4;
  Pcap pcap(kRoom);
  RunInto(pcap, UINT64_MAX);
  EXPECT_GT(pcap.packets(), 50U);
  std::map<std::string, std::uint32_t> next;  // sequence numbers, by addresses and ports
  for (const std::string& ip : PacketsOf(pcap)) {
    EXPECT_TRUE(IsValid(ip));
    const std::string stream = ip.substr(12, 12), tcp = ip.substr(kIpHeader);
    const std::uint32_t sequence = NumberAt(tcp, 4, 4), flags = NumberAt(tcp, 13, 1);
    EXPECT_TRUE((flags & (kSyn | kReset)) != 0 || sequence == next[stream]);
    const std::uint32_t data = static_cast<std::uint32_t>(tcp.size()) - NumberAt(tcp, 12, 1) / 4;
    next[stream] = sequence + data + ((flags & (kSyn | kFin)) != 0 ? 1 : 0);
  }
}

TEST(PcapFile, AnEarlierEventGivesAPrefixAndTheDigestStays) {
  const sim::Report plain = register_store::Trial{}.Run();
  Pcap whole(kRoom), half(kRoom);
  EXPECT_EQ(RunInto(whole, UINT64_MAX).digest, plain.digest);
  EXPECT_EQ(RunInto(half, plain.events / 2).digest, plain.digest);
  EXPECT_GT(half.packets(), 0U);
  EXPECT_LT(half.packets(), whole.packets());
  EXPECT_TRUE(whole.bytes().starts_with(half.bytes()));
}

}  // namespace
}  // namespace pcap_test
