#include "scenarios/format/programs/roots/pack.h"

#include <filesystem>

#include "scenarios/format/file.h"
#include "scenarios/format/programs/program_trust.h"
#include "scenarios/format/programs/roots/cache.h"
#include "scenarios/format/programs/roots/layers.h"
#include "scenarios/format/seed_file.h"

namespace scenarios {
namespace roots {
namespace {

constexpr std::uint32_t kPackFormat = 1;
constexpr std::size_t kLargestManifest = 64 << 20;
constexpr const char *kManifestName = "manifest.txtpb", *kSeedFileName = "finding.seed", *kSumName = "manifest.sha256";

Root EmptyPackedRoot(const std::string& name) {
  return {.name = name, .index = {{"/", {RootFile::Kind::kFolder}}}, .is_packed = true};
}

// As sha256sum(1) prints it.
std::string SumLine(const std::string& manifest) { return Sha256Of(manifest) + "  " + kManifestName + "\n"; }

std::vector<TarMember> MembersOf(const Pack& pack) {
  std::vector<TarMember> members{{kManifestName}, {kSumName}, {.name = kSeedFileName, .text = pack.seed_file}};
  Manifest manifest;
  manifest.set_format(kPackFormat);
  manifest.mutable_seed_file()->set_size(pack.seed_file.size());
  manifest.mutable_seed_file()->set_contents(kSeedFileName);
  manifest.mutable_seed_file()->set_sha256(Sha256Of(pack.seed_file));
  std::uint64_t bytes = 0;
  for (const auto& [name, root] : pack.roots) {
    const std::string folder = name.empty() ? "files" : "root" + std::to_string(manifest.roots_size());
    Tree& tree = *manifest.add_roots() = TreeOf(*root);
    for (Entry& entry : *tree.mutable_entries()) {
      if (entry.contents().empty()) continue;
      bytes += entry.size();
      if (bytes > kMostPackBytes) throw BadInput("the run has opened more than 4 GiB of files");
      entry.set_sha256(Sha256OfFile(entry.contents()));
      entry.set_contents(folder + entry.path());
      members.push_back({entry.contents(), root->Find(entry.path())});
    }
  }
  members[0].text = PrintText(manifest);
  members[1].text = SumLine(members[0].text);
  if (members[0].text.size() > kLargestManifest) throw BadInput("the run has looked at too many files");
  return members;
}

Manifest UnpackPack(const std::string& path, Store& store) {
  const Root members = Unpack(path, store);
  if (!members.Follow(kManifestName).exists()) throw BadInput("is no pack: it lacks the file manifest.txtpb");
  const std::string text = TextOf(members, kManifestName, kLargestManifest);
  Manifest manifest;
  Locations where;
  const absl::Status parsed = ParseText(text, kManifestName, manifest, where);
  if (manifest.format() > kPackFormat) {
    throw BadInput("its format " + std::to_string(manifest.format()) +
                   " is newer than this program, which reads 1: replay it with the version that wrote it");
  }
  if (!parsed.ok() || manifest.format() == 0 || !manifest.has_seed_file() ||
      TextOf(members, kSumName, kLargestManifest) != SumLine(text))
    throw BadInput("its manifest is damaged");
  for (Entry* entry : StoredFilesOf(manifest)) {
    const std::string contents = ContentsOf(members, entry->contents());
    if (Sha256OfFile(contents) != entry->sha256())
      throw BadInput("its file " + entry->contents() + " is damaged or edited; `replay --replace` changes a program");
    entry->set_contents(contents);
  }
  for (const Tree& tree : manifest.roots()) RootOf(tree);  // a wrong one must not enter the cache
  return manifest;
}

Pack ReadPack(const std::string& path) {
  if (std::error_code error; !std::filesystem::is_regular_file(path, error))
    throw BadInput(error ? "cannot open: " + error.message() : "want a regular file");
  const Manifest manifest = Cached("pack " + Sha256OfFile(path), [&](Store& store) { return UnpackPack(path, store); });
  Pack pack{std::filesystem::absolute(path),
            ReadFile(manifest.seed_file().contents(), kMostSeedFileBytes).value_or("")};
  for (const Tree& tree : manifest.roots()) {
    Root root = RootOf(tree);
    root.is_packed = true;
    pack.roots[tree.name()] = std::make_shared<const Root>(std::move(root));
  }
  return pack;
}

}  // namespace
}  // namespace roots

std::shared_ptr<const roots::Root> Pack::RootNamed(const std::string& name) const {
  if (const auto known = roots.find(name); known != roots.end()) return known->second;
  roots::Root unused = roots::EmptyPackedRoot(name);
  unused.settings.command = {"unknown"};
  return std::make_shared<const roots::Root>(std::move(unused));
}

Pack PackOf(const sim::programs::Inputs& inputs, const std::map<std::string, sim::programs::ImageSettings>& settings) {
  std::map<std::string, roots::Root> used{{"", roots::EmptyPackedRoot("")}};
  for (const auto& [name, of_image] : settings) (used[name] = roots::EmptyPackedRoot(name)).settings = of_image;
  for (const auto& [place, input] : inputs) {
    roots::RootFile& file = used.at(place.first).index[place.second] = input.file;
    if (!input.read || file.is_forbidden) file.contents.clear();
  }
  Pack pack;
  for (auto& [name, root] : used) pack.roots[name] = std::make_shared<const roots::Root>(std::move(root));
  return pack;
}

absl::Status WritePack(const Pack& pack) try {
  return WriteFile(pack.path, roots::WriteTar(roots::MembersOf(pack)));
} catch (const roots::BadInput& error) {
  return absl::InvalidArgumentError(Printable(pack.path + ": " + error.what()));
}

absl::StatusOr<std::shared_ptr<const Pack>> OpenPack(const std::string& path) {
  if (!ProgramsAreAllowed()) {
    return absl::InvalidArgumentError(
        Printable(path) +
        ": a pack brings its own programs, which `tar -tf` lists; if you trust it, add --allow-programs");
  }
  return roots::OpenOnce<Pack>(path, roots::StampOf(path), [&] { return roots::ReadPack(path); });
}

}  // namespace scenarios
