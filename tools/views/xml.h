// Escapes text for XML and HTML. Control characters and invalid UTF-8 become printable first.
#pragma once

#include <string>
#include <string_view>

#include "absl/strings/str_replace.h"
#include "scenarios/format/text.h"

namespace tools {

// For the content of an element.
inline std::string XmlContent(std::string_view text) {
  return absl::StrReplaceAll(scenarios::Printable(text), {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}});
}

// For content, or for an attribute in double quotes.
inline std::string XmlEscaped(std::string_view text) {
  return absl::StrReplaceAll(XmlContent(text), {{"\"", "&quot;"}});
}

}  // namespace tools
