#include "scenarios/roots/replacement.h"

#include <filesystem>
#include <set>

#include "absl/strings/str_join.h"
#include "scenarios/format/program_trust.h"
#include "scenarios/format/text.h"

namespace scenarios {
namespace replacement {
namespace {

using sim::programs::Root;
using sim::programs::RootFile;
using Places = std::set<std::pair<std::string, std::string>>;  // roots and paths

Places PlacesEndingIn(const std::string& end, const Pack& pack) {
  Places places;
  for (const auto& [name, root] : pack.roots) {
    for (const auto& [path, file] : root->index) {
      if ((path == end || path.ends_with("/" + end)) && root->Follow(path).kind == RootFile::Kind::kRegular)
        places.emplace(name, root->Resolve(path));
    }
  }
  return places;
}

// For "/lib/new.so" and "image.tar:/lib/new.so". The part of the path that exists may have links.
Places PlaceOfWholePath(const std::string& whole, const Pack& pack) {
  for (const auto& [name, root] : pack.roots) {
    if (!whole.starts_with(PathInRoot(name, "/"))) continue;
    const std::string path = std::filesystem::path(whole.substr(PathInRoot(name, "").size())).lexically_normal();
    std::string known = path;
    while (root->Resolve(known).empty()) known = sim::programs::FolderAbove(known);
    if (path.ends_with('/') || (root->Follow(known).kind == RootFile::Kind::kFolder) == (known == path)) return {};
    return {{name, root->Resolve(known) + path.substr(known.size())}};
  }
  return {};
}

void Put(const std::string& path, const RootFile& file, Root& root) {
  root.index[path] = file;
  for (std::string below = path; below != "/"; below = sim::programs::FolderAbove(below)) {
    RootFile& folder = root.index[sim::programs::FolderAbove(below)];
    folder.kind = RootFile::Kind::kFolder;
    if (!folder.listing) continue;
    const std::string name = below.substr(below.rfind('/') + 1);
    folder.listing->erase(name);
    if (root.index[below].exists()) folder.listing->emplace(name, root.index[below].kind);
  }
}

}  // namespace
}  // namespace replacement

absl::Status ReplaceInPack(const std::string& typed, Pack& pack, Scenario& scenario) {
  const auto refuse = [&](const std::string& why) {
    return absl::InvalidArgumentError(Printable("--replace " + typed + ": " + why));
  };
  const std::size_t equals = typed.find('=');
  const std::filesystem::path source = typed.substr(equals + 1);
  const std::string wanted = equals == std::string::npos ? source.filename().string() : typed.substr(0, equals);
  std::error_code ignored;
  sim::programs::RootFile file;
  if (!source.empty()) file = sim::programs::Root().Follow(std::filesystem::absolute(source, ignored).string());
  if (!source.empty() && file.contents.empty()) return refuse(source.string() + " is no regular file");

  const absl::StatusOr<bool> is_copy = source.empty() ? false : ReplaceCopies(scenario, wanted, source);
  if (!is_copy.ok()) return refuse(std::string(is_copy.status().message()));
  if (*is_copy) return absl::OkStatus();

  replacement::Places places = replacement::PlacesEndingIn(wanted, pack);
  if (places.empty()) places = replacement::PlaceOfWholePath(wanted, pack);
  if (places.empty())
    return refuse("the pack has no file " + wanted + "; write its path there, as in /usr/bin/server=FILE");
  if (places.size() > 1) {
    std::vector<std::string> names;
    for (const auto& [root, path] : places) names.push_back(PathInRoot(root, path));
    return refuse("want PATH=FILE with one of " + absl::StrJoin(names, ", "));
  }
  const auto& [name, path] = *places.begin();
  sim::programs::Root root = *pack.roots[name];
  file.is_executable = file.is_executable || root.Find(path).is_executable;  // a download loses that mode
  replacement::Put(path, file, root);
  pack.roots[name] = std::make_shared<const sim::programs::Root>(std::move(root));
  return absl::OkStatus();
}

}  // namespace scenarios
