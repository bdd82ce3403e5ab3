// As much of XML 1.0 as S3's documents need: elements and text. The reader skips attributes, and refuses a DTD.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace tools::programs::s3::xml {

struct Element {
  std::string name{}, text{};
  std::vector<Element> children{};

  // The text of the first child of that name. Empty if there is none.
  [[nodiscard]] std::string_view TextOf(std::string_view child) const;
};

// Nothing: the document is malformed, or larger or deeper than any valid request.
std::optional<Element> Read(std::string_view document);

// An element around other elements.
std::string Wrap(std::string_view name, std::string_view elements);
// An element around text, which is escaped.
std::string Leaf(std::string_view name, std::string_view text);

}  // namespace tools::programs::s3::xml
