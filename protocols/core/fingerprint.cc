#include "protocols/core/fingerprint.h"

#include <cstring>

namespace core {
namespace {

template <class Word>
std::uint64_t LoadLittleEndian(const char* bytes) {
  Word word = 0;
  std::memcpy(&word, bytes, sizeof(word));
  if constexpr (std::endian::native == std::endian::little) return word;
  return __builtin_bswap64(word) >> 8 * (sizeof(std::uint64_t) - sizeof(word));
}

// One to seven bytes. The loads overlap, since the processor could not predict the end of a loop.
std::uint64_t LoadTail(const char* bytes, std::size_t count) {
  if (count >= 4) {
    return LoadLittleEndian<std::uint32_t>(bytes) | LoadLittleEndian<std::uint32_t>(bytes + count - 4)
                                                        << 8 * (count - 4);
  }
  const auto byte = [bytes](std::size_t at) { return LoadLittleEndian<std::uint8_t>(bytes + at) << 8 * at; };
  return byte(0) | byte(count / 2) | byte(count - 1);
}

}  // namespace

void Fingerprint::MixBytes(std::string_view bytes) {
  Fingerprint state = *this;  // the bytes might alias the members, which would then be stored after each word
  std::size_t at = 0;
  for (; at + 8 <= bytes.size(); at += 8) state.Mix(LoadLittleEndian<std::uint64_t>(bytes.data() + at));
  if (at < bytes.size()) state.Mix(LoadTail(bytes.data() + at, bytes.size() - at));
  state.Mix(bytes.size());
  *this = state;
}

std::string ToHex(const Fingerprint& fingerprint) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string hex;
  for (const std::uint64_t half : {fingerprint.high, fingerprint.low}) {
    for (int shift = 60; shift >= 0; shift -= 4) hex += kDigits[(half >> shift) & 15];
  }
  return hex;
}

}  // namespace core
