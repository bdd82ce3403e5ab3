#include "scenarios/format/programs/roots/layers.h"

#include "absl/strings/str_split.h"
#include "protocols/core/check.h"
#include "scenarios/format/file.h"

namespace scenarios::roots {
namespace {

using sim::programs::FolderAbove;
using sim::programs::PathBelow;

constexpr std::size_t kLongestPath = 4095, kMostNames = 1'000'000, kMostBytesOfNames = 256 << 20;
constexpr std::string_view kWhiteout = ".wh.", kOpaqueWhiteout = ".wh..wh..opq";

std::vector<std::string> NamesIn(const std::string& path) {
  if (path.size() > kLongestPath) throw BadInput("has a path of more than 4095 bytes");
  std::vector<std::string> names = absl::StrSplit(path, '/', absl::SkipEmpty());
  std::erase(names, ".");
  if (std::erase(names, "..") > 0) throw BadInput("has the path \"" + path + "\", whose \"..\" may leave the root");
  return names;
}

// "./a//b/" becomes "/a/b".
std::string PlainPath(const std::string& path) {
  std::string plain = "/";
  for (const std::string& name : NamesIn(path)) plain = PathBelow(plain, name);
  return plain;
}

std::string LastName(const std::string& path) { return path.substr(path.rfind('/') + 1); }

}  // namespace

std::string Layers::Add(const std::string& archive) {
  of_this_layer_.clear();
  return ReadTar(archive, store_, [this](const TarMember& member) { Take(member); });
}

std::string Layers::MakeFolder(const std::string& path) {
  std::string folder = "/";
  for (const std::string& name : NamesIn(path)) {
    const std::string next = PathBelow(folder, name);
    if (!root_.Find(next).exists()) Put(next, {RootFile::Kind::kFolder});
    folder = root_.Find(next).kind == RootFile::Kind::kLink ? root_.Resolve(next) : next;
    if (root_.Find(folder).kind != RootFile::Kind::kFolder)
      throw BadInput("has a file below " + next + ", which leads to no folder in the root");
  }
  return folder;
}

void Layers::Take(const TarMember& member) {
  if (++names_ > kMostNames) throw BadInput("has more than a million files");
  const std::string plain = PlainPath(member.name), name = LastName(plain);
  if (name.empty()) return;
  if (has_whiteouts_ && name.starts_with(kWhiteout)) {
    const std::string folder = root_.Resolve(FolderAbove(plain)),
                      path = PathBelow(folder, name.substr(kWhiteout.size()));
    if (folder.empty() || name == kWhiteout) return;
    RemoveBelow(name == kOpaqueWhiteout ? folder : path, true);
    if (!of_this_layer_.contains(path)) root_.index.erase(path);
    return;
  }
  RootFile file = member.file;
  if (!member.hard_link.empty()) {
    const std::string other = PlainPath(member.hard_link), folder = root_.Resolve(FolderAbove(other));
    const auto known = root_.index.find(PathBelow(folder, LastName(other)));
    if (folder.empty() || known == root_.index.end() || known->second.kind == RootFile::Kind::kFolder)
      throw BadInput("has a hard link to " + other + ", which is no file in the root");
    file = known->second;
  }
  Put(PathBelow(MakeFolder(FolderAbove(plain)), name), file);
}

void Layers::Put(const std::string& path, const RootFile& file) {
  CHECK(root_.Find(FolderAbove(path)).kind == RootFile::Kind::kFolder);
  bytes_of_names_ += path.size() + file.target.size();
  if (bytes_of_names_ > kMostBytesOfNames || root_.index.size() > kMostNames || file.target.size() > kLongestPath)
    throw BadInput("has too many files, or too long names");
  if (file.kind != RootFile::Kind::kFolder) RemoveBelow(path, false);
  root_.index[path] = file;
  for (std::string above = path; of_this_layer_.insert(above).second;) above = FolderAbove(above);
}

void Layers::RemoveBelow(const std::string& folder, bool spares_this_layer) {
  const std::string prefix = PathBelow(folder, "");
  for (auto entry = root_.index.upper_bound(prefix); entry != root_.index.end() && entry->first.starts_with(prefix);)
    entry = spares_this_layer && of_this_layer_.contains(entry->first) ? std::next(entry) : root_.index.erase(entry);
}

Root Unpack(const std::string& archive, Store& store) {
  Layers layers(store, false);
  layers.Add(archive);
  return std::move(layers.root());
}

std::string ContentsOf(const Root& root, const std::string& path) {
  std::string contents = root.Follow(path).contents;
  if (contents.empty()) throw BadInput("lacks the file " + path);
  return contents;
}

std::string TextOf(const Root& root, const std::string& path, std::size_t most_bytes) {
  if (root.Follow(path).size > most_bytes)
    throw BadInput("its file " + path + " is larger than " + std::to_string(most_bytes >> 20) + " MiB");
  absl::StatusOr<std::string> text = ReadFile(ContentsOf(root, path), most_bytes);
  if (!text.ok()) throw BadInput(std::string(text.status().message()));
  return *std::move(text);
}

}  // namespace scenarios::roots
