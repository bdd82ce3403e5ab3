#include "tools/programs/messages.h"

#include "protocols/core/text.h"
#include "tools/programs/console.h"

namespace tools::programs {

void Packet::AppendTo(std::string& text) const {
  constexpr std::size_t kShownBytes = 48;
  text += core::Texts(content.kind, "{", content.from_port, ">", content.to_port);
  if (!content.bytes.empty())
    text += core::Texts(" ", content.bytes.size(), "B \"") + Excerpt(content.bytes, kShownBytes) + '"';
  text += '}';
}

void Line::AppendTo(std::string& out) const {
  constexpr std::size_t kShownBytes = 300;
  out += "Line" + Excerpt(text, kShownBytes);
}

void Request::AppendTo(std::string& text) const {
  if (call) {
    text += call->Summary();
  } else if (function == facts::Operation::kRead) {
    text += core::Texts(is_final ? "FinalRead{k" : "Read{k", key, "}");
  } else {
    text += core::Texts(function ? "Write{k" : "Request{k", key, " ", value, "}");
  }
}

void Reply::AppendTo(std::string& text) const {
  constexpr std::size_t kShownBytes = 200;
  text += core::Text(type) + "{" + (value ? core::Text(*value) : Excerpt(error, kShownBytes)) + "}";
}

}  // namespace tools::programs
