// Hexadecimal digits as bytes. No form of Abseil's HexStringToBytes is both present in 2022 and undeprecated in 2024.
#pragma once

#include <charconv>
#include <optional>
#include <string>
#include <string_view>

namespace core {

// "4a4B" gives "JK". Returns nothing unless the text consists of pairs of digits.
inline std::optional<std::string> DecodeHex(std::string_view digits) {
  if (digits.size() % 2 != 0) return std::nullopt;
  std::string bytes(digits.size() / 2, '\0');
  const char* pair = digits.data();
  for (char& byte : bytes) {
    unsigned char value = 0;
    if (std::from_chars(pair, pair + 2, value, 16).ptr != pair + 2) return std::nullopt;
    byte = static_cast<char>(value);
    pair += 2;
  }
  return bytes;
}

}  // namespace core
