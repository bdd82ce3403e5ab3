#include "scenarios/format/programs/roots/replacement.h"

#include <filesystem>
#include <set>

#include "absl/strings/str_join.h"
#include "scenarios/format/printable.h"
#include "scenarios/format/programs/program_trust.h"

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

// "/lib/new.so" means each root, and "image.tar:/lib/new.so" one. The part of the path that exists may have links.
Places PlacesOfWholePath(const std::string& whole, const Pack& pack) {
  Places places;
  for (const auto& [name, root] : pack.roots) {
    const std::string own = whole.starts_with(name + ":/") ? whole.substr(name.size() + 1) : whole;
    const std::string path = std::filesystem::path(own).lexically_normal();
    if (!path.starts_with('/') || path.ends_with('/')) continue;
    std::string known = path;
    while (root->Resolve(known).empty()) known = sim::programs::FolderAbove(known);
    if ((root->Follow(known).kind == RootFile::Kind::kFolder) == (known == path)) continue;
    places.emplace(name, root->Resolve(known) + path.substr(known.size()));
  }
  return places;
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
  replacement::Places places = replacement::PlacesEndingIn(wanted, pack);
  if (places.size() + (*is_copy ? 1 : 0) > 1) {
    std::vector<std::string> names;
    for (const auto& [root, path] : places) names.push_back(PathInRoot(root, path));
    if (*is_copy) names.emplace_back("the copy's path below /node");
    return refuse("want PATH=FILE with one of " + absl::StrJoin(names, ", "));
  }
  if (*is_copy) return absl::OkStatus();
  if (places.empty()) places = replacement::PlacesOfWholePath(wanted, pack);
  if (places.empty())
    return refuse("the pack has no file " + wanted + "; write its path there, as in /usr/bin/server=FILE");
  for (const auto& [name, path] : places) {
    sim::programs::Root root = *pack.roots[name];
    file.is_executable = file.is_executable || root.Find(path).is_executable;  // a download loses that mode
    replacement::Put(path, file, root);
    pack.roots[name] = std::make_shared<const sim::programs::Root>(std::move(root));
  }
  pack.replaced.push_back(places.rbegin()->second);
  return absl::OkStatus();
}

}  // namespace scenarios
