// Numbers, dates and percent-encoding, as S3's requests and answers have them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/core/types.h"

namespace tools::programs::s3 {

// The text before the separator, or all of it. Consumes both.
std::string_view Take(std::string_view separator, std::string_view& text);
std::string_view Trim(std::string_view text, std::string_view padding = " \t\r\n");
std::optional<std::uint64_t> ReadNumber(std::string_view digits, int base = 10);

// RFC 3986 §2.1. Slashes stay.
std::string UrlEncode(std::string_view text);
std::optional<std::string> UrlDecode(std::string_view text);

// Times count from 1970.
std::string IsoDate(core::Duration time);
std::string HttpDate(core::Duration time);
std::optional<core::Duration> ReadHttpDate(std::string_view text);

}  // namespace tools::programs::s3
