// Base64 (RFC 4648) as ProtoJSON reads it: either alphabet, optional padding, and no other characters.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace tracing::inline shipped {

std::optional<std::string> DecodeBase64(std::string_view text);

}  // namespace tracing::inline shipped
