#include "scenarios/format/programs/roots/cache.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <set>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "scenarios/format/file.h"

namespace scenarios::roots {
namespace {

namespace fs = std::filesystem;

constexpr const char* kIndexName = "index";

// It holds programs, which no other user may replace, and perhaps private files.
bool MakeOwnFolder(const fs::path& folder) {
  std::error_code ignored;
  fs::create_directories(folder.parent_path(), ignored);
  ::mkdir(folder.c_str(), S_IRWXU);
  struct stat status {};
  return ::lstat(folder.c_str(), &status) == 0 && status.st_uid == ::geteuid() && fs::is_directory(folder, ignored) &&
         ::access(folder.c_str(), W_OK) == 0;
}

fs::path CacheFolder() {
  const auto variable = [](const char* name) {
    const char* const value = std::getenv(name);
    return fs::path(value == nullptr ? "" : value);
  };
  std::vector<fs::path> folders{variable("XDG_CACHE_HOME") / "faultline"};
  if (folders.front().is_relative())
    folders = {variable("HOME") / ".cache/faultline", absl::StrCat("/tmp/faultline-cache-", ::geteuid())};
  for (const fs::path& folder : folders) {
    if (folder.is_absolute() && MakeOwnFolder(folder)) return fs::canonical(folder);
  }
  throw BadInput("cannot unpack it into " + folders.back().string() + "; set XDG_CACHE_HOME to a folder of your own");
}

// Nothing, if a cleaner or a power failure has removed a part.
std::optional<Manifest> ReadCached(const fs::path& folder) {
  constexpr std::size_t kLargestIndex = 1 << 30;
  Manifest manifest;
  if (!manifest.ParseFromString(ReadFile(folder / kIndexName, kLargestIndex).value_or("")) || manifest.roots().empty())
    return std::nullopt;
  for (Entry* entry : StoredFilesOf(manifest)) {
    entry->set_contents((folder / entry->contents()).string());
    if (std::error_code ignored; fs::file_size(entry->contents(), ignored) != entry->size()) return std::nullopt;
  }
  return manifest;
}

void WriteIndex(Manifest manifest, const fs::path& folder) {
  std::set<fs::path> unused(fs::directory_iterator(folder), {});
  for (Entry* entry : StoredFilesOf(manifest)) {
    unused.erase(entry->contents());
    entry->set_contents(fs::path(entry->contents()).filename().string());
  }
  for (const fs::path& file : unused) fs::remove(file);
  const absl::Status written = WriteFile(folder / kIndexName, manifest.SerializeAsString());
  if (!written.ok()) throw BadInput(std::string(written.message()));
}

}  // namespace

Manifest Cached(const std::string& identity, absl::FunctionRef<Manifest(Store&)> unpack) {
  constexpr const char* kEdition = "2 ";  // of the rules for unpacking
  const std::string name = Sha256Of(kEdition + identity);
  const fs::path cache = CacheFolder(), folder = cache / name, partial = cache / "partial";
  if (std::optional<Manifest> known = ReadCached(folder)) return *std::move(known);

  // One process unpacks at a time. So it may remove the work of one that was killed.
  const int lock = ::open((cache / ".lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, S_IRUSR | S_IWUSR);
  if (lock < 0) throw BadInput("cannot lock the cache " + cache.string());
  const absl::Cleanup unlock = [lock] { ::close(lock); };
  if (::flock(lock, LOCK_EX) != 0) throw BadInput("cannot lock the cache " + cache.string());
  if (std::optional<Manifest> known = ReadCached(folder)) return *std::move(known);
  fs::remove_all(partial);
  fs::create_directory(partial);
  const absl::Cleanup remove_partial = [&] {
    std::error_code ignored;
    fs::remove_all(partial, ignored);
  };
  Store store{partial};
  WriteIndex(unpack(store), partial);
  if (!ReadCached(partial)) throw BadInput("is damaged: its manifest does not match its files");
  fs::remove_all(folder);
  fs::rename(partial, folder);
  return ReadCached(folder).value();
}

std::string StampOf(const std::string& path) {
  std::error_code ignored;
  return absl::StrCat(fs::absolute(path, ignored).string(), " ", fs::file_size(path, ignored), " ",
                      static_cast<std::int64_t>(fs::last_write_time(path, ignored).time_since_epoch().count()));
}

}  // namespace scenarios::roots
