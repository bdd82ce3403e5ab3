#include "protocols/core/support/base64.h"

#include "absl/strings/escaping.h"
#include "absl/strings/str_replace.h"

namespace tracing::inline shipped {

std::optional<std::string> DecodeBase64(std::string_view text) {
  constexpr std::string_view kIgnoredByAbseil(" \t\n\v\f\r.\0", 8);
  std::string bytes;
  if (text.find_first_of(kIgnoredByAbseil) != std::string_view::npos) return std::nullopt;
  if (!absl::Base64Unescape(absl::StrReplaceAll(std::string(text), {{"-", "+"}, {"_", "/"}}), &bytes))
    return std::nullopt;
  return bytes;
}

}  // namespace tracing::inline shipped
