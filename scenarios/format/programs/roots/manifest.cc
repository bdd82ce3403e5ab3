#include "scenarios/format/programs/roots/manifest.h"

#include <algorithm>
#include <array>

#include "sim/programs/signal_names.h"

namespace scenarios::roots {
namespace {

constexpr std::array<std::string_view, 4> kNamesOfKinds{"absent", "file", "folder", "link"};

void StoreListing(const RootFile::Listing& from, faultline::roots::Listing& to) {
  for (const auto& [name, kind] : from) {
    if (kind == RootFile::Kind::kRegular) to.add_files(name);
    if (kind == RootFile::Kind::kFolder) to.add_folders(name);
    if (kind == RootFile::Kind::kLink) to.add_links(name);
  }
}

RootFile::Listing ListingOf(const faultline::roots::Listing& stored) {
  constexpr std::size_t kLongestName = 255;
  RootFile::Listing listing;
  for (const std::string& name : stored.files()) listing[name] = RootFile::Kind::kRegular;
  for (const std::string& name : stored.folders()) listing[name] = RootFile::Kind::kFolder;
  for (const std::string& name : stored.links()) listing[name] = RootFile::Kind::kLink;
  if (std::ranges::any_of(listing, [](const auto& entry) { return entry.first.size() > kLongestName; }))
    throw BadInput("is damaged: a listing has a name of more than 255 bytes");
  return listing;
}

}  // namespace

Tree TreeOf(const Root& root) {
  Tree tree;
  tree.set_name(root.name);
  for (const std::string& word : root.settings.command) tree.add_command(word);
  for (const std::string& variable : root.settings.environment) tree.add_environment(variable);
  for (const std::string& volume : root.settings.volumes) tree.add_volumes(volume);
  tree.set_working_folder(root.settings.working_folder);
  tree.set_stop_signal(static_cast<std::uint32_t>(root.settings.stop_signal));
  for (const auto& [path, file] : root.index) {
    if (file.kind == RootFile::Kind::kUnknown) continue;
    Entry& entry = *tree.add_entries();
    entry.set_path(path);
    entry.set_kind(std::string(kNamesOfKinds[static_cast<std::size_t>(file.kind)]));
    entry.set_executable(file.is_executable);
    entry.set_forbidden(file.is_forbidden);
    entry.set_size(file.size);
    entry.set_modified(static_cast<std::uint64_t>(std::max<std::int64_t>(file.modified, 0)));
    entry.set_target(file.target);
    entry.set_contents(file.contents);
    if (file.listing) StoreListing(*file.listing, *entry.mutable_listing());
  }
  return tree;
}

Root RootOf(const Tree& tree) {
  if (tree.stop_signal() > sim::programs::kLastRealTimeSignal)
    throw BadInput("is damaged: its stop signal is above 64");
  Root root{.name = tree.name(),
            .settings = {{tree.command().begin(), tree.command().end()},
                         {tree.environment().begin(), tree.environment().end()},
                         {tree.volumes().begin(), tree.volumes().end()},
                         tree.working_folder(),
                         static_cast<int>(tree.stop_signal())}};
  for (const Entry& entry : tree.entries()) {
    const auto* const kind = std::ranges::find(kNamesOfKinds, entry.kind());
    if (kind == kNamesOfKinds.end() || !entry.path().starts_with('/'))
      throw BadInput("is damaged: \"" + entry.path() + "\" is no absolute path of a known kind");
    root.index[entry.path()] = {static_cast<RootFile::Kind>(kind - kNamesOfKinds.begin()),
                                entry.executable(),
                                entry.forbidden(),
                                entry.size(),
                                static_cast<std::int64_t>(entry.modified()),
                                entry.target(),
                                entry.contents(),
                                entry.has_listing() ? std::optional(ListingOf(entry.listing())) : std::nullopt};
  }
  root.index["/"].kind = RootFile::Kind::kFolder;
  return root;
}

std::vector<Entry*> StoredFilesOf(Manifest& manifest) {
  std::vector<Entry*> entries;
  if (manifest.has_seed_file()) entries.push_back(manifest.mutable_seed_file());
  for (Tree& tree : *manifest.mutable_roots()) {
    for (Entry& entry : *tree.mutable_entries()) {
      if (!entry.contents().empty()) entries.push_back(&entry);
    }
  }
  return entries;
}

}  // namespace scenarios::roots
