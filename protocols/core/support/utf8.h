// UTF-8 (RFC 3629): no overlong forms, no surrogates, nothing above U+10FFFF.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace core {

// The length of the first character of `text`; 0 if `text` does not begin with a valid one.
std::size_t Utf8Length(std::string_view text);

bool IsUtf8(std::string_view text);

// Appends a code point up to U+10FFFF that is not a surrogate.
void AppendUtf8(std::uint32_t code_point, std::string& text);

}  // namespace core
