// Little-endian numbers of fixed width, for the headers of blocks and frames.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace tools::runtime {

template <class Number>
void AppendFixed(std::string& out, Number number) {
  for (std::size_t i = 0; i < sizeof(Number); ++i) out += static_cast<char>(number >> 8 * i & 0xFF);
}

// `bytes` must be long enough.
template <class Number>
Number TakeFixed(std::string_view& bytes) {
  Number number = 0;
  for (std::size_t i = 0; i < sizeof(Number); ++i) number |= Number{static_cast<unsigned char>(bytes[i])} << 8 * i;
  bytes.remove_prefix(sizeof(Number));
  return number;
}

}  // namespace tools::runtime
