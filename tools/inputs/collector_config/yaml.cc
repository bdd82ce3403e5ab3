#include "tools/inputs/collector_config/yaml.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"

namespace tools::importing {
namespace {

bool KeyBefore(const Yaml& entry, std::string_view name) { return entry.key < name; }

Cursor Below(const Cursor& parent, const Yaml* child, std::string key) {
  if (child == nullptr || child->line == 0)
    return {child, {parent.where.file, parent.where.line, std::move(key), false}};
  return Cursor::Root(*child, std::move(key));
}

}  // namespace

const Yaml* Yaml::Find(std::string_view name) const {
  if (kind != Kind::kMap) return nullptr;
  const auto found = std::lower_bound(children.begin(), children.end(), name, KeyBefore);
  return found != children.end() && found->key == name ? &*found : nullptr;
}

Yaml& Yaml::Entry(const std::string& name) {
  const auto found = std::lower_bound(children.begin(), children.end(), name, KeyBefore);
  return found != children.end() && found->key == name ? *found : *children.insert(found, Yaml{.key = name});
}

std::size_t Yaml::Bytes() const {
  std::size_t bytes = sizeof(Yaml) + key.size() + text.size();
  for (const Yaml& child : children) bytes += child.Bytes();
  return bytes;
}

void MergeYaml(Yaml& base, const Yaml& over) {
  if (base.kind != Yaml::Kind::kMap || over.kind != Yaml::Kind::kMap) {
    base = over;
    return;
  }
  base.file = over.file;
  base.line = over.line;
  for (const Yaml& child : over.children) MergeYaml(base.Entry(child.key), child);
}

Cursor Cursor::Root(const Yaml& root, std::string key) {
  return {&root, {std::string(root.file), root.line, std::move(key), true}};
}

Cursor Cursor::operator[](std::string_view name) const {
  if (Is(Yaml::Kind::kUnknown)) return *this;
  return Below(*this, exists() ? value->Find(name) : nullptr,
               (where.key.empty() ? "" : where.key + ".") + SafeName(name));
}

std::vector<Cursor> Cursor::Children() const {
  std::vector<Cursor> children;
  if (!exists()) return children;
  for (const Yaml& child : value->children) {
    children.push_back(Is(Yaml::Kind::kMap)
                           ? (*this)[child.key]
                           : Below(*this, &child, where.key + "[" + std::to_string(children.size()) + "]"));
  }
  return children;
}

std::string SafeName(std::string_view name) {
  const bool plain = std::all_of(name.begin(), name.end(), [](unsigned char c) {
    return absl::ascii_isalnum(c) || c == '_' || c == '-' || c == '.' || c == '/';
  });
  return plain && !name.empty() && name.size() <= 100 ? std::string(name) : "?";
}

}  // namespace tools::importing
