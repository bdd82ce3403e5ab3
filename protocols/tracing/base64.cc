#include "protocols/tracing/base64.h"

#include "absl/strings/escaping.h"

namespace tracing::inline shipped {

std::optional<std::string> DecodeBase64(std::string_view text) {
  constexpr std::string_view kIgnoredByAbseil(" \t\n\v\f\r.\0", 8);
  std::string bytes;
  if (text.find_first_of(kIgnoredByAbseil) != std::string_view::npos) return std::nullopt;
  const auto decode =
      text.find_first_of("-_") == std::string_view::npos ? absl::Base64Unescape : absl::WebSafeBase64Unescape;
  return decode({text.data(), text.size()}, &bytes) ? std::optional(bytes) : std::nullopt;
}

}  // namespace tracing::inline shipped
