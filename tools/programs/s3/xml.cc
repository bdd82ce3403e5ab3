#include "tools/programs/s3/xml.h"

#include <algorithm>
#include <cstdint>
#include <pugixml.hpp>
#include <utility>

#include "absl/strings/str_replace.h"
#include "protocols/core/support/utf8.h"
#include "tools/programs/s3/text.h"

namespace tools::programs::s3::xml {
namespace {

constexpr std::size_t kMostBytes = 8 << 20, kMostElements = 100'000, kDeepest = 8;
constexpr std::pair<std::string_view, char> kEntities[] = {
    {"lt", '<'}, {"gt", '>'}, {"amp", '&'}, {"quot", '"'}, {"apos", '\''}};

// §4.1. pugixml would leave an invalid reference in the text, where S3 refuses the document.
bool AppendResolved(std::string_view raw, std::string& text) {
  while (raw.find('&') != std::string_view::npos) {
    text += Take("&", raw);
    if (raw.find(';') == std::string_view::npos) return false;
    const std::string_view name = Take(";", raw);
    const auto* const entity = std::ranges::find(kEntities, name, &std::pair<std::string_view, char>::first);
    std::optional<std::uint64_t> code;
    if (entity != std::end(kEntities)) code = entity->second;
    if (name.starts_with('#'))
      code = name.starts_with("#x") ? ReadNumber(name.substr(2), 16) : ReadNumber(name.substr(1));
    if (!code || *code > 0x10ffff) return false;
    core::AppendUtf8(static_cast<std::uint32_t>(*code), text);
  }
  text += raw;
  return true;
}

// `room` is the number of elements that may follow.
bool Copy(pugi::xml_node from, std::size_t depth, std::size_t& room, Element& to) {
  for (const pugi::xml_node child : from) {
    if (child.type() == pugi::node_cdata) {
      to.text += child.value();
    } else if (child.type() == pugi::node_pcdata) {
      if (!AppendResolved(child.value(), to.text)) return false;
    } else if (child.type() != pugi::node_element || depth == kDeepest || room == 0 ||
               !Copy(child, depth + 1, --room, to.children.emplace_back(Element{.name = child.name()}))) {
      return false;
    }
  }
  return true;
}

}  // namespace

std::string_view Element::TextOf(std::string_view child) const {
  for (const Element& element : children) {
    if (element.name == child) return element.text;
  }
  return {};
}

std::optional<Element> Read(std::string_view document) {
  constexpr unsigned kOptions = pugi::parse_cdata | pugi::parse_ws_pcdata | pugi::parse_doctype;
  if (document.size() > kMostBytes || !Trim(document).ends_with('>')) return std::nullopt;
  // boto3 leaves a NUL in a key, which would end the document.
  const std::string text = absl::StrReplaceAll(std::string(document), {{std::string(1, '\0'), "&#0;"}});
  pugi::xml_document tree;
  if (!tree.load_buffer(text.data(), text.size(), kOptions, pugi::encoding_utf8)) return std::nullopt;
  Element top;
  std::size_t room = kMostElements;
  if (!Copy(tree, 0, room, top) || top.children.size() != 1) return std::nullopt;
  return std::move(top.children.front());
}

std::string Wrap(std::string_view name, std::string_view elements) {
  return std::string("<").append(name).append(">").append(elements).append("</").append(name).append(">");
}

std::string Leaf(std::string_view name, std::string_view text) {
  std::string escaped;
  for (const char letter : text) {
    std::string written{letter};
    if (static_cast<std::uint8_t>(letter) < ' ') written = "&#" + std::to_string(letter) + ";";
    for (const auto& [entity, special] : kEntities) {
      if (letter == special) written = "&" + std::string(entity) + ";";
    }
    escaped += written;
  }
  return Wrap(name, escaped);
}

}  // namespace tools::programs::s3::xml
