#include "tools/programs/s3/digests.h"

#include <nettle/md5.h>
#include <nettle/version.h>

#include <array>
#include <boost/crc.hpp>
#include <cstdint>

namespace tools::programs::s3 {
namespace {

// A reflected CRC that begins and ends inverted, with its highest byte first.
template <std::size_t kBits, std::uint64_t kPolynomial>
std::string Crc(std::string_view data) {
  constexpr std::uint64_t kOnes = ~std::uint64_t{0} >> (64 - kBits);
  const std::uint64_t crc = boost::crc<kBits, kPolynomial, kOnes, kOnes, true, true>(data.data(), data.size());
  std::string digest;
  for (std::size_t bits = kBits; bits > 0; bits -= 8) digest += static_cast<char>(crc >> (bits - 8));
  return digest;
}

}  // namespace

std::string Md5(std::string_view data) {
  md5_ctx state{};
  md5_init(&state);
  md5_update(&state, data.size(), reinterpret_cast<const std::uint8_t*>(data.data()));
  std::array<std::uint8_t, MD5_DIGEST_SIZE> sum{};
#if NETTLE_VERSION_MAJOR >= 4
  md5_digest(&state, sum.data());
#else
  md5_digest(&state, sum.size(), sum.data());
#endif
  return {sum.begin(), sum.end()};
}

std::optional<std::string> DigestFor(std::string_view field, std::string_view data) {
  if (field == "content-md5") return Md5(data);
  if (field == "x-amz-checksum-crc32") return Crc<32, 0x04c11db7>(data);
  if (field == "x-amz-checksum-crc32c") return Crc<32, 0x1edc6f41>(data);
  if (field == "x-amz-checksum-crc64nvme") return Crc<64, 0xad93d23594c93659>(data);
  return std::nullopt;
}

}  // namespace tools::programs::s3
