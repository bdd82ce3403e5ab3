#include "scenarios/format/programs/roots/image.h"

#include <algorithm>
#include <filesystem>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "google/protobuf/util/json_util.h"
#include "scenarios/format/programs/roots/cache.h"
#include "scenarios/format/programs/roots/layers.h"
#include "sim/programs/signal_names.h"

namespace scenarios::roots {
namespace {

using faultline::roots::OciDescriptor;
using faultline::roots::OciDocument;
using faultline::roots::OciImage;
using faultline::roots::SavedImages;

constexpr std::size_t kLargestDocument = 4 << 20, kDigitsOfSha256 = 64;
constexpr int kMostLayers = 512, kMostNestedIndexes = 4;
constexpr const char *kOciIndex = "index.json", *kDockerManifest = "manifest.json";

template <class Message>
Message ParseDocument(const std::string& json, const std::string& path) {
  Message message;
  google::protobuf::util::JsonParseOptions options;
  options.ignore_unknown_fields = true;
  if (!google::protobuf::util::JsonStringToMessage(json, &message, options).ok())
    throw BadInput("is damaged: its file " + path + " is not the JSON of an image");
  return message;
}

// Most documents are named after their hash.
template <class Message>
Message ReadDocument(const Root& files, const std::string& path) {
  const std::string json = TextOf(files, path, kLargestDocument), name = std::filesystem::path(path).stem();
  if (name.size() == kDigitsOfSha256 && Sha256Of(json) != name)
    throw BadInput("is damaged: its file " + path + " has a wrong checksum");
  return ParseDocument<Message>(json, path);
}

std::string BlobOf(const OciDescriptor& descriptor) {
  return "blobs/" + absl::StrReplaceAll(descriptor.digest(), {{":", "/"}});
}

bool RunsHere(const OciImage& image) {
  return (image.architecture().empty() || image.architecture() == "amd64") &&
         (image.os().empty() || image.os() == "linux");
}

// "docker.io/library/redis:7" is also "redis:7" and "7".
SavedImages::Image Choose(const SavedImages& all, const std::string& tag) {
  const auto is_meant = [&](const std::string& name) {
    return name == tag || name.ends_with("/" + tag) || name.ends_with(":" + tag);
  };
  std::map<std::string, SavedImages::Image> chosen;
  std::set<std::string> tags;
  for (const SavedImages::Image& image : all.images()) {
    tags.insert(image.tags().begin(), image.tags().end());
    if (tag.empty() || std::ranges::any_of(image.tags(), is_meant)) chosen[image.config()] = image;
  }
  if (chosen.size() == 1) return chosen.begin()->second;
  if (all.images().empty()) throw BadInput("has no image for linux/amd64");
  throw BadInput(std::string(chosen.empty() ? "has no such tag" : "has several images, so want PATH:TAG") +
                 (tags.empty() ? "; none has a tag" : "; the tags are " + absl::StrJoin(tags, ", ")));
}

// "Image Layout": an unknown media type must not cause an error. An artifact, such as a signature, is no image either.
bool IsImageOrIndex(const OciDescriptor& descriptor) {
  const std::string &type = descriptor.media_type(), &artifact = descriptor.artifact_type();
  const bool is_known = type.empty() || type == "application/vnd.oci.image.manifest.v1+json" ||
                        type == "application/vnd.oci.image.index.v1+json" ||
                        type.starts_with("application/vnd.docker.distribution.manifest.");
  return is_known && (artifact.empty() || artifact == "application/vnd.oci.image.config.v1+json" ||
                      artifact == "application/vnd.docker.container.image.v1+json");
}

// Each entry has its own document in the place of a configuration.
SavedImages EntriesOfIndex(const OciDocument& index) {
  SavedImages entries;
  for (const OciDescriptor& descriptor : index.manifests()) {
    if (!IsImageOrIndex(descriptor) || !RunsHere(descriptor.platform())) continue;
    SavedImages::Image& entry = *entries.add_images();
    entry.set_config(BlobOf(descriptor));
    for (const char* key : {"org.opencontainers.image.ref.name", "io.containerd.image.name"}) {
      if (descriptor.annotations().contains(key)) entry.add_tags(descriptor.annotations().at(key));
    }
  }
  return entries;
}

SavedImages::Image FindImage(const Root& files, const std::string& tag) {
  if (!files.Follow(kOciIndex).exists()) {
    if (!files.Follow(kDockerManifest).exists())
      throw BadInput("has neither index.json nor manifest.json; if it is a plain tree, unpack it and name its folder");
    const std::string list = TextOf(files, kDockerManifest, kLargestDocument);
    return Choose(ParseDocument<SavedImages>("{\"images\":" + list + "}", kDockerManifest), tag);
  }
  std::string path = Choose(EntriesOfIndex(ReadDocument<OciDocument>(files, kOciIndex)), tag).config();
  for (int depth = 0; depth < kMostNestedIndexes; ++depth) {
    const auto document = ReadDocument<OciDocument>(files, path);
    if (document.has_config()) {
      SavedImages::Image image;
      image.set_config(BlobOf(document.config()));
      for (const OciDescriptor& layer : document.layers()) image.add_layers(BlobOf(layer));
      return image;
    }
    const SavedImages platforms = EntriesOfIndex(document);
    if (platforms.images().empty()) break;
    path = platforms.images(0).config();  // "Image Index": the first matching entry should be used
  }
  throw BadInput("has no image for linux/amd64");
}

sim::programs::ImageSettings SettingsOf(const OciImage::Config& config, Layers& layers) {
  sim::programs::ImageSettings settings{{config.entrypoint().begin(), config.entrypoint().end()},
                                        {config.env().begin(), config.env().end()}};
  if (settings.command == std::vector<std::string>{""}) settings.command.clear();  // as Docker's mergeAndVerifyConfig
  settings.command.insert(settings.command.end(), config.cmd().begin(), config.cmd().end());
  for (const auto& volume : config.volumes()) settings.volumes.push_back(layers.MakeFolder(volume.first));
  std::ranges::sort(settings.volumes);
  settings.working_folder = layers.MakeFolder(config.working_dir());
  settings.stop_signal = sim::programs::NumberOfSignal(absl::AsciiStrToUpper(config.stop_signal()));
  if (settings.stop_signal == 0 && !config.stop_signal().empty())
    throw BadInput("has the StopSignal \"" + config.stop_signal() + "\", which is no signal of Linux");
  return settings;
}

Manifest UnpackImage(const Root& files, const SavedImages::Image& parts, Store& store) {
  const auto image = ReadDocument<OciImage>(files, parts.config());
  if (!RunsHere(image)) throw BadInput("is for " + image.os() + "/" + image.architecture() + "; want linux/amd64");
  if (parts.layers_size() > kMostLayers) throw BadInput("has more than 512 layers");
  if (parts.layers_size() != image.rootfs().diff_ids_size())
    throw BadInput("is damaged: its manifest and its configuration differ in the number of layers");
  Layers layers(store, true);
  for (int i = 0; i < parts.layers_size(); ++i) {
    const std::string archive = ContentsOf(files, parts.layers(i));
    try {
      if ("sha256:" + layers.Add(archive) != image.rootfs().diff_ids(i)) throw BadInput("has a wrong checksum");
    } catch (const BadInput& error) {
      throw BadInput("layer " + std::to_string(i + 1) + " " + error.what());
    }
  }
  layers.root().settings = SettingsOf(image.config(), layers);
  Manifest manifest;
  *manifest.add_roots() = TreeOf(layers.root());
  return manifest;
}

Root ReadRoot(const std::string& path, const std::string& tag) {
  std::error_code error;
  Root files{.folder = std::filesystem::canonical(path, error)};
  if (error) throw BadInput(error.message() + "; want a folder, an OCI layout, or an archive of `docker save`");
  if (std::filesystem::is_regular_file(path)) {
    const auto unpack = [&](Store& store) {
      const Root members = Unpack(path, store);
      store.bytes_left = Store::kMostBytes;
      return UnpackImage(members, FindImage(members, tag), store);
    };
    return RootOf(Cached("archive " + Sha256OfFile(path) + tag, unpack).roots(0));
  }
  if (!std::filesystem::is_directory(path)) throw BadInput("want a folder or a regular file");
  if (files.folder == "/") files.folder.clear();
  if (!files.Follow("oci-layout").exists()) {
    if (!tag.empty()) throw BadInput("only an image has tags, and this folder lacks the file oci-layout");
    return files;
  }
  // The configuration has the checksums of all layers.
  const SavedImages::Image parts = FindImage(files, tag);
  const auto unpack = [&](Store& store) { return UnpackImage(files, parts, store); };
  return RootOf(Cached("layout " + TextOf(files, parts.config(), kLargestDocument), unpack).roots(0));
}

// A path may have colons too, so the longest one that exists counts.
std::size_t EndOfPath(const std::string& name, const std::filesystem::path& folder) {
  std::error_code ignored;
  for (std::size_t end = name.size(); end > 0 && end != std::string::npos; end = name.rfind(':', end - 1)) {
    if (std::filesystem::exists(folder / name.substr(0, end), ignored)) return end;
  }
  return name.size();
}

}  // namespace

std::string PathOfRoot(const std::string& name, const std::string& folder) {
  return std::filesystem::path(folder) / name.substr(0, EndOfPath(name, folder));
}

absl::StatusOr<std::shared_ptr<const Root>> OpenRoot(const std::string& name, const std::string& folder) {
  const std::string path = PathOfRoot(name, folder),
                    tag = name.substr(std::min(EndOfPath(name, folder) + 1, name.size()));
  std::error_code ignored;
  const std::string stamp = StampOf(std::filesystem::is_directory(path, ignored) ? path + "/" + kOciIndex : path);
  return OpenOnce<Root>(path, stamp + " " + name, [&] {
    Root root = ReadRoot(path, tag);
    root.name = name;
    return root;
  });
}

}  // namespace scenarios::roots
