#include "tools/programs/messages.h"

#include "absl/strings/ascii.h"
#include "protocols/core/text.h"
#include "tools/programs/console.h"

namespace tools::programs {
namespace {

constexpr std::size_t kShownBytesOfLine = 300;

// A run of white space becomes one space, and a run of other unprintable bytes one dot.
std::string LegibleExcerpt(std::string_view bytes) {
  constexpr std::size_t kLongest = 56;
  std::string text;
  for (const char byte : bytes) {
    if (text.size() == kLongest) return text + "...";
    const char filler = absl::ascii_isspace(byte) ? ' ' : '.';
    if (absl::ascii_isgraph(byte)) {
      text += byte;
    } else if (!text.ends_with(filler)) {
      text += filler;
    }
  }
  if (text.ends_with(' ')) text.pop_back();
  return text;
}

}  // namespace

bool Packet::ConcernsProgram() const {
  using Kind = sim::programs::Packet::Kind;
  return !content.bytes.empty() || (content.kind != Kind::kAck && content.kind != Kind::kData);
}

void Packet::AppendTo(std::string& text) const {
  text += core::Texts(content.kind, "{", content.from_port, ">", content.to_port);
  if (!content.bytes.empty())
    text += core::Texts(" ", content.bytes.size(), "B \"") + LegibleExcerpt(content.bytes) + '"';
  text += '}';
}

void Line::AppendTo(std::string& out) const { out += "Line" + Excerpt(text, kShownBytesOfLine); }

acts::Sends SendOf(std::uint32_t to, const Message& message) {
  const std::string text = core::Text(message);
  acts::Sends sends{to, text, text, std::nullopt};
  if (const auto* line = std::get_if<Line>(&message)) sends.payload = Excerpt(line->text, kShownBytesOfLine);
  if (const auto* packet = std::get_if<Packet>(&message)) {
    const sim::programs::Packet& content = packet->content;
    sends.payload = '"' + LegibleExcerpt(content.bytes) + '"';
    sends.segment = {content.kind, content.from_port, content.to_port, content.bytes.size()};
  }
  return sends;
}

facts::Operation Request::ReadOrWrite() const {
  if (function) return *function;
  return std::get<core::ClientCall>(call).only_reads() ? facts::Operation::kRead : facts::Operation::kWrite;
}

void Request::AppendTo(std::string& text) const {
  if (const auto* operation = std::get_if<facts::OperationCalled>(&call)) {
    text += operation->Summary();
  } else if (const auto* of_model = std::get_if<core::ClientCall>(&call)) {
    of_model->AppendTo(text);
  } else if (function == facts::Operation::kRead) {
    text += core::Texts(is_final ? "FinalRead{k" : "Read{k", key, "}");
  } else {
    text += core::Texts(function ? "Write{k" : "Request{k", key, " ", value, "}");
  }
}

std::string Reply::Content() const {
  constexpr std::size_t kShownBytes = 200;
  return value ? core::Text(*value) : Excerpt(error, kShownBytes);
}

void Reply::AppendTo(std::string& text) const { text += core::Text(type) + "{" + Content() + "}"; }

}  // namespace tools::programs
