#include "protocols/core/frame.h"

#include <boost/crc.hpp>

namespace core {
namespace {

constexpr std::size_t kChecksumBytes = 4;

}  // namespace

std::uint32_t Crc32c(std::string_view bytes) {
  return boost::crc<32, 0x1EDC6F41, 0xFFFFFFFF, 0xFFFFFFFF, true, true>(bytes.data(), bytes.size());
}

void AppendChecksum(std::string& bytes) {
  const std::uint32_t crc = Crc32c(bytes);
  for (std::size_t i = 0; i < kChecksumBytes; ++i) bytes += static_cast<char>(crc >> 8 * i & 0xFF);
}

bool RemoveChecksum(std::string_view& frame) {
  if (frame.size() < kChecksumBytes) return false;
  const std::string_view content = frame.substr(0, frame.size() - kChecksumBytes);
  std::uint32_t told = 0;
  for (std::size_t i = 0; i < kChecksumBytes; ++i) {
    told |= std::uint32_t{static_cast<unsigned char>(frame[content.size() + i])} << 8 * i;
  }
  if (told != Crc32c(content)) return false;
  frame = content;
  return true;
}

}  // namespace core
