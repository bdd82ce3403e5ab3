#include "tools/pictures/deflate.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace tools {
namespace {

constexpr std::size_t kWindow = 32'768;
constexpr std::size_t kShortestMatch = 4;  // the format allows 3, which seldom saves anything under the fixed codes
constexpr std::size_t kLongestMatch = 258;

constexpr std::array<std::uint8_t, 256> kReversedBytes = [] {
  std::array<std::uint8_t, 256> reversed{};
  for (unsigned byte = 1; byte < reversed.size(); ++byte)
    reversed[byte] = static_cast<std::uint8_t>(reversed[byte >> 1U] >> 1U | (byte & 1U) << 7U);
  return reversed;
}();

class FixedBlockWriter {
 public:
  FixedBlockWriter() { Bits(0b011, 3); }  // §3.2.3: the last block, with fixed codes

  void Literal(char byte) { Symbol(static_cast<unsigned char>(byte)); }

  // §3.2.5: the codes of lengths come in groups of four with equal extra bits, those of distances in groups of two.
  void Match(std::size_t length, std::size_t distance) {
    if (length == kLongestMatch) {
      Symbol(285);
    } else {
      const auto [group, extra_bits] = Split(length - 3, 2);
      Symbol(257 + group);
      Bits((length - 3) & ((1U << extra_bits) - 1), extra_bits);
    }
    const auto [group, extra_bits] = Split(distance - 1, 1);
    Code(group, 5);
    Bits((distance - 1) & ((1U << extra_bits) - 1), extra_bits);
  }

  std::string Finish() {
    Symbol(256);
    Bits(0, 7);
    return std::move(out_);
  }

 private:
  // The code of a value and the number of its extra bits. The code keeps `kept` bits below the leading one.
  static std::pair<std::size_t, unsigned> Split(std::size_t value, unsigned kept) {
    const unsigned extra_bits = std::max(static_cast<unsigned>(std::bit_width(value)), kept + 1) - (kept + 1);
    return {(std::size_t{extra_bits} << kept) + (value >> extra_bits), extra_bits};
  }

  // §3.2.6
  void Symbol(std::size_t symbol) {
    if (symbol < 144) return Code(0x30 + symbol, 8);
    if (symbol < 256) return Code(0x190 + symbol - 144, 9);
    if (symbol < 280) return Code(symbol - 256, 7);
    Code(0xC0 + symbol - 280, 8);
  }

  // §3.1.1: a Huffman code goes out with its highest bit first, any other value with its lowest.
  void Code(std::size_t code, unsigned bits) {
    const std::size_t reversed = std::size_t{kReversedBytes[code & 0xFFU]} << 8U | kReversedBytes[code >> 8U];
    Bits(reversed >> (16 - bits), bits);
  }

  void Bits(std::size_t value, unsigned bits) {
    pending_ |= value << pending_bits_;
    for (pending_bits_ += bits; pending_bits_ >= 8; pending_bits_ -= 8, pending_ >>= 8U) {
      out_ += static_cast<char>(pending_ & 0xFFU);
    }
  }

  std::string out_;
  std::uint64_t pending_ = 0;
  unsigned pending_bits_ = 0;
};

// Chains of the earlier places that begin with the same four bytes (§4).
class MatchFinder {
 public:
  struct Match {
    std::size_t length = 0;
    std::size_t distance = 0;
  };

  explicit MatchFinder(std::string_view bytes) : bytes_(bytes) {}

  // Places must be added in order.
  void Add(std::size_t place) {
    if (place + kShortestMatch > bytes_.size()) return;
    previous_[place % kWindow] = std::exchange(latest_[HashAt(place)], place);
  }

  // Before the place is added.
  Match LongestAt(std::size_t place) const {
    constexpr int kMostTried = 4;
    Match best;
    if (place + kShortestMatch > bytes_.size()) return best;
    const std::string_view ahead = bytes_.substr(place, kLongestMatch);
    std::size_t earlier = latest_[HashAt(place)];
    for (int tried = 0; tried < kMostTried && earlier < place && place - earlier <= kWindow; ++tried) {
      std::size_t length = 0;
      const bool may_be_longer = bytes_[earlier + best.length] == ahead[best.length];
      while (may_be_longer && length < ahead.size() && bytes_[earlier + length] == ahead[length]) ++length;
      if (length > best.length) best = {length, place - earlier};
      if (length == ahead.size()) break;
      earlier = previous_[earlier % kWindow];
    }
    return best;
  }

 private:
  static constexpr unsigned kHashBits = 16;

  std::uint32_t HashAt(std::size_t place) const {
    const auto byte = [&](std::size_t i) { return std::uint32_t{static_cast<unsigned char>(bytes_[place + i])}; };
    const std::uint32_t word = byte(0) | byte(1) << 8U | byte(2) << 16U | byte(3) << 24U;
    return word * 2'654'435'761U >> (32 - kHashBits);
  }

  std::string_view bytes_;
  std::vector<std::size_t> latest_ = std::vector<std::size_t>(std::size_t{1} << kHashBits, SIZE_MAX);
  std::vector<std::size_t> previous_ = std::vector<std::size_t>(kWindow, SIZE_MAX);
};

}  // namespace

std::string Deflate(std::string_view bytes) {
  FixedBlockWriter out;
  MatchFinder finder(bytes);
  for (std::size_t place = 0; place < bytes.size();) {
    const MatchFinder::Match match = finder.LongestAt(place);
    const bool repeats = match.length >= kShortestMatch;
    if (repeats) {
      out.Match(match.length, match.distance);
    } else {
      out.Literal(bytes[place]);
    }
    // The middle of a long match is known from its earlier occurrence.
    constexpr std::size_t kAtEachEnd = 4;
    const std::size_t end = place + (repeats ? match.length : 1);
    for (const std::size_t begin = place; place < end; ++place) {
      if (place == begin + kAtEachEnd) place = std::max(place, end - kAtEachEnd);
      finder.Add(place);
    }
  }
  return out.Finish();
}

}  // namespace tools
