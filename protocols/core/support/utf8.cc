#include "protocols/core/support/utf8.h"

#include <utf8.h>

#include <iterator>

namespace core {

std::size_t Utf8Length(std::string_view text) {
  constexpr std::size_t kLongest = 4;
  const char* end = text.data();
  if (utf8::find_invalid(end, end + text.substr(0, kLongest).size()) != end) utf8::unchecked::next(end);
  return static_cast<std::size_t>(end - text.data());
}

bool IsUtf8(std::string_view text) { return utf8::is_valid(text.begin(), text.end()); }

void AppendUtf8(std::uint32_t code_point, std::string& text) {
  utf8::unchecked::append(code_point, std::back_inserter(text));
}

}  // namespace core
