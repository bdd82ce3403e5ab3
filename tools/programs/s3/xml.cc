#include "tools/programs/s3/xml.h"

#include <cstdint>
#include <utility>

#include "tools/programs/s3/text.h"

namespace tools::programs::s3::xml {
namespace {

constexpr std::size_t kMostBytes = 8 << 20, kMostElements = 100'000, kDeepest = 8;
constexpr std::pair<std::string_view, char> kEntities[] = {
    {"lt", '<'}, {"gt", '>'}, {"amp", '&'}, {"quot", '"'}, {"apos", '\''}};

// §4.1: the character in UTF-8. The reference comes without its "&" and ";".
std::optional<std::string> Resolve(std::string_view reference) {
  for (const auto& [name, letter] : kEntities) {
    if (name == reference) return std::string{letter};
  }
  if (!reference.starts_with('#')) return std::nullopt;
  const auto code = reference.starts_with("#x") ? ReadNumber(reference.substr(2), 16) : ReadNumber(reference.substr(1));
  if (!code || *code > 0x10ffff) return std::nullopt;
  if (*code < 0x80) return std::string{static_cast<char>(*code)};
  const int more = *code < 0x800 ? 1 : *code < 0x10000 ? 2 : 3;
  std::string bytes{static_cast<char>((0xff80U >> more) | (*code >> (6 * more)))};
  for (int i = more - 1; i >= 0; --i) bytes += static_cast<char>(0x80 | ((*code >> (6 * i)) & 0x3f));
  return bytes;
}

}  // namespace

std::string_view Element::TextOf(std::string_view child) const {
  for (const Element& element : children) {
    if (element.name == child) return element.text;
  }
  return {};
}

std::optional<Element> Read(std::string_view document) {
  if (document.size() > kMostBytes || !Trim(document).ends_with('>')) return std::nullopt;
  std::vector<Element> open(1);  // the first holds the root
  for (std::size_t elements = 0; !document.empty();) {
    if (document.starts_with('&')) {
      const std::optional<std::string> letter = Resolve(Take(";", document).substr(1));
      if (!letter) return std::nullopt;
      open.back().text += *letter;
    } else if (!document.starts_with('<')) {
      open.back().text += document.front();
      document.remove_prefix(1);
    } else if (document.starts_with("<![CDATA[")) {
      open.back().text += Take("]]>", document).substr(9);
    } else if (document.starts_with("<?") || document.starts_with("<!--")) {
      Take(document[1] == '?' ? "?>" : "-->", document);
    } else {
      const std::string_view tag = Take(">", document).substr(1);
      const bool is_end = tag.starts_with('/');
      const std::string name(Trim(tag.substr(0, tag.find_first_of(" \t\r\n")), "/"));
      if (name.empty() || name.starts_with('!') || (is_end && name != open.back().name)) return std::nullopt;
      if (!is_end && (++elements > kMostElements || open.size() > kDeepest)) return std::nullopt;
      if (!is_end) open.push_back({.name = name});
      if (!is_end && !tag.ends_with('/')) continue;
      open[open.size() - 2].children.push_back(std::move(open.back()));
      open.pop_back();
    }
  }
  if (open.size() != 1 || open[0].children.size() != 1) return std::nullopt;
  return std::move(open[0].children[0]);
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
