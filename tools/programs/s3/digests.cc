#include "tools/programs/s3/digests.h"

#include <array>
#include <bit>
#include <cstdint>

namespace tools::programs::s3 {
namespace {

constexpr std::size_t kMd5Block = 64;

// RFC 1321 §3.4.
void MixBlock(std::string_view block, std::array<std::uint32_t, 4>& state) {
  static constexpr std::uint32_t kSines[] = {
      0xd76aa478, 0xe8c7b756, 0x242070db, 0xc1bdceee, 0xf57c0faf, 0x4787c62a, 0xa8304613, 0xfd469501,
      0x698098d8, 0x8b44f7af, 0xffff5bb1, 0x895cd7be, 0x6b901122, 0xfd987193, 0xa679438e, 0x49b40821,
      0xf61e2562, 0xc040b340, 0x265e5a51, 0xe9b6c7aa, 0xd62f105d, 0x02441453, 0xd8a1e681, 0xe7d3fbc8,
      0x21e1cde6, 0xc33707d6, 0xf4d50d87, 0x455a14ed, 0xa9e3e905, 0xfcefa3f8, 0x676f02d9, 0x8d2a4c8a,
      0xfffa3942, 0x8771f681, 0x6d9d6122, 0xfde5380c, 0xa4beea44, 0x4bdecfa9, 0xf6bb4b60, 0xbebfbc70,
      0x289b7ec6, 0xeaa127fa, 0xd4ef3085, 0x04881d05, 0xd9d4d039, 0xe6db99e5, 0x1fa27cf8, 0xc4ac5665,
      0xf4292244, 0x432aff97, 0xab9423a7, 0xfc93a039, 0x655b59c3, 0x8f0ccc92, 0xffeff47d, 0x85845dd1,
      0x6fa87e4f, 0xfe2ce6e0, 0xa3014314, 0x4e0811a1, 0xf7537e82, 0xbd3af235, 0x2ad7d2bb, 0xeb86d391};
  static constexpr int kShifts[4][4] = {{7, 12, 17, 22}, {5, 9, 14, 20}, {4, 11, 16, 23}, {6, 10, 15, 21}};
  std::uint32_t words[16] = {};
  for (std::size_t i = 0; i < kMd5Block; ++i)
    words[i / 4] |= std::uint32_t{static_cast<std::uint8_t>(block[i])} << (i % 4 * 8);
  std::uint32_t a = state[0], b = state[1], c = state[2], d = state[3];
  const auto step = [&](int i, std::uint32_t mixed, int word) {
    const std::uint32_t next = b + std::rotl(a + mixed + words[word % 16] + kSines[i], kShifts[i / 16][i % 4]);
    a = d, d = c, c = b, b = next;
  };
  for (int i = 0; i < 16; ++i) step(i, (b & c) | (~b & d), i);
  for (int i = 16; i < 32; ++i) step(i, (b & d) | (c & ~d), 5 * i + 1);
  for (int i = 32; i < 48; ++i) step(i, b ^ c ^ d, 3 * i + 5);
  for (int i = 48; i < 64; ++i) step(i, c ^ (b | ~d), 7 * i);
  state = {state[0] + a, state[1] + b, state[2] + c, state[3] + d};
}

// A reflected CRC that begins and ends inverted, with its highest byte first.
template <typename Word>
std::string Crc(Word polynomial, std::string_view data) {
  Word table[256] = {};
  for (Word byte = 0; byte < 256; ++byte) {
    table[byte] = byte;
    for (int bit = 0; bit < 8; ++bit) table[byte] = (table[byte] >> 1) ^ (table[byte] % 2 * polynomial);
  }
  Word crc = ~Word{0};
  for (const char byte : data) crc = (crc >> 8) ^ table[(crc ^ static_cast<std::uint8_t>(byte)) % 256];
  std::string digest;
  for (std::size_t i = sizeof(Word); i > 0; --i) digest += static_cast<char>(~crc >> (8 * (i - 1)));
  return digest;
}

}  // namespace

std::string Md5(std::string_view data) {
  std::array<std::uint32_t, 4> state = {0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476};  // §3.3
  const std::uint64_t bits = std::uint64_t{data.size()} * 8;
  for (; data.size() >= kMd5Block; data.remove_prefix(kMd5Block)) MixBlock(data, state);
  std::string tail = std::string(data) + '\x80';  // §3.1 and §3.2
  while (tail.size() % kMd5Block != kMd5Block - 8) tail += '\0';
  for (int i = 0; i < 8; ++i) tail += static_cast<char>(bits >> (8 * i));
  for (data = tail; !data.empty(); data.remove_prefix(kMd5Block)) MixBlock(data, state);
  std::string digest;
  for (std::size_t i = 0; i < 16; ++i) digest += static_cast<char>(state[i / 4] >> (i % 4 * 8));
  return digest;
}

std::optional<std::string> DigestFor(std::string_view field, std::string_view data) {
  if (field == "content-md5") return Md5(data);
  if (field == "x-amz-checksum-crc32") return Crc<std::uint32_t>(0xedb88320, data);
  if (field == "x-amz-checksum-crc32c") return Crc<std::uint32_t>(0x82f63b78, data);
  if (field == "x-amz-checksum-crc64nvme") return Crc<std::uint64_t>(0x9a6c9329ac4bc9b5, data);
  return std::nullopt;
}

}  // namespace tools::programs::s3
