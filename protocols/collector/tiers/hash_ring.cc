#include "protocols/collector/tiers/hash_ring.h"

#include <algorithm>
#include <bitset>
#include <boost/crc.hpp>

namespace collector::inline shipped::tiers {
namespace {

constexpr std::uint32_t kPositions = 36'000;
constexpr std::uint32_t kPointsOfEndpoint = 100;
constexpr std::uint32_t kPositionsTried = 10;

// CRC-32 of IEEE 802.3 (RFC 1952, §8).
class RingHash {
 public:
  RingHash& Add(std::uint8_t byte) {
    crc_.process_byte(byte);
    return *this;
  }
  RingHash& Add(std::string_view bytes) {
    crc_.process_bytes(bytes.data(), bytes.size());
    return *this;
  }
  [[nodiscard]] std::uint32_t position() const { return crc_.checksum() % kPositions; }

 private:
  boost::crc_32_type crc_;
};

std::uint32_t MemberAt(const HashRing& ring, const RingHash& hash) {
  // A binary search without branches, which could not be predicted.
  const std::uint32_t position = hash.position();
  auto at = ring.points.begin();
  for (std::ptrdiff_t count = ring.points.end() - at; count > 1; count -= count / 2)
    at += at[count / 2].position < position ? count / 2 : 0;
  at += at->position < position ? 1 : 0;
  return (at == ring.points.end() ? ring.points.front() : *at).member;
}

}  // namespace

HashRing HashRing::Of(const core::Map<std::string, std::uint32_t>& members) {
  HashRing ring;
  std::bitset<kPositions> taken;
  for (const auto& [name, member] : members) {
    const RingHash named = RingHash().Add(name);
    for (std::uint32_t point = 0; point < kPointsOfEndpoint; ++point) {
      RingHash hash = named;
      for (int shift = 0; shift < 32; shift += 8) hash.Add(static_cast<std::uint8_t>(point >> shift));
      for (std::uint32_t step = 0; step < kPositionsTried; ++step) {
        const std::uint32_t position = (hash.position() + step) % kPositions;
        if (taken[position]) continue;
        taken[position] = true;
        ring.points.push_back({position, member});
        break;
      }
    }
  }
  std::ranges::sort(ring.points, {}, &Point::position);
  return ring;
}

std::uint32_t HashRing::MemberOfTrace(tracing::TraceId trace) const {
  RingHash hash;
  for (const std::uint64_t half : {trace.high, trace.low}) {
    for (int shift = 56; shift >= 0; shift -= 8) hash.Add(static_cast<std::uint8_t>(half >> shift));
  }
  return MemberAt(*this, hash);
}

std::uint32_t HashRing::MemberOfService(std::string_view name) const {
  return MemberAt(*this, RingHash().Add("service.name=").Add(name).Add("|"));  // attribute_routing.go
}

}  // namespace collector::inline shipped::tiers
