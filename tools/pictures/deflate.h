// Deflate (RFC 1951), with one block of the fixed codes.
//
// zlib would compress more, but its output differs between implementations, and a page must have the same bytes on
// every machine.
#pragma once

#include <string>
#include <string_view>

namespace tools {

// The raw stream, without a header or a checksum.
std::string Deflate(std::string_view bytes);

}  // namespace tools
