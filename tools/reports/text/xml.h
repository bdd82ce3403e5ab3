// Escapes text for XML and HTML. Control characters and invalid UTF-8 become printable first.
#pragma once

#include <string>
#include <string_view>

#include "absl/strings/str_replace.h"
#include "scenarios/format/text.h"

namespace tools {

// For the content of an element. U+FFFE and U+FFFF are characters, but not in XML (XML 1.0, section 2.2).
inline std::string XmlContent(std::string_view text) {
  return absl::StrReplaceAll(
      scenarios::Printable(text),
      {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}, {"\xEF\xBF\xBE", "?"}, {"\xEF\xBF\xBF", "?"}});
}

// For content, or for an attribute in double quotes.
inline std::string XmlEscaped(std::string_view text) {
  return absl::StrReplaceAll(XmlContent(text), {{"\"", "&quot;"}});
}

}  // namespace tools
