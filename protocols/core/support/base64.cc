#include "protocols/core/support/base64.h"

#include "absl/strings/escaping.h"

namespace tracing::inline shipped {

std::optional<std::string> DecodeBase64(std::string_view text) {
  constexpr std::string_view kIgnoredByAbseil(" \t\n\v\f\r.\0", 8);
  std::string bytes;
  if (text.find_first_of(kIgnoredByAbseil) != std::string_view::npos) return std::nullopt;
  const absl::string_view letters(text.data(), text.size());
  if (absl::Base64Unescape(letters, &bytes) || absl::WebSafeBase64Unescape(letters, &bytes)) return bytes;
  return std::nullopt;
}

}  // namespace tracing::inline shipped
