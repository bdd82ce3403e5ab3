#include "scenarios/format/printable.h"

#include <algorithm>

#include "protocols/core/support/utf8.h"

namespace scenarios {
namespace {

bool IsControl(char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7F; }
bool IsPrintableAscii(char c) { return c >= 0x20 && c < 0x7F; }

}  // namespace

std::string Printable(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const auto plain = static_cast<std::size_t>(std::ranges::find_if_not(text, IsPrintableAscii) - text.begin());
    out.append(text.substr(0, plain));
    text.remove_prefix(plain);
    if (text.empty()) break;
    const std::size_t length = core::Utf8Length(text);
    const bool is_c1 =
        length == 2 && text[0] == '\xC2' && static_cast<unsigned char>(text[1]) < 0xA0;  // U+0080..U+009F
    // Callers rely on one mark for each byte.
    out += length == 0 || IsControl(text[0]) || is_c1 ? std::string(is_c1 ? "??" : "?")
                                                      : std::string(text.substr(0, length));
    text.remove_prefix(std::max<std::size_t>(1, length));
  }
  return out;
}

bool IsPlainText(std::string_view text) { return core::IsUtf8(text) && std::ranges::none_of(text, IsControl); }

}  // namespace scenarios
