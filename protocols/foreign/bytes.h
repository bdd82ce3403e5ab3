// Bytes: data that a library sends or stores in its own format. Recordings show only the size.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace foreign {

struct Bytes {
  std::string data;

  static Bytes Of(const void* begin, std::size_t size) { return {{static_cast<const char*>(begin), size}}; }
  const std::uint8_t* octets() const { return reinterpret_cast<const std::uint8_t*>(data.data()); }
  void AppendTo(std::string& out) const { out += std::to_string(data.size()) + " bytes"; }
};

}  // namespace foreign
